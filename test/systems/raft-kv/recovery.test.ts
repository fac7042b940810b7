import { describe, expect, it } from 'vitest'
import type { StoredRecord } from '../../../harness/contracts/sim-system.ts'
import type { LogRecord } from '../../../systems/raft-kv/raft/storage.ts'
import { BenchDisk } from './golden/bench-disk.ts'
import { accepted, entries, headerOf, requestVote, snapshotAt, termsOf, torn, whole, write } from './made.ts'
import { OneNode } from './one-node.ts'

const entry = (index: number, term: number, value = index): LogRecord => ({
  type: 'entry',
  index,
  entry: write(term, value),
})
const hardState = (term: number, vote?: string, commit = 0): LogRecord => ({ type: 'hard-state', term, vote, commit })

/** Starts a node on a disk with these files. */
function found(files: { readonly [file: string]: readonly StoredRecord[] }): OneNode {
  return new OneNode(new BenchDisk(new Map(Object.entries(files))))
}

describe('a raft-kv node that recovers from its disk', () => {
  it('starts with an empty state and begins a file if the disk is empty', () => {
    const node = found({})
    expect(node.state).toMatchObject({ term: 0, vote: undefined, log: { lastIndex: 0 }, commitIndex: 0 })
    expect(node.written).toEqual([headerOf()])
  })

  it('takes the term, vote and commit index that were written last', () => {
    const node = found({ 'log.1': whole(headerOf(), hardState(1, 'n2'), entry(1, 1), hardState(3, 'n3', 1)) })
    expect(node.state).toMatchObject({ term: 3, vote: 'n3', commitIndex: 1, appliedIndex: 0 })
    expect(termsOf(node.state.log)).toEqual([1])
  })

  it('lets an entry record replace the entries at and after its index', () => {
    const node = found({ 'log.1': whole(headerOf({ entries: entries(1, 1, 1) }), entry(2, 2)) })
    expect(termsOf(node.state.log)).toEqual([1, 2])
  })

  it('removes the entries after a truncation record’s index', () => {
    const node = found({
      'log.1': whole(headerOf({ entries: entries(1, 1, 1) }), { type: 'truncation', lastIndex: 1 }, entry(2, 2)),
    })
    expect(termsOf(node.state.log)).toEqual([1, 2])
  })

  it('caps the stored commit index at the end of its log', () => {
    expect(found({ 'log.1': whole(headerOf({ entries: entries(1), commit: 9 })) }).state.commitIndex).toBe(1)
  })

  it('restores a snapshot and the retained entries before and after it', () => {
    const header = headerOf({ entries: entries(2, 2, 2), snapshot: snapshotAt(6, 2), commit: 7 })
    const node = found({ 'log.4': whole({ ...header, base: { term: 1, index: 4 } }) })
    expect(node.state).toMatchObject({ appliedIndex: 6, commitIndex: 7, log: { snapshot: { index: 4 }, lastIndex: 7 } })
  })

  it('keeps its unsynced writes after a kill, because the kernel has them', () => {
    const node = new OneNode({}, { slow: true }).syncAll().append({ entries: entries(1, 1) })
    expect(node.sentOf('append-accepted')).toEqual([])
    expect(termsOf(node.restarted().state.log)).toEqual([1, 1])
  })
})

describe('a torn tail in raft-kv’s log file', () => {
  const before = whole(headerOf(), hardState(1, 'n2'), entry(1, 1))

  it('is dropped at startup, and a new file is begun', () => {
    const node = found({ 'log.1': [...before, torn(entry(2, 1))] })
    expect(termsOf(node.state.log)).toEqual([1])
    expect(node.marks).toContain('torn tail dropped')
    expect([...node.image.keys()]).toEqual(['log.2'])
  })

  it('also discards the intact records after it, which were never acknowledged', () => {
    const node = found({ 'log.1': [...before, torn(entry(2, 1)), ...whole(entry(3, 1), hardState(5, 'n3', 3))] })
    expect(node.state).toMatchObject({ term: 1, vote: 'n2', commitIndex: 0 })
    expect(termsOf(node.state.log)).toEqual([1])
  })

  it('does not come back at a later start, after more entries were appended', () => {
    const node = found({ 'log.1': [...before, torn(entry(2, 1))] })
    node.append({ prevIndex: 1, prevTerm: 1, entries: entries(1) })
    expect(termsOf(node.restarted().state.log)).toEqual([1, 1])
  })
})

