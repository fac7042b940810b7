/**
 * Implements the wall clock port on containers. It skews and strobes the nodes' clocks, keeps them skewed across
 * restarts, and reads the skew back to verify it. Until `stop`, every node process reads its clock through the injected
 * stub, at first with true time, so that a fault can begin with a single write and without stopping any process.
 */
import type { Measurement, PortName } from '../../../contracts/ports.ts'
import { until } from '../../../contracts/until.ts'
import { invariant } from '../../../core/errors.ts'
import {
  offsetAt,
  rateOf,
  type SkewSince,
  type WallClockCheck,
  type WallClockStep,
} from '../../../core/faults/wall-skew.ts'
import type { Json } from '../../../core/json.ts'
import { allDone } from '../in-turn.ts'
import type { HelperKind } from '../ports/stop-signals.ts'
import type { ClockReading } from './clock-program.ts'
import { MonotonicClockPort } from './monotonic-clock-port.ts'
import { type ClockNode, NodeClock } from './node-clock.ts'

/** The allowed difference between a measured offset and the requested one, since rates are rounded to 2^-32. */
const TOLERANCE_US = 1_000
const POLL_MS = 5
/** The extra time that verification allows a busy machine for a late strobe flip or a process that has just started. */
const TIMEOUT_MS = 500
/** Over a slow connection, each reading samples a strobing clock at a random phase, so it takes many to see both of its states. */
const READINGS_MIN = 20

/** Returns true for wall-clock and monotonic-clock fault injection, which both need the same vDSO patch. */
export function isClock(port: PortName): boolean {
  return port === 'wall-clock' || port === 'clock'
}

export class WallClockPort {
  /** The port for the monotonic clocks of the same processes. */
  readonly monotonic: MonotonicClockPort
  readonly #nodes: ReadonlyMap<string, NodeClock>

  private constructor(nodes: ReadonlyMap<string, NodeClock>) {
    this.#nodes = nodes
    this.monotonic = new MonotonicClockPort(nodes)
  }

  /** Gives each server a helper that patches its clocks. Throws EnvironmentError WALL_CLOCK_REFUSED. */
  static async attach(nodes: readonly ClockNode[], kind: HelperKind): Promise<WallClockPort> {
    const clocks = new Map(nodes.map((node) => [node.name, new NodeClock(node, kind)]))
    const port = new WallClockPort(clocks)
    try {
      await allDone([...clocks.values()].map((clock) => clock.begin()))
      return port
    } catch (error) {
      await port.stop()
      throw error
    }
  }

  /** Resolves when each of these nodes has a clock helper if its server is running, and no helper if the server is dead. */
  async follow(names: readonly string[] = [...this.#nodes.keys()]): Promise<void> {
    await Promise.all(names.map((name) => this.#node(name).follow()))
  }

  /** Returns a warning for each node whose server has run without the helper container that skews its clocks, or has not noticed it. */
  async doubts(): Promise<readonly string[]> {
    await this.follow()
    const doubts = await Promise.all([...this.#nodes.values()].map((node) => node.doubt ?? node.whyUnaffected()))
    return doubts.filter((doubt) => doubt !== undefined)
  }

  async perform(step: WallClockStep): Promise<void> {
    const nodes = step.do === 'set' ? step.nodes.map((name) => this.#node(name)) : [...this.#nodes.values()]
    const changed = nodes.filter((node) => node.skews.has(step.fault) === (step.do === 'reset'))
    for (const node of changed) {
      if (step.do === 'set') node.skews.set(step.fault, { ...step.skew, sinceUs: node.nowUs })
      else node.forget(step.fault)
    }
    await Promise.all(changed.map((node) => node.set()))
  }

  /**
   * Verifies a clock fault, waiting about two strobe periods plus half a second. A strobe must be seen both on and
   * off.
   */
  async measure(check: WallClockCheck): Promise<Measurement> {
    const nodes = check.nodes.map((name) => [name, this.#node(name)] as const)
    const found = await Promise.all(nodes.map(async ([name, node]) => [name, await measureNode(node, check)] as const))
    return {
      holds: found.length > 0 && found.every(([, { holds }]) => holds),
      detail: Object.fromEntries(found.map(([name, { detail }]) => [name, detail])),
    }
  }

  /** Ends all clock faults and gives running processes their true wall clocks back. Calling it again is harmless. */
  async stop(): Promise<void> {
    await Promise.all([...this.#nodes.values()].map((node) => node.stop()))
  }

  #node(name: string): NodeClock {
    const node = this.#nodes.get(name)
    invariant(node !== undefined, 'a fault names nodes of its cluster', { name })
    return node
  }
}

/** Polls a node's clocks until they show the fault, since a strobe shows one state at a time. */
async function measureNode(node: NodeClock, { skew, fault }: WallClockCheck): Promise<Measurement> {
  const periodsUs = [skew, ...node.skews.values()].map(({ periodUs }) => periodUs)
  const endMs = performance.now() + (Math.max(...periodsUs) * 2) / 1_000 + TIMEOUT_MS
  const sinceUs = node.skews.get(fault)?.sinceUs
  // The states that must be observed: true is the clock with this fault's skew, and false is the clock without it. A
  // strobe alternates, so it must show both.
  const wanted = skew.periodUs === 0 ? [true] : [true, false]
  const seen = new Map<boolean, readonly ClockReading[]>()
  let count = 0
  // The wait needs both its time and a number of readings, so it ends itself.
  const measurement = await until({ withinMs: Infinity, everyMs: POLL_MS }, async () => {
    count += 1
    const others = [...node.skews].filter(([other]) => other !== fault).map(([, other]) => other)
    const { nowUs, clocks, failures } = await node.read()
    const readings = clocks.map(({ wall }) => wall)
    const asked: SkewSince = { ...skew, periodUs: 0, sinceUs: sinceUs ?? nowUs }
    if (areClose(readings, [asked, ...others], nowUs)) seen.set(true, readings)
    else if (areClose(readings, others, nowUs)) seen.set(false, readings)
    const holds = wanted.every((state) => seen.has(state)) && failures.length === 0
    if (holds || sinceUs === undefined || (count >= READINGS_MIN && performance.now() > endMs))
      return { holds, detail: detailOf(failures, holds ? wanted.flatMap((state) => seen.get(state) ?? []) : readings) }
    return undefined
  })
  return measurement as Measurement
}

/**
 * Returns true if the clock of each of a node's processes has the offset and rate that these skews add up to. Returns
 * false if there are no readings, as for a dead node.
 */
function areClose(readings: readonly ClockReading[], skews: readonly SkewSince[], nowUs: number): boolean {
  const [offsetUs, ratePpm] = [offsetAt(skews, nowUs), rateOf(skews)]
  return (
    readings.length > 0 &&
    readings.every((found) => Math.abs(found.offsetUs - offsetUs) <= TOLERANCE_US && found.ratePpm === ratePpm)
  )
}

function detailOf(failures: readonly string[], readings: readonly ClockReading[]): Json {
  const clocks = readings.map(({ offsetUs, ratePpm }) => ({ offsetMs: offsetUs / 1_000, ratePpm }))
  return failures.length === 0 ? clocks : { clocks, failures }
}
