/** Tests `--in-flight` from the options to the verdict, with brokers that live in memory. */
import { describe, expect, it } from 'vitest'
import { compose } from '../../../../checkers/compose.ts'
import { checkerNamed } from '../../../../checkers/index.ts'
import { Conductor } from '../../../../harness/conductor/conductor.ts'
import type { MessageWindow } from '../../../../harness/contracts/client.ts'
import { HistoryBuilder } from '../../../../harness/core/history/history-builder.ts'
import { driveAsync } from '../../../../harness/run/drive/drive-async.ts'
import { runProgram } from '../../../../harness/run/drive/phases.ts'
import { factsOfRun } from '../../../../harness/run/judge/run-facts.ts'
import { retirementOf } from '../../../../harness/scenario/long-run.ts'
import { loadPreparerWithRisks } from '../../../../harness/scenario/prepare-risks.ts'
import { packTimeline } from '../../../../reports/html/timeline/pack.ts'

const prepared = async (options) =>
  (await loadPreparerWithRisks({ system: 'kafka', nemesis: 'none', inFlight: '4', ...options })).prepareOffline(1)

/** Returns a broker of logs and queues. `arrange` gives the order in which it stores a window. */
function broker(arrange = (values) => values) {
  const stored = { k0: [], k1: [] }
  const positions = {}
  return ({ f, key, value, window, process }) => {
    const all = stored[key]
    if (window !== undefined) {
      all.push(...arrange(window.values))
      const results = window.values.map((each) => (f === 'send' ? [all.indexOf(each), each] : each))
      window.acknowledge(0, results)
      return { type: 'ok', value: results[0] }
    }
    if (f === 'declare') return { type: 'ok', value }
    if (f === 'poll') {
      const from = (value === 'next' && positions[`${key} ${process}`]) || 0
      positions[`${key} ${process}`] = all.length
      return { type: 'ok', value: { from, next: all.length, records: [...all.entries()].slice(from) } }
    }
    const deliveries = all.splice(0, value?.take ?? Infinity).map((each) => [each, 0, 0, 1])
    return { type: 'ok', value: { deliveries, ended: 'idle', ...(f === 'drain' && { ready: 0, held: 0 }) } }
  }
}

/** Drives the clients' phases in virtual time. */
async function driven(options, answer) {
  const run = await prepared({ concurrency: '2', rate: '20', time: '60s', ...options })
  const program = runProgram(run, [], ['n1'])
  const conductor = new Conductor({ ...program, phases: program.phases.filter(({ phase }) => phase !== 'recovery') })
  const builder = new HistoryBuilder()
  let [timeNs, wakeNs] = [0, 0]
  const events = []
  while (!conductor.finished) {
    if (events.length === 0) timeNs = wakeNs
    const { ops, commands } = conductor.handle({ type: 'tick', ...events.shift(), timeNs })
    for (const op of ops) builder.add(op)
    wakeNs = commands.findLast(({ type }) => type === 'wake-at')?.timeNs ?? wakeNs
    for (const { worker, process, request, values } of commands.filter(({ type }) => type === 'invoke')) {
      const acknowledge = (first, results) => events.push({ type: 'acknowledged', worker, first, results })
      const completion = answer({ ...request, process, window: values && { values, acknowledge } })
      events.push({ type: 'completed', worker, process, completion })
    }
  }
  conductor.assertNoBreach()
  const [history, facts] = [builder.finish(), factsOfRun(run)]
  const results = compose(run.workload.checkers.slice(0, -1), history, facts)
  const rechecked = results.flatMap(({ checker }) => checkerNamed(checker).twin(history, facts))
  const names = (found) => [...new Set(found.map(({ name }) => name))]
  return {
    ...run,
    history,
    results,
    found: names(results.flatMap(({ anomalies }) => anomalies)),
    rechecked: names(rechecked),
  }
}

describe.each([
  ['kafka', 'nonmonotonic-send'],
  ['rabbitmq', 'out-of-order'],
])('with windows on %s', (system, anomaly) => {
  it('a healthy run is valid, and each message counts towards the rate', async () => {
    const { results, history, rechecked } = await driven({ system }, broker())
    expect([...new Set(results.map(({ verdict }) => verdict)), ...rechecked]).toEqual(['valid'])
    expect(Math.abs([...history.operations()].length - 20 * 60)).toBeLessThan(150)
  })

  it('the checker and its recheck find two messages of a window that changed places', async () => {
    const swapping = broker(([a, b, c, d]) => [a, c, b, d])
    expect(await driven({ system }, swapping)).toMatchObject({ found: [anomaly], rechecked: [anomaly] })
  })

  it('a window of unknown outcome may be stored after those of the next client', async () => {
    const answer = broker()
    let late: object | undefined
    const run = await driven({ system, concurrency: '1' }, (request) => {
      if (request.window === undefined) return answer(request)
      if (late === undefined) {
        late = { ...request, window: { ...request.window, acknowledge() {} } }
        return { type: 'info', value: request.value }
      }
      const [completion] = [request, late].map(answer)
      late = undefined
      return completion
    })
    expect(run).toMatchObject({ found: [], rechecked: [] })
  })
})

