/** Records what the relays see of each input: its deliveries, the requests that name it, its acknowledgement, and the faults between them. */
import type { Message, ServiceRequest } from '../contracts/service-support.ts'
import { BROKERS, type InputEvent } from '../core/results/service.ts'
import { idsInRequest } from './ids.ts'
import { type Rank, Ranks } from './ranks.ts'

/** A request is known by its place, and by its number among the requests to that place which name the same input. */
export type Position = {
  readonly input: number
  readonly place: string
  readonly number: number
  /** The request names no input itself, but directly follows that one on its connection, as a transaction's commit does. */
  readonly follows: boolean
  readonly text: string | undefined
}

export type TracedRequest = {
  readonly place: string
  /** Any request to a database may carry a result, but only an output to a broker. */
  readonly mayBeResult: boolean
  /** The output goes where none went without faults, as a retry or a dead letter does. */
  readonly isDetour: boolean
  readonly positions: readonly Position[]
  /** The request shows no id, but belongs to the single input that is under way. */
  readonly rank?: Rank | undefined
  note(what: 'passed' | 'held' | 'failed'): void
}

/** Follows one connection. */
export type Tap = {
  trace(request: ServiceRequest, bytes: Buffer): TracedRequest
  noteDelivery(message: Message): void
}

type KnownInputs = {
  has(id: number): boolean
  haveBegun(): boolean
  /** The input has no result yet, and no step was blamed for that. */
  isOpen(id: number): boolean
  namedBy(message: Message): readonly number[]
}

/** Most protocols send a statement, a path or a key as text near the start of a request. */
const FIRST_TEXT = /[A-Za-z][ -~]{5,}/
const SEARCHED_BYTES = 512
/** An instance has left an acknowledged input behind if it has finished another one this much later. */
const LEFT_BEHIND_MS = 10_000

export class Trails {
  /** The kinds of event that any input has had. The absence of another kind proves nothing, since the relay may be unable to see it. */
  readonly seen: Set<InputEvent['what']> = new Set()
  /** For each input and instance, the requests in the order of their arrival. */
  readonly positions: Map<string, Position[]> = new Map()
  /** The number of requests to each place that could carry results. Those before the first input, such as migrations, could not. */
  readonly requestsTo: Map<string, number> = new Map()
  readonly ranks: Ranks = new Ranks()
  /** While this is set, the destinations of outputs are taken for the usual ones. */
  isFaultFree = true
  readonly #usualDestinations = new Set<string>()
  readonly #inputs: KnownInputs
  readonly #events = new Map<number, InputEvent[]>()
  readonly #timesMs = new WeakMap<InputEvent, number>()
  /** The inputs that the present process of each instance has had to do with. */
  readonly #touched = new Map<string, Set<number>>()

  constructor(inputs: KnownInputs) {
    this.#inputs = inputs
  }

  of(input: number): readonly InputEvent[] {
    return this.#events.get(input) ?? []
  }

