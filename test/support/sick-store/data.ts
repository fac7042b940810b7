/** The contents of a store. Values are replaced and never changed, so a shallow copy is a snapshot. */
export class Data extends Map {
  list(key) {
    return this.get(key) ?? []
  }

  put(key, value) {
    this.set(key, value)
    return value
  }

  push(key, value) {
    this.set(key, [...this.list(key), value])
    return value
  }

  /** Removes these elements of a list, and returns them. */
  take(key, start, count) {
    const rest = [...this.list(key)]
    const taken = rest.splice(start, count)
    this.set(key, rest)
    return taken
  }
}

/** A model returns this for a request that it rightly turns down. */
export const REFUSED = Symbol('refused')
