/**
 * Implements the clock port on containers, which makes nodes' monotonic clocks run fast or slow, or jump forward. They
 * never go back, so time that a clock has gained stays after the fault, as in the simulator. It is only for systems
 * that tolerate this (ContainerSystem.toleratesMonotonicSkew).
 */

import type { Measurement, PortCheck, PortStep } from '../../../contracts/ports.ts'
import { invariant } from '../../../core/errors.ts'
import type { NodeClock } from './node-clock.ts'

type ClockStep = Extract<PortStep, { port: 'clock' }>
type ClockCheck = Extract<PortCheck, { port: 'clock' }>
type Jump = { readonly askedUs: number; readonly measuredUs: number }

export class MonotonicClockPort {
  readonly #nodes: ReadonlyMap<string, NodeClock>
  /** The requested and measured clock jumps, by fault id and node. */
  readonly #jumps = new Map<number, Map<string, Promise<Jump>>>()

  constructor(nodes: ReadonlyMap<string, NodeClock>) {
    this.#nodes = nodes
  }

  async perform(step: ClockStep): Promise<void> {
    if (step.do === 'end-jump') this.#jumps.delete(step.fault)
    else if (step.do === 'jump') await this.#jump(step)
    else {
      const nodes = step.nodes.map((name) => this.#node(name))
      for (const node of nodes) node.ratePpm = step.do === 'set' ? step.ratePpm : 0
      await Promise.all(nodes.map((node) => node.set()))
    }
  }

  /**
   * Verifies a fault of the monotonic clocks, and reports each node's measured rates in parts per million or its jump
   * in microseconds.
   */
  async measure(check: ClockCheck): Promise<Measurement> {
    const found = await Promise.all(check.nodes.map((name) => this.#measureNode(name, check)))
    const byNode = Object.fromEntries(check.nodes.map((name, i) => [name, found[i]?.detail ?? 0]))
    const detail = { ['jumpedBy' in check ? 'jumpedUs' : 'ratePpm']: byNode }
    // The readings may be those of a start script alone, if the helper could not patch the server itself.
    const failures = (await Promise.all(check.nodes.map((name) => this.#node(name).whyNotPatched()))).flatMap(
      (why) => why ?? [],
    )
    if (failures.length > 0) return { holds: false, detail: { ...detail, failures } }
    return { holds: found.length > 0 && found.every(({ holds }) => holds), detail }
  }

  async #measureNode(name: string, check: ClockCheck): Promise<Measurement> {
    if ('jumpedBy' in check) {
      const jump = await this.#jumps.get(check.jumpedBy)?.get(name)
      return { holds: jump !== undefined && jump.measuredUs === jump.askedUs, detail: jump?.measuredUs ?? 0 }
    }
    const rates = (await this.#node(name).read()).clocks.map(({ monotonic }) => monotonic.ratePpm)
    return { holds: rates.length > 0 && rates.every((rate) => rate === check.ratePpm), detail: rates }
  }

  async #jump({ fault, nodes, jumpUs }: Extract<ClockStep, { do: 'jump' }>): Promise<void> {
    const jumps = this.#jumps.get(fault) ?? new Map<string, Promise<Jump>>()
    this.#jumps.set(fault, jumps)
    for (const name of nodes) if (!jumps.has(name)) jumps.set(name, jumped(this.#node(name), jumpUs))
    await Promise.all(jumps.values())
  }

  #node(name: string): NodeClock {
    const node = this.#nodes.get(name)
    invariant(node !== undefined, 'a fault names nodes of its cluster', { name })
    return node
  }
}

async function jumped(node: NodeClock, askedUs: number): Promise<Jump> {
  const found = (await node.set(askedUs)).clocks.map(({ monotonic }) => monotonic.jumpedUs)
  return { askedUs, measuredUs: found.length === 0 ? 0 : Math.min(...found) } // A dead node has no clock to read.
}
