import { describe, expect, it } from 'vitest'
import { type HostingRuntime, ScriptConductor } from '../../../harness/conductor/script-conductor.ts'
import type { Completion } from '../../../harness/contracts/client.ts'
import type { Measurement, PortCheck, PortStep } from '../../../harness/contracts/ports.ts'
import { NotReached, type Script } from '../../../harness/contracts/script.ts'
import {
  begin,
  clockRate,
  cut,
  finish,
  invoke,
  kill,
  now,
  pause,
  powerOff,
  resume,
  rules,
  start,
  succeed,
} from '../../../harness/contracts/script-steps.ts'
import { HistoryBuilder } from '../../../harness/core/history/history-builder.ts'
import type { Op } from '../../../harness/core/history/op.ts'
import { DIRECTED_SCHEMA } from '../../../harness/workloads/directed.ts'
import { SimHost } from '../../../nemesis/tasks/sim-host.ts'

const WRITE = { f: 'write', key: 'k', value: 2 }
const OK: Completion = { type: 'ok', value: [3, 2] }

/**
 * A request that a scenario's script made of the fake cluster, such as to invoke an operation, inject a fault or sleep.
 */
type Ask =
  | { readonly ask: 'invoke' | 'completion' | 'sleep' }
  | { readonly ask: 'perform'; readonly step: PortStep }
  | { readonly ask: 'measure'; readonly check: PortCheck }

const IN_FORCE: Measurement = { holds: true, detail: null }

/**
 * Runs a script synchronously on a fake runtime. Each call takes 1 ms, and operations complete when the script awaits
 * them or sleeps.
 */
function driven(script: () => Script, measurement = IN_FORCE, completions: readonly Completion[] = [OK]) {
  const ops: Op[] = []
  const asks: Ask[] = []
  const open: (() => void)[] = []
  let time = 0
  const asked = (ask: Ask) => {
    asks.push(ask)
    time += 1e6
  }
  const runtime: HostingRuntime = {
    cluster: {
      nodes: ['n1', 'n2', 'n3'],
      ports: {
        names: [],
        perform: (step) => asked({ ask: 'perform', step }),
        measure(check) {
          asked({ ask: 'measure', check })
          return measurement
        },
      },
    },
    nowNs: () => time,
    sleep() {
      asked({ ask: 'sleep' })
      for (const complete of open) complete()
    },
    change: () => {},
    runUntil: () => {},
    host: (record) => new SimHost({ ...runtime.cluster, nowNs: () => time }, record),
    invoke(_, done) {
      asked({ ask: 'invoke' })
      const complete = () => completions.forEach(done)
      open.push(complete)
      return () => {
        asked({ ask: 'completion' })
        complete()
      }
    },
    answers: (nodes) => nodes.map(() => true),
    search: () => undefined,
  }
  const record = (op: Op) => void ops.push(op)
  const conductor = new ScriptConductor({ runtime, schema: DIRECTED_SCHEMA, record, deadlineMs: 60_000 })
  let error: unknown
  try {
    conductor.run(script()).next()
  } catch (thrown) {
    error = thrown
  }
  return { ops, asks, conductor, error, shown: ops.map(({ process, type, f, value }) => ({ process, type, f, value })) }
}

/**
 * Builds a history from the ops, which throws if they are malformed, for example if a process has two open operations.
 */
function built(ops: readonly Op[]) {
  const builder = new HistoryBuilder()
  for (const op of ops) builder.add(op)
  return builder.finish()
}

