/** Lets a script decide when each call of a transaction is made, so that it can put a fault or another transaction in between. */

type Turn = { readonly allowed: PromiseWithResolvers<void>; readonly made: PromiseWithResolvers<void> }

export class TurnGate {
  readonly #turns: Turn[] = []
  #calls = 0
  #advances = 0

  /** Delays a transaction's send, commit or abort until the test script allows it through `advance`. */
  async pass<Result>(call: () => Promise<Result>): Promise<Result> {
    const { allowed, made } = this.#turn(this.#calls++)
    await allowed.promise
    const result = (async () => call())()
    result.then(() => made.resolve(), made.reject)
    return result
  }

  /** Lets the transaction's next send, commit or abort proceed, and resolves or rejects as that call does. */
  advance(): Promise<void> {
    const { allowed, made } = this.#turn(this.#advances++)
    allowed.resolve()
    return made.promise
  }

  #turn(number: number): Turn {
    this.#turns[number] ??= { allowed: Promise.withResolvers(), made: Promise.withResolvers() }
    return this.#turns[number]
  }
}
