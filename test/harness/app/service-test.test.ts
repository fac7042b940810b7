/** Runs the parts of `--app` on a broker in memory, with a clock that skips every wait. */
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { App } from '../../../harness/app/app.ts'
import { BrokerInputs } from '../../../harness/app/broker-inputs.ts'
import { conclusionOf } from '../../../harness/app/conclusion.ts'
import { DatabaseReader } from '../../../harness/app/database.ts'
import { endService } from '../../../harness/app/ending.ts'
import { runFaultFreePhase, tryWithoutFaults } from '../../../harness/app/fault-free-phase.ts'
import { Feed } from '../../../harness/app/feed.ts'
import { Gate } from '../../../harness/app/gate.ts'
import { IDS } from '../../../harness/app/ids.ts'
import { StepRunner } from '../../../harness/app/steps.ts'
import { awaitNewResults, awaitRecovery } from '../../../harness/app/waits.ts'
import { sleep } from '../../../harness/contracts/until.ts'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'

const PATIENCE_MS = 5_000

function skipWaits() {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] }).setTimerTickMode('nextTimerAsync')
  onTestFinished(() => void vi.useRealTimers())
}

/** Returns the test of a service without instances, whose feed runs. Each input for which `handles` holds has a result at once. */
function fed({ accepts = true, partitions = 1, handles = (_) => false, isAtEnd = true, readMs = 0, ...options } = {}) {
  const messages = []
  const results = []
  const broker = {
    partitions,
    partitionOf: (key) => Number(String(key)) % partitions || 0,
    leaderOf: async () => 0,
    async send(message, partition) {
      if (accepts && handles(partition)) results.push(message)
      return accepts && messages.push(message) > 0
    },
    async results() {
      const read = { messages: [...results], isAtEnd }
      if (readMs > 0) await sleep(readMs)
      return read
    },
    backlog: async () => 0,
    leftovers: async () => [{ place: 'orders', kind: 'due', messages: messages.slice(0, 3) }],
    habits: () => [],
  }
  const app = new App({ scenario: { rate: 20, nodes: 1, settings: {} }, servers: { nodes: [] } })
  const inputs = new BrokerInputs(broker, { ...(!options.results && { to: 'invoices' }), ...options }, app.signal)
  const { feed } = inputs
  app.feeds.push(feed)
  feed.rate = 20
  const running = Promise.allSettled([feed.run(), feed.followResults(250)])
  onTestFinished(() => app.stop().then(() => running))
  return {
    app,
    broker,
    inputs,
    feed,
    signal: app.signal,
    start: { consumers: 0, timeMs: 0 },
    recoveryMs: PATIENCE_MS,
    ignoredSettings: [],
  }
}

it.each([false, true])(
  'doubts a fault-free phase without an accepted input (duplicates forbidden: %s)',
  async (forbidsDuplicates) => {
    skipWaits()
    const { doubt } = await tryWithoutFaults({ ...fed({ accepts: false }), forbidsDuplicates })
    expect(doubt).toMatchObject({
      code: 'no-success',
      sentence: expect.stringMatching(/accepted none of 4\d inputs .*did not take/),
    })
  },
)

it('waits for a read of the results that takes longer than the quiet time', async () => {
  skipWaits()
  const service = fed({ handles: () => true, readMs: 3_000 })
  service.app.quietMs = 1_000
  const { inputs, handled, doubt } = await tryWithoutFaults(service)
  expect({ handled, doubt }).toEqual({ handled: inputs, doubt: undefined })
})

it.each([
  ['body', '---\nkey: same\n---\n{id}'],
  ['key', '---\nkey: {id}\n---\nsame'],
  ['headers', '---\nkey: same\norder: {id}\n---\nsame'],
])('tells encoded leftovers apart by the id in their %s', async (_, message) => {
  const service = fed({ message, encode: 'tr 0-9 a-j' })
  const { inputs } = service.feed.ledger
  await expect.poll(() => inputs.size, { timeout: 60_000 }).toBeGreaterThan(3)
  const { places } = await endService(service, 0, false)
  expect(places).toMatchObject([{ inputs: [...inputs.keys()].slice(0, 3), nameless: 0 }])
})

