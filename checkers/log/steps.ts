/**
 * Defines the operations of transactions and consumer groups. An operation has no key. Its value lists micro-operations, such as
 * sends and polls on any logs, which take effect atomically. docs/reference/checking-a-history.md gives the rules for recording them.
 */
import { type History, NO_NAME, valueAt } from '../../harness/core/history/history.ts'
import { isNatural } from '../../harness/core/json.ts'

/** The op types (`f`) whose value is a list of micro-operations, such as sends and polls. */
export const STEP_FUNCTIONS: readonly string[] = ['txn', 'send', 'poll', 'commit']
/** The op types (`f`) whose value lists the keys of the logs that a consumer is to read. */
export const KEY_FUNCTIONS: readonly string[] = ['subscribe', 'assign', 'assign-from-beginning']
export const REBALANCES = ['assigned', 'revoked', 'lost', 'rebalanced'] as const

type Key = string | number
export type Rebalance = (typeof REBALANCES)[number]
export type PolledRecord = readonly [offset: number, value: number]
type Input = readonly [key: Key, offset: number]

export type LogStep =
  | readonly ['send', Key, sent: number | readonly [offset: number | null, value: number], input?: Input]
  | readonly ['poll', records?: { readonly [key: string]: readonly PolledRecord[] } | null]
  | readonly ['commit', offsets?: { readonly [key: string]: number } | null]
  | readonly [Rebalance, keys: readonly Key[] | null]
  // `abort` and `abandon` ask the client to give the transaction up. The checker looks only at the operation's outcome.
  | readonly ['abort']
  | readonly ['abandon']

/** One operation ended before another began if its `completion` is below the other's `invocation`. */
export type StepOperation = {
  readonly f: string
  readonly process: number | string
  readonly outcome: 'ok' | 'fail' | 'info'
  readonly invocation: number
  /** The completion's index in the history, or Infinity if the operation never ended. */
  readonly completion: number
  /** The operation's sends, polls and other steps, each with its result if that is known. */
  readonly steps: readonly LogStep[]
  /** The keys of a subscribe or an assign. */
  readonly keys: readonly Key[]
}

/** Returns true if some operation's value is a list with sends or polls, as in a transaction. The plain log workload has none. */
export function hasSteps(history: History): boolean {
  const { functions, f, key, value, partLength } = history.columns
  return history.operations().some(({ invocation }) => {
    // Steps name their own logs, so a long history need not read the values of ops that have a key.
    if (partLength !== undefined && key[invocation] !== NO_NAME) return false
    const steps = STEP_FUNCTIONS.includes(functions[f[invocation] as number] as string) && valueAt(value, invocation)
    return (
      Array.isArray(steps) && steps.some((step) => Array.isArray(step) && (step[0] === 'send' || step[0] === 'poll'))
    )
  })
}

/** Yields the operations in order of invocation. At an op with a malformed value it ends, and adds to `problems`. */
export function* stepOperations(history: History, problems: string[]): Generator<StepOperation> {
  const { functions, f: names, process, value } = history.columns
  for (const { invocation, completion, outcome } of history.operations()) {
    const f = functions[names[invocation] as number] as string
    const at = completion ?? invocation
    const steps = STEP_FUNCTIONS.includes(f) ? valueAt(value, at) : NONE
    const keys = KEY_FUNCTIONS.includes(f) ? valueAt(value, invocation) : NONE
    if (!areSteps(steps) || !areKeys(keys)) {
      const [op, malformed] = areKeys(keys) ? [at, steps] : [invocation, keys]
      problems.push(`op ${op}: ${f} of ${JSON.stringify(malformed)?.slice(0, 80)}`)
      return
    }
    const end = completion ?? Number.POSITIVE_INFINITY
    yield { f, process: process[invocation] as number, outcome, invocation, completion: end, steps, keys }
  }
}

export const NONE: readonly never[] = []

export function areKeys(value: unknown): value is readonly Key[] {
  return Array.isArray(value) && value.every(isKey)
}

export function areSteps(value: unknown): value is readonly LogStep[] {
  return Array.isArray(value) && value.every(isStep)
}

function isStep(step: unknown): boolean {
  if (!Array.isArray(step)) return false
  // Destructuring would run an iterator for each of millions of steps.
  const kind: unknown = step[0]
  const first: unknown = step[1] ?? null
  if (kind === 'send')
    return isKey(first) && isSent(step[2]) && (step[3] === undefined || (isPair(step[3]) && isKey(step[3][0])))
  if (kind === 'poll') return isByKey(first, areRecords)
  if (kind === 'commit') return isByKey(first, isNatural)
  if (kind === 'abort' || kind === 'abandon') return true
  return REBALANCES.some((name) => name === kind) && (first === null || areKeys(first))
}

function isSent(sent: unknown): boolean {
  return isNatural(sent) || (isPair(sent) && (sent[0] === null || isNatural(sent[0])))
}

function areRecords(records: unknown): boolean {
  return Array.isArray(records) && records.every((record) => isPair(record) && isNatural(record[0]))
}

function isKey(value: unknown): boolean {
  return typeof value === 'string' || typeof value === 'number'
}

function isPair(value: unknown): value is readonly [unknown, number] {
  return Array.isArray(value) && value.length === 2 && isNatural(value[1])
}

function isByKey(value: unknown, fits: (each: unknown) => boolean): boolean {
  return value === null || (typeof value === 'object' && !Array.isArray(value) && Object.values(value).every(fits))
}
