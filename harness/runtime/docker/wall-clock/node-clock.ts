/**
 * Controls the clocks of all processes in one node's container, including those that start later. A process that the
 * fault port did not start, such as a child that executes another program, has true time until it is discovered.
 */
import type { SkewSince } from '../../../core/faults/wall-skew.ts'
import type { ContainerProcesses } from './container-processes.ts'
import { type Line, lineOf, offsetNsOf, offsetUsOf, ratePpmOf, type Slot, TRUE_TIME } from './control-block.ts'
import { ProcessClock } from './process-clock.ts'
import { isGone, refusalOf } from './refusal.ts'

/** If the clock code could not be injected into a process, the next attempt waits this long. */
const RETRY_MS = 1_000

/** A clock's offset and drift rate, as read from a process. */
export type Reading = { readonly offsetUs: number; readonly ratePpm: number }
export type Readings = { readonly wall: Reading; readonly monotonic: Reading }
type Failure = { readonly why: string; readonly atMs: number }

export class NodeClock {
  /** The requested wall clock skews, by fault id. */
  readonly skews = new Map<number, SkewSince>()
  /** The requested skew of the monotonic clock. */
  monotonic: Line = TRUE_TIME
  readonly #processes: ContainerProcesses
  /** The patched clock of each process, by pid. */
  readonly #clocks = new Map<number, ProcessClock>()
  readonly #failures = new Map<number, Failure>()

  constructor(processes: ContainerProcesses) {
    this.#processes = processes
  }

  /** The reasons why current processes could not be patched. */
  get failures(): readonly string[] {
    return [...this.#failures.values()].map(({ why }) => why)
  }

  /** Patches new processes and forgets those that have exited. It takes only microseconds if nothing has changed. */
  follow(): void {
    const pids = this.#processes.pids()
    for (const [pid, clock] of this.#clocks) if (!pids.includes(pid) || !clock.isLive()) this.#forget(pid)
    for (const pid of this.#failures.keys()) if (!pids.includes(pid)) this.#failures.delete(pid)
    for (const pid of pids) if (!this.#clocks.has(pid)) this.#take(pid)
  }

  /** Writes the skew that is due at `nowUs`, in microseconds since 1970, into every process. */
  set(nowUs: number): void {
    const slot = this.#slot(nowUs)
    for (const [pid, clock] of this.#clocks) this.#unlessGone(pid, () => clock.set(slot))
  }

  /** Reads the current skews back from each process. */
  read(nowUs: number, nowNs = process.hrtime.bigint()): readonly Readings[] {
    return [...this.#clocks].flatMap(([pid, clock]) => {
      const slot = this.#unlessGone(pid, () => clock.read())
      if (slot === undefined) return []
      const { wall, monotonic } = slot
      return {
        wall: { offsetUs: offsetUsOf(wall, nowUs), ratePpm: ratePpmOf(wall) },
        monotonic: { offsetUs: Number(offsetNsOf(monotonic, nowNs) / 1_000n), ratePpm: ratePpmOf(monotonic) },
      }
    })
  }

  /**
   * Restores the true wall clock and removes the patch. The patch stays if the monotonic clock was skewed, since
   * removing it could make that clock go back.
   */
  revert(): void {
    this.skews.clear()
    this.set(Date.now() * 1_000)
    for (const [pid, clock] of this.#clocks) {
      if (this.monotonic === TRUE_TIME) this.#unlessGone(pid, () => clock.revert())
      this.#forget(pid)
    }
  }

  #slot(nowUs: number): Slot {
    return { wall: lineOf([...this.skews.values()], nowUs), monotonic: this.monotonic }
  }

  #take(pid: number): void {
    const failure = this.#failures.get(pid)
    if (failure !== undefined && performance.now() - failure.atMs < RETRY_MS) return
    if (!this.#processes.owns(pid)) return
    this.#unlessGone(pid, () => {
      const clock = ProcessClock.open(pid)
      this.#clocks.set(pid, clock)
      this.#failures.delete(pid)
      clock.set(this.#slot(Date.now() * 1_000))
    })
  }

  /** Runs an action on a process and records any error, unless the process has simply exited. */
  #unlessGone<Result>(pid: number, act: () => Result): Result | undefined {
    try {
      return act()
    } catch (error) {
      this.#forget(pid)
      if (!isGone(error))
        this.#failures.set(pid, { why: `process ${pid}: ${refusalOf(error)}`, atMs: performance.now() })
      return undefined
    }
  }

  #forget(pid: number): void {
    this.#clocks.get(pid)?.close()
    this.#clocks.delete(pid)
  }
}