describe('the conductor of scripts', () => {
  it('shows a simulated script the simulated time on the global clocks', () => {
    const seen: number[] = []
    const { ops } = driven(function* () {
      yield* finish(yield* begin('n1', WRITE, 1_000))
      seen.push(performance.now() * 1e6)
    })
    expect(seen).toEqual([ops.at(-1)?.time])
  })

  it('records an invocation before it is sent, and gives each operation its own process', () => {
    const { ops, asks } = driven(function* () {
      const first = yield* begin('n1', WRITE, 1_000)
      const second = yield* begin('n2', WRITE, 1_000)
      yield* finish(second)
      yield* finish(first)
    })
    expect(asks.map(({ ask }) => ask)).toEqual(['invoke', 'invoke', 'completion', 'completion'])
    expect(ops.map(({ process, type }) => [process, type])).toEqual([
      [0, 'invoke'],
      [1, 'invoke'],
      [1, 'ok'],
      [0, 'ok'],
    ])
    expect(ops.map(({ index }) => index)).toEqual([0, 1, 2, 3])
    expect(built(ops).length).toBe(4)
  })

  it('records a completion that arrives before the script awaits it, and returns it later', () => {
    let seen: Completion | undefined
    const { ops, asks } = driven(function* () {
      const operation = yield* begin('n1', WRITE, 1_000)
      yield* now()
      seen = yield* finish(operation)
    })
    expect(seen).toEqual(OK)
    expect(asks.map(({ ask }) => ask)).toEqual(['invoke', 'sleep'])
    expect(ops.map(({ type, time }) => [type, time])).toEqual([
      ['invoke', 0],
      ['ok', 2e6],
    ])
  })

  it('numbers the faults, and records when each is applied, verified and healed', () => {
    const { shown, conductor } = driven(function* () {
      yield* rules({ action: { do: 'drop' } })
      yield* kill('n1', 'n2')
      yield* rules()
      yield* start('n1')
    })
    expect(shown.map(({ f, value }) => [f, value])).toMatchObject([
      ['message-rules', { fault: 0, phase: 'applied' }],
      ['message-rules', { fault: 0, phase: 'verified' }],
      ['kill', { fault: 1, phase: 'applied', nodes: ['n1', 'n2'] }],
      ['kill', { fault: 1, phase: 'verified' }],
      ['message-rules', { fault: 0, phase: 'healed' }],
      ['kill', { fault: 1, phase: 'healed', nodes: ['n1'] }],
    ])
    expect(conductor.verbs.commands.waitingFor('start')).toEqual(['n2'])
  })

  it('tracks powered-off and paused nodes until they are restarted or resumed', () => {
    const { conductor, shown, asks } = driven(function* () {
      yield* powerOff('n1', 'n2')
      yield* pause('n3')
      yield* start('n2')
    })
    expect([conductor.verbs.commands.waitingFor('start'), conductor.verbs.commands.waitingFor('resume')]).toEqual([
      ['n1'],
      ['n3'],
    ])
    expect(shown.map(({ f, value }) => [f, value])).toMatchObject([
      ['power', { fault: 0, phase: 'applied', nodes: ['n1', 'n2'] }],
      ['power', { fault: 0, phase: 'verified' }],
      ['pause', { fault: 1, phase: 'applied', nodes: ['n3'] }],
      ['pause', { fault: 1, phase: 'verified' }],
      ['power', { fault: 0, phase: 'healed', nodes: ['n2'] }],
    ])
    expect(asks.filter(({ ask }) => ask === 'measure')).toMatchObject([
      { check: { state: 'dead' } },
      { check: { state: 'paused' } },
    ])
    const resumed = driven(function* () {
      yield* pause('n3')
      yield* resume('n3')
    })
    expect(resumed.conductor.verbs.commands.waitingFor('resume')).toEqual([])
    expect(resumed.shown.at(-1)).toMatchObject({ f: 'pause', value: { phase: 'healed', nodes: ['n3'] } })
  })

  it('sets a clock rate, and stops the script if the measurement does not confirm it', () => {
    const { asks, error } = driven(
      function* () {
        yield* clockRate(500, 'n1')
      },
      { holds: false, detail: { n1: 0 } },
    )
    expect(asks).toEqual([
      { ask: 'perform', step: { port: 'clock', do: 'set', nodes: ['n1'], ratePpm: 500 } },
      { ask: 'measure', check: { port: 'clock', nodes: ['n1'], ratePpm: 500 } },
    ])
    expect(error).toEqual(new NotReached('a measurement did not confirm the clock rate of n1'))
  })

  it('replaces one partition with another, heals it on an empty grudge, and ignores a second heal', () => {
    const { shown, asks } = driven(function* () {
      yield* cut({ n1: ['n2'] })
      yield* cut({ n2: ['n1'] })
      yield* cut({})
      yield* cut({})
    })
    expect(shown.map(({ value }) => value)).toMatchObject([
      { fault: 0, phase: 'applied', detail: { n1: ['n2'] } },
      { fault: 0, phase: 'verified' },
      { fault: 0, phase: 'healed' },
      { fault: 1, phase: 'applied', detail: { n2: ['n1'] } },
      { fault: 1, phase: 'verified' },
      { fault: 1, phase: 'healed' },
    ])
    expect(asks.filter(({ ask }) => ask === 'perform')).toHaveLength(3)
  })

  it.each(['kill', 'cut', 'rules'] as const)(
    'stops the script after a %s fault that the measurement does not confirm',
    (what) => {
      const steps = {
        kill: () => kill('n1'),
        cut: () => cut({ n1: ['n2'] }),
        rules: () => rules({ action: { do: 'drop' } }),
      }
      const script = function* (): Script {
        yield* steps[what]()
        yield* succeed('n1', WRITE, 1_000)
      }
      const without = driven(script, { holds: false, detail: 'still there' })
      expect(without.error).toBeInstanceOf(NotReached)
      expect(String(without.error)).toMatch(/still there/)
      expect(without.shown.at(-1)?.value).toMatchObject({ phase: 'impugned' })
      expect(driven(script).error).toBeUndefined()
    },
  )

  it('records a completion that breaks the client contract as info, and reports the breach', () => {
    const { ops, conductor } = driven(() => invoke('n1', WRITE, 1_000) as never, IN_FORCE, [
      { type: 'ok', value: 'nonsense' },
      OK,
    ])
    expect(ops.map(({ type }) => type)).toEqual(['invoke', 'info'])
    const breaches = [expect.any(String), expect.any(String)]
    expect(() => conductor.assertNoBreach()).toThrow(expect.objectContaining({ facts: { breaches } }))
    expect(() => conductor.assertNoBreach()).toThrow(/broke its contract/)
  })

  it('rejects an operation that is not in the schema', () => {
    const script = function* (): Script {
      yield* begin('n1', { f: 'fly', key: 'k', value: 1 }, 1_000)
    }
    expect(String(driven(script).error)).toMatch(/unknown function 'fly'/)
  })
})

it('refuses to search the files of an unknown node, rather than report that it lacks the value', () => {
  function* script() {
    yield { do: 'find', values: [1], nodes: ['n1', 'n9'] }
  }
  expect(driven(script).error).toMatchObject({ code: 'UNKNOWN_NODE', message: "the cluster has no node 'n9'" })
})
