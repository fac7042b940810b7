import { describe, expect, it } from 'vitest'
import { applyCommand, emptyMachine, type KvMachine } from '../../../systems/raft-kv/machine/machine.ts'
import type { Entry } from '../../../systems/raft-kv/raft/log.ts'
import type { InstallSnapshot } from '../../../systems/raft-kv/raft/messages.ts'
import { configurationOf } from '../../../systems/raft-kv/raft/state.ts'
import { accepted, change, entries, snapshotAt, termsOf, write } from './made.ts'
import { OneNode } from './one-node.ts'

/** Returns the state machine that results from applying these entries. */
function machineOf(made: readonly Entry[]): KvMachine {
  let machine = emptyMachine()
  for (const [i, entry] of made.entries())
    if (entry.type === 'command') machine = applyCommand(machine, i + 1, entry.command, entry.session).machine
  return machine
}

/** Builds n2's InstallSnapshot message, which covers entries 1 to 5 of term 1. */
const install = (given: Partial<InstallSnapshot> = {}): InstallSnapshot => ({
  type: 'install-snapshot',
  term: 1,
  snapshot: { ...snapshotAt(5, 1), machine: machineOf(entries(1, 1, 1, 1, 1)) },
  ...given,
})

const local = (node: OneNode) => node.request(99, 'read-local', null).replies[0]?.value

describe('a follower that receives InstallSnapshot (Raft paper, Figure 13)', () => {
  it('rejects a leader of an earlier term and replies with its own term (step 1)', () => {
    const node = new OneNode({ term: 3 }).receive('n2', install())
    expect(node.sent).toMatchObject([{ type: 'append-rejected', term: 3, to: 'n2' }])
    expect(node.state).toMatchObject({ snapshot: { index: 0 }, role: { leader: undefined } })
  })

  it('follows the leader that sent it', () => {
    expect(new OneNode().receive('n2', install({ term: 4 })).state).toMatchObject({ term: 4, role: { leader: 'n2' } })
  })

  it('saves the snapshot, and counts its entries as committed and applied (step 5)', () => {
    const node = new OneNode().receive('n2', install())
    expect(node.sent).toMatchObject([{ ...accepted(1, 5), to: 'n2' }])
    expect(node.state).toMatchObject({ commitIndex: 5, appliedIndex: 5, log: { lastIndex: 5, lastTerm: 1 } })
    expect(node.marks).toEqual(['snapshot installed'])
    expect(node.restarted().state).toMatchObject({ commitIndex: 5, appliedIndex: 5, log: { lastIndex: 5 } })
  })

  it('keeps the later entries if its log contains the snapshot’s last entry (step 6)', () => {
    const node = new OneNode({ entries: entries(1, 1, 1, 1, 1, 1, 1) }).receive('n2', install())
    expect(termsOf(node.state.log)).toEqual([1, 1, 1, 1, 1, 1, 1])
    expect(node.state).toMatchObject({ commitIndex: 5, appliedIndex: 5 })
    expect(termsOf(node.restarted().state.log)).toEqual([1, 1, 1, 1, 1, 1, 1])
  })

  it.each([
    ['a conflicting entry at the snapshot’s index', [1, 1, 1, 1, 2, 2, 2]],
    ['no entry at the snapshot’s index', [1, 1]],
  ])('discards its whole log if it has %s (step 7)', (_, terms) => {
    const node = new OneNode({ entries: entries(...terms), term: 3 }).receive('n2', install({ term: 3 }))
    expect(node.state.log).toMatchObject({ snapshot: { index: 5, term: 1 }, lastIndex: 5 })
    expect(node.restarted().state.log).toMatchObject({ snapshot: { index: 5, term: 1 }, lastIndex: 5 })
  })

  it('takes its state machine and configuration from the snapshot (step 8)', () => {
    const snapshot = { ...install().snapshot, configuration: { voters: ['n1', 'n2'], learners: [] } }
    const node = new OneNode({ entries: entries(1, 1) }).receive('n2', install({ snapshot }))
    expect(local(node)).toEqual([5, 5])
    expect(configurationOf(node.state).voters).toEqual(['n1', 'n2'])
    expect(configurationOf(node.restarted().state).voters).toEqual(['n1', 'n2'])
  })

  it('keeps the configuration of a retained entry after the snapshot', () => {
    const kept = [...entries(1, 1, 1, 1, 1), change(1, ['n1', 'n2', 'n3', 'n4'])]
    const node = new OneNode({ entries: kept }, { nodes: 4 }).receive('n2', install())
    expect(configurationOf(node.state).voters).toHaveLength(4)
    expect(configurationOf(node.restarted().state).voters).toHaveLength(4)
  })

  it('drops the configuration of a discarded entry', () => {
    const gone = [...entries(1, 1, 1, 1, 2), change(2, ['n1', 'n2'])]
    const node = new OneNode({ entries: gone }).receive('n2', install({ term: 3 }))
    expect(configurationOf(node.state).voters).toHaveLength(3)
  })

  it('only acknowledges it if it has already committed beyond the snapshot', () => {
    const node = new OneNode({ entries: entries(1, 1, 1, 1, 1, 1) }).heartbeat({ commit: 6 }).receive('n2', install())
    expect(node.sent).toMatchObject([accepted(1, 6)])
    expect(node.state).toMatchObject({ commitIndex: 6, appliedIndex: 6, snapshot: { index: 0 } })
    expect(node.written).toEqual([])
  })

  it('notifies waiting watchers of the snapshot’s changes', () => {
    const node = new OneNode().append({}).request(7, 'watch', 1)
    expect(node.replies).toEqual([])
    expect(node.receive('n2', install()).replies).toMatchObject([{ request: 7, type: 'ok', value: { next: 6 } }])
  })
})

