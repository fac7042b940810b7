/**
 * The contract of directed scenarios. A scenario has a script that forces one situation, and may have facts that show
 * whether the situation occurred and whether the guarantee held. A script is a generator function that yields commands
 * and is resumed with answers. It runs unchanged on containers and on the simulator. Write scripts with the verbs of
 * plans (plan.ts) and the steps of script-steps.ts.
 */

import type { Fact } from '../core/fact.ts'
import type { Grudge } from '../core/faults/fault.ts'
import type { MessageRule } from '../core/faults/message-rule.ts'
import type { FoundValue } from '../core/found-value.ts'
import type { History } from '../core/history/history.ts'
import type { OpSchema } from '../core/history/op-schema.ts'
import type { StepCommand, StepOutcome } from '../core/plan/step.ts'
import type { MemberLog, NodeStatus, RaftEvidence } from '../core/raft/evidence.ts'
import type { LoggedWrite } from '../core/raft/log.ts'
import type { MessagePattern, TraceRecord } from '../core/raft/message.ts'
import type { TermSpan } from '../core/raft/terms.ts'
import type { Retrying } from '../core/results/script-record.ts'
import type { Scene, ScriptNotes } from '../core/script-notes.ts'
import type { GuaranteeCase, SequenceStep } from '../core/sequence.ts'
import type { ClientRequest, Completion } from './client.ts'
import type { FaultFamily } from './nemesis.ts'
import type { Verbs } from './plan-verbs.ts'

/** A condition that a script waits for. It is polled until it holds or the deadline passes. */
export type Condition =
  /**
   * Holds when one of these nodes reports that it is the leader in a term above `termAbove`. The script gets that
   * node's status as `met.leader`.
   */
  | { readonly is: 'leader'; readonly among: readonly string[]; readonly termAbove: number }
  /**
   * Holds when each pattern matches a recorded message between nodes. The script gets the first match of each as
   * `met.records`. This needs a runtime that can decode the messages.
   */
  | { readonly is: 'messages'; readonly all: readonly MessagePattern[] }
  /** Each of these nodes answers a client call that needs the cluster. */
  | { readonly is: 'ready'; readonly nodes: readonly string[] }
  /** These nodes are running and have all applied the same index, which is at least `indexAtLeast`. */
  | { readonly is: 'caught-up'; readonly nodes: readonly string[]; readonly indexAtLeast: number }

/** An operation with this client name uses any idle client of its node. That saves starting a program for each operation. */
export const ANY_CLIENT = 'any idle client'

export type ScriptCall = {
  readonly node: string
  readonly request: ClientRequest
  readonly deadlineMs: number
  /** In containers, the operations at one node that have the same name here share a client and its connection. */
  readonly client?: string
  /** An operation type to try, while the history records `request.f`. The client may not support it, so a throw counts as info. */
  readonly probes?: string
}

export type ScriptCommand =
  /** Executes one plan step. Calls such as `t.kill(...)` in a script yield this command. */
  | StepCommand
  /**
   * Sends a client operation under a new process id, without waiting for it. The script gets back the index of the
   * invocation as `operation`.
   */
  | ({ readonly do: 'begin' } & ScriptCall)
  /** Waits for the completion of an operation that `begin` sent. */
  | { readonly do: 'await'; readonly operation: number }
  /** Gets the completion of an operation if it has ended, and does not wait. */
  | { readonly do: 'peek'; readonly operation: number }
  /**
   * Kills the servers as SIGKILL does, and verifies that they are dead. The script gets back the time of that
   * confirmation.
   */
  | { readonly do: 'kill'; readonly nodes: readonly string[] }
  /** Cuts the nodes' power, which loses unsynced data. On containers, the scenario's `uses` must name `power`. */
  | { readonly do: 'power'; readonly nodes: readonly string[] }
  /** Freezes the servers as SIGSTOP does, or resumes them. */
  | { readonly do: 'pause' | 'resume'; readonly nodes: readonly string[] }
  /**
   * Makes the nodes' monotonic clocks run faster by `ratePpm` parts per million from now on, or slower if it is
   * negative. This needs a runtime that can change clock rates.
   */
  | { readonly do: 'clock'; readonly nodes: readonly string[]; readonly ratePpm: number }
  /** Removes members from the cluster permanently. Their servers run until they stop by themselves. */
  | { readonly do: 'remove'; readonly nodes: readonly string[] }
  /** Restarts dead servers on their data. */
  | { readonly do: 'start'; readonly nodes: readonly string[] }
  /**
   * Replaces the current partition with this grudge, and verifies that packets are dropped. An empty grudge heals the
   * network. The client operations in `calls` start as soon as the links are cut, before that verification.
   */
  | { readonly do: 'cut'; readonly grudge: Grudge; readonly calls?: readonly ScriptCall[] }
  /**
   * Replaces the previous delay of packets. `links` maps each receiver to its senders, and an empty map ends the delay.
   * If the script only uses it to widen a race, `mayEndEarly` lets ordeal remove it during an outage of real servers.
   */
  | { readonly do: 'delay'; readonly links: Grudge; readonly ms: number; readonly mayEndEarly?: boolean }
  /** Asks once for the leader, and does not wait for one. */
  | { readonly do: 'leader' }
  /** Asks how long a form from outside should wait for the store. */
  | { readonly do: 'patience' }
  /** Searches the files of `nodes`, or else of all nodes, for these values. */
  | { readonly do: 'find'; readonly values: readonly FoundValue['value'][]; readonly nodes?: readonly string[] }
  /** Replaces the rules for messages between nodes, for all links at once. An empty list lets every message pass. */
  | { readonly do: 'rules'; readonly rules: readonly MessageRule[] }
  | { readonly do: 'wait-for'; readonly condition: Condition; readonly deadlineMs: number }
  /** Asks the nodes for their leader, term and indexes. Nodes that do not answer are left out. */
  | { readonly do: 'status' }
  /**
   * Copies the log files of these nodes, which may be running, and reads one log from them. The copy is kept as evidence
   * under `name`, in place of an earlier copy of that name. This needs containers and a system whose logs can be read.
   */
  | { readonly do: 'copy-logs'; readonly name: string; readonly log: string; readonly nodes: readonly string[] }
  | { readonly do: 'sleep'; readonly ms: number }

