import { describe, expect, it } from 'vitest'
import { LeaderTurns } from '../../../../harness/run/closing/leader-turns.ts'
import { separate } from '../../../../nemesis/families/grudge.ts'

describe('the turn of n3, in a cluster whose clients go through a sentinel or a gateway', () => {
  /** Each request takes a second. `leaderAt` names the leader, and `read` answers the final reads of a worker. */
  function takeTurn({ isServed = () => true, leaderAt = () => 'n1', read = () => 'ok', renewClients }) {
    let [seconds, grudge] = [0, {}]
    const parts = {
      nodes: ['n1', 'n2', 'n3', 'sentinel'],
      votersWith: () => ['n1', 'n2', 'n3'],
      // Nodes without workers get no turn, which leaves only that of n3. During that turn, the workers can reach every node.
      workersAt: (node) => (node === 'n3' || turns.node !== undefined ? [0, 1] : []),
      *leader() {
        return yield { ask: 'leader' }
      },
      mayBeLate: () => false,
      isAcknowledged: () => true,
      recoveryNs: 60e9,
      renewClients,
    }
    const writes = {
      unusedKey: () => 'k',
      *send(_, worker) {
        seconds += 1
        return { isServed: isServed(seconds, worker), nowNs: yield }
      },
    }
    const turns = new LeaderTurns(parts, writes)
    const reads = {
      update: () => reads,
      next({ free: [worker] }) {
        seconds += 1
        turns.note({ type: read(worker), f: 'read', key: 'k', value: 1 })
        return { type: 'done' }
      },
    }
    const stages = turns.run(() => reads)
    for (let stage = stages.next(); !stage.done; stage = stages.next(seconds * 1e9)) {
      stage.value?.next({ timeNs: 0, free: [0, 1], workers: [0, 1] })
      for (let asked = turns.task.next(); !asked.done; ) {
        grudge = asked.value.step?.grudge ?? grudge
        asked = turns.task.next({ leader: leaderAt(seconds), measurement: { holds: true } })
      }
    }
    return { turns, grudge, seconds }
  }

  it('cuts the leader off from the sentinel too, so that a majority which does not replace it stands still', () => {
    const { turns, grudge } = takeTurn({ isServed: (seconds) => seconds === 1 })
    expect(grudge).toEqual(separate([['n2', 'n3', 'sentinel'], ['n1']]))
    expect(turns.doubt.code).toBe('standstill')
  })

  it('finds no standstill if only the old clients stay with the leader that is cut off', () => {
    let areNew = false
    const renewClients = () => {
      areNew = true
    }
    const { turns } = takeTurn({ isServed: (seconds) => seconds === 1 || areNew, renewClients })
    expect([turns.doubt, turns.notChecked.at(-1)]).toEqual([undefined, expect.stringContaining('committed no write')])
  })

  it.each([
    ['n1', 31],
    ['n2', 7],
  ])('reads no state of n3 while %s is named and serves the clients, and gives up after %i s', (rival, after) => {
    const { turns, seconds } = takeTurn({ leaderAt: (seconds) => (seconds === 0 ? 'n1' : rival) })
    expect(turns.notChecked.at(-1)).toContain(`n3's own replica, because ${rival} was named as the leader`)
    expect(seconds).toBe(after)
  })

  const leaderAt = (seconds) => (seconds === 0 ? 'n1' : 'n3')

  it('reads through the gateway that served the write, since another may call only the replica that is cut off', () => {
    const read = (worker) => (worker === 0 ? 'fail' : 'ok')
    const { turns } = takeTurn({ leaderAt, isServed: (_, worker) => worker === 1, read })
    expect([turns.doubt, turns.notChecked.join()]).toEqual([undefined, expect.not.stringContaining('n3')])
  })

  it('lets no other gateway answer in the place of a leader that cannot return a key', () => {
    const { turns } = takeTurn({ leaderAt, read: (worker) => (worker === 0 ? 'fail' : 'ok') })
    expect(turns.doubt.code).toBe('replica-behind')
  })

  it('finds no standstill if any gateway serves within the recovery time', () => {
    const isServed = (seconds, worker) => seconds === 1 || (worker === 1 && seconds > 40)
    expect(takeTurn({ leaderAt, isServed }).turns.doubt).toBeUndefined()
  })
})
