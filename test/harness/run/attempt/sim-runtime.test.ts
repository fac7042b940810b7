import { describe, expect, it } from 'vitest'
import { ScriptConductor } from '../../../../harness/conductor/script-conductor.ts'
import type { ClientRequest } from '../../../../harness/contracts/client.ts'
import type { Script } from '../../../../harness/contracts/script.ts'
import {
  begin,
  caughtUp,
  finish,
  invoke,
  kill,
  leaderAmong,
  messages,
  now,
  ready,
  sleep,
  start,
  statusOf,
} from '../../../../harness/contracts/script-steps.ts'
import type { Op } from '../../../../harness/core/history/op.ts'
import { SimRuntime } from '../../../../harness/run/attempt/sim-runtime.ts'
import { DIRECTED_SCHEMA } from '../../../../harness/workloads/directed.ts'
import { traceRecord } from '../../../support/raft-evidence.ts'
import { type ScriptSimCluster, scriptSimCluster } from '../../../support/script-sim-cluster.ts'

const WRITE: ClientRequest = { f: 'write', key: 'k', value: 2 }
const MS = 1e6

function setUp(cluster: ScriptSimCluster = scriptSimCluster(3), deadlineMs = 60_000) {
  const ops: Op[] = []
  const runtime = new SimRuntime(cluster)
  const record = (op: Op) => void ops.push(op)
  const conductor = new ScriptConductor({ runtime, schema: DIRECTED_SCHEMA, record, deadlineMs })
  const timed = () => ops.map(({ process, type, f, time }) => `${process} ${type} ${f} @${time / MS}`)
  return { runtime, timed, cluster, run: (script: () => Script) => runtime.run(conductor.run(script())) }
}

