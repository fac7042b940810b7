/**
 * Generates random histories of an object. Each operation is called, takes effect at a random moment, and returns or
 * crashes. A history is legal by construction, unless an answer is falsified or an operation that should block is let
 * through.
 */
import { ILLEGAL, type Operation } from 'porcupine-ts'
import type { Random } from '../../../harness/core/random.ts'
import type { TestObject } from './objects.ts'

export type Shape = {
  readonly operations: number
  readonly clients: number
  /** Values are drawn from 1 to this number. With 0, all values are distinct. */
  readonly values: number
  /** The probability that a client with a running operation crashes each time that the generator picks it. */
  readonly crashRate: number
  /** The probability that an answer is falsified, or that an operation that should block is let through. */
  readonly lieRate: number
  /**
   * The probability that a client with a running operation does nothing when the generator picks it. Higher values make
   * more operations overlap.
   */
  readonly eagerness?: number
}

type Running<Input, Output> = { readonly index: number; readonly input: Input; answer?: { readonly output: Output } }

export function objectHistory<State, Input, Output>(
  random: Random,
  object: TestObject<State, Input, Output>,
  shape: Shape,
): readonly Operation<Input, Output>[] {
  const operations: Operation<Input, Output>[] = []
  const clients: { name: number; running: Running<Input, Output> | undefined; last: Input | undefined }[] = []
  for (let name = 0; name < shape.clients; name++) clients.push({ name, running: undefined, last: undefined })
  let names = shape.clients
  let state = object.model.init
  let values = 0
  const fresh = () => (shape.values === 0 ? ++values : random.integer(1, shape.values))
  let patience = 40 * shape.operations + 40
  for (let at = 0; patience-- > 0; at++) {
    const client = random.pick(clients)
    const { running } = client
    if (running === undefined) {
      if (operations.length >= shape.operations) {
        if (clients.every((each) => each.running === undefined)) break
        continue
      }
      const input = object.input(random, client.name, fresh, client.last, state)
      client.running = { index: operations.length, input }
      operations.push({ input, call: at })
    } else if (
      random.fraction() < shape.crashRate &&
      object.mayCrash?.(running.input, running.answer !== undefined, state) !== false
    ) {
      client.running = undefined
      client.last = undefined
      client.name = names++
    } else if (random.fraction() < (shape.eagerness ?? 0)) {
      // The client skips this turn of the generator, so its operation stays open for longer.
    } else if (running.answer === undefined) {
      const lies = random.fraction() < shape.lieRate
      const output = object.answer(state, running.input)
      if (output !== ILLEGAL) {
        state = object.model.step(state, running.input, output) as State
        running.answer = { output }
      } else if (lies) {
        const forced = object.model.step(object.model.init, running.input, undefined)
        if (forced === ILLEGAL) continue
        state = forced
        running.answer = { output: object.answer(object.model.init, running.input) as Output }
      }
    } else {
      const truth = running.answer.output
      const range = Math.max(3, shape.values, values)
      const output = random.fraction() < shape.lieRate ? object.falsify(random, running.input, truth, range) : truth
      const { input, call } = operations[running.index] as Operation<Input, Output>
      operations[running.index] = { input, call, output, return: at }
      client.running = undefined
      client.last = running.input
    }
  }
  return operations
}
