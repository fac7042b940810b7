/** Reports the simulation's starts, exits, coverage marks and messages to a plan's triggers, without changing any event. */
import type { ExitDetails, Watched, WatchedEvent } from '../../contracts/watch.ts'
import { eventOfMessage } from '../../core/raft/watched-message.ts'
import type { Process } from './process.ts'
import type { SimTraffic } from './traffic.ts'

type Notify = (event: WatchedEvent) => void

export class Watches {
  readonly #traffic: SimTraffic | undefined
  readonly #ofProcesses: { readonly on: 'start' | 'exit'; readonly notify: Notify }[] = []
  readonly #ofMarks: { readonly name: string; readonly notify: Notify }[] = []
  #exitsAtStart: WatchedEvent[] | undefined = []

  constructor(traffic: SimTraffic | undefined) {
    this.#traffic = traffic
  }

  add(watched: Watched, notify: Notify): boolean {
    if (watched.on === 'log' || watched.on === 'file' || watched.on === 'held-line') return false
    if (watched.on === 'mark') {
      this.#ofMarks.push({ name: watched.name, notify })
      return true
    }
    if (watched.on !== 'message') {
      this.#ofProcesses.push({ on: watched.on, notify })
      return true
    }
    this.#traffic?.listen((record) => {
      const event = eventOfMessage(watched.pattern, record)
      if (event !== undefined) notify(event)
    })
    return this.#traffic !== undefined
  }

  /** Returns the exits so far, and keeps no later ones. */
  endStart(): readonly WatchedEvent[] {
    const exits = this.#exitsAtStart ?? []
    this.#exitsAtStart = undefined
    return exits
  }

  reportMark(mark: string, { name: node }: Process): void {
    for (const { name, notify } of this.#ofMarks) if (name === mark) notify({ node })
  }

  report(event: 'start' | 'exit', { name }: Process, ending?: ExitDetails): void {
    const seen = { node: name, ...(ending && { ending }) }
    if (event === 'exit') this.#exitsAtStart?.push(seen)
    for (const { on, notify } of this.#ofProcesses) if (on === event) notify(seen)
  }
}