it.each([
  [true, null],
  [false, expect.stringContaining('the results could not be read to their end')],
])("the brokers' facts count only if the results were read to their end (%s)", async (isAtEnd, unsettled) => {
  skipWaits()
  const service = fed({ isAtEnd })
  service.feed.rate = 0
  expect(await endService(service, 0, true)).toMatchObject({ unsettled })
})

it.each([
  ['a result is missing, and the brokers answer after 30 s', false, 30_000, null],
  ['a result is missing, and the brokers never answer', false, Infinity, expect.stringContaining('not in sync')],
  ['no result is missing, and the brokers never answer', true, Infinity, null],
])('the end waits for the brokers only as long as it needs them: %s', async (_, handles, afterMs, unsettled) => {
  skipWaits()
  const service = fed({ handles: () => handles })
  await sleep(1_000)
  service.feed.stop()
  const answersMs = performance.now() + afterMs
  service.broker.leftovers = async () => (performance.now() < answersMs ? Promise.reject(new Error('not in sync')) : [])
  expect(await endService(service, 0, true)).toMatchObject({ unsettled })
})

describe('a set-up that cannot show a loss', () => {
  const faultFree = { inputs: 40, handled: 40, resultsEach: 1 }
  const concluded = (service) =>
    conclusionOf(
      { service, steps: new StepRunner(service.app), faultFree, load: { afterId: 0 } },
      new HistoryBuilder().finish(),
    )

  async function withLosses(options) {
    skipWaits()
    const service = fed(options)
    await sleep(1_000)
    service.feed.stop()
    service.broker.leftovers = async () => []
    return service
  }

  it.each([
    ['keeps', 'rejected', expect.stringContaining('did not apply a=b, which could have kept them'), []],
    ['keeps', 'delivered', expect.stringContaining('could have kept them'), []],
    ['keeps', 'acknowledged', null, []],
    ['drops', 'rejected', null, ['unfit-setup']],
    ['none', 'rejected', null, []],
  ])("has a queue's setting that %s, and lost inputs that were %s", async (effect, what, unsettled, codes) => {
    const service = { ...(await withLosses()), ignoredSettings: [{ text: 'a=b', effect }] }
    service.app.trails.of = () => [{ what }]
    service.broker.deliveryLimit = () => 1
    expect(await endService(service, 0, true)).toMatchObject({ unsettled })
    const { warnings, causes } = concluded(service)
    expect(warnings).toEqual([expect.stringContaining('left out a=b')])
    expect(causes[0].doubts?.map(({ code }) => code) ?? []).toEqual(codes)
  })

  it('still proves the loss of an input that was acknowledged, beside one that a setting could have kept', async () => {
    const service = { ...(await withLosses()), ignoredSettings: [{ text: 'a=b', effect: 'keeps' }] }
    const [first] = service.feed.ledger.inputs.keys()
    service.app.trails.of = (id) =>
      (id === first ? ['rejected'] : ['requeued', 'acknowledged']).map((what) => ({ what }))
    expect(await endService(service, 0, true)).toMatchObject({ unsettled: null, places: [{ inputs: [first] }] })
  })

  it('does not matter to rejected inputs that the brokers still have', async () => {
    const service = { ...(await withLosses()), ignoredSettings: [{ text: 'a=b', effect: 'keeps' }] }
    const messages = [...service.feed.ledger.inputs.keys()].map((id) => ({ body: Buffer.from(`${id}`), headers: {} }))
    service.broker.leftovers = async () => [{ place: 'orders.dead', kind: 'dead', messages }]
    service.app.trails.of = () => [{ what: 'rejected' }]
    expect(await endService(service, 0, true)).toMatchObject({ unsettled: null, places: [{ kind: 'dead' }] })
  })

  it.each([
    ['one', 1, null],
    ['all', Infinity, expect.stringContaining('vanished between two reads')],
  ])('may have hidden the results of %s of the missing inputs', async (_, count, unsettled) => {
    const service = await withLosses()
    const inputs = [...service.feed.ledger.inputs.keys()].slice(0, count)
    for (const id of inputs) service.inputs.printed.mayBeUnread.add(id)
    expect(await endService(service, 0, true)).toMatchObject({ unsettled, places: [{ inputs }] })
  })

  it('says that replies were not read', async () => {
    const { notChecked } = concluded(await withLosses({ message: '---\nReply-To: q\n---\n{id}' }))
    expect(notChecked).toContainEqual(expect.stringContaining('did not read the replies'))
  })

  it('has a share group, which is refused by name', async () => {
    skipWaits()
    const service = fed()
    service.broker.unsupported = () => 'a share group'
    await expect(runFaultFreePhase(service, () => {})).rejects.toThrow('reads through a share group')
  })
})