describe('the script runtime for the simulator', () => {
  it('advances the simulation until an operation completes, and stamps the completion with the simulated time', () => {
    const { run, timed } = setUp()
    run(function* () {
      yield* invoke('n1', WRITE, 1_000)
    })
    expect(timed()).toEqual(['0 invoke write @0', '0 ok write @2'])
  })

  it('lets the script continue while an operation is pending, and waits for that operation on close', () => {
    const { run, timed, runtime, cluster } = setUp()
    run(function* () {
      yield* begin('n1', WRITE, 1_000)
    })
    expect([timed(), cluster.nowNs()]).toEqual([['0 invoke write @0'], 0])
    runtime.close()
    expect(timed()).toEqual(['0 invoke write @0', '0 ok write @2'])
  })

  it('waits on close until an abandoned operation is past its deadline', () => {
    const { run, timed, runtime } = setUp(scriptSimCluster(3, () => undefined))
    run(function* () {
      yield* begin('n1', WRITE, 40)
    })
    runtime.close()
    expect(timed()).toEqual(['0 invoke write @0', '0 info write @40'])
  })

  it('returns a completion at once if it has already arrived', () => {
    const { run, cluster } = setUp()
    let seen: unknown
    run(function* () {
      const operation = yield* begin('n1', WRITE, 1_000)
      yield* sleep(10)
      seen = yield* finish(operation)
    })
    expect([seen, cluster.nowNs()]).toEqual([{ type: 'ok', value: [1, 2] }, 10 * MS])
  })

  it('sleeps for exactly the requested time, even if no other event occurs', () => {
    const { run } = setUp()
    const times: number[] = []
    run(function* () {
      times.push(yield* now())
      yield* sleep(0.25)
      times.push(yield* now())
      yield* sleep(300)
      times.push(yield* now())
    })
    expect(times).toEqual([0, 0.25 * MS, 300.25 * MS])
  })

  it('applies and measures faults without advancing time', () => {
    const { run, timed } = setUp()
    run(function* () {
      yield* kill('n2')
      yield* start('n2')
    })
    expect(timed()).toEqual(['nemesis info kill @0', 'nemesis info kill @0', 'nemesis info kill @0'])
  })

  it('waits for a leader exactly until the event that elects one', () => {
    const { run, cluster } = setUp()
    cluster.stand([])
    for (const ms of [3, 5, 8])
      cluster.at(ms * MS, () => {
        if (ms > 3) cluster.stand([{ node: 'n2', leader: 'n2', term: ms, lastIndex: 9, appliedIndex: 9 }])
      })
    let leader: unknown
    run(function* () {
      leader = yield* leaderAmong(['n1', 'n2'], 5, 2_000)
    })
    expect([leader, cluster.nowNs()]).toEqual([expect.objectContaining({ node: 'n2', term: 8 }), 8 * MS])
  })

  it('reports the last observed state at the deadline if a condition never holds', () => {
    const { run, cluster } = setUp()
    expect(() =>
      run(function* () {
        yield* leaderAmong(['n2'], 0, 30)
      }),
    ).toThrow('waited 30 ms in vain for a leader among n2 in a term above 0 (n1: leader n1, term 1, applied 0; ')
    expect(cluster.nowNs()).toBe(30 * MS)
  })

  it('says in words which message never came', () => {
    expect(() =>
      setUp().run(function* () {
        yield* messages([{ type: 'vote', from: ['n1', 'n2'], to: ['n3'], termAtLeast: 99, fates: ['held'] }], 30)
      }),
    ).toThrow("in vain for a message 'vote' from n1 or n2 to n3 in term 99 or later that is held (")
  })

  it('searches the whole trace for messages, and returns the first match of each pattern', () => {
    const { run, cluster } = setUp()
    cluster.say(traceRecord('vote n1>n2 t1', 0))
    cluster.at(5 * MS, () => cluster.say(traceRecord('append n1>n2 t1 i1', 1)))
    cluster.at(6 * MS, () => cluster.say(traceRecord('append n1>n3 t1 i1', 2)))
    cluster.at(7 * MS, () => cluster.say(traceRecord('append n1>n3 t1 i2', 3)))
    let found: readonly number[] = []
    run(function* () {
      const patterns = [{ type: 'append', to: ['n3'] }, { type: 'vote' }] as const
      found = (yield* messages(patterns, 100)).map(({ n }) => n)
    })
    expect([found, cluster.nowNs()]).toEqual([[2, 0], 6 * MS])
  })

  it('counts a node as ready once it answers a read, and retries until all nodes do', () => {
    let asked = 0
    const { run, cluster } = setUp(
      scriptSimCluster(3, (completion, { value }) =>
        asked++ < 2 ? { type: 'fail', value, error: { code: 'no-leader', message: 'n2 knows no leader' } } : completion,
      ),
    )
    run(function* () {
      yield* ready(['n1', 'n2', 'n3'], 1_000)
    })
    // Each of the three nodes gets two readiness reads. Each round of reads takes 2 ms, with 50 ms between the rounds.
    expect([asked, cluster.nowNs()]).toEqual([6, 54 * MS])
  })

  it('reports which nodes were not ready in time', () => {
    const { run } = setUp(scriptSimCluster(3, () => undefined))
    expect(() =>
      run(function* () {
        yield* ready(['n1', 'n2'], 100)
      }),
    ).toThrow('waited 100 ms in vain for n1 and n2 to serve (n1, n2 do not answer)')
  })

  it('returns the Raft status of a node', () => {
    const { run } = setUp()
    let seen: unknown
    run(function* () {
      yield* invoke('n1', WRITE, 1_000)
      yield* caughtUp(['n1', 'n2'], 1, 100)
      seen = yield* statusOf('n2')
    })
    expect(seen).toEqual({ node: 'n2', leader: 'n1', term: 1, lastIndex: 1, appliedIndex: 1 })
  })

  it('stops a script that takes too long in simulated time', () => {
    const { run } = setUp(scriptSimCluster(3), 30)
    expect(() =>
      run(function* () {
        for (;;) yield* sleep(5)
      }),
    ).toThrow('the script took more than 30 ms')
  })

  it('throws SIM_STUCK if the simulation runs out of events', () => {
    const cluster = scriptSimCluster(3)
    const { run } = setUp({ ...cluster, invoke: () => {} })
    expect(() =>
      run(function* () {
        yield* invoke('n1', WRITE, 1_000)
      }),
    ).toThrow(expect.objectContaining({ code: 'SIM_STUCK' }))
  })
})