export type ScriptAnswer = {
  /** The current time, in ns since the run's start. */
  readonly timeNs: number
  /** The index in the history of the invocation that a `begin` command sent. */
  readonly operation?: number
  /** After the command `cut`, the history indexes of the client operations (`calls`) sent as soon as the network was cut. */
  readonly operations?: readonly number[]
  /** In the answer to the command `leader`, the leader if one is known. With `isInferred`, it is only ordeal's guess. */
  readonly leader?: string
  readonly isInferred?: boolean
  /** After `patience`, how long to poll with reads alone before writes are tried, and how long to wait for a commit at most. */
  readonly readMs?: number
  readonly commitMs?: number
  /** After `patience` on real servers, a key that has a value, and whether a wait should begin with writes instead of reads. */
  readonly writtenKey?: string | undefined
  readonly writesFirst?: boolean
  /** In the answer to the command `find`, where the nodes' files hold the values. If the search failed, `seen` says why. */
  readonly found?: readonly FoundValue[]
  /** In the answer to the command `step`, this has the nodes that the step hit or chose. */
  readonly outcome?: StepOutcome
  /** After `await`, this is the outcome of the operation. */
  readonly completion?: Completion
  /**
   * The result of a `wait-for` command whose condition held, with the leader or the messages that it waited for. It is
   * absent if the deadline passed first.
   */
  readonly met?: { readonly leader?: NodeStatus; readonly records?: readonly TraceRecord[] }
  /** After a `wait-for` that timed out, this describes the last state that was seen. */
  readonly seen?: string
  /** After `status`, this has the status of each node that answered. */
  readonly statuses?: readonly NodeStatus[]
  /** After `status` on a system with `reportsStatus`, this has the terms and roles that its nodes have reported so far. */
  readonly terms?: readonly TermSpan[]
  /** In the answer to the command `copy-logs`, the log of each node. It is absent if the runtime cannot copy logs. */
  readonly logs?: readonly MemberLog[]
  /**
   * After a command that injects a fault, this is the measurement that failed to confirm the fault. It is absent if the
   * fault is in force.
   */
  readonly impugned?: string
}

export type Script = Generator<ScriptCommand, void, ScriptAnswer>

export type ClusterAbilities = {
  /** The nodes that clients call, without others such as a dashboard in a compose file. */
  readonly members: readonly string[]
  /** The functions of the client. They are absent if the system does not declare them. */
  readonly functions?: readonly string[]
  readonly canDelay: boolean
  readonly reportsStatus?: true
  /** This is set if the user has declared that reads may be stale. */
  readonly hasWeakReads?: true
  /** The shortest election timeout, if an earlier form has measured it. */
  readonly electionMs?: number
}

export type ScriptContext = {
  readonly cluster?: ClusterAbilities
  /** The names of the nodes, in order: n1, n2, ... */
  readonly nodes: readonly string[]
  /** The name of the variant to run, which is one of the scenario's `forms`. */
  readonly form: string
  /**
   * Records nodes, terms, indexes, operations and times by name, for checking the scenario's facts afterwards. A script
   * records them as it goes, so they survive if it stops early.
   */
  readonly tell: NoteRecorder
  /** The fault API, as in `yield* t.isolate('leader')`. If a call fails or is late, the attempt ends with the outcome 'not reached'. */
  readonly t: Verbs
}

export interface NoteRecorder {
  role(name: string, node: string): void
  number(name: string, value: number): void
  operation(name: string, index: number): void
  /**
   * Records a named point in time. If `sentence` is given, it appears in the numbered list of events at the top of the
   * report. If `scene` is given, the report also draws that state of the cluster.
   */
  moment(name: string, timeNs: number, sentence?: string, scene?: Scene): void
}

