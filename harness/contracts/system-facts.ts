/**
 * What every system says of itself, whatever it runs on: its functions and settings, what it promises and what its errors mean.
 */
import type { ElectionFacts } from '../core/election.ts'
import type { IsolationName } from '../core/isolation.ts'
import type { Roles } from '../core/roles.ts'
import type { OptionTable, Settings } from './options.ts'

/** One row of promises.ts: what holds under which settings and faults, and where that is written. */
export type PromiseRow = {
  readonly guarantee: string
  /** Settings under which it holds, such as 'reads=linearizable'; empty: under all. */
  readonly settings: readonly string[]
  /** Faults it holds under; empty: the source speaks of none, so the row says nothing about them. */
  readonly faults: readonly string[]
  readonly promised: 'promised' | 'not promised' | 'unspecified'
  /** Where that is written. */
  readonly citation: string
}

/** One row of outcomes.ts: which error means which completion, and why that is safe. */
export type OutcomeRow = {
  readonly error: string
  readonly completion: 'ok' | 'fail' | 'info'
  readonly source: string
}

/** What a run puts together, every name in it legal. */
export type Combination = {
  /** Absent: an image of the user's, or a simulated system. */
  readonly version?: string | undefined
  /** The second version of a run with upgrades. */
  readonly upgradeTo?: string | undefined
  /** How many nodes; absent: not known yet. */
  readonly nodes?: number
  readonly settings: Settings
  /** That the workload or script asks for. */
  readonly functions: readonly string[]
}

/** Why it cannot be run all the same, and what to do instead. */
export type Refusal = { readonly message: string; readonly hint: string }

export type SystemFacts = {
  readonly name: string
  readonly summary: string
  /** Functions the client carries out, by name; a workload runs here if it needs no others. */
  readonly functions: readonly string[]
  /** Nobody said what its client can do: it is asked for whatever a workload needs, beyond `functions`. */
  readonly acceptsAnyFunction?: true
  /** Another name for `acceptsAnyFunction`. */
  readonly doesWhatIsAsked?: true
  /** The client answers with the values of an ordinary client, without revisions; see docs/reference/plain-objects.md. */
  readonly plainValues?: true
  readonly options: OptionTable
  readonly promises: readonly PromiseRow[]
  readonly outcomes: readonly OutcomeRow[]
  /** Fewest and most nodes, both included. */
  readonly nodes: { readonly min: number; readonly max: number }
  /** Its own defaults for `ordeal run`. */
  readonly usual?: {
    readonly workload?: string
    readonly nemesis?: string
    readonly nodes?: number
    readonly settings?: (nodes: number) => Settings
  }
  /** Whether this node is a replica that refuses writes. Transactional workloads only read there. */
  readonly onlyReads?: (node: string) => boolean
  /** Whether reads with these settings may miss acknowledged writes. With reads=serializable they always may. */
  readonly readsMayBeOld?: (settings: Settings) => boolean
  /** Whether a binding may be confirmed before every node routes by it; absent: it may not. */
  readonly bindingsMayLag?: (run: Pick<Combination, 'version' | 'settings'>) => boolean
  /** The level that the system documents for its transactions with these settings. Absent: serializable. */
  readonly isolation?: (settings: Settings) => IsolationName
  /** What its election promises with these settings, for the workload `leadership`. Absent: USUAL_ELECTION. */
  readonly election?: (settings: Settings) => ElectionFacts
  /** Of each node, where they differ: the system has as many nodes as this has entries. */
  readonly roles?: Roles
  /** Asked before anything is started; absent: all that is legal by itself fits together. */
  readonly refuses?: (combination: Combination) => Refusal | undefined
}
