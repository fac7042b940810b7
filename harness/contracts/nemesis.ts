/**
 * The contract of fault families, such as kill or partition. A family consists of data and pure functions: it plans a
 * fault, and translates it into steps that inject it and measurements that confirm it (see ports.ts). It knows neither
 * the container engine nor the simulator, so it runs unchanged on both.
 */

import type { Fault, Target } from '../core/faults/fault.ts'
import type { DeclaredParameters, OtherData } from '../core/plan/declaration.ts'
import type { Random } from '../core/random.ts'
import type { PortCheck, PortName, PortStep } from './ports.ts'

export type AppliedFault = {
  /**
   * The number of the fault within its run. The runtime files the fault's changes under this number, so that healing
   * undoes only those.
   */
  readonly id: number
  readonly fault: Fault
  /** The nodes that the target resolved to when the fault was applied. There is at least one. */
  readonly hit: readonly string[]
  /** All nodes of the cluster, in order. */
  readonly nodes: readonly string[]
}

/**
 * One step in applying a fault. Most steps act on the cluster, for example by killing a process. A fault that takes
 * time can also sleep, wait until all nodes answer or a time limit passes, and measure an intermediate state that will
 * no longer hold after the last step.
 */
export type FaultStep =
  | PortStep
  | { readonly do: 'wait'; readonly ms: number }
  | { readonly do: 'await-ready'; readonly withinMs: number }
  | { readonly do: 'measure'; readonly check: PortCheck }

/**
 * An effect that the faults of a family have on a node. Reports use it to order the faults that may have mattered.
 * - `stops-node`: the server's process ends.
 * - `pauses-node`: the server's process is frozen. Such a family is left out for servers outside containers.
 * - `slows`: the fault mostly causes delays, so a report lists it after the others.
 * - `skews-clock`: a clock is wrong. A report lists such a fault after the others too.
 */
export type FaultEffect = (typeof FAULT_EFFECTS)[number]
export const FAULT_EFFECTS = ['stops-node', 'pauses-node', 'slows', 'skews-clock'] as const

export type FaultFamily = {
  readonly type: string
  /** A one-line description of the family, for `ordeal list nemeses`. */
  readonly summary: string
  /**
   * The fault-injection mechanisms, such as `process` or `disk`, that the family uses. If the runtime lacks one, the
   * run leaves the family out and reports that.
   */
  readonly needs: readonly PortName[]
  /** The targets that the family can hit. A fault without a requested target draws one of them. */
  readonly targets: readonly Target[]
  /**
   * The targets to draw from when several families rotate. The default is `targets`, plus 'follower' if they include
   * 'leader'.
   */
  readonly inTurns?: readonly Target[]
  /** The smallest cluster in which the family can do anything. The default is one node. */
  readonly minNodes?: number
  /**
   * No system promises to tolerate this family, so it runs only on request, and `--nemesis all` leaves it out by
   * default.
   */
  readonly beyondPromises?: true
  /**
   * Says whether the family's faults stop, pause or slow a node, or skew its clock. By default they do none of these,
   * as with a partition.
   */
  readonly effects?: readonly FaultEffect[]
  /**
   * The start of the sentence in which a report describes one fault; the report adds the time. `{nodes}` stands for the nodes that
   * were hit, and `{was}` for "was" or "were". The default is "The fault 'TYPE' hit {nodes}".
   * @example '{nodes} {was} paused' // n1 and n2 were paused from 3.000 s to 5.000 s.
   */
  readonly sentence?: string
  /**
   * If set, only the start of a fault matters, as with a kill. A report then describes the fault with "at TIME" instead
   * of "from TIME to TIME".
   */
  readonly isInstant?: true
  /**
   * Set this if the fault makes a node unresponsive. Random faults of this type then prefer the leader, and last until another node leads.
   * Without the flag, a fault that happens to silence the leader also waits for that failover.
   */
  readonly awaitsFailover?: true
  /** If set, the history lists the targeted nodes, not those acted on. A bridge partition targets one node but cuts others' links. */
  readonly hitsChosen?: true
  /** If set, nothing of a fault remains to be undone, so a plan heals it as soon as it is confirmed. */
  readonly endsAtOnce?: true
  /** The family that a plan must have applied to a node before this one, as `backup` must precede `restore`. */
  readonly comesAfter?: string
  /** The valid values and the help of each parameter, such as `{ gapMs: { min: 0, max: 5_000, help: 'The time between kills.' } }`. */
  readonly parameters?: DeclaredParameters | OtherData
  /** Draws the parameters of one fault. It must use no source of randomness other than `random`. */
  plan(random: Random, target: Target): Fault
  /**
   * Draws the parameters of a fault under which a cluster can keep working, however long the fault lasts. Omit this
   * method if the ordinary `plan` draws only such faults.
   */
  planLasting?(random: Random, target: Target): Fault
  /**
   * Returns the default parameters for a fault in a user's plan, such as both directions for a partition. `given` holds
   * the parameters that the user wrote. Any parameter that is in neither is drawn at random by the method `plan`.
   */
  planDefaults?(given: Fault['parameters']): Fault['parameters']
  /**
   * Returns the steps that put the fault in force. They run in order while other faults wait, and must be idempotent.
   */
  apply(applied: AppliedFault): readonly FaultStep[]
  /**
   * Returns the measurements that confirm that the fault is in force, such as that a process is dead. At least one is
   * required, because an unmeasured fault does not count.
   */
  verify(applied: AppliedFault): readonly PortCheck[]
  /** Returns the steps that undo the fault. They must be harmless if the fault is not in force. */
  heal(applied: AppliedFault): readonly PortStep[]
}
