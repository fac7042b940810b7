/**
 * Estimates until when each client was starting, so that this time is not blamed on the store. Clients do not say when they are ready, and
 * each unknown outcome brings a new one. So the first answer of the run measures a start, and every later client is allowed that time.
 */
import { isProbe } from '../../core/probes.ts'
import type { ConditionLog } from './conditions.ts'

/** A later start may take this much longer than the measured one. */
const TOLERANCE = 1.25

export class ClientStarts {
  readonly #log: ConditionLog
  readonly #nowNs: () => number
  /** The time at which each worker's client was opened, until that client has answered. */
  readonly #openedNs = new Map<number, number>()
  /** The workers that have had an answer from any of their clients. */
  readonly #answered = new Set<number>()
  /** The workers with renewed clients. Such clients are all opened at once and without spares, so the measured start-up time does not apply. */
  readonly #renewed = new Set<number>()
  #firstOpenedNs: number | undefined

  constructor(log: ConditionLog, nowNs: () => number) {
    this.#log = log
    this.#nowNs = nowNs
  }

  noteOpened(worker: number, isRenewal = false): void {
    if (isRenewal) this.#renewed.add(worker)
    this.#firstOpenedNs ??= this.#nowNs()
    this.#openedNs.set(worker, this.#nowNs())
  }

  noteOutcome({ worker, process }: { readonly worker: number; readonly process: number }, isAnswer: boolean): void {
    const openedNs = this.#openedNs.get(worker)
    if (openedNs === undefined) return
    const nowNs = this.#nowNs()
    // Workers may run different programs, so each must have answered once before the measurement applies to it.
    const isMeasured = isProbe(process)
      ? this.#answered.size > 0
      : this.#answered.has(worker) && !this.#renewed.has(worker)
    this.#log.noteStarting(process, isMeasured ? Math.min(nowNs, openedNs + (this.#log.clientStartNs ?? 0)) : nowNs)
    if (!isAnswer) return
    if (this.#answered.size === 0)
      this.#log.clientStartNs = Math.round(TOLERANCE * (nowNs - (this.#firstOpenedNs ?? 0)))
    this.#answered.add(worker)
    this.#renewed.delete(worker)
    this.#openedNs.delete(worker)
  }

  /** The client itself has reported that it was still starting when it was closed. */
  noteNeverSent(process: number): void {
    this.#log.noteStarting(process, this.#nowNs())
  }
}
