/**
 * Keeps a clock helper beside one node's server. The kernel ends the helper with the server's process namespace, so each
 * start of the server gets a new helper, which receives the skews that are in force.
 */
import type Docker from 'dockerode'
import { until } from '../../../contracts/until.ts'
import { messageOf } from '../../../core/errors.ts'
import type { SkewSince } from '../../../core/faults/wall-skew.ts'
import { quickRemoval } from '../engine/engine.ts'
import { statusOf, tolerating } from '../engine/engine-errors.ts'
import { InTurn } from '../in-turn.ts'
import { RUN_LABEL } from '../labels.ts'
import { lastLogLines } from '../logs/container-logs.ts'
import { joining } from '../ports/joining.ts'
import type { HelperKind } from '../ports/stop-signals.ts'
import { engineOf } from '../run-once.ts'
import { clocksRefused, helperOptions, refuseEmulated, startProgram } from './clock-helper.ts'
import type { ClockProgram, Readings } from './clock-program.ts'
import { LoggedTimes, programWithoutVdso } from './true-time.ts'

/** `server` changes when an upgrade replaces the container. */
export type ClockNode = { readonly name: string; readonly server: Docker.Container }
type Running = Docker.ContainerInspectInfo

/** While a node has no helper, the engine is asked this often whether something else has started the server. */
const WATCH_MS = 250
/** When a server exits, its clock helper dies before Docker reports the exit, so Docker is polled up to this many times. */
const EXIT_LOOKS = 15
const LOOK_MS = 100
/** When a skew ends, this many of the latest log lines are read, to see whether their timestamps show the skew. */
const DATED_LINES = 1_000

export class NodeClock {
  /** The requested wall clock skews, by fault id. */
  readonly skews = new Map<number, SkewSince>()
  /** The requested rate of the monotonic clock. */
  ratePpm = 0
  /** The reason why ordeal could not control the server's clocks for part of the run, if that happened. */
  doubt: string | undefined
  readonly #node: ClockNode
  readonly #kind: HelperKind
  readonly #turns = new InTurn()
  readonly #logged = new LoggedTimes()
  /** The pending reads of the log. They run in the background, so that they delay no fault. It is undefined until the first fault. */
  #logReadings: Promise<unknown> | undefined
  #helper: Docker.Container | undefined
  #program: ClockProgram | undefined
  /** Identifies the latest server process that had a clock helper. */
  #served: Running | undefined
  #engineAheadUs: number | undefined
  #isStopped = false

  constructor(node: ClockNode, kind: HelperKind) {
    this.#node = node
    this.#kind = kind
  }

