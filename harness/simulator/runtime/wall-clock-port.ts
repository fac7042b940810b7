/**
 * Skews the wall clocks of simulated nodes. To verify such a fault, it reads the clocks now and at future times, and
 * compares them with its own record of the requested skews.
 */

import type { Measurement } from '../../contracts/ports.ts'
import {
  offsetAt,
  type SkewSince,
  type WallClockCheck,
  type WallClockStep,
  type WallSkew,
} from '../../core/faults/wall-skew.ts'
import type { Json } from '../../core/json.ts'
import { requireNodes } from './port-names.ts'

/** Controls the simulated wall clocks. Times are simulator times in microseconds. */
export type WallClocks = {
  readonly nowUs: () => number
  readonly set: (node: string, fault: number, skew: WallSkew) => void
  readonly reset: (node: string, fault: number) => void
  /** Returns the offset that the node's wall clock will have at this time, if no fault begins or ends before. */
  readonly offsetUs: (node: string, timeUs: number) => number
}

const SECOND_US = 1_000_000

export class SimWallClockPort {
  readonly #nodes: readonly string[]
  readonly #clocks: WallClocks
  /** The requested skews, by fault id and node. */
  readonly #ledger = new Map<number, ReadonlyMap<string, SkewSince>>()

  constructor(nodes: readonly string[], clocks: WallClocks) {
    this.#nodes = nodes
    this.#clocks = clocks
  }

  perform(step: WallClockStep): void {
    if (step.do === 'reset') {
      this.#ledger.delete(step.fault)
      for (const node of this.#nodes) this.#clocks.reset(node, step.fault)
      return
    }
    const { fault, nodes, skew } = step
    requireNodes(this.#nodes, nodes)
    const asked = nodes.map((node) => [node, { ...skew, sinceUs: this.#clocks.nowUs() }] as const)
    this.#ledger.set(fault, new Map([...asked, ...(this.#ledger.get(fault) ?? [])]))
    for (const node of nodes) this.#clocks.set(node, fault, skew)
  }

  /** Verifies a wall clock fault, and reports each clock's offset now and a second from now. */
  measure({ fault, nodes, skew }: WallClockCheck): Measurement {
    requireNodes(this.#nodes, nodes)
    const nowUs = this.#clocks.nowUs()
    const askedOf = (node: string) => ({ ...skew, sinceUs: this.#ledger.get(fault)?.get(node)?.sinceUs ?? nowUs })
    const moments = [nowUs, nowUs + skew.periodUs, nowUs + SECOND_US]
    const isSo = (node: string, timeUs: number): boolean =>
      this.#clocks.offsetUs(node, timeUs) === offsetAt([askedOf(node), ...this.#othersAt(node, fault)], timeUs)
    return {
      holds: nodes.every((node) => moments.every((timeUs) => isSo(node, timeUs))),
      detail: Object.fromEntries(nodes.map((node) => [node, this.#reading(node, nowUs)])),
    }
  }

  #reading(node: string, nowUs: number): Json {
    const offsetMs = (timeUs: number) => this.#clocks.offsetUs(node, timeUs) / 1_000
    return { offsetMs: offsetMs(nowUs), inASecondMs: offsetMs(nowUs + SECOND_US) }
  }

  /** Returns the wall clock skews that the active faults other than `fault` have set on this node. */
  #othersAt(node: string, fault: number): readonly SkewSince[] {
    return [...this.#ledger].flatMap(([other, skews]) => (other === fault ? [] : (skews.get(node) ?? [])))
  }
}
