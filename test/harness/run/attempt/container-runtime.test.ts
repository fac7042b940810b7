import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { ScriptConductor } from '../../../../harness/conductor/script-conductor.ts'
import type { AsyncClient, ClientRequest, Completion } from '../../../../harness/contracts/client.ts'
import type { AsyncCluster } from '../../../../harness/contracts/cluster.ts'
import { verbsFor } from '../../../../harness/contracts/plan.ts'
import { ANY_CLIENT, type Script } from '../../../../harness/contracts/script.ts'
import {
  begin,
  finish,
  invoke,
  leaderAmong,
  messages,
  rules,
  sleep,
  succeed,
} from '../../../../harness/contracts/script-steps.ts'
import type { Op } from '../../../../harness/core/history/op.ts'
import { ContainerRuntime } from '../../../../harness/run/attempt/container-runtime.ts'
import { DIRECTED_SCHEMA } from '../../../../harness/workloads/directed.ts'
import { scriptCluster } from '../../../support/script-cluster.ts'

const verbs = verbsFor([])

const WRITE: ClientRequest = { f: 'write', key: 'k', value: 2 }
const never = () => new Promise<Completion>(() => undefined)

type SetUp = {
  readonly ops: Op[]
  readonly driver: { run(script: Script): Promise<void>; close(): Promise<void> }
  readonly closed: () => number
}

/** Sets up a fake cluster whose clients answer with the given function. */
function setUp(
  client: AsyncClient['invoke'],
  { deadlineMs = 5_000, signal = new AbortController().signal } = {},
  cluster: Partial<AsyncCluster> = {},
): SetUp {
  const ops: Op[] = []
  let closed = 0
  const open = (): AsyncClient => ({
    invoke: client,
    close: async () => {
      closed++
    },
  })
  const start = process.hrtime.bigint()
  const nowNs = () => Number(process.hrtime.bigint() - start)
  const runtime = new ContainerRuntime({ ...scriptCluster(3), open, ...cluster }, nowNs, signal)
  const record = (op: Op) => void ops.push(op)
  const conductor = new ScriptConductor({ runtime, schema: DIRECTED_SCHEMA, record, deadlineMs })
  const driver = { run: (script: Script) => runtime.run(conductor.run(script)), close: () => runtime.close() }
  return { ops, driver, closed: () => closed }
}

const shown = (ops: readonly Op[]) => ops.map(({ process, type, f }) => `${process} ${type} ${f}`)

