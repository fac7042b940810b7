/** Holds every version of one key. A transaction is identified by its position in the commit order. */
import { firstIndex } from '../first-index.ts'
import type { Operation, ReadValue, Scalar } from '../history.ts'

const NO_WRITES: readonly Scalar[] = []

/** The successive versions of one key. Version `n` is its state after the first `n` transactions that wrote it. */
export class StoredObject {
  /**
   * The kind of write that this key receives, which gives its type: `w` (register), `append` (list), `add` (set) or
   * `inc` (counter). It is `r` while the type is unknown.
   */
  f: Operation[0] = 'r'
  #lastVersion = 0
  #lastWriter = -1
  /** The versions, as alternating entries of writer and state. One array needs half the memory accesses of two. */
  readonly #versions: Scalar[]
  /** The elements of a list or set, in the order in which they were added. */
  #elements: Scalar[] | undefined
  /** For a set, the version that added each element. */
  #versionOfElement: Map<Scalar, number> | undefined
  /**
   * Maps each value of a register, or each length of a list, to the last version that had it. The map is filled lazily,
   * and so far covers the versions below `#mapped`.
   */
  #versionOfState: Map<ReadValue, number> | undefined
  #mapped = 0

  constructor(initial: Scalar) {
    this.#versions = [-1, initial]
  }

  /**
   * Sets the key's type from the kind of its writes: `w` (register), `append` (list), `add` (set) or `inc` (counter). A
   * list or set starts empty, whatever the initial value is.
   */
  setKind(f: Operation[0]): void {
    this.f = f
    if (f === 'append' || f === 'add') this.#versions[1] = 0
  }

  write(place: number, f: Operation[0], value: Scalar): void {
    if (this.f !== f) this.setKind(f)
    const state = f === 'w' ? value : this.#stateAfter(value)
    if (this.#lastWriter === place) this.#versions[2 * this.#lastVersion + 1] = state
    else {
      this.#versions.push(place, state)
      this.#lastWriter = place
      this.#lastVersion++
    }
    if (f === 'add') this.#versionOfElement = (this.#versionOfElement ?? new Map()).set(value, this.#lastVersion)
  }

  /** Applies one increment, append or add. Returns the counter's new value, or the new size of the list or set. */
  #stateAfter(value: Scalar): number {
    if (this.f === 'inc') return Number(this.#state(this.#lastVersion)) + Number(value)
    this.#elements ??= []
    return this.#elements.push(value)
  }

  /**
   * Returns the sum or the elements that the running transaction has added so far. Do not call it for a register that
   * the transaction has written.
   */
  writesOf(place: number): readonly Scalar[] {
    return this.#lastWriter === place ? this.#addedBy(this.#lastVersion) : NO_WRITES
  }

  writer(version: number): number {
    return this.#versions[2 * version] as number
  }

  /** Returns the value of a register or counter in a version, or the number of elements of a list or set. */
  #state(version: number): Scalar {
    return this.#versions[2 * version + 1] as Scalar
  }

  /** Returns the version that is current after the given number of commits. */
  versionAt(commits: number): number {
    return this.#lastWriter < commits ? this.#lastVersion : this.#olderVersionAt(commits)
  }

  #olderVersionAt(commits: number): number {
    return firstIndex(0, this.#lastVersion, (version) => this.writer(version + 1) >= commits)
  }

  /**
   * Returns the last version in which the register had this value or the list had this length, or -1. The transaction
   * being replayed must not have written the key.
   */
  versionWith(state: ReadValue): number {
    if (this.#state(this.#lastVersion) === state) return this.#lastVersion
    this.#versionOfState ??= new Map()
    for (; this.#mapped < this.#lastVersion; this.#mapped++)
      this.#versionOfState.set(this.#state(this.#mapped), this.#mapped)
    return this.#versionOfState.get(state) ?? -1
  }

  /**
   * Returns the writers that a read of a set or counter missed: those of the versions 1 to `latest`, except the
   * `versions` that it saw.
   */
  writersExcept(versions: ReadonlySet<number>, latest: number): readonly number[] {
    const writers: number[] = []
    for (let version = 1; version <= latest; version++) if (!versions.has(version)) writers.push(this.writer(version))
    return writers
  }

  /** Returns the version that added an element to the set, or 0 if none did. */
  versionThatAdded(element: Scalar): number {
    return this.#versionOfElement?.get(element) ?? 0
  }

  /**
   * Returns true if `value` is the correct result of reading this version of the key. `own` holds the elements or
   * increments that the reading transaction has added itself, which the result must include.
   */
  returns(version: number, own: readonly Scalar[], value: ReadValue): boolean {
    const state = this.#state(version)
    if (this.f === 'w') return value === state
    if (this.f === 'r') return isEmptyValue(value, state)
    if (this.f === 'inc') return (value ?? 0) === sumOf([state ?? 0, ...own])
    return this.#returnsElements(state as number, own, value)
  }

  #returnsElements(length: number, own: readonly Scalar[], value: ReadValue): boolean {
    const elements = this.#elements ?? []
    if (this.f === 'add') return isSameSet(value, [...elements.slice(0, length), ...own])
    const list = value ?? []
    if (!Array.isArray(list) || list.length !== length + own.length) return false
    for (let at = 0; at < list.length; at++)
      if (list[at] !== (at < length ? elements[at] : own[at - length])) return false
    return true
  }

  /**
   * Returns true if a read of a set or counter gives `value` when it sees only the changes of the given versions, plus
   * the reader's own additions `own`.
   */
  returnsOnly(versions: readonly number[], own: readonly Scalar[], value: ReadValue): boolean {
    const added = [...versions.flatMap((version) => this.#addedBy(version)), ...own]
    return this.f === 'add' ? isSameSet(value, added) : (value ?? 0) === Number(this.#state(0)) + sumOf(added)
  }

  /** Returns the elements that a version adds to a list or set, or the amount that it adds to a counter. */
  #addedBy(version: number): readonly Scalar[] {
    const before = Number(this.#state(version - 1))
    const after = Number(this.#state(version))
    return this.#elements?.slice(before, after) ?? [after - before]
  }
}

/** Returns true if a read of a key that nobody writes can return this value. */
export function isEmptyValue(value: ReadValue, initial: Scalar): boolean {
  return Array.isArray(value) ? value.length === 0 : (value ?? 0) === (initial ?? 0)
}

function sumOf(amounts: readonly Scalar[]): number {
  return amounts.reduce<number>((sum, amount) => sum + Number(amount), 0)
}

function isSameSet(value: ReadValue, elements: readonly Scalar[]): boolean {
  const list = value ?? []
  if (!Array.isArray(list) || list.length !== elements.length) return false
  const read = new Set(list)
  return elements.every((element) => read.has(element))
}
