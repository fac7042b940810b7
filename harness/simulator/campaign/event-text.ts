/**
 * Describes as text what the simulator does in one event, such as delivering a message or firing a timer. A replay
 * prints this for the event at which it diverges from the stored run.
 */
import type { Completion } from '../../contracts/client.ts'
import type { SimEvent, SimRaft } from '../../contracts/sim-system.ts'
import type { SimObserver } from '../runtime/observer.ts'

export class EventText implements SimObserver {
  readonly #raft: Pick<SimRaft, 'describe'> | undefined
  #lines: string[] = []

  constructor(raft: Pick<SimRaft, 'describe'> | undefined) {
    this.#raft = raft
  }

  /** Returns the lines collected since the last call, in order. Their times are on the simulator's clock. */
  take(): readonly string[] {
    const lines = this.#lines
    this.#lines = []
    return lines
  }

  step(node: string, _state: unknown, timeUs: number, event: SimEvent): void {
    const what = event.type === 'timer' ? `timer '${event.timer}'` : event.type
    this.#add(timeUs, `${node} takes a step: ${what}`)
  }

  sent(from: string, to: string, message: unknown, timeUs: number): void {
    this.#add(timeUs, `${from} sends ${this.#message(from, to, message)} to ${to}`)
  }

  delivered(from: string, to: string, message: unknown, timeUs: number): void {
    this.#add(timeUs, `${to} gets ${this.#message(from, to, message)} from ${from}`)
  }

  lost(from: string, to: string, message: unknown, timeUs: number, why: string): void {
    this.#add(timeUs, `${this.#message(from, to, message)} from ${from} to ${to} is lost (${why})`)
  }

  started(node: string, timeUs: number, life: number): void {
    this.#add(timeUs, `${node} starts, life ${life}`)
  }

  ended(node: string, timeUs: number, how: string): void {
    this.#add(timeUs, `${node} ends (${how})`)
  }

  completed(node: string, request: number, completion: Completion, timeUs: number): void {
    this.#add(timeUs, `request ${request} at ${node} is answered: ${JSON.stringify(completion)}`)
  }

  #message(from: string, to: string, message: unknown): string {
    if (this.#raft === undefined) return JSON.stringify(message) ?? 'a message'
    const { type, term, index, commit, entries } = this.#raft.describe(from, to, message)
    return `${type} (term ${term}, index ${index}, commit ${commit}, ${entries.length} entries)`
  }

  #add(timeUs: number, text: string): void {
    this.#lines.push(`${(timeUs / 1e6).toFixed(6)} s  ${text}`)
  }
}
