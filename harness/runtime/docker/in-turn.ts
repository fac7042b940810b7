/** Runs async actions one at a time, because a measurement that overlaps a change would show neither state. */
export class InTurn {
  #last: Promise<unknown> = Promise.resolve()

  take<Result>(action: () => Promise<Result>): Promise<Result> {
    const result = this.#last.then(action)
    this.#last = result.catch(() => {}) // A failed action rejects only for its own caller, and the next still runs.
    return result
  }
}