/** The evidence that a scenario's facts may use. */
export type ScriptEvidence = {
  readonly history: History
  /** The members' final Raft logs. If each topic or queue has its own log, `ScenarioForm.log` selects which one this is. */
  readonly raft: RaftEvidence
  /**
   * Returns the named log as it was at the end or, with `copy`, as it was when the script took the copy of that name.
   * The function is absent if no log files were copied.
   */
  readonly logOf?: (log: string, copy?: string) => RaftEvidence
  /** Returns the write that the system logs for a client's request, or undefined if it logs none. */
  readonly logged: (request: ClientRequest) => LoggedWrite | undefined
}

/**
 * The checkers, the readiness probe and the final reads of a scenario whose clients work on something other than a
 * register, such as a queue.
 */
export type ScriptObject = {
  /** The names of the checkers that check the clients' history. */
  readonly checkers: readonly string[]
  /** A node counts as ready when it answers this request with ok. */
  readonly ready: ClientRequest
  /** The script that ends an attempt, after all faults are healed. It reads what every node holds. */
  closing(context: Pick<ScriptContext, 'nodes' | 'tell'>): Script
}

export type ScenarioForm = {
  readonly name: string
  readonly nodes: number
  /**
   * How the script controls the cluster: 'messages' intercepts the system's own protocol, 'packets' uses only
   * partitions and kills, and 'clients' uses client operations. 'outside' treats the system as a black box with a
   * client. Such a script runs on `nodes` or more nodes, and only the leader needs to serve clients.
   */
  readonly by: 'messages' | 'packets' | 'clients' | 'outside'
  /** A one-line description of this variant of the scenario. */
  readonly summary: string
  /** The settings that this variant of the scenario needs in addition to the user's. */
  readonly settings?: { readonly [name: string]: string }
  /** The log that the scenario checks, on a system that has one for each topic or queue. */
  readonly log?: string
  /** If set, the script must send requests to a deposed leader, which a client that follows the leader would never do. */
  readonly asksFormerLeader?: true
  /** If set, the script needs exactly `nodes` nodes, although it works from outside. */
  readonly hasFixedSize?: true
  /** Set this if a correct system may never reach the situation. Unless the user names the form, a miss is then listed as not tested. */
  readonly isOptional?: true
  /**
   * Set this if the script must react faster than a busy machine allows. On real servers, no other job then runs beside it. Only
   * an optional form of `ordeal guarantees` first gets one try beside the others.
   */
  readonly runsAlone?: true
  /** On real servers, the forms with a rank begin before the others, and the lowest rank begins first. */
  readonly rank?: number
  /** The fault families that only this variant of the scenario needs, in addition to the scenario's own `uses`. */
  readonly uses?: DirectedScenario['uses']
}

export type DirectedScenario = {
  readonly name: string
  /** The guarantee in one sentence, with its source. */
  readonly summary: string
  readonly forms: readonly ScenarioForm[]
  /**
   * The systems that the scenario is specific to. By default it runs on every system that supports what the chosen
   * variant needs.
   */
  readonly systems?: readonly string[]
  /** The issue in the system's own bug tracker that the scenario reproduces. */
  readonly upstream?: string
  /**
   * The workload whose operations the script uses, such as 'register', which works whether or not the client returns
   * revision numbers. If it is set, the scenario is judged from the clients' history alone, so it runs on systems whose
   * logs cannot be read.
   */
  readonly workload?: string
  /**
   * Set this if the clients work on something other than a register, such as a queue. The scenario is then judged from
   * the clients' history alone, and needs no Raft log.
   */
  readonly object?: ScriptObject
  /**
   * A workload that runs in the background for as long as the script does. Its checkers then judge the whole history,
   * after its final reads. `rate` counts operations per second, and `concurrency` counts clients.
   */
  readonly load?: string | { readonly workload: string; readonly rate?: number; readonly concurrency?: number }
  /**
   * The user's own fault families, and the names of built-in ones that the cluster must prepare before it starts. In
   * containers, the families that change a clock need that.
   */
  readonly uses?: readonly (string | FaultFamily)[]
  /** The client functions that the script itself calls. */
  readonly functions: readonly string[]
  /**
   * The argument and result schemas of the client functions that the script calls beyond those of the register
   * workload.
   */
  readonly schema?: OpSchema
  script(context: ScriptContext): Script
  /**
   * Returns assertions on whether the script forced the intended situation and whether the guarantee held. It is called
   * only if the script ran to its end. `form` names the variant of the scenario that ran. If no assertion is about the
   * situation, it counts as reached provided that the attempt tested anything at all. If none is about the guarantee,
   * the checkers decide whether it held.
   */
  facts?(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly Fact[]
  /** The Raft guarantee that the scenario tests, which decides its heading in the report of `ordeal guarantees`. */
  readonly guarantee?: GuaranteeCase
  /**
   * Describes what happened in at most 24 steps, which the report shows one at a time. It is called only if `facts`
   * was evaluated. The script must have recorded the term and index of the log entry under test as `T` and `i`.
   */
  sequence?(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly SequenceStep[]
}

/**
 * A script or one of its steps throws this if it could not force the situation. The attempt is then reported as not
 * reached.
 */
export class NotReached extends Error {
  readonly retrying: Retrying

  constructor(message?: string, retrying: Retrying = {}) {
    super(message)
    this.retrying = retrying
  }
}
