/**
 * Writes a step's changes to the node's disk, and holds messages back until those changes are durable (Raft paper,
 * Figure 2, "updated on stable storage before responding to RPCs"). A leader writes in parallel with sending its
 * entries (dissertation 10.2.1).
 *
 *     log.G     the current file: a header with the whole state, then records in chronological order
 *
 * Each compaction and each start begins a new file, and the old files are removed once it is durable. After an
 * unreported sync failure ("fsyncgate"), the data that a node reads at startup may exist only in the kernel's cache.
 * The node therefore writes that data again, as one atomic record.
 */

import type { DiskRecord, SimEffect } from '../../../harness/contracts/sim-system.ts'
import { internalized } from '../../../harness/core/node-names.ts'
import type { EntryId } from '../../../harness/core/raft/message.ts'
import { shortList } from '../../../harness/core/short-list.ts'
import { bytesOf } from '../machine/command.ts'
import { bytesOfMachine } from '../machine/machine.ts'
import { type Entry, firstDifference } from './log.ts'
import type { Snapshot } from './snapshot.ts'
import type { HeldForSync, RaftState } from './state.ts'
import type { Send, Turn } from './turn.ts'

export type LogRecord =
  | {
      readonly type: 'header'
      readonly term: number
      readonly vote: string | undefined
      readonly commit: number
      readonly snapshot: Snapshot
      /** The last compacted entry. `entries` holds the entries after it. */
      readonly base: EntryId
      readonly entries: readonly Entry[]
    }
  | { readonly type: 'hard-state'; readonly term: number; readonly vote: string | undefined; readonly commit: number }
  /** An entry record replaces the entry at its index and all later entries. */
  | { readonly type: 'entry'; readonly index: number; readonly entry: Entry }
  | { readonly type: 'truncation'; readonly lastIndex: number }

/** This is the first record of the file that a node begins at startup. It holds the records of the previous file. */
export type CopyRecord = { readonly type: 'copy'; readonly records: readonly LogRecord[] }

const RECORD_BYTES = 24
const FILES: string[] = []

/**
 * Returns the name of a log file. The string is cached and interned, because the simulated disk looks it up at every
 * write.
 */
export function fileOf(generation: number): string {
  FILES[generation] ??= internalized(`log.${generation}`)
  return FILES[generation]
}

/** Ends a step by writing its changes to disk and sending the messages that need not wait for a sync. */
export function endStep(before: RaftState, after: RaftState, turn: Turn): RaftState {
  const { rules, effects, sends } = turn
  const isRewritten = before.log.snapshot !== after.log.snapshot || before.snapshot !== after.snapshot
  const written = isRewritten ? rewritten(after, turn) : hasNews(before, after) ? extended(before, after, turn) : after
  const { disk } = written
  const waiting = disk.held.at(-1)
  if (waiting === undefined) {
    for (const sent of sends) effects.push(sent)
    return written
  }
  const mustWait = shortList<Send>()
  for (const sent of sends)
    if (rules.waitsForDisk(sent.message)) mustWait.push(sent)
    else effects.push(sent)
  if (mustWait.length === 0) return written
  const held: HeldForSync = {
    ...waiting,
    sends: waiting.sends.length === 0 ? mustWait : [...waiting.sends, ...mustWait],
  }
  return { ...written, disk: { ...disk, held: disk.held.with(-1, held) } }
}

/**
 * Handles a completed sync by sending the messages that waited for it. The durable index advances only if the synced
 * entries are still in the log.
 */
export function release(
  state: RaftState,
  turn: Turn,
  ticket: number,
): { state: RaftState; released: HeldForSync | undefined } {
  const first = state.disk.held[0]
  if (first === undefined || first.ticket !== ticket) return { state, released: undefined }
  for (const sent of first.sends) turn.effects.push(sent)
  for (const file of first.obsolete) turn.effects.push({ type: 'remove', file })
  const held = state.disk.held.slice(1)
  const { term, index } = first.last
  const isKept = state.log.termAt(index) === term
  const stableIndex = isKept ? Math.max(state.disk.stableIndex, index) : state.disk.stableIndex
  return { state: { ...state, disk: { ...state.disk, held, stableIndex } }, released: first }
}

/** Begins a new log file whose header holds the node's whole durable state. */
export function rewritten(
  state: RaftState,
  turn: Turn,
  obsolete: readonly string[] = [fileOf(state.disk.generation)],
): RaftState {
  const { term, vote, log, snapshot, commitIndex } = state
  const entries = log.entriesFrom(log.firstIndex)
  const record: LogRecord = {
    type: 'header',
    term,
    vote: turn.rules.voteToPersist(vote),
    commit: commitIndex,
    snapshot,
    base: log.snapshot,
    entries,
  }
  return opened(state, turn, { value: record, bytes: recordBytes(record) }, obsolete)
}

