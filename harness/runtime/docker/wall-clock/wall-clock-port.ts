/**
 * Implements the wall clock port on containers. It skews and strobes the nodes' clocks, keeps them skewed across
 * restarts, and reads the skew back to verify it. Until `stop`, every node process reads its clock through the injected
 * stub, at first with true time, so that a fault can begin with a single write and without stopping any process.
 */
import { setTimeout as later } from 'node:timers/promises'
import type { Measurement } from '../../../contracts/ports.ts'
import { EnvironmentError, invariant } from '../../../core/errors.ts'
import {
  offsetAt,
  rateOf,
  type SkewSince,
  type WallClockCheck,
  type WallClockStep,
} from '../../../core/faults/wall-skew.ts'
import type { Json } from '../../../core/json.ts'
import type { DockerNode } from '../node.ts'
import { processesOf } from './container-processes.ts'
import { MonotonicClockPort } from './monotonic-clock-port.ts'
import { NodeClock, type Reading } from './node-clock.ts'
import { Strobes } from './strobes.ts'

/** The interval at which new processes are looked for. A new process has true time until it is found and patched. */
const FOLLOW_EVERY_MS = 20
/** The allowed difference between a measured offset and the requested one, since rates are rounded to 2^-32. */
const TOLERANCE_US = 1_000
const POLL_MS = 5
/** The extra time that verification allows a busy machine for a late strobe flip or a process that has just started. */
const PATIENCE_MS = 500

export class WallClockPort {
  /** The port for the monotonic clocks of the same processes. */
  readonly monotonic: MonotonicClockPort
  readonly #nodes: ReadonlyMap<string, NodeClock>
  readonly #strobes = new Strobes()
  readonly #following: NodeJS.Timeout

  private constructor(nodes: ReadonlyMap<string, NodeClock>) {
    this.#nodes = nodes
    this.monotonic = new MonotonicClockPort(nodes)
    this.#following = setInterval(() => this.follow(), FOLLOW_EVERY_MS).unref()
  }

  /**
   * Patches the clocks of this run's servers or, without a run, of containers that the user named. Throws
   * EnvironmentError WALL_CLOCK_REFUSED.
   */
  static async attach(
    nodes: readonly Pick<DockerNode, 'name' | 'server'>[],
    run: string | undefined,
  ): Promise<WallClockPort> {
    const clocks = await Promise.all(
      nodes.map(
        async (node) => [node.name, new NodeClock(await processesOf(node.server, run, () => node.server))] as const,
      ),
    )
    const port = new WallClockPort(new Map(clocks))
    port.follow()
    const failures = clocks.flatMap(([name, clock]) => clock.failures.map((why) => `${name}: ${why}`))
    if (failures.length === 0) return port
    port.stop()
    throw new EnvironmentError('WALL_CLOCK_REFUSED', failures.join('; '))
  }

  /**
   * Injects the clock code into the node processes that have started since the last call, so that clock faults affect
   * them too.
   */
  follow(): void {
    for (const node of this.#nodes.values()) node.follow()
  }

  perform(step: WallClockStep): void {
    const nowUs = Date.now() * 1_000
    const nodes = step.do === 'set' ? step.nodes.map((name) => this.#node(name)) : [...this.#nodes.values()]
    const changed = nodes.filter((node) => node.skews.has(step.fault) === (step.do === 'reset'))
    for (const node of changed) {
      if (step.do === 'set') node.skews.set(step.fault, { ...step.skew, sinceUs: nowUs })
      else node.skews.delete(step.fault)
      node.set(nowUs)
    }
    if (changed.length === 0) return
    if (step.do === 'reset') this.#strobes.end(step.fault)
    else if (step.skew.periodUs > 0)
      this.#strobes.begin(step.fault, { ...step.skew, sinceUs: nowUs }, (atUs) => {
        for (const node of changed) node.set(atUs)
      })
  }

  /**
   * Verifies a clock fault, waiting at most two strobe periods plus half a second. A strobe must be seen both on and
   * off.
   */
  async measure(check: WallClockCheck): Promise<Measurement> {
    this.follow()
    const nodes = check.nodes.map((name) => [name, this.#node(name)] as const)
    const found = await Promise.all(nodes.map(async ([name, node]) => [name, await measureNode(node, check)] as const))
    return {
      holds: found.length > 0 && found.every(([, { holds }]) => holds),
      detail: Object.fromEntries(found.map(([name, { detail }]) => [name, detail])),
    }
  }

  /** Ends all clock faults and gives running processes their true wall clocks back. Calling it again is harmless. */
  stop(): void {
    clearInterval(this.#following)
    this.#strobes.endAll()
    for (const node of this.#nodes.values()) node.revert()
  }

  #node(name: string): NodeClock {
    const node = this.#nodes.get(name)
    invariant(node !== undefined, 'a fault names nodes of its cluster', { name })
    return node
  }
}

/** Polls a node's clocks until they show the fault, since a strobe is driven by a timer and flips slightly late. */
async function measureNode(node: NodeClock, { skew, fault }: WallClockCheck): Promise<Measurement> {
  const others = [...node.skews].filter(([other]) => other !== fault).map(([, other]) => other)
  const periodsUs = [skew, ...others].map(({ periodUs }) => periodUs)
  const endMs = performance.now() + (Math.max(...periodsUs) * 2) / 1_000 + PATIENCE_MS
  const sinceUs = node.skews.get(fault)?.sinceUs
  // The states that must be observed: true is the clock with this fault's skew, and false is the clock without it. A
  // strobe alternates, so it must show both.
  const wanted = skew.periodUs === 0 ? [true] : [true, false]
  const seen = new Map<boolean, readonly Reading[]>()
  for (;;) {
    const nowUs = Date.now() * 1_000
    const readings = node.read(nowUs).map(({ wall }) => wall)
    const asked: SkewSince = { ...skew, periodUs: 0, sinceUs: sinceUs ?? nowUs }
    if (areClose(readings, [asked, ...others], nowUs)) seen.set(true, readings)
    else if (areClose(readings, others, nowUs)) seen.set(false, readings)
    const holds = wanted.every((state) => seen.has(state)) && node.failures.length === 0
    if (holds || sinceUs === undefined || performance.now() > endMs)
      return { holds, detail: detailOf(node, holds ? wanted.flatMap((state) => seen.get(state) ?? []) : readings) }
    await later(POLL_MS)
  }
}

/**
 * Returns true if the clock of each of a node's processes has the offset and rate that these skews add up to. Returns
 * false if there are no readings, as for a dead node.
 */
function areClose(readings: readonly Reading[], skews: readonly SkewSince[], nowUs: number): boolean {
  const [offsetUs, ratePpm] = [offsetAt(skews, nowUs), rateOf(skews)]
  return (
    readings.length > 0 &&
    readings.every((found) => Math.abs(found.offsetUs - offsetUs) <= TOLERANCE_US && found.ratePpm === ratePpm)
  )
}

function detailOf({ failures }: NodeClock, readings: readonly Reading[]): Json {
  const clocks = readings.map(({ offsetUs, ratePpm }) => ({ offsetMs: offsetUs / 1_000, ratePpm }))
  return failures.length === 0 ? clocks : { clocks, failures }
}
