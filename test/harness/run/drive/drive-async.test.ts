import * as v from 'valibot'
import { describe, expect, it } from 'vitest'
import { Conductor } from '../../../../harness/conductor/conductor.ts'
import type { AsyncClient, Completion } from '../../../../harness/contracts/client.ts'
import type { Context, Generator, GeneratorStep } from '../../../../harness/contracts/generator.ts'
import type { Op } from '../../../../harness/core/history/op.ts'
import { ConditionLog } from '../../../../harness/run/drive/conditions.ts'
import { type AsyncDrive, driveAsync } from '../../../../harness/run/drive/drive-async.ts'
import { rollingRestart } from '../../../../nemesis/families/restarts.ts'
import { nemesisGenerator } from '../../../../nemesis/schedule/nemesis-generator.ts'
import { Nemesis } from '../../../../nemesis/tasks/nemesis-script.ts'

const SCHEMA = { put: { invoke: v.number(), ok: v.number(), keyed: false } }

/** Generates `count` operations, put 1, put 2 and so on, each for any free client. */
function puts(count: number, given = 0): Generator {
  const generator: Generator = {
    next({ free }: Context): GeneratorStep {
      if (given === count) return { type: 'done' }
      const worker = free.find((candidate) => candidate !== 'nemesis')
      if (worker === undefined) return { type: 'pending', next: generator }
      return { type: 'op', op: { worker, f: 'put', value: given + 1 }, next: puts(count, given + 1) }
    },
    update: () => generator,
  }
  return generator
}

const ok: Completion = { type: 'ok', value: 0 }

type SetUp = {
  readonly ops: Op[]
  readonly opened: string[]
  readonly drive: AsyncDrive
  readonly run: () => Promise<unknown>
}

function setUp(
  generator: Generator,
  invoke: (value: number, ops: readonly Op[]) => Promise<Completion>,
  overrides: Partial<AsyncDrive> = {},
): SetUp {
  const ops: Op[] = []
  const opened: string[] = []
  const open = (node: string): AsyncClient => {
    opened.push(node)
    return { invoke: (request) => invoke(request.value as number, ops), close: async () => undefined }
  }
  const phases = [{ phase: 'main', generator }] as const
  const start = process.hrtime.bigint()
  const drive: AsyncDrive = {
    conductor: new Conductor({ phases, schema: SCHEMA, concurrency: 1, nodes: ['n1'] }),
    cluster: {
      open,
      ready: async () => undefined,
      ports: { names: [], perform: async () => undefined, measure: async () => ({ holds: true, detail: null }) },
    },
    nemesis: new Nemesis([], [], ['n1'], () => undefined),
    deadlineMs: 20,
    record: (recorded) => ops.push(...recorded),
    nowNs: () => Number(process.hrtime.bigint() - start),
    ...overrides,
  }
  return { ops, opened, drive, run: () => driveAsync(drive) }
}

const shown = (ops: readonly Op[]) =>
  ops.map(({ process, type, value }) => `${process} ${type} ${JSON.stringify(value)}`)

