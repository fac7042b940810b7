/**
 * Checks a history online, event by event, while it is recorded. After each event the verdict equals that of
 * `checkEvents` on all events so far, so a violation is reported at the last event of the shortest illegal prefix.
 * Memory depends on the crashed operations and on the events since the oldest open operation was called, not on the
 * length of the history (see part-monitor.ts). The search is breadth first, so many operations of unknown outcome may
 * cost more here than in a check of the whole history.
 */
import type { HistoryEvent } from '../check-events.ts'
import type { Model } from '../model.ts'
import { refuseWrongOptions } from '../options.ts'
import { type Budget, type CheckOptions, DEFAULT_BYTES, DEFAULT_STEPS } from '../result.ts'
import { partKey } from '../split.ts'
import { type Followed, PartMonitor } from './part-monitor.ts'

/**
 * A call, a return, or another end of an open operation: `fail` means that it definitely did not happen, and `crash`
 * that its outcome will never be known.
 */
export type MonitorEvent<Input, Output> =
  | HistoryEvent<Input, Output>
  | { readonly type: 'fail' | 'crash'; readonly id: string | number }

/** The verdict on the events so far. Once it is a violation, it never changes. */
export type MonitorVerdict =
  | { readonly type: 'linearizable' }
  | {
      readonly type: 'violation'
      /**
       * The index of the event that no order explains, counted from 0, and the id of the operation that this event
       * ends.
       */
      readonly event: number
      readonly id: string | number
      /** The part that has the violation. It is present if the model has `split`. */
      readonly part?: string | number
      /** Descriptions of up to ten states that were possible just before the failing event. */
      readonly states: readonly string[]
    }
  /** The budget ran out, so one part is no longer checked. The other parts still are. */
  | { readonly type: 'undecided'; readonly budget: Budget; readonly part?: string | number }

export type Monitor<Input, Output> = {
  /**
   * Takes the next event and returns the verdict on all events so far. An id may be reused once its operation has
   * ended. Throws RangeError for an id that is called while it is open or ends without being open, and for a return
   * without an output. It passes on whatever the model throws.
   */
  feed(event: MonitorEvent<Input, Output>): MonitorVerdict
  readonly verdict: MonitorVerdict
  /** The number of model steps taken so far. */
  readonly steps: number
  /** The memory held now, according to the estimates that the budget uses. */
  readonly bytes: number
}

/**
 * Creates a monitor. `steps` limits the total work for all events, and `bytes` the memory held at once. The defaults
 * are those of a check. `stepsPerEvent` limits the work for one event, for a caller that must not be held up.
 */
export function createMonitor<State, Input, Output>(
  model: Model<State, Input, Output>,
  options: Pick<CheckOptions, 'steps' | 'bytes'> & { readonly stepsPerEvent?: number } = {},
): Monitor<Input, Output> {
  refuseWrongOptions(options, ['steps', 'bytes', 'stepsPerEvent'])
  const { steps = DEFAULT_STEPS, bytes = DEFAULT_BYTES, stepsPerEvent = steps } = options
  return new AllParts(model, steps, bytes, stepsPerEvent)
}

type Part<State, Input, Output> = {
  readonly key: string | number | undefined
  follow?: PartMonitor<State, Input, Output>
}
type Open<State, Input, Output> = {
  readonly part: Part<State, Input, Output>
  readonly operation: Followed<Input, Output> | undefined
}

class AllParts<State, Input, Output> implements Monitor<Input, Output> {
  readonly #model: Model<State, Input, Output>
  readonly #parts = new Map<string | number | undefined, Part<State, Input, Output>>()
  readonly #open = new Map<string | number, Open<State, Input, Output>>()
  readonly #bytesMax: number
  readonly #stepsMax: number
  readonly #stepsPerEvent: number
  #stepsLeft: number
  #events = 0
  bytes = 0
  verdict: MonitorVerdict = { type: 'linearizable' }

  constructor(model: Model<State, Input, Output>, stepsMax: number, bytesMax: number, stepsPerEvent: number) {
    this.#model = model
    this.#stepsMax = stepsMax
    this.#stepsPerEvent = stepsPerEvent
    this.#stepsLeft = stepsMax
    this.#bytesMax = bytesMax
  }

  get steps(): number {
    return this.#stepsMax - this.#stepsLeft
  }

  feed(event: MonitorEvent<Input, Output>): MonitorVerdict {
    const at = this.#events++
    if (this.verdict.type === 'violation') return this.verdict
    if (event.type === 'call') this.#call(event.id, event.input, at)
    else this.#end(event, at)
    return this.verdict
  }

  #call(id: string | number, input: Input, at: number): void {
    if (this.#open.has(id)) throw new RangeError(`event ${at}: operation ${id} is called while it is open`)
    const part = this.#partOf(input)
    const before = part.follow?.bytes ?? 0
    this.#open.set(id, { part, operation: part.follow?.call(input) })
    this.bytes += (part.follow?.bytes ?? 0) - before
  }

  #end(event: Exclude<MonitorEvent<Input, Output>, { type: 'call' }>, at: number): void {
    const { id } = event
    const open = this.#open.get(id)
    if (open === undefined) throw new RangeError(`event ${at}: operation ${id} ends, but is not open`)
    if (event.type === 'return' && event.output === undefined)
      throw new RangeError(`event ${at}: operation ${id} returns, but has no output`)
    this.#open.delete(id)
    const { part, operation } = open
    if (part.follow === undefined || operation === undefined) return
    this.bytes -= part.follow.bytes
    const steps = Math.min(this.#stepsLeft, this.#stepsPerEvent)
    const allowance = { steps, bytes: this.#bytesMax - this.bytes }
    const problem = endedIn(part.follow, operation, event, allowance)
    this.#stepsLeft = Math.max(
      0,
      steps === this.#stepsLeft ? allowance.steps : this.#stepsLeft - steps + allowance.steps,
    )
    const inPart = part.key === undefined ? {} : { part: part.key }
    if (typeof problem === 'object')
      this.verdict = { type: 'violation', event: at, id, ...inPart, states: problem.dead }
    else if (problem !== undefined) {
      delete part.follow
      if (this.verdict.type === 'linearizable') this.verdict = { type: 'undecided', budget: problem, ...inPart }
    }
    this.bytes += part.follow?.bytes ?? 0
  }

  #partOf(input: Input): Part<State, Input, Output> {
    const key = this.#model.split === undefined ? undefined : partKey(this.#model, input)
    const known = this.#parts.get(key)
    if (known !== undefined) return known
    const part = { key, follow: new PartMonitor(this.#model) }
    this.#parts.set(key, part)
    this.bytes += part.follow.bytes
    return part
  }
}

function endedIn<State, Input, Output>(
  follow: PartMonitor<State, Input, Output>,
  operation: Followed<Input, Output>,
  event: Exclude<MonitorEvent<Input, Output>, { type: 'call' }>,
  allowance: { steps: number; bytes: number },
) {
  if (event.type === 'return') return follow.return(operation, event.output, allowance)
  if (event.type === 'fail') return follow.fail(operation, allowance)
  follow.crash(operation)
  return undefined
}
