/** Runs the end of a test on a service in memory that has rows and events, with a clock that skips every wait. */
import { expect, it, onTestFinished, vi } from 'vitest'
import { App } from '../../../harness/app/app.ts'
import { endService } from '../../../harness/app/ending.ts'
import { Feed } from '../../../harness/app/feed.ts'
import { halfDoubts, halvesOf } from '../../../harness/app/halves.ts'
import { sleep } from '../../../harness/contracts/until.ts'

function skipWaits() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }).setTimerTickMode('nextTimerAsync')
  onTestFinished(() => void vi.useRealTimers())
}

/** The first request gets no answer, and its event comes `lateMs` after a restart. Later events come at once, unless the restart breaks the service. */
async function ended({ lateMs, quiet = 'auto', breaks = false, places = [], vanished = 0, dropsLast = false }) {
  skipWaits()
  const scenario = { from: 'POST /orders', to: 'placed', results: 'rows', rate: 5, settings: { quiet } }
  const app = new App({ scenario, servers: { nodes: [] } })
  app.quietMs = 10_000
  const rows = []
  let restartedMs = Infinity
  let dropped = 0
  const hasEvent = (id) => id !== dropped && (id !== rows[0] || performance.now() > restartedMs + lateMs)
  const inputs = {
    areRequests: true,
    printed: { vanished, mayBeUnread: new Set() },
    inputsIn: () => [rows[0]],
    send: async (id) => ({ type: !(breaks && restartedMs < Infinity) && rows.push(id) > 1 ? 'ok' : 'info' }),
    results: async () => ({
      ids: rows.filter(hasEvent),
      lacking: new Map(rows.flatMap((id) => (hasEvent(id) ? [] : [[id, ['placed']]]))),
      isAtEnd: true,
    }),
  }
  const feed = new Feed(inputs, app.signal)
  const start = async () => (restartedMs = performance.now())
  const shutDown = () => {
    if (dropsLast && restartedMs < Infinity) dropped = rows.at(-1)
  }
  app.instances.push({ listens: true, startedMs: 0, connections: 0, start, shutDown, kill() {} })
  feed.rate = 5
  const running = Promise.allSettled([feed.run(), feed.followResults(500)])
  onTestFinished(() => app.stop().then(() => running))
  await sleep(1_000)
  feed.rate = 0
  const broker = { backlog: async () => 0, leftovers: async () => places }
  const rest = { signal: app.signal, start: { consumers: 1, timeMs: 0 }, recoveryMs: 5_000, ignoredSettings: [] }
  const service = { app, feed, inputs, broker, ...rest }
  const leftovers = await endService(service, 0, true)
  const halves = halvesOf(feed.ledger, 0, leftovers, true).map(({ name }) => name)
  const doubts = halfDoubts(feed.ledger, 0, leftovers).map(({ sentence }) => sentence)
  return { halves, doubts, waitMs: app.outboxWaitMs, unsettled: leftovers.unsettled }
}

it.each([
  ['is sent at a restart', { lateMs: 5_000 }, [], 120_000],
  ['comes from a poller after 100 s', { lateMs: 100_000 }, [], 120_000],
  ['never comes', { lateMs: Infinity }, ['row-without-event'], 120_000],
  ["outlasts the user's quiet time", { lateMs: 100_000, quiet: '10s' }, ['row-without-event'], 10_000],
  ['is a dead letter', { lateMs: Infinity, places: [{ place: 'dead', kind: 'dead', messages: [{}] }] }, [], 120_000],
])('a row whose event %s', async (_, options, halves, waitMs) => {
  expect(await ended(options)).toEqual({ halves, doubts: [], waitMs, unsettled: null })
})

it('is in doubt about a request without an answer whose event may still wait at the broker', async () => {
  const places = [{ place: 'the queue parked', kind: 'other', messages: [{}] }]
  expect(await ended({ lateMs: Infinity, places })).toMatchObject({
    halves: [],
    doubts: [expect.stringContaining('none in placed, and may still wait in the queue parked')],
  })
})

it.each([
  ['new inputs had no results after the last restart', { lateMs: Infinity, breaks: true }],
  ['rows have vanished from the database', { lateMs: Infinity, vanished: 1 }],
  ['an outbox may still have the events of the last inputs', { lateMs: 5_000, dropsLast: true }],
])('a missing event proves nothing if %s', async (unsettled, options) => {
  expect(await ended(options)).toMatchObject({ halves: [], unsettled })
})