  tap(instance: string, place: string): Tap {
    let previous: readonly Position[] = []
    const rankOf = place === BROKERS ? undefined : this.ranks.reader(place, this.#inputs.haveBegun)
    return {
      noteDelivery: (message) => {
        for (const input of this.#inputs.namedBy(message)) this.#note(input, { what: 'delivered', instance })
      },
      trace: (request, bytes) => {
        if (!mayBeResult(place, request)) return this.#traced(instance, place, [], request)
        if (this.#inputs.haveBegun()) this.requestsTo.set(place, (this.requestsTo.get(place) ?? 0) + 1)
        const text = place === BROKERS ? undefined : FIRST_TEXT.exec(bytes.toString('latin1', 0, SEARCHED_BYTES))?.[0]
        const ids = idsInRequest(bytes, this.#inputs.has)
        const followed = ids.length > 0 || place === BROKERS ? [] : previous
        previous = ids.map((input) => {
          const { length } = this.#positionsOf(input, instance).filter((each) => each.place === place && !each.follows)
          return { input, place, number: length + 1, follows: false, text }
        })
        const positions = [...previous, ...followed.map((each) => ({ ...each, follows: true, text }))]
        for (const position of positions) this.#positionsOf(position.input, instance).push(position)
        const rank = rankOf?.(ids.length > 0 ? undefined : bytes, text)
        return { ...this.#traced(instance, place, positions, request), rank }
      },
    }
  }

  noteCall(input: number, instance: string, what: 'requested' | 'answered', text?: string): void {
    this.#note(input, { what, instance, ...(text && { text }) })
  }

  /** Adds a fault or an exit to the trail of each input that the instance may still be working on. `isHolding` says that a hold is in force there. */
  noteOnInstance(instance: string, what: 'reset' | 'terminated' | 'killed' | 'exited', isHolding = false): void {
    const touched = this.#touched.get(instance) ?? new Set<number>()
    const lastMs = (input: number) => this.#timeOf(this.of(input).findLast((event) => event.instance === instance))
    const finishedMs = touched
      .values()
      .reduce((most, input) => (this.#inputs.isOpen(input) ? most : Math.max(most, lastMs(input))), 0)
    const has = (input: number, wanted: InputEvent['what']) => this.of(input).some((event) => event.what === wanted)
    const isLeftBehind = (input: number) =>
      has(input, 'acknowledged') && !(isHolding && has(input, 'held')) && finishedMs - lastMs(input) > LEFT_BEHIND_MS
    for (const input of touched)
      if (!this.#inputs.isOpen(input) || isLeftBehind(input)) touched.delete(input)
      else if (this.of(input).at(-1)?.what !== what) this.#note(input, { what, instance })
  }

  forgetProcess(instance: string): void {
    this.#touched.delete(instance)
  }

  #traced(instance: string, place: string, positions: readonly Position[], request: ServiceRequest): TracedRequest {
    let noted: string | undefined
    const note: TracedRequest['note'] = (what) => {
      if (what === noted) return
      for (const { input, text, follows } of positions)
        this.#note(input, { what, instance, place, ...(text && { text }), ...(follows && { follows }) })
      if (what === 'failed' && positions.length === 0) this.noteOnInstance(instance, 'reset', true)
      if (what === 'passed' && request.settles !== undefined) this.#settle(instance, request.settles)
      noted = what
    }
    const { destinations = [] } = request
    if (this.isFaultFree) for (const each of destinations) this.#usualDestinations.add(each)
    const isDetour = destinations.length > 0 && !destinations.some((each) => this.#usualDestinations.has(each))
    return { place, mayBeResult: mayBeResult(place, request), isDetour, positions, note }
  }

  #settle(instance: string, { how, messages }: NonNullable<ServiceRequest['settles']>): void {
    const inputs = messages.flatMap((message) => this.#inputs.namedBy(message))
    const newest = inputs.reduce((most, input) => Math.max(most, input), 0)
    for (const input of inputs) {
      // Each commit of offsets also covers all earlier inputs.
      const latest = this.of(input).findLast(({ what }) => what === 'delivered' || what === how)
      if (latest?.what !== how) this.#note(input, { what: how, instance, ...(input < newest && { withLater: newest }) })
    }
  }

  #timeOf(event: InputEvent | undefined): number {
    return (event && this.#timesMs.get(event)) ?? 0
  }

  #positionsOf(input: number, instance: string): Position[] {
    return entryOf(this.positions, `${input} ${instance}`, [])
  }

  #note(input: number, event: InputEvent): void {
    this.seen.add(event.what)
    this.#timesMs.set(event, performance.now())
    entryOf(this.#events, input, []).push(event)
    entryOf(this.#touched, event.instance, new Set()).add(input)
  }
}

function mayBeResult(place: string, { kind }: ServiceRequest): boolean {
  return place !== BROKERS || kind === 'outputs'
}

function entryOf<Key, Value>(map: Map<Key, Value>, key: Key, empty: NoInfer<Value>): Value {
  if (!map.has(key)) map.set(key, empty)
  return map.get(key) as Value
}
