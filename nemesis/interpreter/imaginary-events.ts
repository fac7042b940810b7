/** Estimates in a dry run when the event that a plan step waits for would have occurred, from the faults that cause such events. */
import { needsTrap } from './traps.ts'
import type { Wanted } from './triggers.ts'

type Cause = { readonly node: string; readonly timeNs: number }

export class ImaginaryEvents {
  readonly #processes: { readonly start: Cause[]; readonly exit: Cause[] } = { start: [], exit: [] }
  #electedNs: number | undefined
  #injectedNs = 0
  #actedNs = 0

  noteElection(timeNs: number): void {
    this.#electedNs = timeNs
  }

  /** `stopped` has the nodes whose processes the fault ends. */
  noteFault(phase: 'applied' | 'healed', stopped: readonly string[], timeNs: number): void {
    this.#actedNs = timeNs
    if (phase === 'applied') this.#injectedNs = timeNs
    this.#processes[phase === 'applied' ? 'exit' : 'start'].push(...stopped.map((node) => ({ node, timeNs })))
  }

  /** Returns the earliest time at which the event that a plan step waits for may have occurred, and marks it as used. */
  take({ trigger, used, sinceNs, nodes, afterNs }: Wanted, nowNs: number): number {
    const key = JSON.stringify(trigger)
    if (trigger.on === 'start' || trigger.on === 'exit') {
      const causes = this.#processes[trigger.on]
      for (let i = used.get(key) ?? 0; i < causes.length; i++) {
        const { node, timeNs } = causes[i] as Cause
        used.set(key, i + 1)
        if (timeNs >= sinceNs && nodes?.includes(node) !== false) return timeNs
      }
      used.set(key, (used.get(key) ?? 0) + 1) // In a real run, the step would wait for the next such event.
      return nowNs
    }
    // For process starts and exits, `used` counts events. A dry run cannot count other events, so it stores when a step last waited.
    const fromNs = Math.max(sinceNs, used.get(key) ?? 0)
    used.set(key, nowNs)
    if (needsTrap(trigger) || (trigger.on === 'operation' && trigger.nth === undefined)) return nowNs
    if (trigger.on === 'new-leader') {
      const causeNs = this.#electedNs ?? this.#injectedNs
      this.#electedNs = undefined
      return causeNs >= fromNs ? causeNs : nowNs
    }
    // Right after a fault or heal, assume that it has just caused the awaited event, unless the waiting step has a delay (`after`).
    return this.#actedNs === nowNs && afterNs === undefined ? nowNs : fromNs
  }
}