describe('the driver of asynchronous clusters', () => {
  it('records the invocation before it calls the client', async () => {
    const seen: (string | undefined)[] = []
    const { run } = setUp(puts(2), async (_, ops) => {
      seen.push(shown(ops).at(-1))
      return ok
    })
    await run()
    expect(seen).toEqual(['0 invoke 1', '0 invoke 2'])
  })

  it('records an unknown outcome if a client never answers, and continues with a fresh process and client', async () => {
    const { run, ops, opened } = setUp(puts(2), (value) =>
      value === 1 ? new Promise(() => undefined) : Promise.resolve(ok),
    )
    await run()
    expect(shown(ops).slice(1)).toEqual(['0 invoke 1', '0 info 1', '1 invoke 2', '1 ok 0'])
    expect(opened).toEqual(['n1', 'n1'])
  })

  it('notes that each new client may be starting, but not one that has answered', async () => {
    const conditions = new ConditionLog(['n1'], undefined)
    const held = Promise.withResolvers<Completion>()
    const invoke = async (value: number): Promise<Completion> => {
      if (value === 1 || value === 3 || value === 4) return new Promise(() => undefined)
      if (value === 6) held.resolve({ type: 'info', value: 5, error: { code: 'CLIENT_STARTING', message: '' } })
      return value === 5 ? held.promise : ok
    }
    const { drive, ops } = setUp(puts(6), invoke, { conditions })
    const { startingUntilNs = {} } = conditions.conclude(await driveAsync(drive), 0)
    const early = ops.filter((op) => op.type === 'invoke' && op.time < (startingUntilNs[op.process] ?? 0))
    expect(early.map(({ value }) => value)).toEqual([1, 2, 4, 5, 6])
  })

  it('ignores an answer that arrives after the deadline', async () => {
    const late = Promise.withResolvers<Completion>()
    const { run, ops } = setUp(puts(2), (value) => {
      if (value === 1) return late.promise
      late.resolve({ type: 'ok', value: 99 })
      return Promise.resolve(ok)
    })
    await run()
    expect(shown(ops).slice(1)).toEqual(['0 invoke 1', '0 info 1', '1 invoke 2', '1 ok 0'])
  })

  it('rejects with CLIENT_THREW if a client throws', async () => {
    const { run } = setUp(puts(1), () => Promise.reject(new Error('socket hang up')))
    await expect(run()).rejects.toMatchObject({ code: 'CLIENT_THREW', exitCode: 4 })
  })

  it('finishes even if closing a client hangs', async () => {
    const client: AsyncClient = { invoke: async () => ok, close: () => new Promise(() => {}) }
    const { cluster } = setUp(puts(1), async () => ok).drive
    const { run, ops } = setUp(puts(1), async () => ok, { cluster: { ...cluster, open: () => client } })
    await run()
    expect(ops.map(({ type }) => type)).toEqual(['info', 'invoke', 'ok'])
  })

  it('runs a rolling restart, and waits for ready nodes only as long as the fault specifies', async () => {
    const parameters = { order: 3, downMs: 1 }
    const fault = { type: 'rolling-restart', target: 'all', parameters } as const
    const schedule = [{ id: 0, atNs: 0, durationNs: 1, fault }]
    const nodes = ['n1', 'n2', 'n3']
    const done: string[] = []
    const { run, ops } = setUp(nemesisGenerator(schedule), async () => ok, {
      nemesis: new Nemesis(schedule, [rollingRestart], nodes, () => nodes),
      cluster: {
        open: () => ({ invoke: async () => ok, close: async () => undefined }),
        ready: async (deadlineMs) => {
          done.push(`ready within ${deadlineMs}`)
          throw new Error('n9 does not answer\n  its log')
        },
        ports: {
          names: ['process'],
          perform: async (step) => void done.push(step.port === 'process' ? step.do : step.port),
          measure: async () => ({ holds: true, detail: null }),
        },
      },
    })
    await run()
    const turn = ['kill', 'start', 'ready within 5000']
    expect(done).toEqual([...turn, ...turn, 'kill', 'start'])
    const phases = ops.flatMap(({ f, value }) => (f === 'rolling-restart' ? [value as { phase: string }] : []))
    expect(phases.map(({ phase }) => phase)).toEqual(['planned', 'applied', 'verified', 'healed'])
    expect(JSON.stringify(phases)).toContain('"not all answer: n9 does not answer"')
  })

  it('rejects with the reason of its signal', async () => {
    const abort = new AbortController()
    const { run } = setUp(puts(1), () => new Promise(() => undefined), { signal: abort.signal })
    const result = run()
    abort.abort(new Error('interrupted'))
    await expect(result).rejects.toThrow('interrupted')
  })

  it('does not starve timers when a client answers immediately', async () => {
    let ticked = 0
    const timer = setInterval(() => ticked++, 1)
    const { run, ops } = setUp(puts(20_000), async () => ok)
    await run()
    clearInterval(timer)
    expect(ops).toHaveLength(40_001)
    expect(ticked).toBeGreaterThan(0)
  })

  it('rejects with the error of the recorder, such as a full disk', async () => {
    const { run } = setUp(puts(1), async () => ok, {
      record: () => {
        throw new Error('no space left')
      },
    })
    await expect(run()).rejects.toThrow('no space left')
  })
})