it('consumers keep up with large windows, but leave a backlog', async () => {
  const { history } = await driven({ system: 'rabbitmq', inFlight: '40', rate: '400' }, broker())
  const oks = Object.groupBy(
    history.ops().filter(({ type }) => type === 'ok'),
    ({ f }) => f,
  )
  const backlog = oks.drain[0].value.deliveries.length / oks.publish.length
  expect(backlog).toBeGreaterThan(0.02)
  expect(backlog).toBeLessThan(0.35)
})

it('a client whose node refuses it sends single messages until it succeeds again', async () => {
  const [answer, sizes] = [broker(), []]
  await driven({ concurrency: '1', time: '5s' }, (request) => {
    if (request.window) sizes.push(request.window.values.length)
    return sizes.length === 2 || sizes.length === 3 ? { type: 'fail', value: request.value } : answer(request)
  })
  expect(sizes.slice(0, 5)).toEqual([4, 4, 1, 1, 4])
})

it('the timeline draws one message of each window', async () => {
  const { scenario, history } = await driven({}, broker())
  const { held, total } = packTimeline({ scenario, results: [], faults: [] }, history)
  expect(total - held).toBe(0.75 * [...history.ops()].filter(({ f, type }) => f === 'send' && type === 'ok').length)
})

it('a client breaks its contract if it succeeds without acknowledging its whole window', async () => {
  const answer = broker()
  const silent = (request) => (request.window ? { type: 'ok', value: [0, request.value] } : answer(request))
  await expect(driven({ time: '1s' }, silent)).rejects.toThrow('a part of its window is unacknowledged')
})

it('a window keeps its early acknowledgements, and a late one is not taken for the next window', async () => {
  const windows = (value) => ({
    next({ free }) {
      if (value > 3) return { type: 'done' }
      const op = { worker: 0, f: 'publish', key: 'k0', value, values: [value, value + 1] }
      return free.includes(0) ? { type: 'op', op, next: windows(value + 2) } : { type: 'pending', next: this }
    },
    update: () => windows(value),
  })
  const { schema } = (await prepared({ system: 'rabbitmq' })).workload
  const phases = [{ phase: 'main', generator: windows(1) }]
  let first: MessageWindow | undefined
  const invoke = async ({ value, window }) => {
    first ??= window
    await first
    first.acknowledge(value === 1 ? 1 : 0, [value === 1 ? 2 : 1])
    return { type: 'info', value }
  }
  const ops = []
  await driveAsync({
    conductor: new Conductor({ phases, schema, concurrency: 1, inFlight: 2, nodes: ['n1'] }),
    cluster: { open: () => ({ invoke, close: async () => {} }) },
    record: (recorded) => ops.push(...recorded.map(({ process, type, value }) => `${process} ${type} ${value}`)),
    deadlineMs: 60_000,
    nowNs: () => 0,
  })
  expect(ops.slice(1).join(', ')).toBe(
    '0 invoke 1, 1 invoke 2, 1 ok 2, 0 info 1, 2 invoke 3, 3 invoke 4, 2 info 3, 3 info 4',
  )
})

describe('--in-flight', () => {
  it('raises the default rate, and retires logs sooner', async () => {
    const run = await prepared({ inFlight: '500' })
    expect([run.scenario.rate, retirementOf(run, []).afterMs]).toEqual([50_000, 15_000])
    expect((await prepared({})).scenario.rate).toBe(4_000)
  })

  it.each([
    [{ system: 'etcd' }, 'the client of etcd sends one request at a time'],
    [{ workload: 'log-transactions' }, "the workload 'log-transactions' sends one request at a time"],
    [{ producer: ['true'] }, 'would not reach your producer'],
    [{ nemesis: 'risks' }, 'chooses the load'],
  ])('is refused with %j', async (options, message) => {
    await expect(prepared(options)).rejects.toThrow(message)
  })
})
