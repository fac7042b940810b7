/**
 * Decides transactions that read and write several registers. On each register, a transaction amounts to a read, a
 * write, or a compare-and-set from the value that it read. If one register alone has no legal order (register.ts), all
 * of them together have none. Finding one order for all is strict serializability, which is NP-complete even if every
 * value is written once, but it can usually be decided for a few hundred transactions (serialization.ts).
 *
 * The decider declines if there are too many transactions, a value is written to a register twice, or the search takes
 * too long.
 */
import type { Decision } from '../decision.ts'
import type { MultiRegisterInput, RegisterStep } from '../models/multi-register.ts'
import type { RegisterInput, RegisterOutput, Scalar } from '../models/register.ts'
import type { Operation } from '../operation.ts'
import { decideRegister } from './register.ts'
import { serialize, type Written } from './serialization.ts'

type MultiOperations = readonly Operation<MultiRegisterInput, readonly RegisterStep[]>[]
type OfOne = Operation<RegisterInput, RegisterOutput>
/** The operations on one register. `source` gives the index of the transaction that each operation came from. */
type Register = { readonly source: number[]; readonly operations: OfOne[] }

/** The decider declines to order more transactions than this. */
const TRANSACTIONS_MAX = 2_000

export function decideMultiRegister(operations: MultiOperations): Decision {
  const registers = new Map<string | number, Register>()
  for (let index = 0; index < operations.length; index++) {
    const transaction = operations[index] as MultiOperations[number]
    if (contradictsItself(transaction)) {
      // A crashed transaction that contradicts itself is taken not to have happened.
      if (transaction.return === undefined) continue
      const proof = `the transaction of operation ${index} read a register twice, and not what it had read or written itself`
      return { type: 'violation', operations: [index], proof }
    }
    for (const [key, operation] of byRegister(transaction)) {
      const register = registers.get(key) ?? { source: [], operations: [] }
      registers.set(key, register)
      register.source.push(index)
      register.operations.push(operation)
    }
  }
  for (const [key, { source, operations: own }] of registers) {
    const say = (index: number) => `${describe(own[index] as OfOne)} of ${key} (operation ${source[index]})`
    const decision = decideRegister(own, true, say)
    if (decision.type !== 'violation') continue
    return { ...decision, operations: [...new Set(decision.operations.map((index) => source[index] as number))] }
  }
  return orderAll(operations, [...registers.values()])
}

/** Searches for one serial order of all transactions, after no violation was found on any single register. */
function orderAll(operations: MultiOperations, registers: readonly Register[]): Decision {
  const values = registers.map(valuesOf)
  if (values.includes(undefined) || operations.length > TRANSACTIONS_MAX)
    return { type: 'declined', reason: 'a value is written twice, or by nobody, or there are too many transactions' }
  const all = (values as Written[][]).flat()
  const kept = keptOf(operations, all)
  const placeOf = new Map(kept.map((index, place) => [index, place]))
  const places = (indices: readonly number[]) => indices.flatMap((index) => placeOf.get(index) ?? [])
  const written = all.flatMap(({ writer, readers, rivals }) =>
    writer >= 0 && !placeOf.has(writer)
      ? []
      : [{ writer: placeOf.get(writer) ?? -1, readers: places(readers), rivals: places(rivals) }],
  )
  const intervals = kept.map((index) => {
    const { call, return: end = Number.POSITIVE_INFINITY } = operations[index] as MultiOperations[number]
    return { call, end }
  })
  const order = serialize(intervals, written)
  if (order === undefined) return { type: 'declined', reason: 'transactions leave too many orders open' }
  if (order !== 'none') return { type: 'linearizable', order: order.map((place) => kept[place] as number) }
  return {
    type: 'violation',
    operations: kept,
    proof: `each register has an order by itself, but there is none for all ${kept.length} transactions together`,
  }
}

/**
 * Returns for each value of the register its writer, its readers, and the register's other writers. Returns undefined
 * if a value has no unique writer.
 */
function valuesOf({ source, operations }: Register): Written[] | undefined {
  const writers = new Map<Scalar | null, number>([[null, -1]])
  const readers = new Map<Scalar | null, number[]>()
  for (const [place, { input, output }] of operations.entries()) {
    const index = source[place] as number
    if (input.f !== 'read') {
      const value = input.f === 'write' ? input.value : input.value[1]
      if (writers.has(value)) return undefined
      writers.set(value, index)
    }
    if (input.f === 'write') continue
    const seen = input.f === 'cas' ? input.value[0] : (output as Scalar | null)
    readers.set(seen, [...(readers.get(seen) ?? []), index])
  }
  // Give up if a transaction read a value that nobody wrote, and leave the history to the general search. Such a reader
  // must have crashed, since a completed one was already reported as a violation.
  for (const value of readers.keys()) if (!writers.has(value)) return undefined
  const all = [...writers.values()].filter((writer) => writer >= 0)
  return [...writers].map(([value, writer]) => {
    const seenBy = readers.get(value) ?? []
    return { writer, readers: seenBy, rivals: all.filter((other) => other !== writer) }
  })
}

/**
 * Returns the transactions that must have happened: those that returned, and crashed ones whose write such a
 * transaction saw.
 */
function keptOf(operations: MultiOperations, values: readonly Written[]): readonly number[] {
  const isKept = operations.map(({ return: end }) => end !== undefined)
  for (let isChanged = true; isChanged; ) {
    isChanged = false
    for (const { writer, readers } of values) {
      if (writer < 0 || isKept[writer] === true || !readers.some((reader) => isKept[reader])) continue
      isKept[writer] = true
      isChanged = true
    }
  }
  return isKept.flatMap((isIt, index) => (isIt ? [index] : []))
}

function contradictsItself({ input, output }: MultiOperations[number]): boolean {
  const known = new Map<string | number, unknown>()
  return input.value.some(([f, key, value], at) => {
    const now = f === 'w' || output === undefined ? value : (output[at]?.[2] ?? null)
    const isOther = f === 'r' && output !== undefined && known.has(key) && known.get(key) !== now
    if (f === 'w' || output !== undefined) known.set(key, now)
    return isOther
  })
}

/**
 * Reduces a transaction to one operation for each register, made from the value that it read before writing and the
 * value that it left there.
 */
function byRegister({ input, output, call, return: end }: MultiOperations[number]): Map<string | number, OfOne> {
  const seen = new Map<string | number, Scalar | null>()
  const left = new Map<string | number, Scalar>()
  for (const [at, [f, key, value]] of input.value.entries()) {
    if (f === 'w') left.set(key, value as Scalar)
    else if (output !== undefined && !left.has(key) && !seen.has(key)) seen.set(key, output[at]?.[2] ?? null)
  }
  const times = end === undefined ? { call } : { call, return: end }
  const deeds = new Map<string | number, OfOne>()
  for (const [key, value] of seen)
    if (!left.has(key)) deeds.set(key, { input: { f: 'read', value: null }, output: value, ...times })
  for (const [key, value] of left) {
    const from = seen.get(key)
    if (from === undefined) deeds.set(key, { input: { f: 'write', value }, output: null, ...times })
    // The cast is needed because the initial value is null, which the type of a compare-and-set does not allow.
    else deeds.set(key, { input: { f: 'cas', value: [from as Scalar, value] }, output: { applied: true }, ...times })
  }
  return deeds
}

function describe({ input, output }: OfOne): string {
  if (input.f === 'read') return `'r -> ${output}'`
  return input.f === 'write' ? `'w ${input.value}'` : `'r -> ${input.value[0]}, w ${input.value[1]}'`
}
