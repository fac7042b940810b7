/**
 * Stores a history as typed arrays in memory that all threads share. Only the distinct inputs and outputs, which are
 * few, are copied to each thread. Every thread claims the next free part, and rebuilds that part's operations from the
 * arrays.
 */
import type { Model } from '../src/model.ts'
import type { Operation } from '../src/operation.ts'
import { Kinds } from '../src/search/kinds.ts'
import type { Part } from '../src/split.ts'

export type Columns = {
  /**
   * For each operation, its kind (an index into `inputs` and `outputs`), call position and return position. A return of
   * NaN means that the operation never returned.
   */
  readonly kind: Int32Array
  readonly call: Float64Array
  readonly return: Float64Array
  /** The operations of part p are `members[ends[p - 1]]` up to `members[ends[p] - 1]`. */
  readonly members: Int32Array
  readonly ends: Int32Array
  /** Two counters that all threads share: the next part to claim, and a flag that makes them stop. */
  readonly control: Int32Array
  /**
   * The distinct pairs of input and output, which operations refer to by index. An undefined output means that the
   * outcome is unknown.
   */
  readonly inputs: readonly unknown[]
  readonly outputs: readonly unknown[]
}

const NEXT = 0
const STOPPED = 1

export function columnsOf(
  model: Model<unknown, unknown, unknown>,
  operations: readonly Operation<unknown, unknown>[],
  parts: readonly Part[],
): Columns {
  const size = operations.length
  // Merge only operations with equal inputs and outputs. The model's `kind` function may also merge operations whose
  // values differ, and the checker's report could then quote the wrong values.
  const kinds = new Kinds({ name: model.name, init: model.init, step: model.step, describe: model.describe })
  const columns = {
    kind: shared(Int32Array, size),
    call: shared(Float64Array, size),
    return: shared(Float64Array, size),
    members: shared(Int32Array, size),
    ends: shared(Int32Array, parts.length),
    control: shared(Int32Array, 2),
  }
  operations.forEach((operation, index) => {
    columns.kind[index] = kinds.of(operation)
    columns.call[index] = operation.call
    columns.return[index] = operation.return ?? Number.NaN
  })
  let end = 0
  parts.forEach(({ members }, part) => {
    const all = members ?? operations.map((_, index) => index)
    columns.members.set(all, end)
    end += all.length
    columns.ends[part] = end
  })
  return { ...columns, inputs: kinds.deeds.map(({ input }) => input), outputs: kinds.deeds.map(({ output }) => output) }
}

/** Claims the next part that no thread has taken. Returns undefined if none is left. */
export function takePart({ control, ends }: Columns): number | undefined {
  const part = Atomics.add(control, NEXT, 1)
  return part < ends.length ? part : undefined
}

export function stop({ control }: Columns): void {
  Atomics.store(control, STOPPED, 1)
}

export function isStopped({ control }: Columns): boolean {
  return Atomics.load(control, STOPPED) === 1
}

/** Rebuilds the operations of one part of the history, as objects, from the typed arrays that the threads share. */
export function operationsIn(columns: Columns, part: number): readonly Operation<unknown, unknown>[] {
  const { kind, call, members, ends, inputs, outputs } = columns
  const from = part === 0 ? 0 : (ends[part - 1] as number)
  return Array.from(members.subarray(from, ends[part]), (index): Operation<unknown, unknown> => {
    const output = outputs[kind[index] as number]
    const end = columns.return[index] as number
    return {
      input: inputs[kind[index] as number],
      call: call[index] as number,
      ...(output === undefined ? {} : { output }),
      ...(Number.isNaN(end) ? {} : { return: end }),
    }
  })
}

function shared<Column>(
  type: { new (buffer: SharedArrayBuffer): Column; readonly BYTES_PER_ELEMENT: number },
  length: number,
): Column {
  return new type(new SharedArrayBuffer(length * type.BYTES_PER_ELEMENT))
}