describe('log compaction (Raft paper, section 7)', () => {
  /** Returns a follower that has applied `count` entries and takes a snapshot every 30 entries. */
  const applied = (count: number) => {
    const node = new OneNode({}, { settings: { snapshots: '30' } })
    return node.append({ entries: entries(...Array(count).fill(1)), leaderCommit: count })
  }

  it('replaces all but a few entries with a snapshot once enough entries were applied', () => {
    expect(applied(29).state).toMatchObject({ snapshot: { index: 0 }, log: { snapshot: { index: 0 } } })
    const node = applied(30)
    expect(node.state).toMatchObject({
      snapshot: { index: 30, term: 1 },
      log: { snapshot: { index: 10, term: 1 }, lastIndex: 30 },
    })
    expect(node.marks).toEqual(['log compacted'])
  })

  it('leaves a single file from which the node recovers everything', () => {
    const node = applied(31)
    expect(node.image.size).toBe(1)
    const after = node.restarted()
    expect(after.state).toMatchObject({ snapshot: { index: 31 }, commitIndex: 31, log: { lastIndex: 31 } })
    expect(local(after)).toEqual([31, 31])
  })

  it('covers only committed entries and keeps the later ones', () => {
    const node = new OneNode({}, { settings: { snapshots: '30' } })
    node.append({ entries: entries(...Array(40).fill(1)), leaderCommit: 35 })
    expect(node.state).toMatchObject({ snapshot: { index: 35 }, log: { snapshot: { index: 15 }, lastIndex: 40 } })
  })

  it('happens again after the same number of further entries', () => {
    const node = applied(30)
    node.append({ prevIndex: 30, prevTerm: 1, entries: entries(...Array(29).fill(1)), leaderCommit: 59 })
    expect(node.state.snapshot.index).toBe(30)
    node.append({ prevIndex: 59, prevTerm: 1, entries: [write(1, 60)], leaderCommit: 60 })
    expect(node.state).toMatchObject({ snapshot: { index: 60 }, log: { snapshot: { index: 40 } } })
  })

  it('stores the configuration at the snapshot’s index, and keeps later configurations separately', () => {
    const node = new OneNode({}, { nodes: 4, settings: { snapshots: '30' } })
    const log = [change(1, ['n1', 'n2']), ...entries(...Array(30).fill(1)), change(1, ['n1', 'n2', 'n4'])]
    node.append({ entries: log, leaderCommit: 31 })
    expect(node.state.snapshot).toMatchObject({ index: 31, configuration: { voters: ['n1', 'n2'] } })
    expect(configurationOf(node.state).voters).toEqual(['n1', 'n2', 'n4'])
    node.append({ term: 2, prevIndex: 31, prevTerm: 1, entries: [write(2, 1)] })
    expect(configurationOf(node.state).voters).toEqual(['n1', 'n2'])
  })

  it('keeps a configuration that is the last entry in the snapshot', () => {
    const node = new OneNode({}, { settings: { snapshots: '30' } })
    node.append({ entries: [...entries(...Array(29).fill(1)), change(1, ['n1', 'n2'])], leaderCommit: 30 })
    expect(node.state.snapshot).toMatchObject({ index: 30, configuration: { voters: ['n1', 'n2'] } })
    expect(configurationOf(node.state).voters).toEqual(['n1', 'n2'])
    expect(configurationOf(node.restarted().state).voters).toEqual(['n1', 'n2'])
  })

  it('never happens unless the setting `snapshots` enables it', () => {
    const node = new OneNode().append({ entries: entries(...Array(2000).fill(1)), leaderCommit: 2000 })
    expect(node.state.log.snapshot.index).toBe(0)
  })
})
