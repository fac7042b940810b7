/** The type of the fault families that ordeal ships. */
import type { FaultFamily } from '../../harness/contracts/nemesis.ts'

/**
 * Systems promise their guarantees under whole groups of families (systems/fault-groups.ts), so a new family of a group is covered
 * by these promises at once.
 * - `crash`: nodes die or freeze, and their disks keep everything.
 * - `partition`: links between nodes are cut.
 * - `bad-links`: links between nodes are slow or lossy, which TCP survives.
 * - `clients`: the connections between clients and nodes fail.
 * - `slow-node`: nodes are short of a resource, but work correctly.
 * - `wall-clock`: the wall clocks of nodes are wrong.
 * - `none`: a system that tolerates the family must name it in its promises.ts.
 */
export type FaultGroup = 'crash' | 'partition' | 'bad-links' | 'clients' | 'slow-node' | 'wall-clock' | 'none'

/** A family that only a plan or a directed scenario can name. It is not in the registry, so no random schedule draws it. */
export type PlanFamily = Omit<BuiltInFamily, 'group'> & {
  /** The fault acts on the call that its step's trigger holds, so the interpreter gives it the number of that trap. */
  readonly failsHeldCall?: true
  /** The fault also starts a server that an earlier step has stopped, so it ends that step's fault on its nodes. */
  readonly takesOver?: true
}

export type BuiltInFamily = FaultFamily & {
  readonly group: FaultGroup
  /** The fault is a procedure that waits for the servers, such as an upgrade, so it takes seconds however short it is planned. */
  readonly isProcedure?: true
  /** On containers, these replace the fault type's `plan` and `planDefaults`, which pick random and default parameters (real-files.ts). */
  readonly onRealFiles?: Pick<FaultFamily, 'plan' | 'planDefaults'>
  /** Why the simulator cannot inject these faults although it has all that `needs` lists, such as 'simulated disks have no size'. */
  readonly whyNotSimulated?: string
}
