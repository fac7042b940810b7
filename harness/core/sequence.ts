/**
 * The types of a report's numbered, step-by-step account of a scripted scenario. The scenario supplies each step's sentence and
 * the assertions that support it. The logs and client responses shown beside a step come only from what the run recorded.
 */
import type { FactStatus } from './fact.ts'
import type { EntryId } from './raft/message.ts'

/** The Raft guarantee, and the case of it, that a scenario tests. It decides the heading in the report. */
export type GuaranteeCase =
  | 'survives'
  | 'rolled-back'
  | 'committed-later'
  | 'figure-8-overwritten'
  | 'figure-8-committed'

/** Log entries have no timestamps, so a step of the report names the point up to which a node's log is shown. */
export type LogPoint =
  /** The log as it was just after the node stored this entry. */
  | { readonly stored: EntryId }
  /** The log as it was just after the node stored its first entry from a term higher than this one. */
  | { readonly storedAfterTerm: number }
  /** The log as it was just after the node first stored a commit index of at least this value. */
  | { readonly committed: number }
  /** The log as it was just before the node first stored anything from a term higher than this one. */
  | { readonly endOfTerm: number }
  /** The log as it was when the script took the copy with this name. */
  | { readonly copy: string }
  | 'end'

export type NodeBadge = 'leads' | 'crashed' | 'cut off' | 'candidate' | 'paused'

export type SequenceStep = {
  /** What happens in this step. If a check named in `facts` did not pass, the report presents the sentence only as an expectation. */
  readonly sentence: string
  /** The names of the scenario's assertions that support this sentence of the report. If the run has none of those named, the step is not proved. */
  readonly facts?: readonly string[]
  /** The script's names for the operations whose results this step of the report shows. A name that ends in '-' matches as a prefix. */
  readonly operations?: readonly string[]
  /** The nodes whose label in the report, such as 'crashed', changes in this step. `null` removes the label. */
  readonly states?: { readonly [node: string]: NodeBadge | null }
  /** For each node whose log changes in this step of the report, how far the log is shown. The other logs stay the same. */
  readonly logs?: { readonly [node: string]: LogPoint }
  /** The node whose reply to a client implies that the entry under test is committed. Shown only if this report step's checks passed. */
  readonly committedAt?: string
}

export type StepEntry = EntryId & { readonly what: string }

/**
 * Whether a node has the tested write. 'found' and 'not found' come from searching its files. 'holds' and 'lacks' are deduced from the
 * partitions and the replies to clients. 'dropped' means that it had the write, but reads no longer return it while it leads.
 */
export type Holding = 'found' | 'not found' | 'holds' | 'lacks' | 'dropped'

export type NodeLogView = {
  readonly node: string
  readonly state?: NodeBadge
  /** The highest index that is known to be committed at this node, or 0. */
  readonly commit: number
  /** The node's log entries at the indexes that the report shows, or absent if its files lack the log of that moment. */
  readonly entries?: readonly StepEntry[]
  /** The entries that an earlier step showed at this node, and that it no longer has. */
  readonly overwritten: readonly StepEntry[]
  /** If the report shows no logs, this says whether the node holds the script's write. It is absent if unknown. */
  readonly write?: Holding
}

/** The answer that a client got. `op` is the index in the history of the first operation that got this answer. */
export type ClientAnswer = { readonly sentence: string; readonly op: number }

export type RecordedStep = {
  readonly sentence: string
  /** A step of the report is refuted if any claim behind it is, and proved if all are proved and no other doubt remains. */
  readonly status: FactStatus
  /** Why this step of the report is uncertain, although no check listed in `facts` failed or is unknown. */
  readonly doubt?: string
  readonly facts: readonly string[]
  readonly answers: readonly ClientAnswer[]
  readonly logs: readonly NodeLogView[]
  /** The groups of nodes that can reach each other. Only the accounts of black-box scenarios, which show no logs, have them. */
  readonly links?: readonly (readonly string[])[]
}

export type Sequence = {
  /** The log indexes that the steps show, in ascending order. A black-box scenario has none. */
  readonly indexes: readonly number[]
  readonly steps: readonly RecordedStep[]
}
