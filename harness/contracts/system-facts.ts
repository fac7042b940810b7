/**
 * The facts that every system declares, whether real or simulated: its functions, its settings, its guarantees and the
 * meaning of its errors.
 */

import type { ElectionFacts } from '../core/election.ts'
import type { IsolationName } from '../core/isolation.ts'
import type { LogRules } from '../core/log-pattern.ts'
import type { Moments } from '../core/plan/aimed.ts'
import type { PromiseRow, RecordRemovals, UnsafeStep } from '../core/results/declared.ts'
import type { Roles } from '../core/roles.ts'
import type { ObjectKind } from '../core/topology.ts'
import type { Variations } from '../core/variations.ts'
import type { Configurable } from './configurable.ts'
import type { KnownBug } from './known-bug.ts'
import type { OptionTable, Settings } from './options.ts'

export type { PromiseRow }

/**
 * One row of a system's outcomes.ts: the completion that an error maps to, and the source that shows this mapping to be
 * safe.
 */
export type OutcomeRow = {
  readonly error: string
  readonly completion: 'ok' | 'fail' | 'info'
  readonly source: string
}

/** The version, settings and functions that a run combines. Each of them is already known to be valid by itself. */
export type Combination = {
  /** The version of the system. It is absent for a user's image and for a simulated system. */
  readonly version?: string | undefined
  /** The version to which a run with rolling upgrades upgrades the nodes. */
  readonly upgradeTo?: string | undefined
  /** The number of nodes. It is absent if it is not known yet. */
  readonly nodes?: number
  /** The user's own containers. Unless they come from a compose file, they may be only a part of their cluster. */
  readonly attached?:
    | { readonly containers?: readonly string[] | undefined; readonly compose?: string | undefined }
    | undefined
  readonly settings: Settings
  /** The client functions that the workload or script uses. */
  readonly functions: readonly string[]
}

/** Explains why a combination of options cannot run, and what to do instead. */
export type Refusal = { readonly message: string; readonly hint: string }

export type SystemFacts = {
  readonly name: string
  readonly summary: string
  /** The names of the functions that the client implements. A workload runs on this system if it needs no others. */
  readonly functions: readonly string[]
  /**
   * If set, the system counts as supporting every operation that a workload requires, such as read or cas, even if
   * `functions` does not list it. This is for a user's system whose definition does not say which operations its client
   * implements.
   */
  readonly acceptsAnyFunction?: true
  /** An alias of `acceptsAnyFunction`: the client is assumed to implement every operation that a workload requires. */
  readonly doesWhatIsAsked?: true
  /**
   * The client returns plain values, without revisions, as an ordinary client does. See
   * docs/reference/checking-a-client.md.
   */
  readonly plainValues?: true
  /** The client is a program, given by `--client` or `commandClient()`. See docs/reference/checking-a-client.md. */
  readonly hasClientProgram?: true
  /** The client connects only to its own node, and follows no redirect or advertised address. That is true of `httpClient()`. */
  readonly callsOnlyItsNode?: true
  /** The client has the functions of these models, but with another meaning, as if its `add` adds to a set and not to a counter. */
  readonly lacksModels?: readonly string[]
  readonly options: OptionTable
  /** Describes how the system takes settings and configuration files in the vendor's own format, if it does. */
  readonly configuration?: Configurable
  readonly promises: readonly PromiseRow[]
  /** A report says so if a plan has taken one of these steps. */
  readonly unsafeSteps?: readonly UnsafeStep[]
  readonly outcomes: readonly OutcomeRow[]
  /** The known bugs of the system's releases. A run warns of those that it may hit on its version. */
  readonly knownBugs?: readonly KnownBug[]
  /** The smallest and the largest supported number of nodes. */
  readonly nodes: { readonly min: number; readonly max: number }
  /** The system's own defaults for `ordeal run`. */
  readonly usual?: {
    readonly workload?: string
    readonly nemesis?: string
    readonly nodes?: number
    readonly settings?: (nodes: number, chosen?: readonly string[]) => Settings
  }
  /** The length of each random fault, unless `--fault-time` gives one. By default a fault on the leader lasts until another node leads. */
  readonly faultMs?: number
  /** The time between two random faults, unless `--quiet-time` gives one. By default the next fault waits until the system works. */
  readonly quietMs?: number
  /** Returns whether another node takes over from a leader that is out. By default that is so in a cluster of three or more. */
  readonly failsOver?: (run: { readonly settings: Settings; readonly nodes: number }) => boolean
  /** Returns the system-specific events at which faults can be aimed. Node starts and new leaders are available for every system. */
  readonly moments?: (settings: Settings) => Moments
  /** What `ordeal explore` may vary on a real cluster, and which events it looks for. */
  readonly explore?: Variations
  /** If set, the client chooses the node that it calls. Ordeal cannot know which one answered, so the ops of clients have no `node`. */
  readonly followsLeader?: true
  /** If set, the client of a real system answers the request `status` with its node's term and role. */
  readonly reportsStatus?: true
  /** If set, a server may exit on purpose when it was paused, or a partition cuts one of its links. Ordeal excuses that, and starts it after the heal. */
  readonly exitsWhenCutOff?: true
  /** The lines of the servers' logs that fail a run, and the crashes to ignore. */
  readonly logs?: LogRules
  /** Returns whether a crash of this process, with these functions on its stack, is in code that ordeal calls only to observe or manage the cluster. */
  readonly isCrashOfObservation?: (process: string | undefined, frames: readonly string[]) => boolean
  /** Matches the errors with which a part of a server stops on purpose, just after another part has logged an error of the disk. */
  readonly givesUpWith?: RegExp
  /** Returns whether this node is a replica that refuses writes. Transactional workloads only read from such a node. */
  readonly onlyReads?: (node: string) => boolean
  /**
   * Returns whether reads may miss acknowledged writes under these settings. With reads=serializable they always may.
   */
  readonly readsMayBeOld?: (settings: Settings) => boolean
  /** Says how these settings let an acknowledged record disappear, so that it is not called lost. */
  readonly removals?: (settings: Settings) => RecordRemovals | undefined
  /** The system's word for a log of records, such as 'topic'. Reports use it in their example. */
  readonly logNoun?: string
  /** The kinds of object that the workload `topology` makes. The first must have a leader, if faults are to find one. */
  readonly objectKinds?: readonly ObjectKind[]
  /** If set, one log orders all writes and compare-and-sets, even refused ones, and all keys share its counter of revisions. */
  readonly hasOneLog?: true
  /** Returns whether the broker may confirm a queue binding before every node routes by it. The default is false. */
  readonly bindingsMayLag?: (run: Pick<Combination, 'version' | 'settings'>) => boolean
  /** Returns the isolation level that the system documents for these settings. The default is serializable. */
  readonly isolation?: (settings: Settings) => IsolationName
  /**
   * Returns the guarantees of the system's leader election, for the workload `leadership`. The default is
   * USUAL_ELECTION.
   */
  readonly election?: (settings: Settings) => ElectionFacts
  /**
   * The role of each node, such as 'store' or 'worker', if the nodes differ. The cluster then has exactly one node for
   * each entry.
   */
  readonly roles?: Roles
  /**
   * Returns a refusal if the options cannot be combined. It is called before anything starts. By default all valid
   * options can be combined.
   */
  readonly refuses?: (combination: Combination) => Refusal | undefined
}
