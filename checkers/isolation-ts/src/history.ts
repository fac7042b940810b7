/** What the checker is given: transactions, each with its operations in the form that Jepsen's Elle uses. */

export type Scalar = string | number | boolean | null
export type KeyName = string | number
export type ReadValue = Scalar | readonly Scalar[]

/**
 * The writes of a key say what it is: a register (`w`), a list (`append`), a grow-only set (`add`) or a counter (`inc`).
 * A read returns the whole object. A read without a value was not answered, and is not judged.
 */
export type Operation =
  | readonly [f: 'r', key: KeyName, value?: ReadValue]
  | readonly [f: 'w' | 'append' | 'add', key: KeyName, value: Scalar]
  | readonly [f: 'inc', key: KeyName, amount: number]

export type Transaction = {
  readonly ops: readonly Operation[]
  /** Default: committed. A transaction of unknown outcome has no end: it may commit after later ones of its session. */
  readonly status?: 'committed' | 'aborted' | 'unknown'
  /** The transactions of one session stand in the history in the order in which they ran. */
  readonly session?: string | number
  /** When the client began it and when it got the answer, on one clock. */
  readonly start?: number
  readonly end?: number
  /** What sentences call it. Default: T and its index in the history. */
  readonly name?: string
}

export type History = readonly Transaction[]

/** First values of registers (default null) and counters (default 0): one for all keys, or one for each. */
export type Initial = Scalar | { readonly [key: KeyName]: Scalar }

/** The input is no history. The message names the place and the cause. */
export class MalformedHistory extends Error {
  override readonly name = 'MalformedHistory'
}

export function malformed(history: History, txn: number, problem: string): MalformedHistory {
  return new MalformedHistory(`${nameOf(history, txn)}: ${problem}`)
}

export function isCommitted({ status }: Transaction): boolean {
  return status === undefined || status === 'committed'
}

export function hasTimes(transaction: Transaction): boolean {
  const { status, start, end } = transaction
  return status === 'aborted' || (start !== undefined && (end !== undefined || status === 'unknown'))
}

/** Whether `first` ended before `second` began. False if a time is missing. */
export function endsBefore(history: History, first: number, second: number): boolean {
  return history[first]?.status !== 'unknown' && Number(history[first]?.end) < Number(history[second]?.start)
}

/** A transaction without a list of operations counts as empty. */
export function opCountOf(history: History): number {
  return history.reduce((count, each) => count + (Array.isArray(each?.ops) ? each.ops.length : 0), 0)
}

export function isAnsweredRead(op: Operation): boolean {
  return op[0] === 'r' && op[2] !== undefined
}

export function isScalar(value: unknown): value is Scalar {
  return Number.isFinite(value) || value === null || typeof value === 'string' || typeof value === 'boolean'
}

export function initialOf(initial: Initial, key: KeyName): Scalar {
  if (typeof initial !== 'object' || initial === null) return initial
  return Object.hasOwn(initial, key) ? (initial[key] ?? null) : null
}

export function nameOf(history: History, txn: number): string {
  return history[txn]?.name ?? `T${txn}`
}

const SHOWN_ELEMENTS = 8
const SHOWN_LETTERS = 100

/** A value for a sentence. Of a long list it shows the end, where versions differ. */
export function shown(value: unknown): string {
  if (Array.isArray(value) && value.length > SHOWN_ELEMENTS)
    return `[...,${shown(value.slice(-SHOWN_ELEMENTS)).slice(1)}`
  const text = JSON.stringify(value, (_, part) => (typeof part === 'bigint' ? `${part}n` : part)) ?? 'nothing'
  return text.length > SHOWN_LETTERS ? `${text.slice(0, SHOWN_LETTERS)}...` : text
}
