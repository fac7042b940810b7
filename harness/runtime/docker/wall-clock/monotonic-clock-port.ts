/**
 * Implements the clock port on containers, which makes nodes' monotonic clocks run fast or slow, or jump forward. They
 * never go back, so time that a clock has gained stays after the fault, as in the simulator. It is only for systems
 * that tolerate this (ContainerSystem.toleratesMonotonicSkew).
 */

import type { Measurement, PortCheck, PortStep } from '../../../contracts/ports.ts'
import { invariant } from '../../../core/errors.ts'
import type { Json } from '../../../core/json.ts'
import { ratePpmOf } from './control-block.ts'
import { continuedLine } from './monotonic-line.ts'
import type { NodeClock } from './node-clock.ts'

type ClockStep = Extract<PortStep, { port: 'clock' }>
type ClockCheck = Extract<PortCheck, { port: 'clock' }>
type Jump = { readonly askedUs: number; readonly measuredUs: { readonly [node: string]: number } }

/** The allowed error of a measured jump, since the two readings are rounded to whole microseconds. */
const TOLERANCE_US = 10

export class MonotonicClockPort {
  readonly #nodes: ReadonlyMap<string, NodeClock>
  /** The requested and measured clock jumps, by fault id. */
  readonly #jumps = new Map<number, Jump>()

  constructor(nodes: ReadonlyMap<string, NodeClock>) {
    this.#nodes = nodes
  }

  perform(step: ClockStep): void {
    if (step.do === 'end-jump') this.#jumps.delete(step.fault)
    else if (step.do === 'jump') this.#jump(step)
    else for (const name of step.nodes) change(this.#node(name), step.do === 'set' ? step.ratePpm : 0, 0)
  }

  /**
   * Verifies a fault of the monotonic clocks, and reports each node's measured rates in parts per million or its jump
   * in microseconds.
   */
  measure(check: ClockCheck): Measurement {
    if ('jumpedBy' in check) {
      const jump = this.#jumps.get(check.jumpedBy)
      const isSo = (name: string) =>
        jump !== undefined && Math.abs((jump.measuredUs[name] ?? 0) - jump.askedUs) <= TOLERANCE_US
      return { holds: check.nodes.length > 0 && check.nodes.every(isSo), detail: { jumpedUs: { ...jump?.measuredUs } } }
    }
    const found = check.nodes.map((name) => [name, this.#ratesOf(name)] as const)
    const isSo = (rates: readonly number[]) => rates.length > 0 && rates.every((rate) => rate === check.ratePpm)
    const detail: Json = { ratePpm: Object.fromEntries(found.map(([name, rates]) => [name, [...rates]])) }
    return { holds: found.length > 0 && found.every(([, rates]) => isSo(rates)), detail }
  }

  #jump({ fault, nodes, jumpUs }: Extract<ClockStep, { do: 'jump' }>): void {
    if (this.#jumps.has(fault)) return
    const measuredUs: { [node: string]: number } = {}
    for (const name of nodes) {
      const node = this.#node(name)
      const nowNs = process.hrtime.bigint()
      const offsetUs = () => Math.min(...node.read(0, nowNs).map(({ monotonic }) => monotonic.offsetUs))
      const beforeUs = offsetUs()
      change(node, ratePpmOf(node.monotonic), jumpUs)
      const jumpedUs = offsetUs() - beforeUs
      measuredUs[name] = Number.isFinite(jumpedUs) ? jumpedUs : 0 // A dead node has no clock to read, so record 0.
    }
    this.#jumps.set(fault, { askedUs: jumpUs, measuredUs })
  }

  #ratesOf(name: string): readonly number[] {
    return this.#node(name)
      .read(0)
      .map(({ monotonic }) => monotonic.ratePpm)
  }

  #node(name: string): NodeClock {
    const node = this.#nodes.get(name)
    invariant(node !== undefined, 'a fault names nodes of its cluster', { name })
    return node
  }
}

function change(node: NodeClock, ratePpm: number, jumpUs: number): void {
  node.monotonic = continuedLine(node.monotonic, ratePpm, jumpUs, process.hrtime.bigint())
  node.set(Date.now() * 1_000)
}
