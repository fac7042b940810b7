/**
 * The final phase of a compacted log. Each client commits a transaction, which ends any that its former producer left open. One last record
 * then marks the end of the log, and a client of each node reads the table up to it.
 *
 * A consumer may read a value, and find its tombstone already cleaned away. By then the value is gone too, so the next read differs. Each
 * client therefore reads until two tables in a row are the same.
 */

import { DONE, type Generator, type GeneratorEvent } from '../../contracts/generator.ts'
import type { WorkloadContext } from '../../contracts/workload.ts'
import type { Random } from '../../core/random.ts'
import {
  type KeyedRecord,
  type PlacedRecord,
  PUT,
  PUT_ATOMICALLY,
  READ_TABLE,
  STUCK_NS,
  type Table,
  type TableTransaction,
} from '../../core/tables.ts'
import { concurrencyLimit } from '../../generator/concurrency-limit.ts'
import { eachWorker } from '../../generator/each-worker.ts'
import { limit } from '../../generator/limit.ts'
import { phases } from '../../generator/phases.ts'
import { restAfterFail } from '../../generator/rest-after-fail.ts'
import { clients } from '../../generator/route.ts'
import { source } from '../../generator/source.ts'
import { pending } from '../../generator/steps.ts'
import { untilOk } from '../../generator/until-ok.ts'
import { byEachClient } from '../final-reads.ts'
import { keyName } from '../numbered-keys.ts'

export const LOG: string = keyName(0)
/** Only the final phase writes this key. */
const LAST_KEY = 0
/** The main workload never counts this far. In a simulation, it resumes after these writes. */
const FIRST_VALUE = 1_000_000_000
const TRIES = 10
const PAUSE_NS = 500_000_000
const TIMEOUT_NS = STUCK_NS + 5e9

/** `unused` is the next unused value. `end` is the offset of the record that marks the end, if no write has followed it. */
type Known = { readonly unused: number; readonly end?: number | undefined }

type Reading = {
  readonly end: number | undefined
  readonly untilNs?: number
  readonly notBeforeNs?: number
  /** The rows of the last table, if that reached the end. */
  readonly rows?: string | undefined
  readonly reader?: GeneratorEvent['worker'] | undefined
}

export function hasTransactions({ settings, functions = [PUT_ATOMICALLY] }: WorkloadContext): boolean {
  return settings?.['transactions'] !== 'off' && functions.includes(PUT_ATOMICALLY)
}

export function finalTables(context: WorkloadContext, known: Known = { unused: FIRST_VALUE }): Generator {
  return {
    next(now) {
      // In the turn of a replica, the log has its end already, and must stay as the other replicas have shown it.
      const writes = known.end === undefined ? lastWrites(context, known.unused) : []
      const readers = { ...context, readers: context.nodes ?? context.concurrency }
      return phases(...writes.map((each) => clients(each)), byEachClient(readers, reading({ end: known.end }))).next(
        now,
      )
    },
    update(event) {
      const values = event.type === 'invoke' ? recordsOf(event).map(([, value]) => (value ?? 0) + 1) : []
      if (values.length > 0) return finalTables(context, { unused: Math.max(known.unused, ...values) })
      const end = endIn(event)
      return end === undefined ? this : finalTables(context, { ...known, end })
    },
  }
}

function recordsOf({ f, value }: GeneratorEvent): readonly KeyedRecord[] {
  if (f === PUT) return [value as KeyedRecord]
  return f === PUT_ATOMICALLY ? (value as TableTransaction).records : []
}

function endIn({ type, f, value }: GeneratorEvent): number | undefined {
  if (type !== 'ok' || f !== PUT) return undefined
  const [offset, [key]] = value as PlacedRecord
  return key === LAST_KEY ? (offset ?? 0) : undefined
}

/** Each try of each worker has a value of its own. */
function lastWrites(context: WorkloadContext, unused: number): readonly Generator[] {
  const untilStored = (f: string, firstValue: number): Generator => {
    const draw = (tried: number, _: Random, worker: number) => {
      const record: KeyedRecord = [LAST_KEY, firstValue + TRIES * worker + tried]
      return { request: { f, key: LOG, value: f === PUT ? record : { records: [record] } }, state: tried + 1 }
    }
    const endless = restAfterFail(PAUSE_NS, source({ random: context.random, state: 0, draw }))
    return untilOk(limit(TRIES, concurrencyLimit(1, endless)))
  }
  const last = untilStored(PUT, unused + TRIES * context.concurrency)
  return hasTransactions(context) ? [eachWorker(untilStored(PUT_ATOMICALLY, unused)), last] : [last]
}

function reading(state: Reading): Generator {
  return {
    next({ timeNs, free: [worker] }) {
      const { untilNs = timeNs + TIMEOUT_NS, notBeforeNs = 0, reader } = state
      if (reader !== undefined || worker === undefined) return pending(this, undefined)
      if (timeNs > untilNs) return DONE
      if (timeNs < notBeforeNs) return pending(this, notBeforeNs)
      const op = { worker, f: READ_TABLE, key: LOG, value: null }
      return { type: 'op', op, next: reading({ ...state, untilNs, reader: worker }) }
    },
    update(event) {
      const end = endIn(event)
      if (end !== undefined) return reading({ ...state, end })
      if (event.type === 'invoke' || event.worker !== state.reader) return this
      const table = event.type === 'ok' ? (event.value as Table) : undefined
      const rows = table && table.next > (state.end ?? table.end - 1) ? JSON.stringify(table.rows) : undefined
      const isSettled = rows !== undefined && rows === state.rows
      const notBeforeNs = rows === undefined || state.rows !== undefined ? event.timeNs + PAUSE_NS : 0
      return reading({ ...state, rows, notBeforeNs, reader: undefined, ...(isSettled && { untilNs: -1 }) })
    },
  }
}
