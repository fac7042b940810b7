import type { PortStep } from '../../contracts/ports.ts'
import { lowerBound } from '../../core/lower-bound.ts'

/** Records which servers were restarted after a kill. A start of a server that is already running does nothing, and is ignored. */
export class Restarts {
  count = 0
  readonly #dead = new Set<string>()
  readonly #times = new Map<string, number[]>()

  /** `beganNs` is the time at which the action on the cluster, such as a kill or a start, began. */
  note(step: PortStep, beganNs: number): void {
    if (step.port !== 'process') return
    for (const node of step.nodes) {
      if (step.do === 'kill' || step.do === 'power') this.#dead.add(node)
      else if (step.do === 'start' && this.#dead.delete(node)) {
        this.count += 1
        const times = this.#times.get(node) ?? []
        times.push(beganNs)
        this.#times.set(node, times)
      }
    }
  }

  /** Returns the time at which the last of these nodes was started again after `timeNs`, or infinity if one never was. */
  allStartedNs(nodes: readonly string[], timeNs: number): number {
    const firstAfter = (times: readonly number[] = []) => times[lowerBound(times, timeNs + 1)]
    return nodes.reduce((last, node) => Math.max(last, firstAfter(this.#times.get(node)) ?? Infinity), 0)
  }
}