it('a feed that does not follow its results sends a whole backlog, but none of it after its stop', async () => {
  skipWaits()
  const ending = new AbortController()
  onTestFinished(() => ending.abort())
  const feed = new Feed({ send: (value) => sleep(100).then(() => ({ type: 'ok', value })) }, ending.signal)
  feed.rate = 0.001
  feed.run().catch(() => {})
  await sleep(1_000)
  await feed.sendBacklog()
  expect(feed.ledger.inputs.size).toBe(101)
  feed.sendBacklog().catch(() => {})
  await sleep(1_000)
  feed.stop()
  const sent = feed.ledger.inputs.size
  await sleep(1_000)
  expect(feed.ledger.inputs.size).toBe(sent)
})

it.each([
  ['both partitions work', () => true, 'came'],
  ['one partition works and the other is stuck', (partition) => partition === 1, 'stood still'],
])('the wait for new results ends rightly if %s', async (_, handles, outcome) => {
  skipWaits()
  const service = fed({ partitions: 2, handles })
  await sleep(1_000)
  expect(await awaitNewResults(service, PATIENCE_MS)).toBe(outcome)
})

describe('a service that stands still until ordeal restarts it', () => {
  async function recoveryOf(keepsExiting) {
    skipWaits()
    let isFresh = false
    const service = fed({ handles: () => isFresh })
    service.app.instances.push({
      consumes: true,
      get startedMs() {
        return keepsExiting ? performance.now() - 1_000 : -PATIENCE_MS
      },
      server: { lastLines: () => [] },
      kill: async () => {},
      start: async () => (isFresh = true),
    })
    return awaitRecovery(service, 0)
  }

  it('is stuck if its instance ran all the time', async () => {
    expect(await recoveryOf(false)).toMatchObject({ wasStuck: true })
  })

  it('is not called stuck if its instance kept exiting', async () => {
    expect(await recoveryOf(true)).toMatchObject({ doubt: { sentence: expect.stringContaining('kept exiting') } })
  })
})

it.each([
  ['every step was reached', true, {}, []],
  ['a step was not reached', false, {}, ['plan-not-followed']],
  [
    'the service did not recover',
    true,
    { doubt: { code: 'not-recovered', sentence: 'it is down' } },
    ['not-recovered'],
  ],
])('the conclusion has the right doubts if %s', async (_, isConfirmed, recovery, codes) => {
  skipWaits()
  const service = fed()
  const steps = new StepRunner(service.app, { victims: 'all' }, {}, async () => recovery)
  await steps.run(['kill-brokers'], { act: async () => isConfirmed, nowNs: () => 0, over: service.signal })
  const faultFree = { inputs: 40, handled: 40, resultsEach: 1 }
  const { causes } = conclusionOf({ service, steps, faultFree, load: { afterId: 0 } }, new HistoryBuilder().finish())
  expect(causes[0].verdict).toBe(codes.length === 0 ? 'valid' : 'unknown')
  expect(causes[0].doubts?.map(({ code }) => code) ?? []).toEqual(codes)
})

it.each([
  [['refuse-outputs'], ['fault-impossible']],
  [['refuse-outputs', 'kill-brokers'], []],
])('the steps %j, of which the first does not fit the service, leave the doubts %j', async (names, codes) => {
  skipWaits()
  const { app, signal } = fed()
  const steps = new StepRunner(app, { victims: 'all' }, {}, async () => ({}))
  await steps.run(names, { act: async () => true, nowNs: () => 0, over: signal })
  expect(steps.tried[0].outcome).toBe('not-checked')
  expect(steps.doubts.map(({ code }) => code)).toEqual(codes)
})

const refuse = () => Promise.reject(new Error('no leader'))

