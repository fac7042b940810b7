/** Histories as a test writes them down. */
import { History } from '../core/history/history.ts'
import { HistoryBuilder, malformedHistory } from '../core/history/history-builder.ts'
import { opOfLine } from '../core/history/history-line.ts'
import type { ClientOp } from '../core/history/op.ts'

/** An op of a client; without `index` and `time` it comes right after the one before. Time in ns. */
export type GivenOp = Omit<ClientOp, 'index' | 'time'> & { readonly index?: number; readonly time?: number }

/** The same of a client that has a name. */
type NamedOp = Omit<GivenOp, 'process'> & { readonly process: string }

/** A fault, as ordeal records it: no client. */
type GivenFault = { readonly process: 'nemesis' } & Pick<GivenOp, 'type' | 'f' | 'value' | 'index' | 'time'>

/** Throws UsageError HISTORY_MALFORMED for what cannot be a history. */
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

/** What JSON cannot hold as it is would be compared as something else. */
function requireExact(value: unknown, at: number): void {
  if (value === undefined)
    throw malformedHistory(`op ${at}`, 'its value is missing', 'Of a read that begins it is null.')
  JSON.stringify(value, (_, part: unknown) => {
    if (typeof part === 'bigint' || (Number.isInteger(part) && !Number.isSafeInteger(part)))
      throw malformedHistory(`op ${at}`, `a number cannot hold ${part} exactly`, 'Write it as text in every op.')
    return part
  })
}

/** Numbers for clients with names, and new ones for clients that continue after an unknown outcome. */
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

/** A number written as text is that number, as in files. */
function numberIn(process: number | string): number | string {
  return typeof process === 'string' && /^\d{1,9}$/.test(process) ? Number(process) : process
}