describe('the script runtime for containers', () => {
  it('reuses an idle client until an outcome is unknown, and cuts a long wait short at the end', async () => {
    const types = ['ok', 'fail', 'info']
    const { driver, closed, ops } = setUp(async () =>
      types.length > 0 ? { type: types.shift(), value: [1, 2] } : never(),
    )
    const closings = []
    function* script() {
      for (let i = 0; i < 3; i++) {
        yield* finish(yield* begin('n1', WRITE, 5_000, ANY_CLIENT))
        closings.push(closed())
      }
      yield* begin('n1', WRITE, 3_600_000, ANY_CLIENT)
    }
    await driver.run(script())
    await driver.close()
    expect([...closings, closed(), ops.at(-1).type]).toEqual([0, 0, 1, 2, 'info'])
  })

  it('records an unknown outcome if a client throws at a function that the script only probes', async () => {
    const { driver, ops } = setUp(({ f }) => Promise.reject(new Error(`no ${f}`)))
    function* script() {
      yield* finish((yield { do: 'begin', node: 'n1', request: WRITE, deadlineMs: 5_000, probes: 'append' }).operation)
    }
    await driver.run(script())
    expect(ops.at(-1)).toMatchObject({ type: 'info', f: 'write', error: { message: 'no append' } })
  })

  it('lets the script continue while an operation is pending, and waits for that operation on close', async () => {
    const answer = Promise.withResolvers<Completion>()
    const { driver, ops, closed } = setUp(() => answer.promise)
    await driver.run(
      (function* (): Script {
        yield* begin('n1', WRITE, 1_000)
      })(),
    )
    expect([shown(ops), closed()]).toEqual([['0 invoke write'], 0])
    answer.resolve({ type: 'ok', value: [1, 2] })
    await driver.close()
    expect([shown(ops), closed()]).toEqual([['0 invoke write', '0 ok write'], 1])
  })

  it('shares a client among the operations that name it at one node, and closes it only at the end', async () => {
    const { driver, closed } = setUp(async () => ({ type: 'ok', value: [1, 2] }))
    await driver.run(
      (function* (): Script {
        for (const call of ['n1 a', 'n1 a', 'n1 b', 'n2 a', 'n1 a']) {
          const [node = '', client] = call.split(' ')
          yield* finish(yield* begin(node, WRITE, 1_000, client))
        }
      })(),
    )
    expect(closed()).toBe(0)
    await driver.close()
    expect(closed()).toBe(3)
  })

  it('records an unknown outcome if a client never answers', async () => {
    const { driver, ops, closed } = setUp(never)
    let seen: Completion | undefined
    await driver.run(
      (function* (): Script {
        seen = (yield* invoke('n1', WRITE, 20)).completion
      })(),
    )
    expect(seen).toMatchObject({ type: 'info', error: { code: 'deadline', message: 'no answer within 20 ms' } })
    expect([shown(ops), closed()]).toEqual([['0 invoke write', '0 info write'], 1])
  })

  it.each([
    ['hangs', never],
    ['throws', () => Promise.reject(new Error('already closed'))],
  ])('finishes the script if the close() of every client %s', async (_, close) => {
    vi.useFakeTimers()
    onTestFinished(() => vi.useRealTimers())
    const open = () => ({ invoke: async () => ({ type: 'ok', value: [1, 2] }), close })
    const { driver, ops } = setUp(never, { deadlineMs: 60_000 }, { open })
    function* script() {
      for (const client of [undefined, 'named', ANY_CLIENT]) yield* finish(yield* begin('n1', WRITE, 100, client))
    }
    await Promise.all([driver.run(script()).then(driver.close), vi.advanceTimersByTimeAsync(10_000)])
    expect(ops.filter(({ type }) => type === 'ok')).toHaveLength(3)
  })

  it('finds the nodes that answer, even if a client neither answers nor closes', async () => {
    vi.useFakeTimers()
    onTestFinished(() => vi.useRealTimers())
    const invoke = { n1: async () => ({ type: 'ok' }), n2: never, n3: () => Promise.reject(new Error('broken')) }
    const cluster = { ...scriptCluster(3), open: (node) => ({ invoke: invoke[node], close: never }) }
    const answers = new ContainerRuntime(cluster, () => 0, new AbortController().signal).answers(
      cluster.nodes,
      WRITE,
      100,
    )
    await vi.advanceTimersByTimeAsync(30_000)
    expect(await answers).toEqual([true, false, false])
  })

  it('finds a node ready although its client takes longer to start than the request may take', async () => {
    vi.useFakeTimers()
    onTestFinished(() => vi.useRealTimers())
    const invoke = () => new Promise((resolve) => setTimeout(resolve, 5_000, { type: 'ok' }))
    const cluster = { ...scriptCluster(1), open: () => ({ invoke, close: async () => {} }) }
    const answers = new ContainerRuntime(cluster, () => 0, new AbortController().signal).answers(['n1'], WRITE, 1_000)
    await vi.advanceTimersByTimeAsync(5_000)
    expect(await answers).toEqual([true])
  })

  it('stops the script with the error of the client if a step that must succeed does not', async () => {
    const error = { code: 'UNAVAILABLE', message: 'no leader' }
    const { driver } = setUp(async ({ value }) => ({ type: 'info', value, error }))
    await expect(
      driver.run(
        (function* (): Script {
          yield* succeed('n2', WRITE, 100)
        })(),
      ),
    ).rejects.toThrow('write at n2 ended info: no leader')
  })

  it('reports a client that throws and closes it, even if no step awaits its answer', async () => {
    const { driver, closed } = setUp(() => Promise.reject(new Error('socket hang up')))
    const running = driver.run(
      (function* (): Script {
        yield* begin('n1', WRITE, 1_000)
        for (;;) yield* sleep(5)
      })(),
    )
    await expect(running).rejects.toMatchObject({ code: 'CLIENT_THREW', exitCode: 4 })
    await expect(driver.close()).rejects.toMatchObject({ code: 'CLIENT_THREW' })
    expect(closed()).toBe(1)
  })

  it('reports a client that throws after the script has ended', async () => {
    const answer = Promise.withResolvers<Completion>()
    const { driver, closed } = setUp(() => answer.promise)
    await driver.run(
      (function* (): Script {
        yield* begin('n1', WRITE, 1_000)
      })(),
    )
    const closing = driver.close()
    answer.reject(new Error('socket hang up'))
    await expect(closing).rejects.toMatchObject({ code: 'CLIENT_THREW' })
    expect(closed()).toBe(1)
  })

  it('polls a condition until it holds', async () => {
    let looks = 0
    const status: AsyncCluster['status'] = async () => {
      const leader = ++looks < 3 ? undefined : 'n2'
      return [{ node: 'n2', ...(leader === undefined ? {} : { leader }), term: 4, lastIndex: 9, appliedIndex: 9 }]
    }
    const { driver } = setUp(never, {}, { status })
    let leader: string | undefined
    await driver.run(
      (function* (): Script {
        leader = (yield* leaderAmong(['n1', 'n2'], 3, 2_000)).node
      })(),
    )
    expect([leader, looks]).toEqual(['n2', 3])
  })

  it('reports the last observed state if a condition never holds', async () => {
    const { driver } = setUp(never)
    await expect(
      driver.run(
        (function* (): Script {
          yield* leaderAmong(['n2'], 0, 30)
        })(),
      ),
    ).rejects.toThrow(
      'waited 30 ms in vain for a leader among n2 in a term above 0 (n1: leader n1, term 1, applied 0; ',
    )
  })

  it('gives the time of a message on the clock of the attempt', async () => {
    const messages = { awaitMessages: async ([{ sinceNs }]) => [{ n: 1, timeNs: sinceNs + 5 }] }
    const runtime = new ContainerRuntime(
      { ...scriptCluster(3), messages },
      () => 0,
      new AbortController().signal,
      9_000,
    )
    expect(await runtime.search([{ sinceNs: 20 }])?.(100)).toEqual([{ n: 1, timeNs: 25 }])
  })

  it('keeps one client for each process of a workload, and closes them all', async () => {
    const cluster = scriptCluster(3)
    const runtime = new ContainerRuntime(cluster, () => 0, new AbortController().signal)
    const open: number[] = []
    for (const [worker, process] of [
      [0, 0],
      [0, 0],
      [1, 1],
      [0, 2],
    ]) {
      await runtime.invoke({ node: 'n1', request: WRITE, deadlineMs: 1_000, session: { worker, process } }, () => {})()
      open.push(cluster.opened())
    }
    await runtime.close()
    expect([...open, cluster.opened()]).toEqual([1, 1, 2, 2, 0])
  })

  it('uses no earlier idle client after a renewal', async () => {
    let opened = 0
    const open = () => {
      const value = ++opened
      return { invoke: async () => ({ type: 'ok', value }), close: async () => {} }
    }
    const runtime = new ContainerRuntime({ ...scriptCluster(3), open }, () => 0, new AbortController().signal)
    const answers = []
    const call = { node: 'n1', request: WRITE, deadlineMs: 1_000, client: ANY_CLIENT }
    for (const renews of [false, false, true]) {
      if (renews) runtime.renewClients()
      await runtime.invoke(call, ({ value }) => answers.push(value))()
    }
    expect(answers).toEqual([1, 1, 2])
  })

  it('stops waiting for a step when the attempt is interrupted', async () => {
    const interrupt = new AbortController()
    const { driver } = setUp(never, { signal: interrupt.signal })
    const running = driver.run(verbs.wait('1h'))
    interrupt.abort(new Error('interrupted'))
    await expect(running).rejects.toThrow('interrupted')
    await driver.close()
  })

  it('searches the whole trace for messages, and returns a record for each pattern', async () => {
    const message = { from: 'n1', to: 'n2', term: 1, index: 1, logTerm: 1, commit: 0, reject: false, entries: [] }
    const record = { n: 7, timeNs: 0, message: { ...message, type: 'append' as const }, fate: 'passed' as const }
    const asked: number[] = []
    const window: NonNullable<AsyncCluster['messages']> = {
      awaitMessages: async (_, sinceN) => {
        asked.push(sinceN)
        return [record]
      },
      trace: async () => ({ records: [record], counts: {}, unknownFrames: 0, notKept: 0 }),
    }
    const { driver } = setUp(never, {}, { messages: window })
    let n: number | undefined
    await driver.run(
      (function* (): Script {
        n = (yield* messages([{ type: 'append' }], 100))[0]?.n
      })(),
    )
    expect([n, asked]).toEqual([7, [0]])
  })

  it('rejects message rules if the cluster does not support them', async () => {
    const { driver } = setUp(never)
    const running = driver.run(
      (function* (): Script {
        yield* rules({ action: { do: 'drop' } })
      })(),
    )
    await expect(running).rejects.toMatchObject({ code: expect.stringMatching(/RULES|PORT/) })
  })

  it('stops a script that takes too long', async () => {
    const { driver } = setUp(never, { deadlineMs: 30 })
    await expect(
      driver.run(
        (function* (): Script {
          for (;;) yield* sleep(5)
        })(),
      ),
    ).rejects.toThrow('the script took more than 30 ms')
  })

  it('rejects with the reason of its signal, even during a long wait', async () => {
    const abort = new AbortController()
    const { driver } = setUp(never, { signal: abort.signal })
    const running = driver.run(
      (function* (): Script {
        yield* leaderAmong(['n2'], 0, 60_000)
      })(),
    )
    abort.abort(new Error('interrupted'))
    await expect(running).rejects.toThrow('interrupted')
  })

  it('waits on close until an abandoned operation is past its deadline, because it may still reach the cluster', async () => {
    const { driver, ops } = setUp(never)
    await expect(
      driver.run(
        (function* (): Script {
          yield* begin('n1', WRITE, 40)
          throw new Error('stopped')
        })(),
      ),
    ).rejects.toThrow('stopped')
    await driver.close()
    expect(shown(ops)).toEqual(['0 invoke write', '0 info write'])
  })

  it('returns a completion at once if it has already arrived', async () => {
    const { driver } = setUp(async () => ({ type: 'ok', value: [1, 2] }))
    let seen: Completion | undefined
    await driver.run(
      (function* (): Script {
        const operation = yield* begin('n1', WRITE, 1_000)
        yield* sleep(10)
        seen = yield* finish(operation)
      })(),
    )
    expect(seen).toEqual({ type: 'ok', value: [1, 2] })
  })
})
