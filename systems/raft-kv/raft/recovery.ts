/**
 * Recovers a node's state from its disk at startup. Records after a torn record are ignored. They cannot have been
 * acknowledged, because a sync covers everything written before it.
 */
import type { DiskImage, StoredRecord } from '../../../harness/contracts/sim-system.ts'
import { Log } from './log.ts'
import type { Rules } from './rules.ts'
import type { Durable } from './state.ts'
import type { CopyRecord, LogRecord } from './storage.ts'

export type RecoveredState = {
  readonly durable: Durable
  /** The last commit index that was written to disk. It may be out of date. */
  readonly commit: number
  readonly generation: number
  /** All valid records of the log file. */
  readonly records: readonly LogRecord[]
  /** This is true if the file contains a torn record, so that its tail was ignored. */
  readonly isTorn: boolean
}

/**
 * Recovers the state from the newest log file that begins with an intact header. Returns undefined if there is none, as
 * on an empty disk.
 */
export function recover(disk: DiskImage, rules: Rules): RecoveredState | undefined {
  const generations = [...disk.keys()].map(generationOf).sort((a, b) => b - a)
  for (const generation of generations) {
    const records = disk.get(`log.${generation}`) ?? []
    const recovered = replay(records, rules)
    if (recovered !== undefined) return { ...recovered, generation }
  }
  return undefined
}

export function generationOf(file: string): number {
  return Number(file.slice('log.'.length))
}

/** Returns the records inside a `copy` record, or else the record itself. */
export function plainRecords({ value }: StoredRecord): readonly LogRecord[] {
  const record = value as LogRecord | CopyRecord
  return record.type === 'copy' ? record.records : [record]
}

function replay(stored: readonly StoredRecord[], rules: Rules): Omit<RecoveredState, 'generation'> | undefined {
  const intact = rules.intactRecords(stored)
  // Only a file's first record can nest other records, so unpack just that one. flatMap over the whole log would slow every restart.
  const [first] = intact
  const records =
    first === undefined ? [] : plainRecords(first).concat(intact.slice(1).map(({ value }) => value as LogRecord))
  const [header] = records
  if (header?.type !== 'header') return undefined
  const { base, snapshot } = header
  let { term, vote, commit } = header
  const entries = [...header.entries]
  const keepTo = (index: number) => {
    if (index - base.index < entries.length) entries.length = index - base.index
  }
  for (const record of records)
    if (record.type === 'hard-state') ({ term, vote, commit } = record)
    else if (record.type === 'entry') {
      keepTo(record.index - 1)
      entries.push(record.entry)
    } else if (record.type === 'truncation') keepTo(record.lastIndex)
  const log = Log.of(entries, base)
  const durable = { term: rules.termAtStart(term, log.lastTerm), vote, log, snapshot }
  return { durable, commit, records, isTorn: intact.length < stored.length }
}