it.each([
  ['it is slow', 'send', async () => true, 1],
  ['sends fail', 'send', refuse, 0],
  ['a send waits for the brokers, and then succeeds', 'send', () => sleep(80_000).then(() => true), 0],
  ['reads of the results fail', 'results', refuse, 0],
])('a long recovery gets a warning only if the service was to blame: %s', async (_, method, meanwhile, warnings) => {
  skipWaits()
  const { app, broker, feed, signal } = fed()
  feed.rate = 1
  const usual = { ...broker }
  broker[method] = meanwhile
  void sleep(80_000).then(() => Object.assign(broker, usual))
  const steps = new StepRunner(app, {}, {}, () => sleep(90_000).then(() => ({})))
  await steps.run(['kill-brokers'], { act: async () => true, nowNs: () => 0, over: signal })
  expect(steps.warnings).toHaveLength(warnings)
})

it('tries the first and the last three of many points, and says which it left out', async () => {
  skipWaits()
  const { app, signal } = fed()
  const request = (number) => ({ place: 'db', request: { number, of: 8, follows: false } })
  app.learnPoints = () => Object.assign(app, { points: [1, 2, 3, 4, 5, 6, 7, 8].map(request) })
  app.count = () => 1
  app.instances.push({ name: 'app2', gate: { hasCaught: true, counts: {} }, database: { showsIds: true } })
  app.trails.requestsTo.set('audit', 1)
  const acted = []
  const act = async ({ family, nodes, parameters }) =>
    acted.push(family && `${family} ${parameters.point ?? nodes}`) > 0
  const steps = new StepRunner(app, { holdMs: 0 }, {}, async () => ({}))
  await steps.run(['kill-before-output'], { act, nowNs: () => 0, over: signal })
  const atPoints = [1, 2, 3, 6, 7, 8].flatMap((point) => [`hold-request ${point}`, 'kill app2'])
  expect(acted.filter(Boolean)).toEqual(['hold-outputs app', 'kill app', ...atPoints])
  expect(steps.notChecked).toEqual([
    expect.stringContaining('For most inputs, ordeal saw no request to audit with their id'),
    expect.stringContaining('left out 4 and 5'),
  ])
  app.instances.pop()
})

it('does not reach the kills at points if a database is busy, and none of its requests can be held', async () => {
  skipWaits()
  const { app, signal } = fed()
  app.count = () => 1
  app.trails.requestsTo.set('db:5432', 100)
  const steps = new StepRunner(app, { holdMs: 0 }, {}, async () => ({}))
  await steps.run(['kill-before-output'], { act: async () => true, nowNs: () => 0, over: signal })
  expect(steps.doubts[0].sentence).toContain('could not tell which requests to db:5432 belong to an input')
})

it.each([
  ['all', ['cut-off', 'kill', 'disconnect', 'heal', 'heal']],
  ['leader', ['kill', 'heal']],
])('lets inputs wait in the queue only if all brokers die (%s)', async (victims, expected) => {
  skipWaits()
  const { app, signal } = fed()
  app.instances.push({ connections: 1, gate: { counts: { consume: 1 } }, kill() {} })
  const acted = []
  const act = async (action) => acted.push(action.family ?? action.do) > 0
  const steps = new StepRunner(app, { victims }, {}, async () => ({}))
  await steps.run(['kill-brokers'], {
    act,
    nowNs: () => 0,
    over: signal,
  })
  expect({ acted, notChecked: steps.notChecked }).toEqual({ acted: expected, notChecked: [] })
})

it('charges a step only with the duplicates that an input does not have without faults', async () => {
  skipWaits()
  const service = fed({ handles: () => true })
  const { results } = service.broker
  service.broker.results = async () => ({ messages: (await results()).messages.flatMap((each) => [each, each]) })
  await tryWithoutFaults(service)
  const { ledger } = service.feed
  ledger.noteResults([...ledger.shown, ledger.newestId])
  ledger.blame(0, Infinity)
  expect([...ledger.inputs.values()].filter(({ twiceSince }) => twiceSince === 0)).toMatchObject([
    { id: ledger.newestId },
  ])
})

it.each([IDS.min, IDS.max + 50_000_000])(
  "the relay tells the write of the input %i from a database's other requests",
  async (id) => {
    const gate = new Gate()
    const passed = []
    const stream = gate
      .pass(new DatabaseReader((each) => each === id))
      .on('data', (bytes) => passed.push(String(bytes)))
    const send = (text) => new Promise((done) => stream.write(text, () => setImmediate(done)))
    await send(`INSERT ${id}`)
    gate.hold(1, 'outputs')
    await send('BEGIN')
    await send(`UPDATE ${id}`)
    expect(passed).toEqual([`INSERT ${id}`, 'BEGIN'])
  },
)