/** Begins a new log file with a copy of another file's records. */
export function copied(
  state: RaftState,
  turn: Turn,
  records: readonly LogRecord[],
  obsolete: readonly string[],
): RaftState {
  const record: CopyRecord = { type: 'copy', records }
  const bytes = records.reduce((sum, each) => sum + recordBytes(each), RECORD_BYTES)
  return opened(state, turn, { value: record, bytes }, obsolete)
}

function opened(state: RaftState, turn: Turn, first: DiskRecord, obsolete: readonly string[]): RaftState {
  const generation = state.disk.generation + 1
  write(turn, fileOf(generation), [first])
  return synced(state, turn, { generation, names: turn.rules.syncs('file names'), obsolete })
}

type Sync = Pick<HeldForSync, 'obsolete'> & { readonly generation: number; readonly names: boolean }

const NONE: readonly never[] = []

/** Requests a sync of the current log file. It covers everything written so far, including the commit index. */
function synced(state: RaftState, turn: Turn, { generation, names, obsolete }: Sync): RaftState {
  const { disk, log, term, vote } = state
  const ticket = disk.nextTicket
  turn.effects.push({ type: 'sync', files: [fileOf(generation)], names, ticket })
  const held: HeldForSync = {
    ticket,
    sends: NONE,
    last: { term: log.lastTerm, index: log.lastIndex },
    votedIn: vote === turn.context.node ? term : undefined,
    obsolete,
  }
  const { stableIndex } = disk
  return {
    ...state,
    disk: {
      generation,
      nextTicket: ticket + 1,
      held: disk.held.length === 0 ? [held] : [...disk.held, held],
      stableIndex,
      writtenCommit: state.commitIndex,
    },
  }
}

/** Most Raft steps have nothing to persist, and this early test saves them the allocations in `extended`. */
function hasNews(before: RaftState, { term, vote, log, commitIndex, disk }: RaftState): boolean {
  return term !== before.term || vote !== before.vote || log !== before.log || commitIndex !== disk.writtenCommit
}

/**
 * Appends records for a step's changes: first the term and vote, then the entries, then the commit index. In this
 * order, whatever prefix reaches the disk has no entry from an unknown term, and no commit index that points at a wrong
 * entry. A change of only the commit index is not synced, because the node can learn it again (Raft paper, Figure 2).
 */
function extended(before: RaftState, after: RaftState, turn: Turn): RaftState {
  const { term, vote, log, commitIndex, disk } = after
  const isHard = term !== before.term || vote !== before.vote
  const isLogged = log !== before.log
  const records = shortList<DiskRecord>()
  const early = isLogged ? disk.writtenCommit : commitIndex
  if (isHard || early !== disk.writtenCommit) records.push(hardState(after, turn, early))
  if (isLogged) {
    const from = firstDifference(before.log, log)
    if (from > log.lastIndex) {
      const record: LogRecord = { type: 'truncation', lastIndex: log.lastIndex }
      records.push({ value: record, bytes: RECORD_BYTES })
    }
    for (let index = from; index <= log.lastIndex; index++) {
      const entry = log.at(index)
      const record: LogRecord = { type: 'entry', index, entry }
      records.push({ value: record, bytes: entryBytes(entry) })
    }
  }
  if (commitIndex !== early) records.push(hardState(after, turn, commitIndex))
  if (records.length === 0) return after
  write(turn, fileOf(disk.generation), records)
  const { syncs } = turn.rules
  const mustSync = (isHard && syncs('term and vote')) || (isLogged && syncs('entries'))
  return mustSync
    ? synced(after, turn, { generation: disk.generation, names: false, obsolete: NONE })
    : { ...after, disk: { ...disk, writtenCommit: commitIndex } }
}

function hardState({ term, vote }: RaftState, { rules }: Turn, commit: number): DiskRecord {
  const record: LogRecord = { type: 'hard-state', term, vote: rules.voteToPersist(vote), commit }
  return { value: record, bytes: RECORD_BYTES }
}

function write(turn: Turn, file: string, records: readonly DiskRecord[]): void {
  const effect: SimEffect = { type: 'append', file, records }
  turn.effects.push(effect)
}

function recordBytes(record: LogRecord): number {
  if (record.type === 'entry') return entryBytes(record.entry)
  if (record.type !== 'header') return RECORD_BYTES
  const machineBytes = bytesOfMachine(record.snapshot.machine)
  return record.entries.reduce((sum, entry) => sum + entryBytes(entry), RECORD_BYTES + machineBytes)
}

function entryBytes(entry: Entry): number {
  return RECORD_BYTES + (entry.type === 'command' ? bytesOf(entry.command) : 8)
}
