/**
 * The main phase of a case as a single generator, which runs the planned faults and operations until the time is up. It
 * is a faster equivalent of timeLimit(any(nemesis(nemesisGenerator(faults)), clients(plannedOperations(operations)))):
 * one call instead of six, several times for each of thousands of operations.
 */
import {
  type Context,
  DONE,
  type Generator,
  type GeneratorEvent,
  type GeneratorStep,
} from '../../contracts/generator.ts'
import { pending } from '../../generator/steps.ts'

export class MainPhase implements Generator {
  readonly #faults: Generator
  readonly #operations: Generator
  readonly #untilNs: number

  /** `untilNs` is both the duration and the deadline, because the main phase begins at time 0. */
  constructor(faults: Generator, operations: Generator, untilNs: number) {
    this.#faults = faults
    this.#operations = operations
    this.#untilNs = untilNs
  }

  next(context: Context): GeneratorStep {
    const untilNs = this.#untilNs
    if (context.timeNs >= untilNs) return DONE
    const ofFaults = this.#faults.next(context)
    if (ofFaults.type === 'op')
      return { type: 'op', op: ofFaults.op, next: new MainPhase(ofFaults.next, this.#operations, untilNs) }
    const ofOperations = this.#operations.next(context)
    if (ofOperations.type === 'op')
      return { type: 'op', op: ofOperations.op, next: new MainPhase(this.#faults, ofOperations.next, untilNs) }
    if (ofFaults.type === 'done' && ofOperations.type === 'done') return DONE
    return pending(this, Math.min(wakeAtNs(ofFaults), wakeAtNs(ofOperations), untilNs))
  }

  /** The faults follow a fixed plan, so only the generator of client operations receives events. */
  update(event: GeneratorEvent): Generator {
    const operations = this.#operations.update(event)
    return operations === this.#operations ? this : new MainPhase(this.#faults, operations, this.#untilNs)
  }
}

function wakeAtNs(step: GeneratorStep): number {
  return step.type === 'pending' ? (step.wakeAtNs ?? Number.POSITIVE_INFINITY) : Number.POSITIVE_INFINITY
}
