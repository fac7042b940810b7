/**
 * Clients write and delete the keys of a compacted log, and read it as a table. A later write would repair a replica that has missed a
 * delete, so a key is in use only for a short time. Its last record is a tombstone or a value, and nothing touches the key after that.
 */
import type { OptionTable } from '../../contracts/options.ts'
import type { Workload } from '../../contracts/workload.ts'
import type { Random } from '../../core/random.ts'
import {
  type KeyedRecord,
  PUT,
  PUT_ATOMICALLY,
  READ_TABLE,
  TAKE_LEAD,
  type TableTransaction,
} from '../../core/tables.ts'
import { type Request, source } from '../../generator/source.ts'
import { finalTables, hasTransactions, LOG } from './final-tables.ts'
import { COMPACTED_LOG_SCHEMA } from './schema.ts'

const KEYS_IN_USE = 32
/** Each of these happens once in so many draws. */
const ONE_IN = { read: 20, transaction: 3, lastOfKey: 8, delete: 10, abort: 4, abandon: 20, lastOfProducer: 20 }
/** The table grows with the run, so its reads become rarer, or else the history would grow with the square of the time. */
const KEYS_PER_SKIPPED_READ = 20

const options = {
  transactions: { summary: 'off: each operation writes one record', values: ['on', 'off'], default: 'on' },
} as const satisfies OptionTable

/** `value` is the next unused value, and `oldest` the lowest key in use. */
type State = { readonly value: number; readonly oldest: number }

export const compactedLog: Workload = {
  name: 'compacted-log',
  summary: 'writes and deletes the keys of a compacted log, also in transactions, and reads each replica as a table',
  schema: COMPACTED_LOG_SCHEMA,
  options,
  plainValues: false,
  pace: { workersPerNode: 2, rate: 100 },
  rewritesLogs: true,
  generator: (context) =>
    source<State>({
      random: context.random,
      state: { value: 1, oldest: 1 },
      draw: (state, random) => draw(state, random, hasTransactions(context)),
      // The closing phase writes only new keys, because a write to an old key would hide the loss of that key's last record.
      observe: (state, { f }) => (f === 'heal-all' ? { ...state, oldest: state.oldest + KEYS_IN_USE } : state),
    }),
  finalGenerator: finalTables,
  closing: {
    // Each read asks anew for the leader and names the replica that answered, so an old connection can hide nothing.
    keepsClients: true,
    writeTo: (key, number) => ({ f: PUT, key, value: [number, number] }),
    repeatsReads: true,
    elects: { f: TAKE_LEAD, key: LOG, value: null },
  },
  checkers: ['tables', 'stats'],
}

function draw(state: State, random: Random, mayTransact: boolean): { request: Request; state: State } {
  const happens = (oneIn: number): boolean => random.integer(1, oneIn) === 1
  let { value, oldest } = state
  const record = (isLastOfKey = happens(ONE_IN.lastOfKey), mayDelete = true): KeyedRecord => {
    const key = isLastOfKey ? oldest++ : oldest + random.integer(0, KEYS_IN_USE - 1)
    return [key, mayDelete && happens(isLastOfKey ? 2 : ONE_IN.delete) ? null : value++]
  }
  const transaction = (): TableTransaction => {
    const ending = happens(ONE_IN.abort) && (happens(ONE_IN.abandon) ? 'abandon' : 'abort')
    // An aborted value can show in the last table only if no later write replaces it.
    const records = [ending ? record(true, false) : record(), record(), record()]
    const isLast = ending !== 'abandon' && happens(ONE_IN.lastOfProducer)
    return { records, ...(ending && { ending }), ...(isLast && { isLast }) }
  }
  if (happens(ONE_IN.read + Math.floor(oldest / KEYS_PER_SKIPPED_READ)))
    return { request: { f: READ_TABLE, key: LOG, value: null }, state }
  const request =
    mayTransact && happens(ONE_IN.transaction)
      ? { f: PUT_ATOMICALLY, key: LOG, value: transaction() }
      : { f: PUT, key: LOG, value: record() }
  return { request, state: { value, oldest } }
}
