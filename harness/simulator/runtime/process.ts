/**
 * One simulated node, with its server process, timers, clocks and disk. A killed process loses its volatile state, but
 * its clocks, disk and random stream continue. effects.ts executes the sends, writes and other effects that its code
 * returns.
 */
import type { SimEffect, SimEvent, SimNodeContext, SimSystem } from '../../contracts/sim-system.ts'
import { InternalError } from '../../core/errors.ts'
import type { Random } from '../../core/random.ts'
import { SimClock } from './clock.ts'
import { Disk } from './disk.ts'
import type { NodeEvent } from './events.ts'
import { NodeThrew } from './node-crash.ts'
import { clockOptions, diskOptions, type SimOptions } from './options.ts'
import { Syncs } from './syncs.ts'
import { Timers } from './timers.ts'
import { WallClock } from './wall-clock.ts'

export const NEVER = -1

export class Process {
  readonly name: string
  /** The node's index, counted from 0. */
  readonly number: number
  /**
   * The number of times the process has started. As with a TCP connection, a message sent to one incarnation never
   * reaches the next.
   */
  life = 0
  /** The time at which the simulated supervisor will restart the process, or NEVER. */
  restartsAtUs = NEVER
  /** True while the process is paused. Its events are queued in `waiting` meanwhile. */
  isPaused = false
  waiting: NodeEvent[] = []
  readonly clock: SimClock
  readonly wallClock = new WallClock()
  readonly disk = new Disk()
  readonly syncs: Syncs
  timers: Timers
  readonly #system: SimSystem
  /**
   * The context that the system's `init` and `step` functions receive. The same object is updated for every call, so
   * they must not keep a reference to it.
   */
  readonly #context: { -readonly [Field in keyof SimNodeContext]: SimNodeContext[Field] }
  #running: { state: unknown } | undefined
  /** The simulator time of the event that the node is handling. */
  #stepUs = 0

  constructor(number: number, nodes: readonly string[], system: SimSystem, options: SimOptions, root: Random) {
    this.name = nodes[number] as string
    this.number = number
    this.#system = system
    this.clock = new SimClock(root.stream(`clock ${this.name}`).integer(0, clockOptions(options.clocks).offsetUsMax))
    this.syncs = new Syncs(this.disk, diskOptions(options.disk), root.stream(`disk ${this.name}`))
    this.timers = new Timers(this.clock)
    this.#context = {
      node: this.name,
      nodes,
      settings: options.settings,
      nowUs: 0,
      wallUs: () => this.wallClock.at(this.#stepUs),
      random: root.stream(`node ${this.name}`),
      life: 0,
    }
  }

  get isRunning(): boolean {
    return this.#running !== undefined
  }

  get condition(): 'dead' | 'paused' | 'running' {
    if (this.#running === undefined) return 'dead'
    return this.isPaused ? 'paused' : 'running'
  }

  /** True if the process is running and not paused. */
  get isAwake(): boolean {
    return this.#running !== undefined && !this.isPaused
  }

  /**
   * The in-memory state that the system's code last returned for this node. Reading it throws if the process is dead.
   */
  get state(): unknown {
    if (this.#running === undefined) throw notRunning(this.name)
    return this.#running.state
  }

  /**
   * Marks the process as running again, with no timers and no state. The caller must then pass it a start event, which
   * creates its state.
   */
  begin(nowUs: number): void {
    this.life++
    this.restartsAtUs = NEVER
    this.timers = new Timers(this.clock)
    this.#context.life = this.life
    this.#stepUs = nowUs
    this.#context.nowUs = this.clock.at(nowUs)
    this.#running = { state: undefined }
  }

  /** Ends the process, and returns the events that were waiting for it while it was paused. */
  end(): readonly NodeEvent[] {
    this.timers.cancelAll()
    this.#running = undefined
    this.isPaused = false
    const { waiting } = this
    this.waiting = []
    return waiting
  }

  /** Passes one event to the running process and returns its effects. Throws NodeThrew if the system's code throws. */
  step(event: SimEvent, nowUs: number): readonly SimEffect[] {
    const running = this.#running
    if (running === undefined) throw notRunning(this.name)
    this.#stepUs = nowUs
    this.#context.nowUs = this.clock.at(nowUs)
    try {
      const before = event.type === 'start' ? this.#system.init(this.#context) : running.state
      const { state, effects } = this.#system.step(before, event, this.#context)
      running.state = state
      return effects
    } catch (cause) {
      throw new NodeThrew(`${this.name} threw`, { cause })
    }
  }
}

function notRunning(node: string): InternalError {
  return new InternalError('INVARIANT', `${node} does not run: it has no state and takes no step`, { facts: { node } })
}
