/**
 * Changes the rate of simulated nodes' monotonic clocks, or jumps them forward. It verifies such a fault by reading the
 * clocks.
 */
import type { Measurement, PortCheck, PortStep } from '../../contracts/ports.ts'
import { requireNodes } from './port-names.ts'

export type Clocks = {
  readonly setRate: (node: string, ratePpm: number) => void
  readonly jump: (node: string, jumpUs: number) => void
  readonly ratePpm: (node: string) => number
  /** Returns the current reading of the node's monotonic clock. */
  readonly nowUs: (node: string) => number
}

type Jump = { readonly askedUs: number; readonly measuredUs: number }

export class ClockPort {
  readonly #nodes: readonly string[]
  readonly #clocks: Clocks
  /** The requested and measured clock jumps, by fault id and node. */
  readonly #jumps = new Map<number, Map<string, Jump>>()

  constructor(nodes: readonly string[], clocks: Clocks) {
    this.#nodes = nodes
    this.#clocks = clocks
  }

  perform(step: Extract<PortStep, { port: 'clock' }>): void {
    if (step.do === 'end-jump') {
      this.#jumps.delete(step.fault)
      return
    }
    requireNodes(this.#nodes, step.nodes)
    if (step.do === 'jump') this.#jump(step)
    else for (const node of step.nodes) this.#clocks.setRate(node, step.do === 'set' ? step.ratePpm : 0)
  }

  measure(check: Extract<PortCheck, { port: 'clock' }>): Measurement {
    requireNodes(this.#nodes, check.nodes)
    if ('jumpedBy' in check) {
      const jumps = [...(this.#jumps.get(check.jumpedBy) ?? [])]
      const exact = jumps.flatMap(([node, { askedUs, measuredUs }]) => (askedUs === measuredUs ? node : []))
      const detail = Object.fromEntries(jumps.map(([node, { measuredUs }]) => [node, measuredUs]))
      return { holds: jumps.length > 0 && check.nodes.every((node) => exact.includes(node)), detail }
    }
    const rates = check.nodes.map((node) => [node, this.#clocks.ratePpm(node)] as const)
    return { holds: rates.every(([, ratePpm]) => ratePpm === check.ratePpm), detail: Object.fromEntries(rates) }
  }

  #jump({ fault, nodes, jumpUs }: Extract<PortStep, { do: 'jump' }>): void {
    const jumps = this.#jumps.get(fault) ?? new Map<string, Jump>()
    for (const node of nodes.filter((each) => !jumps.has(each))) {
      const beforeUs = this.#clocks.nowUs(node)
      this.#clocks.jump(node, jumpUs)
      jumps.set(node, { askedUs: jumpUs, measuredUs: this.#clocks.nowUs(node) - beforeUs })
    }
    this.#jumps.set(fault, jumps)
  }
}