describe('a raft-kv node that finds several log files', () => {
  const older = whole(headerOf({ term: 1, entries: entries(1) }))
  const newer = whole(headerOf({ term: 2, vote: 'n2', entries: entries(1, 2) }))

  it('uses the newest, and removes the others once its own copy is durable', () => {
    const node = new OneNode(
      new BenchDisk(
        new Map([
          ['log.1', older],
          ['log.2', newer],
        ]),
      ),
      { slow: true },
    )
    expect(node.state).toMatchObject({ term: 2, vote: 'n2', log: { lastIndex: 2 } })
    expect(node.image.size).toBeGreaterThan(1)
    expect(node.syncAll().image.size).toBe(1)
    expect(node.restarted().state).toMatchObject({ term: 2, vote: 'n2', log: { lastIndex: 2 } })
  })

  it('orders the files by number, not alphabetically', () => {
    expect(found({ 'log.9': older, 'log.10': newer }).state.term).toBe(2)
  })

  it('ignores a newer file whose header is torn', () => {
    const node = found({ 'log.1': newer, 'log.2': [torn(headerOf({ term: 9 }))] })
    expect(node.marks).toContain('torn tail dropped')
    expect(node.state).toMatchObject({ term: 2, vote: 'n2', log: { lastIndex: 2 } })
    expect(node.restarted().state).toMatchObject({ term: 2, vote: 'n2', log: { lastIndex: 2 } })
  })

  it('ignores a newer file that is empty', () => {
    expect(found({ 'log.1': newer, 'log.2': [] }).restarted().state).toMatchObject({ term: 2, log: { lastIndex: 2 } })
  })

  it('is not affected by an old file whose removal was lost', () => {
    const node = found({ 'log.1': older, 'log.3': newer })
    node.append({ term: 3, prevIndex: 2, prevTerm: 2, entries: entries(3) })
    expect(termsOf(node.restarted().state.log)).toEqual([1, 2, 3])
  })
})

describe('a raft-kv node whose only header was torn by a power loss at its first start', () => {
  it('keeps its later votes and entries across restarts', () => {
    const node = found({ 'log.1': [torn(headerOf())] })
    expect(node.receive('n2', requestVote(1)).sent).toMatchObject([{ granted: true }])
    const after = node.restarted()
    expect(after.state).toMatchObject({ term: 1, vote: 'n2' })
    expect(after.append({ entries: entries(1) }).sent).toMatchObject([accepted(1, 1)])
    expect(termsOf(after.restarted().state.log)).toEqual([1])
  })
})

describe('a raft-kv node whose disk contents may not be durable', () => {
  it('copies all records to a new file at startup, because syncing the old file may not help', () => {
    const records = [headerOf({ term: 2, entries: entries(1, 2) }), hardState(3, 'n2'), entry(2, 3)]
    const node = found({ 'log.1': whole(...records) })
    expect(node.written).toEqual([{ type: 'copy', records }])
    expect([...node.image.keys()]).toEqual(['log.2'])
    expect(node.restarted().restarted().state).toMatchObject({
      term: 3,
      vote: 'n2',
      log: { lastIndex: 2, lastTerm: 3 },
    })
  })

  it('recovers from the old file if a power loss tore the copy', () => {
    const records = whole(headerOf({ entries: entries(1) }), hardState(3, 'n2'))
    const node = found({ 'log.1': records, 'log.2': [torn(headerOf())] })
    expect(node.state).toMatchObject({ term: 3, vote: 'n2', log: { lastIndex: 1 } })
  })

  it('acknowledges nothing until its copy of the log is durable', () => {
    const disk = new BenchDisk(new Map([['log.1', whole(headerOf({ term: 2, entries: entries(1, 2) }))]]))
    const node = new OneNode(disk, { slow: true }).append({ term: 2, prevIndex: 2, prevTerm: 2 })
    expect(node.sent).toEqual([])
    expect(node.sync().sent).toMatchObject([accepted(2, 2)])
  })
})
