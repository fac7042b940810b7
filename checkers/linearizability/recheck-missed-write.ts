/**
 * Rechecks that one read misses an acknowledged write. It is for keys that are too long or too uncertain for the recheck's search. It
 * compares that read with each other operation in turn, and shares no code with porcupine-ts, which sorts and counts for all reads at once.
 */
import type { KeyOperation } from './history-model.ts'

/** One step of an operation. A transaction has several, and `cell` is the register that a step names. */
type Step = {
  readonly f: string
  readonly value: unknown
  readonly answer: unknown
  readonly cell?: unknown
  readonly call: number
  readonly end: number
}
type Rule = (read: Step, all: readonly Step[]) => boolean

const RULES: { readonly [model: string]: Rule } = {
  'list-append': lacksAppend,
  set: lacksAdd,
  kv: lacksPiece,
  counter: isTooLow,
  'fifo-queue': isEmptyTooEarly,
  'unordered-queue': isEmptyTooEarly,
  'priority-queue': isEmptyTooEarly,
  stack: isEmptyTooEarly,
  register: isReplaced,
  'cas-register': isReplaced,
  'versioned-register': isReplaced,
  'multi-register': isReplaced,
}

const READS = ['read', 'r', 'get', 'dequeue', 'pop']

export function missesWrite(model: string, operations: readonly KeyOperation[], read: KeyOperation): boolean {
  const rule = Object.hasOwn(RULES, model) ? RULES[model] : undefined
  if (rule === undefined || read.return === undefined) return false
  const reads = stepsOf(read).filter(({ f }) => READS.includes(f))
  const all = reads.length === 0 ? [] : operations.filter(({ call }) => call <= Number(read.return)).flatMap(stepsOf)
  return reads.some((step) => rule(step, all))
}

function stepsOf({ input: { f, value }, output, call, return: end = Infinity }: KeyOperation): readonly Step[] {
  if (f !== 'txn') return [{ f, value, answer: output, call, end }]
  type Statement = readonly [f: string, cell: unknown, value: unknown]
  const answers = output as readonly Statement[] | undefined
  return (value as readonly Statement[]).map(([name, cell, sent], at) => ({
    f: name,
    cell,
    value: sent,
    answer: answers?.[at]?.[2],
    call,
    end,
  }))
}

function acknowledgedBefore(read: Step, all: readonly Step[], ...names: readonly string[]): readonly Step[] {
  return all.filter(({ f, end }) => names.includes(f) && end < read.call)
}

function lacksAppend(read: Step, all: readonly Step[]): boolean {
  const shown = Map.groupBy((read.answer ?? []) as readonly unknown[], (element) => element)
  return acknowledgedBefore(read, all, 'append').some(({ value }) => shown.get(value)?.pop() === undefined)
}

function lacksAdd(read: Step, all: readonly Step[]): boolean {
  const shown = new Set(read.answer as readonly unknown[])
  const removes = Map.groupBy(
    all.filter(({ f }) => f === 'remove'),
    ({ value }) => value,
  )
  const lastAdds = new Map(acknowledgedBefore(read, all, 'add').map((add) => [add.value, add]))
  return [...lastAdds.values()].some(
    ({ value, call }) => !shown.has(value) && (removes.get(value) ?? []).every(({ end }) => end < call),
  )
}

function lacksPiece(read: Step, all: readonly Step[]): boolean {
  const text = String(read.answer ?? '')
  let lastPut = -1
  for (const { f, end } of all) if (f === 'put') lastPut = Math.max(lastPut, end)
  // Pieces lie roughly in the order of their calls, so each search begins where the last piece was found.
  let position = 0
  return acknowledgedBefore(read, all, 'append').some(({ value, call }) => {
    if (call < lastPut) return false
    const piece = String(value)
    const near = text.indexOf(piece, Math.max(0, position - 100 * piece.length))
    position = near >= 0 ? near : text.lastIndexOf(piece, position)
    return position < 0
  })
}

function isTooLow(read: Step, all: readonly Step[]): boolean {
  let least = 0
  for (const { f, value, end } of all) if (f === 'add' && (end < read.call || Number(value) < 0)) least += Number(value)
  // An earlier read may show that adds of unknown outcome took effect.
  let surplus = 0
  let sent = 0
  const events = all.flatMap(({ f, value, answer, call, end }) => {
    if (f === 'read') return end < read.call ? { at: end + 0.5, seen: Number(answer), amount: 0 } : []
    return end < Infinity && Number(value) > 0 ? { at: call, seen: -Infinity, amount: Number(value) } : []
  })
  for (const { seen, amount } of events.sort((a, b) => a.at - b.at)) {
    sent += amount
    surplus = Math.max(surplus, seen - sent)
  }
  return Number(read.answer) < least + surplus
}

function isEmptyTooEarly(read: Step, all: readonly Step[]): boolean {
  const waiting = Map.groupBy(acknowledgedBefore(read, all, 'enqueue', 'push'), ({ value }) => value)
  const takes = all.filter(({ f }) => f === read.f)
  for (const { answer } of takes) waiting.get(answer)?.pop()
  const unknown = takes.filter(({ answer }) => answer === undefined)
  return read.answer === null && [...waiting.values()].flat().length > unknown.length
}

function isReplaced(read: Step, all: readonly Step[]): boolean {
  const seen: unknown = Array.isArray(read.answer) ? read.answer[1] : read.answer
  const changes = all.filter(
    ({ f, cell, answer }) => !READS.includes(f) && cell === read.cell && Object(answer).applied !== false,
  )
  let writtenBy = -1
  for (const { f, value, end } of changes)
    if ((f === 'cas' ? (value as readonly unknown[])[1] : value) === seen) writtenBy = Math.max(writtenBy, end)
  return changes.some(({ call, end }) => call > writtenBy && end < read.call)
}
