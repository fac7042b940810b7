/**
 * Implements a small immutable map from peer names to the leader's data about them, in insertion order. It changes with
 * nearly every message, and copying two short arrays is cheaper than copying a Map.
 */
export class Peers<Known> {
  readonly #names: readonly string[]
  readonly #known: readonly Known[]

  private constructor(names: readonly string[], known: readonly Known[]) {
    this.#names = names
    this.#known = known
  }

  /** Builds the map from a list of names, which must be distinct. */
  static of<Known>(names: readonly string[], known: (name: string) => Known): Peers<Known> {
    return new Peers(names, names.map(known))
  }

  get size(): number {
    return this.#names.length
  }

  get names(): readonly string[] {
    return this.#names
  }

  get(name: string): Known | undefined {
    return this.#known[this.#names.indexOf(name)]
  }

  has(name: string): boolean {
    return this.#names.includes(name)
  }

  /** Returns a copy with this peer's value replaced. A new peer is added at the end. */
  with(name: string, known: Known): Peers<Known> {
    const at = this.#names.indexOf(name)
    if (at === -1) return new Peers([...this.#names, name], [...this.#known, known])
    const changed = this.#known.slice()
    changed[at] = known
    return new Peers(this.#names, changed)
  }

  map<Other>(change: (known: Known, name: string) => Other): Peers<Other> {
    return new Peers(
      this.#names,
      this.#known.map((known, i) => change(known, this.#names[i] as string)),
    )
  }

  /** Returns a copy that contains only the named peers. */
  only(names: readonly string[]): Peers<Known> {
    const left = this.#names.filter((name) => names.includes(name))
    return new Peers(
      left,
      left.map((name) => this.get(name) as Known),
    )
  }

  forEach(look: (known: Known, name: string) => void): void {
    for (let i = 0; i < this.#names.length; i++) look(this.#known[i] as Known, this.#names[i] as string)
  }
}
