/**
 * Simulates the nodes' machines. It starts, kills, pauses and resumes their processes, restarts processes that exit,
 * cuts power and changes clocks. Any action may be repeated.
 */

import type { SimEvent } from '../../contracts/sim-system.ts'
import type { ProcessEnd } from '../../core/process-end.ts'
import type { Random } from '../../core/random.ts'
import { EVENT_KINDS, type NodeEvent } from './events.ts'
import type { SimObserver } from './observer.ts'
import { RESTART_AFTER_EXIT_US, type SimOptions } from './options.ts'
import { drawPowerLoss } from './power-loss.ts'
import { NEVER, type Process } from './process.ts'
import type { EventQueue } from './timeline.ts'

const SECTOR_BYTES = [512, 1024, 2048, 4096] as const

export type Consequences = {
  readonly started: (process: Process, event: SimEvent) => void
  /**
   * Called when a process has ended. `waiting` holds the messages, requests and other events that reached it while it
   * was paused and that it never handled.
   */
  readonly ended: (process: Process, waiting: readonly NodeEvent[]) => void
  readonly handle: (process: Process, event: NodeEvent) => void
  /** Called once whenever a simulated process starts or exits, before any effect of that start or exit. */
  readonly changed: (change: 'start' | 'exit', process: Process, reason?: string) => void
}

export class Machines {
  readonly #timeline: EventQueue
  readonly #observer: SimObserver
  readonly #restartAfterUs: number | 'never'
  readonly #sectorBytes: number
  readonly #power: Random
  readonly #consequences: Consequences

  constructor(
    timeline: EventQueue,
    observer: SimObserver,
    { restartAfterExitUs = RESTART_AFTER_EXIT_US, disk }: SimOptions,
    root: Random,
    consequences: Consequences,
  ) {
    this.#timeline = timeline
    this.#observer = observer
    this.#restartAfterUs = restartAfterExitUs
    this.#sectorBytes = disk?.sectorBytes ?? root.stream('sectors').pick(SECTOR_BYTES)
    this.#power = root.stream('power')
    this.#consequences = consequences
  }

  /** Starts the process from the contents of its disk, unless it is already running. */
  start(process: Process): void {
    if (process.isRunning) return
    process.begin(this.#timeline.nowUs)
    this.#timeline.happened(EVENT_KINDS.started, process, process.life)
    this.#observer.started?.(process.name, this.#timeline.nowUs, process.life)
    this.#consequences.changed('start', process)
    this.#consequences.started(process, { type: 'start', disk: process.disk.image() })
  }

  /**
   * Kills the process at once. Messages that it has already sent still arrive, and it stays dead until it is started
   * explicitly.
   */
  kill(process: Process): void {
    process.restartsAtUs = NEVER
    this.#end(process, 'kill')
  }

  /** Kills the process and loses a random part of its unsynced data. */
  power(process: Process): void {
    process.restartsAtUs = NEVER
    this.#end(process, 'power')
    process.syncs.abandonAll()
    process.disk.losePower(drawPowerLoss(this.#power, this.#sectorBytes))
  }

  /** Handles a process that exits by itself. A simulated supervisor restarts it, unless a fault kills it meanwhile. */
  exit(process: Process, reason: string): void {
    this.#end(process, 'exit', reason)
    if (this.#restartAfterUs === 'never') return
    process.restartsAtUs = this.#timeline.nowUs + this.#restartAfterUs
    this.#timeline.push(process.restartsAtUs, { type: 'restart', process })
  }

  /** Pauses the process, so that its events wait until it is resumed. It does nothing if the process is dead. */
  pause(process: Process): void {
    if (!process.isAwake) return
    process.isPaused = true
    this.#timeline.happened(EVENT_KINDS.paused, process, 0)
    this.#observer.paused?.(process.name, this.#timeline.nowUs)
  }

  /** Resumes the process and handles the events that waited, in their original order. */
  resume(process: Process): void {
    if (!process.isPaused) return
    const { life, waiting } = process
    process.isPaused = false
    process.waiting = []
    this.#timeline.happened(EVENT_KINDS.resumed, process, waiting.length)
    this.#observer.resumed?.(process.name, this.#timeline.nowUs)
    for (const [i, event] of waiting.entries()) {
      if (!process.isRunning || process.life !== life) {
        this.#consequences.ended(process, waiting.slice(i))
        return
      }
      this.#consequences.handle(process, event)
    }
  }

  /**
   * Jumps the node's monotonic clock, sets its rate and reschedules its timers. Throws PluginError CLOCK for invalid
   * values.
   */
  setClock(process: Process, ratePpm: number, jumpUs: number): void {
    const { nowUs } = this.#timeline
    process.clock.set(nowUs, ratePpm, jumpUs)
    this.#observer.clockSet?.(process.name, ratePpm, jumpUs)
    const { life } = process
    for (const timer of process.timers.afterClockChange())
      this.#timeline.push(timer.queuedUs, { type: 'timer', process, life, timer })
  }

  #end(process: Process, how: ProcessEnd, reason?: string): void {
    if (!process.isRunning) return
    const waiting = process.end()
    process.syncs.orphan()
    this.#timeline.happened(EVENT_KINDS.ended, process, how.length)
    this.#observer.ended?.(process.name, this.#timeline.nowUs, how, reason)
    this.#consequences.changed('exit', process, reason)
    this.#consequences.ended(process, waiting)
  }
}
