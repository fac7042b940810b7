/**
 * Finds violations that one pass can show, whatever else the history holds: a value was seen before any operation had
 * put it in, or it was taken more often than it was put in. This runs before any long search, which might not finish.
 */
import { plainDigits } from './formats/exact-number.ts'
import type { Model } from './model.ts'
import type { Operation } from './operation.ts'

export type Item = string | number | boolean
type Items = Item | readonly Item[] | null

/**
 * Tells the one-pass check which values each operation of a model stores in the object (a write, an enqueue), and which
 * it returns from there (a read, a dequeue).
 */
export type Contents<State, Input, Output> = {
  /**
   * Returns the model that `put` and `seen` were written for. They are ignored in a model that was copied from it with
   * a different `step` or `init`, since they may not hold there.
   */
  model(): Pick<Model<State, Input, Output>, 'step' | 'init'>
  /**
   * `take` means that returning an item removes it, as a dequeue does. `join` means that a read returns the stored
   * items concatenated into one string.
   */
  readonly kind?: 'take' | 'join'
  /** Returns the items put in by an operation that happened or may have happened. */
  put(input: Input, output: Output | undefined): Items
  /**
   * Returns the stored values that a completed operation returned, such as the value of a read or the element of a
   * dequeue.
   */
  seen(input: Input, output: Output): Items
}

/**
 * An operation with an impossible answer. `item` is what it saw, and `put` lists the operations that put that item in.
 */
export type Impossible = { readonly index: number; readonly item: Item; readonly put: readonly number[] }

/**
 * Returns the earliest-returning operation with an impossible answer, in O(n). `members` selects the operations to
 * examine, and undefined means all.
 */
export function impossibleAnswer<State, Input, Output>(
  model: Model<State, Input, Output>,
  operations: readonly Operation<Input, Output>[],
  members: readonly number[] | undefined,
): Impossible | undefined {
  const { contents } = model
  const described = contents?.model()
  if (contents === undefined || described?.step !== model.step || described.init !== model.init) return undefined
  const indices = members ?? operations.keys()
  const putters = new Putters(contents.kind)
  for (const index of indices) {
    const { input, output, call } = operations[index] as Operation<Input, Output>
    for (const item of listed(contents.put(input, output))) putters.add(item, index, call)
  }
  const takers = new Map<Item, number[]>()
  let first: Impossible | undefined
  const end = (index: number) => (operations[index] as Operation<Input, Output>).return as number
  const note = (index: number, item: Item, put: readonly number[]) => {
    if (first === undefined || end(index) < end(first.index)) first = { index, item, put }
  }
  for (const index of members ?? operations.keys()) {
    const { input, output, return: returned } = operations[index] as Operation<Input, Output>
    if (returned === undefined) continue
    for (const item of listed(contents.seen(input, output as Output))) {
      if (!putters.hadPut(item, returned)) note(index, item, [])
      else if (contents.kind === 'take') append(takers, item, index)
    }
  }
  for (const [item, taking] of takers) {
    const put = putters.of(item)
    if (taking.length <= put.length) continue
    taking.sort((a, b) => end(a) - end(b))
    note(taking[put.length] as number, item, put)
  }
  return first
}

export function impossibleText({ item, put }: Impossible): string {
  if (put.length > 0) return `${plainDigits(item)} was taken more often than it was put in`
  return `${plainDigits(item)} was seen, but no operation had put it there by then`
}

class Putters {
  readonly #kind: 'take' | 'join' | undefined
  /** The operations that put in each item. This is filled only for models whose items are taken out. */
  readonly #operations = new Map<Item, number[]>()
  readonly #firstCall = new Map<Item, number>()
  /** The lengths of the items. This is filled only for models whose items are joined into a string. */
  readonly #lengths = new Set<number>()

  constructor(kind: 'take' | 'join' | undefined) {
    this.#kind = kind
  }

  add(item: Item, index: number, call: number): void {
    if (this.#kind === 'take') append(this.#operations, item, index)
    if (this.#kind === 'join' && item !== '') this.#lengths.add(String(item).length)
    const known = this.#firstCall.get(item)
    if (known === undefined || call < known) this.#firstCall.set(item, call)
  }

  of(item: Item): readonly number[] {
    return this.#operations.get(item) ?? NOTHING
  }

  /**
   * Returns true if an operation that stores this item was called by the time `end`. If reads return a concatenation of
   * appended strings, it checks only that `item` begins and ends with such a string.
   */
  hadPut(item: Item, end: number): boolean {
    const had = (piece: Item) => (this.#firstCall.get(piece) ?? Number.POSITIVE_INFINITY) <= end
    if (this.#kind !== 'join' || typeof item !== 'string') return had(item)
    const lengths = [...this.#lengths]
    return lengths.some((length) => had(item.slice(0, length))) && lengths.some((length) => had(item.slice(-length)))
  }
}

/** Adds a member to the list that a map holds under this key. */
export function append<Key, Member>(lists: Map<Key, Member[]>, key: Key, member: Member): void {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [member])
  else list.push(member)
}

function listed(items: Items): readonly Item[] {
  return items === null ? NOTHING : typeof items === 'object' ? items : [items]
}

const NOTHING: readonly never[] = []