  /** The current time on the engine's machine, from which clock drifts and strobes are computed. */
  get nowUs(): number {
    return Date.now() * 1_000 + (this.#engineAheadUs ?? 0)
  }

  /** Takes control of the server's clocks, or throws EnvironmentError WALL_CLOCK_REFUSED. A dead server is left to the readiness check. */
  async begin(): Promise<void> {
    const { name, server } = this.#node
    await refuseEmulated(engineOf(server), name, (await server.inspect()).Image)
    const why = await this.#turns.take(() => this.#renew()).catch(messageOf)
    if (why !== undefined) throw clocksRefused(name, why)
    void this.#watch()
  }

  /** Resolves when a running server has its helper, and the helper of a dead one is removed. It never rejects. */
  async follow(): Promise<void> {
    await this.#turns
      .take(() => this.#renew())
      .catch((error: unknown) => {
        this.doubt ??= `the clock helper of ${this.#node.name} could not be started again: ${messageOf(error)}`
      })
  }

  /** Applies the requested clock skews to every process of the server, and advances the monotonic clock by `jumpUs`. */
  set(jumpUs = 0): Promise<Readings> {
    if (this.#logReadings === undefined && (this.skews.size > 0 || this.ratePpm !== 0 || jumpUs > 0)) {
      const beganMs = this.nowUs / 1_000
      const isEarlier = (line: string) => Date.parse(line.split(' ', 1)[0] ?? '') < beganMs
      this.#readLog((lines) => this.#logged.noteUnskewed(lines.filter(isEarlier)))
    }
    return this.#readings(this.#program?.set([...this.skews.values()], this.ratePpm, jumpUs))
  }

  /** Removes a skew. The server's clock changes at the next call of `set`. */
  forget(fault: number): void {
    const skew = this.skews.get(fault)
    const endUs = this.nowUs
    // Overlapping skews may cancel each other out, so the log is judged only under a single one.
    if (skew && this.skews.size === 1) this.#readLog((lines) => this.#logged.noteSkewed(lines, skew, endUs))
    this.skews.delete(fault)
  }

  /** Resolves with a sentence if there is evidence that the clock faults did not affect the server, and otherwise with undefined. */
  async whyUnaffected(): Promise<string | undefined> {
    if (this.#logReadings === undefined) return undefined
    const { name } = this.#node
    await this.#logReadings
    if (this.#logged.ignoresSkews) return `${name} kept logging the true time while its clock was skewed`
    const program = this.#helper && (await programWithoutVdso(this.#helper).catch(() => undefined))
    return program && `${program} on ${name} is a static program without the vDSO, so it cannot read a skewed clock`
  }

  read(): Promise<Readings> {
    return this.#readings(this.#program?.read())
  }

  /** Resolves with the reason if a process of the server still has the true clocks. A dead server has no such process. */
  async whyNotPatched(): Promise<string | undefined> {
    return this.#program?.whyNotPatched().catch(() => undefined)
  }

  /** Ends the helper. Its container is removed with the cluster. */
  stop(): Promise<void> {
    this.#isStopped = true
    return this.#turns.take(async () => this.#program?.hangUp())
  }

  /** A log that cannot be read, as during an upgrade, is no evidence. */
  #readLog(note: (lines: readonly string[]) => void): void {
    const lines = lastLogLines(this.#node.server, DATED_LINES, true).catch(() => [])
    this.#logReadings = Promise.all([lines, this.#logReadings]).then(([read]) => note(read))
  }

  /** Returns no readings if the helper does not answer. `#renew` finds out whether its server died too. */
  async #readings(asked: Promise<Readings> | undefined): Promise<Readings> {
    const readings = await asked?.catch(() => undefined)
    if (readings === undefined) return { nowUs: this.nowUs, clocks: [], failures: [] }
    // Latency makes the engine's clock seem earlier than it is, so the largest measured offset is the most accurate.
    this.#engineAheadUs = Math.max(this.#engineAheadUs ?? -Infinity, readings.nowUs - (Date.now() + 1) * 1_000)
    return readings
  }

  async #watch(): Promise<void> {
    await until({ withinMs: Infinity, everyMs: WATCH_MS, inBackground: true }, async () => {
      if (!this.#isStopped && this.#program?.hasEnded !== false) await this.follow()
      return this.#isStopped
    })
  }

  /** Replaces the clock helper if it has exited. Resolves with the reason if the new one cannot patch the server's clocks. */
  async #renew(): Promise<string | undefined> {
    await this.read() // The helper may have exited unnoticed.
    if (this.#isStopped || this.#program?.hasEnded === false) return undefined
    if (this.#program !== undefined) await this.#keepsRunning(this.#served)
    this.#program = undefined
    if (this.#helper !== undefined) await tolerating([404, 409], this.#helper.remove({ force: true }))
    this.#helper = undefined
    const program = await joining(this.#node, async () => {
      const server = await this.#running()
      if (server === undefined || this.#isStopped) return undefined
      await this.#join(server).catch(async (error: unknown) => {
        if (await this.#keepsRunning(server)) throw error
      })
      return this.#program
    })
    return program && this.whyNotPatched()
  }

  async #join(server: Running): Promise<void> {
    const name = `ordeal-${this.#kind.labels[RUN_LABEL]}-${this.#node.name}-clock`
    const docker = engineOf(this.#node.server)
    this.#helper = await docker.createContainer({ ...helperOptions(this.#kind, server), ...quickRemoval(docker), name })
    this.#program = await startProgram(this.#helper)
    await this.set()
    // The new helper attached, so the server is alive. If it is still the same process, the previous helper died while the server ran.
    const joined = (await this.#running()) ?? server
    if (isSameStart(joined, this.#served))
      this.doubt ??= `the clock helper of ${this.#node.name} died while its server ran`
    this.#served = joined
  }

  async #keepsRunning(server: Running | undefined): Promise<boolean> {
    const hasExited = async () => !isSameStart(await this.#running(), server)
    return !(await until({ tries: EXIT_LOOKS, everyMs: LOOK_MS }, hasExited))
  }

  async #running(): Promise<Running | undefined> {
    const inspected = await this.#node.server.inspect().catch((error: unknown) => {
      if (statusOf(error) !== 404) throw error // An upgrade has removed the container.
    })
    return inspected?.State.Running === true && !inspected.State.Restarting ? inspected : undefined
  }
}

function isSameStart(one: Running | undefined, other: Running | undefined): boolean {
  return one !== undefined && one.Id === other?.Id && one.State.StartedAt === other.State.StartedAt
}
