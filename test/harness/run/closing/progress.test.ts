/** The stoppages are in sick-stores.slow.test.ts. These are their near misses, the words of their findings, and the warning about slow answers. */
import { describe, expect, it } from 'vitest'
import { ExpiryWatch } from '../../../../harness/run/closing/expiry-watch.ts'
import { textReport } from '../../../../reports/text/run.ts'
import { inSimulator, onServers } from '../../../support/sick-store/runs.ts'
import { emptyQueue, idleConsumers, lastingLeases, stuckPolls } from '../../../support/sick-store/stoppages.ts'

const QUEUE = 'at-least-once-queue'
const VALID = { verdict: 'valid', doubts: [], anomalies: [], hasFired: true }
const onN2 = ({ node }) => node === 'n2'

function unknown(code, sentence) {
  return { verdict: 'unknown', doubts: [{ code, sentence: expect.stringMatching(sentence) }] }
}

describe.each([
  ['in the simulator', inSimulator],
  ['on servers', onServers],
])('the progress of a workload %s', (_, run) => {
  it('names the node whose consumers get nothing', async () => {
    const outcome = await run(QUEUE, emptyQueue(onN2))
    expect(outcome).toMatchObject(unknown('degraded', /^n2 gave consumers no message in 4s, although messages waited$/))
  })

  it('accepts a node whose consumers get messages only if nobody else asks', async () => {
    let askedMs = 0
    const hasRival = (call) => {
      if (!onN2(call)) askedMs = call.nowMs
      return onN2(call) && call.nowMs < askedMs + 1_000
    }
    expect(await run(QUEUE, emptyQueue(hasRival))).toMatchObject(VALID)
  })

  it.each([
    ['after the first fault', 2_200],
    ['in the beginning', 1_000],
  ])('accepts a single active consumer that moves %s', async (_, movesMs) => {
    const isStandby = ({ node, nowMs }) => node !== (nowMs < movesMs ? 'n1' : 'n3')
    expect(await run(QUEUE, { fromMs: 0, ...emptyQueue(isStandby) })).toMatchObject(VALID)
  })

  it('accepts a queue that only its leader serves, although few requests show that at first', async () => {
    const isFollower = ({ node, nowMs }) => node !== (nowMs < 4_000 ? 'n1' : nowMs < 7_000 ? 'n2' : 'n3')
    const options = { time: '10s', killAtMs: 3_500, rate: '5' }
    expect(await run(QUEUE, { fromMs: 0, ...emptyQueue(isFollower) }, options)).toMatchObject(VALID)
  })

  it.each(['everything', 'orders'])('names the one queue that delivers nothing, if that is %s', async (queue) => {
    const behaviour = idleConsumers(({ key }) => key === queue)
    const outcome = await run('pubsub', behaviour, { rate: '200' })
    expect(outcome).toMatchObject(unknown('not-recovered', `^n1, n2 and n3 gave consumers no message of '${queue}' in`))
  })

  it('names the one log that delivers nothing', async () => {
    const behaviour = stuckPolls(({ key }) => key === 'k1')
    const { doubts } = await run('log', behaviour, { rate: '200' })
    expect(doubts).toMatchObject([{ code: 'not-recovered', sentence: expect.stringContaining("no message of 'k1'") }])
  })

  it('finds a stoppage that comes before the first consumer', async () => {
    const behaviour = idleConsumers(() => true)
    expect((await run('queue', behaviour, { time: '10s', killAtMs: 3_500, rate: '5' })).codes).toEqual([
      'not-recovered',
    ])
  })

  it.each([
    ['queue', idleConsumers(({ nowMs }) => nowMs > 6_000), '200'],
    ['lease', lastingLeases(({ data, key }) => data.get(key).untilMs > 9_000), '40'],
  ])('finds a stoppage of %s that begins while ordeal waits for a degraded system', async (name, stoppage, rate) => {
    const behaviour = { ...stoppage, refuses: (call) => call.isWrite && onN2(call) }
    expect((await run(name, behaviour, { rate, recoveryTime: '8s' })).codes).toEqual(['not-recovered'])
  })

  it('does not use up a rate limit with its sends before it asks a node', async () => {
    let servedMs = -Infinity
    function refuses({ nowMs }) {
      if (nowMs < servedMs + 250) return true
      servedMs = nowMs
      return false
    }
    const { codes } = await run(QUEUE, { refuses }, { rate: '100' })
    expect(codes).toContain('degraded')
    expect(codes).not.toContain('not-recovered')
  })

  it('finds a stoppage although the workload rarely consumes', async () => {
    const outcome = await run(
      'queue',
      idleConsumers(() => true),
      { rate: '100' },
    )
    expect(outcome).toMatchObject(unknown('not-recovered', /^n1, n2 and n3 gave consumers no message/))
  })

  it('finds a stoppage in a system that is also degraded', async () => {
    const behaviour = { ...idleConsumers(() => true), refuses: (call) => call.isWrite && onN2(call) }
    expect((await run('queue', behaviour, { rate: '100' })).codes).toEqual(['not-recovered'])
  })

  it("demands nothing of a user's workload that declares no progress", async () => {
    expect(await run(QUEUE, emptyQueue(onN2), { changes: { name: 'mine', closing: {} } })).toMatchObject(VALID)
  })

  it("demands the progress that a user's workload declares", async () => {
    expect((await run(QUEUE, emptyQueue(onN2), { changes: { name: 'mine' } })).codes).toEqual(['degraded'])
  })

  it('names a lease that does not end', async () => {
    const outcome = await run('lease', { fromMs: 5_000, ...lastingLeases(() => true) }, { time: '10s', rate: '100' })
    const sentence = /^the lease of 'k\d+' has a TTL of \ds, but did not end in \d s without a renewal, and \d+ more/
    expect(outcome).toMatchObject(unknown('not-recovered', sentence))
  })

  it('gives a lease its TTL and then the recovery time', async () => {
    const isLate = ({ data, key, nowMs }) => nowMs < data.get(key).untilMs + 1_500
    expect(await run('lease', lastingLeases(isLate), { recoveryTime: '2s' })).toMatchObject(VALID)
  })

  it('warns if answers stay ten times slower than at first', async () => {
    const { verdict, record, history } = await run('list', { delayMs: ({ isWrite, onset }) => onset && isWrite && 500 })
    const warning =
      /still slow at the end: writes \('append'\) took a median of 500 ms, compared with [\d.]+ ms at first/
    expect([verdict, ...record.warnings]).toEqual(['valid', expect.stringMatching(warning)])
    expect(textReport(record, history, {})).toContain('Answers were still slow')
  })

  it.each([
    ['have always been slow', { delayMs: () => 200 }],
    ['are five times slower', { delayMs: ({ onset }) => (onset ? 250 : 50) }],
    ['still take only a few milliseconds', { delayMs: ({ onset }) => onset && 50 }],
  ])('does not warn if answers %s', async (_, behaviour) => {
    expect((await run('list', behaviour)).record.warnings).toBeUndefined()
  })
})

it.each([
  [true, undefined],
  [false, 'not-recovered'],
])('an old lease that does not end is excused if a fault has moved clocks (%s)', (hasMovedClocks, code) => {
  const watch = new ExpiryWatch({ grants: 'grant', exists: 'exists' })
  watch.note({ type: 'ok', f: 'grant', key: 'k0', value: 1_000, time: 0 }, 'main')
  const stages = watch.wait({ workers: new Map([['n1', [0]]]), recoveryNs: 2e9, hasMovedClocks })
  let step = stages.next()
  for (let time = 0; !step.done; time += 1e9) {
    watch.note({ type: 'ok', f: 'exists', key: 'k0', value: true, time }, 'closing')
    step = stages.next(time)
  }
  expect(step.value.doubt?.code).toBe(code)
})
