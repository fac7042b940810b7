/**
 * The contract of fault families. A family is data and pure functions: it plans a fault, and translates it into steps and
 * checks for the ports of a runtime. It knows neither engine nor simulator, so it runs on both unchanged.
 */
import type { Fault, Target } from '../core/faults/fault.ts'
import type { Random } from '../core/random.ts'
import type { PortCheck, PortName, PortStep } from './ports.ts'

export type AppliedFault = {
  /** Number of the fault in its run; a port keeps what it did under this number. */
  readonly id: number
  readonly fault: Fault
  /** What the target meant when the fault was applied: the nodes hit, at least one. */
  readonly hit: readonly string[]
  /** All nodes of the cluster, in order. */
  readonly nodes: readonly string[]
}

/**
 * What is done to bring a fault about: a step for a port; or, where a fault takes time, to wait so long, to wait until all
 * nodes answer or the time is over, and to measure on the way what will no longer hold at the end.
 */
export type FaultStep =
  | PortStep
  | { readonly do: 'wait'; readonly ms: number }
  | { readonly do: 'await-ready'; readonly withinMs: number }
  | { readonly do: 'measure'; readonly check: PortCheck }

/**
 * An effect that the faults of a family have on a node. Reports use it to choose the fault that most likely caused a violation.
 * - `stops-node`: the server's process ends, so the fault can explain what a restarted node has lost.
 * - `pauses-node`: the server's process is frozen. Such a family is left out for servers outside containers.
 * - `slows`: the fault mostly causes delays, so a report blames it only if no other fault fits.
 * - `skews-clock`: a clock is wrong. That explains a stale read from a leader with a lease, and little else.
 */
export type FaultEffect = (typeof FAULT_EFFECTS)[number]
export const FAULT_EFFECTS = ['stops-node', 'pauses-node', 'slows', 'skews-clock'] as const

export type FaultFamily = {
  readonly type: string
  /** One line for `ordeal list nemeses`. */
  readonly summary: string
  /** Ports that its steps and checks use. Where a runtime lacks one, the family is left out of a run, and that is said. */
  readonly needs: readonly PortName[]
  /** Targets it can hit; a fault without a requested target draws one of them. */
  readonly targets: readonly Target[]
  /** What it draws from where families take turns; absent: `targets`, and every role if the leader is among them. */
  readonly inTurns?: readonly Target[]
  /** Fewest nodes with which it can do anything; absent: one. */
  readonly minNodes?: number
  /** No system promises anything under it: only on request, never by draw. Absent: within what a system may promise. */
  readonly beyondPromises?: true
  /** The effects of its faults on a node. The default is none of the listed effects, as for a partition. */
  readonly effects?: readonly FaultEffect[]
  /**
   * The start of the sentence in which a report describes one fault; the report adds the time. `{nodes}` stands for the nodes that
   * were hit, and `{was}` for "was" or "were". The default is "The fault 'TYPE' hit {nodes}".
   * @example '{nodes} {was} paused' // n1 and n2 were paused from 3.000 s to 5.000 s.
   */
  readonly sentence?: string
  /** Only the start of a fault matters, as with a kill. Its sentence then ends with "at TIME" instead of "from TIME to TIME". */
  readonly isInstant?: true
  /** Draws the parameters of one fault. Pure but for the stream. */
  plan(random: Random, target: Target): Fault
  /** One with which a cluster can continue to work, though badly, however long it lasts; absent where every one is so. */
  planLasting?(random: Random, target: Target): Fault
  /** Steps that put it in force, done in order; other faults wait meanwhile. Doing them twice must be the same as once. */
  apply(applied: AppliedFault): readonly FaultStep[]
  /** What must be measured to hold while it is in force. Not empty: a fault nobody measured is not in force. */
  verify(applied: AppliedFault): readonly PortCheck[]
  /** Steps that undo it. Must be harmless when it is not in force. */
  heal(applied: AppliedFault): readonly PortStep[]
}
