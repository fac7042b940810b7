/** Tracks the status that the user sees during a run. It counts ops as they are recorded, in constant time per op. */

import type { Nemesis } from '../../../nemesis/tasks/nemesis-script.ts'
import { isClientOp, isPhaseOp, type Op, phaseName, type RunPhase } from '../../core/history/op.ts'
import type { Json } from '../../core/json.ts'
import type { Overtime } from './overtime.ts'

export type RunStatus = {
  readonly phase: RunPhase | 'starting' | 'checking'
  readonly timeNs: number
  /** The length of the main phase. It is infinite while the run waits for a plan to end, or for a requested fault. */
  readonly mainNs: number
  /** This field and the next two count the completed operations by outcome. */
  readonly ok: number
  readonly fail: number
  readonly info: number
  /** The active faults, each as text such as 'kill n1,n2'. */
  readonly inForce: readonly string[]
  /** How far the search for crash points has come, such as 'crash point 3 of 8'. */
  readonly doing?: string
  /** What a run on real servers waits for once the time of its main phase is over, such as 'the final reads'. */
  readonly waitsFor?: string
  /** A checker that follows the run has seen a violation. */
  readonly isViolated?: boolean
}

export class Progress {
  readonly #mainNs: () => number
  readonly #nemesis: Nemesis
  readonly #doing: () => string | undefined
  readonly #awaited: (value: Json) => string | undefined
  readonly #overtime: Overtime | undefined
  readonly #recoveryAwaits: ((timeNs: number) => string | undefined) | undefined
  readonly #counts = { invoke: 0, ok: 0, fail: 0, info: 0 }
  #lastFinalValue: Json | undefined
  #phase: RunPhase | 'starting' = 'starting'
  #timeNs = 0

  constructor(
    mainNs: () => number,
    nemesis: Nemesis,
    doing: () => string | undefined,
    awaited: (value: Json) => string | undefined,
    overtime?: Overtime,
    recoveryAwaits?: (timeNs: number) => string | undefined,
  ) {
    this.#recoveryAwaits = recoveryAwaits
    this.#overtime = overtime
    this.#awaited = awaited
    this.#doing = doing
    this.#mainNs = mainNs
    this.#nemesis = nemesis
  }

  note(op: Op): void {
    this.#timeNs = op.time
    if (isPhaseOp(op)) this.#phase = op.value.phase
    if (!isClientOp(op)) return
    this.#counts[op.type] += 1
    if (this.#phase === 'final' && op.type === 'ok') this.#lastFinalValue = op.value
  }

  get status(): RunStatus {
    const { ok, fail, info } = this.#counts
    const inForce = this.#nemesis.inForce()
    const [phase, doing] = [this.#phase, this.#doing()]
    return { phase, timeNs: this.#timeNs, mainNs: this.#mainNs(), ok, fail, info, inForce, ...(doing && { doing }) }
  }

  /** Returns the status of a run on real servers, whose time also passes while no op is recorded. */
  statusAt(timeNs: number): RunStatus {
    const late = this.#phase === 'main' ? this.#overtime?.awaitedAt(timeNs) : undefined
    const recovery = this.#recoveryAwaits?.(timeNs)
    if (late !== undefined) return { ...this.status, timeNs, mainNs: Infinity, waitsFor: recovery ?? late }
    const waitsFor = recovery ?? this.#waitsFor(timeNs)
    return { ...this.status, timeNs, ...(waitsFor && { waitsFor }) }
  }

  #waitsFor(timeNs: number): string | undefined {
    if (this.#phase === 'recovery')
      return this.#nemesis.inForce().length > 0 ? 'the faults to be healed' : 'the cluster to recover'
    if (this.#phase === 'final')
      return (this.#lastFinalValue === undefined ? undefined : this.#awaited(this.#lastFinalValue)) ?? 'the final reads'
    if (timeNs < this.#mainNs()) return undefined
    const { invoke, ok, fail, info } = this.#counts
    return invoke > ok + fail + info ? 'the last operations to end' : 'a step of a fault to end'
  }
}

const NS_PER_S = 1e9

/** Formats a status, such as 'main 12 s, 48 s left · 5210 ok, 3 fail, 12 unknown · in force: kill n1'. */
export function statusText(status: RunStatus): string {
  const { phase, timeNs, mainNs, ok, fail, info, inForce, doing, waitsFor, isViolated } = status
  if (phase === 'starting' || phase === 'checking') return phase
  const left = phase === 'main' && Number.isFinite(mainNs) ? `, ${wholeSeconds(Math.max(0, mainNs - timeNs))} left` : ''
  const faults = inForce.length === 0 ? '' : ` · in force: ${inForce.join(', ')}`
  const activity = waitsFor === undefined ? doing : `waiting for ${waitsFor}`
  const seen = isViolated ? ' · violation seen' : ''
  const counts = `${ok} ok, ${fail} fail, ${info} unknown`
  return `${phaseName(phase)} ${wholeSeconds(timeNs)}${left}${seen}${activity === undefined ? '' : ` · ${activity}`} · ${counts}${faults}`
}

function wholeSeconds(timeNs: number): string {
  return `${Math.floor(timeNs / NS_PER_S)} s`
}
