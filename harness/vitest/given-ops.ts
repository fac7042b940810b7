/** Builds a History from the list of ops that a test writes by hand. */
import { History } from '../core/history/history.ts'
import { HistoryBuilder, malformedHistory } from '../core/history/history-builder.ts'
import { opOfLine } from '../core/history/history-line.ts'
import type { ClientOp } from '../core/history/op.ts'

/** An op of a client. Without `index` and `time`, it directly follows the previous op. The time is in nanoseconds. */
export type GivenOp = Omit<ClientOp, 'index' | 'time'> & { readonly index?: number; readonly time?: number }

/** An op of a client that has a name instead of a process number. */
type NamedOp = Omit<GivenOp, 'process'> & { readonly process: string }

/** An op of the nemesis, which records a fault and belongs to no client. */
type GivenFault = { readonly process: 'nemesis' } & Pick<GivenOp, 'type' | 'f' | 'value' | 'index' | 'time'>

/**
 * Converts a list of ops into a History, and returns a given History unchanged. Throws UsageError HISTORY_MALFORMED if
 * the ops do not form a valid history.
 */
export function historyFrom(given: History | readonly (GivenOp | NamedOp | GivenFault)[]): History {
  if (given instanceof History) return given
  const builder = new HistoryBuilder()
  const processes = new ProcessNumbers(given.map(({ process }) => process))
  let timeNs = 0
  for (const [i, op] of given.entries()) {
    requireExact(op.value, i)
    timeNs = op.time ?? timeNs + 1
    const whole = { ...op, index: op.index ?? builder.length, time: timeNs }
    builder.add(op.process === 'nemesis' ? opOfLine(whole, i, i, true) : { ...whole, process: processes.of(op) })
  }
  return builder.finish()
}

/**
 * Throws if an op's value is missing, or contains a bigint or an integer beyond the safe range, because the checker
 * would compare rounded values.
 */
function requireExact(value: unknown, at: number): void {
  if (value === undefined)
    throw malformedHistory(`op ${at}`, 'its value is missing', 'The invocation of a read has the value null.')
  JSON.stringify(value, (_, part: unknown) => {
    if (typeof part === 'bigint' || (Number.isInteger(part) && !Number.isSafeInteger(part)))
      throw malformedHistory(`op ${at}`, `a number cannot hold ${part} exactly`, 'Write it as text in every op.')
    return part
  })
}

/**
 * Assigns process numbers to named clients, and a new number to each client that continues after an unknown outcome.
 */
class ProcessNumbers {
  readonly #numbers = new Map<number | string, number>()
  readonly #crashed = new Set<number | string>()
  #next: number

  constructor(processes: readonly (number | string)[]) {
    this.#next = processes.map(numberIn).reduce<number>((most, one) => Math.max(most, Number(one) + 1 || 0), 0)
  }

  of({ process, type }: GivenOp | NamedOp): number {
    const name = numberIn(process)
    const isNew = this.#crashed.delete(name) || (typeof name === 'string' && !this.#numbers.has(name))
    if (isNew) this.#numbers.set(name, this.#next++)
    if (type === 'info') this.#crashed.add(name)
    return this.#numbers.get(name) ?? (name as number)
  }
}

/** A process number written as a string counts as that number, as it does in history files. */
function numberIn(process: number | string): number | string {
  return typeof process === 'string' && /^\d{1,9}$/.test(process) ? Number(process) : process
}
