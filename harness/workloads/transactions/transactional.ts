/**
 * The parts that the transactional workloads share: the schema, the settings `check` and `quiet`, the final reads and the checkers.
 */
import * as v from 'valibot'
import type { Generator, OpRequest } from '../../contracts/generator.ts'
import { type OptionTable, resolveSettings, type Settings } from '../../contracts/options.ts'
import type { Workload, WorkloadContext, WorkloadCost } from '../../contracts/workload.ts'
import { TRANSACTION } from '../../core/history/op.ts'
import { ISOLATION_NAMES, type Statement } from '../../core/isolation.ts'
import { FIRST_PROBE } from '../../core/probes.ts'
import type { Random } from '../../core/random.ts'
import { UNREADABLE } from '../../core/unreadable.ts'
import { limit } from '../../generator/limit.ts'
import { map } from '../../generator/map.ts'
import { onWorkers } from '../../generator/route.ts'
import { source } from '../../generator/source.ts'
import { untilServed } from '../../generator/until-served.ts'
import { QUIET } from '../final-reads.ts'
import { readEverywhere } from './read-everywhere.ts'

export type Transactions<State> = {
  readonly name: string
  readonly summary: string
  readonly cost?: WorkloadCost
  readonly writes: Exclude<Statement[0], 'r'>
  /** The workload's settings. They must include `keys`, the number of keys in use at once. */
  readonly options: OptionTable
  /**
   * Returns a generator of transactions in a fixed pattern, such as write skew, if the settings ask for one. It
   * replaces the random transactions of `draw`.
   */
  fixed?(settings: Settings, random: Random): Generator | undefined
  first(settings: Settings): State
  /** Returns the state with which the workload resumes after the last heal. */
  resumed?(state: State): State
  draw(
    state: State,
    random: Random,
    settings: Settings,
  ): { readonly statements: readonly Statement[]; readonly state: State }
}

const INTEGER = v.pipe(v.number(), v.safeInteger())
/** A client that reads corrupt bytes cannot know that they were a list. */
const LIST = v.union([v.array(INTEGER), v.literal(UNREADABLE)])
/** The maximum number of keys that one transaction of the final phase reads. */
const FINAL_READS_MAX = 16

const CHECK: OptionTable = {
  check: {
    summary: 'the isolation level to check; promised: the one that the system documents, else serializable',
    values: ['promised', ...ISOLATION_NAMES],
    default: 'promised',
  },
  quiet: QUIET,
}

export function transactional<State>(transactions: Transactions<State>): Workload {
  const { name, summary, writes, cost = {} } = transactions
  const options = { ...CHECK, ...transactions.options }
  const settingsOf = (context: WorkloadContext) => ({ ...resolveSettings(options, {}), ...context.settings })
  const write = v.tuple([v.literal(writes), INTEGER, INTEGER])
  const read = v.tuple([v.literal('r'), INTEGER, v.nullable(writes === 'append' ? LIST : INTEGER)])
  const statements = v.array(v.union([read, write]))
  return {
    name,
    summary,
    options,
    cost,
    schema: { [TRANSACTION]: { invoke: statements, ok: statements, keyed: false } },
    generator(context) {
      const settings = settingsOf(context)
      const drawn = source({
        random: context.random,
        state: transactions.first(settings),
        draw(before, random) {
          const { statements: value, state } = transactions.draw(before, random, settings)
          return { request: { f: TRANSACTION, value }, state }
        },
        observe: (state, { f }) => (f === 'heal-all' ? (transactions.resumed?.(state) ?? state) : state),
      })
      const all = transactions.fixed?.(settings, context.random) ?? drawn
      return map((op) => (context.onlyReads?.(op.worker as number) === true ? asReads(op) : op), all)
    },
    finalGenerator(context) {
      const { patienceNs } = context
      if (patienceNs !== undefined) return readEverywhere({ ...context, patienceNs, writes, batch: FINAL_READS_MAX })
      // Reads that cannot wait skip the workers at replicas, because a replica may lack the latest writes.
      return onWorkers(
        (worker) => context.onlyReads?.(worker as number) !== true,
        readAllKeys(context, Math.min(FINAL_READS_MAX, Number(settingsOf(context)['keys'])), 0),
      )
    },
    probes: (key) => [
      { f: TRANSACTION, value: [[writes, key, key]] },
      { f: TRANSACTION, value: readsOf(key, 1) },
    ],
    closing: {
      // An increment of 0 keeps the total of a bank.
      writeTo: (key, number) => ({ f: TRANSACTION, value: [[writes, Number(key), writes === 'inc' ? 0 : number]] }),
      repeatsReads: true,
    },
    checkers: ['isolation', 'durable-commits', 'stats'],
  }
}

function asReads(op: OpRequest): OpRequest {
  return { ...op, value: (op.value as readonly Statement[]).map(([, key]) => ['r', key, null]) }
}

export function readsOf(first: number, count: number): Statement[] {
  return Array.from({ length: count }, (_, at) => ['r', first + at, null])
}

/**
 * Returns the generator of the final reads. It tracks the highest key that any transaction used, and then reads all
 * keys up to it, `batch` keys in each transaction.
 */
function readAllKeys(run: WorkloadContext, batch: number, highest: number): Generator {
  const { random, mayRefuse } = run
  const length = Math.ceil((highest + 1) / batch)
  const draw = (first: number) => ({ request: { f: TRANSACTION, value: readsOf(first, batch) }, state: first + batch })
  const reads = () =>
    mayRefuse
      ? untilServed(Array.from({ length }, (_, i) => draw(i * batch).request))
      : limit(length, source({ random, state: 0, draw }))
  return {
    next: (context) => reads().next(context),
    update({ f, type, value }) {
      if (f !== TRANSACTION || type !== 'invoke') return this
      const key = Math.max(...(value as readonly Statement[]).map((statement) => statement[1]))
      return key > highest && key < FIRST_PROBE ? readAllKeys(run, batch, key) : this
    },
  }
}
