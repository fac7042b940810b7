/**
 * The contract of directed scenarios. A scenario has a script that forces one situation, and facts that show whether
 * the situation occurred and whether the guarantee held. A script is a generator function that yields commands and is
 * resumed with answers. It runs unchanged on containers and on the simulator. Write scripts with the steps of
 * script-steps.ts.
 */
import type { Fact } from '../core/fact.ts'
import type { Grudge } from '../core/faults/fault.ts'
import type { MessageRule } from '../core/faults/message-rule.ts'
import type { History } from '../core/history/history.ts'
import type { OpSchema } from '../core/history/op-schema.ts'
import type { NodeStatus, RaftEvidence } from '../core/raft/evidence.ts'
import type { LoggedWrite } from '../core/raft/log.ts'
import type { MessagePattern, TraceRecord } from '../core/raft/message.ts'
import type { ScriptNotes } from '../core/script-notes.ts'
import type { ClientRequest, Completion } from './client.ts'

/** A condition that a script waits for. It is polled until it holds or the deadline passes. */
export type Condition =
  /**
   * One of these nodes reports that it is the leader in a term above `termAbove`. The answer has its status as
   * `leader`.
   */
  | { readonly is: 'leader'; readonly among: readonly string[]; readonly termAbove: number }
  /**
   * Each pattern matches a trace record. The answer's `records` has the first match of each. This needs the port
   * `messages`.
   */
  | { readonly is: 'messages'; readonly all: readonly MessagePattern[] }
  /** Each of these nodes answers a client call that needs the cluster. */
  | { readonly is: 'ready'; readonly nodes: readonly string[] }
  /** These nodes are running and have all applied the same index, which is at least `indexAtLeast`. */
  | { readonly is: 'caught-up'; readonly nodes: readonly string[]; readonly indexAtLeast: number }

export type ScriptCommand =
  /** Sends an operation as a new process, without waiting for it. The answer's `operation` identifies it. */
  | {
      readonly do: 'begin'
      readonly node: string
      readonly request: ClientRequest
      readonly deadlineMs: number
    }
  /** Waits for the completion of an operation that `begin` sent. */
  | { readonly do: 'await'; readonly operation: number }
  /** Kills the servers as SIGKILL does, and verifies that they are dead. The answer has the time. */
  | { readonly do: 'kill'; readonly nodes: readonly string[] }
  /** Cuts the nodes' power, which loses an arbitrary part of their unsynced data. Only the simulator can do this. */
  | { readonly do: 'power'; readonly nodes: readonly string[] }
  /** Freezes the servers as SIGSTOP does, or resumes them. */
  | { readonly do: 'pause' | 'resume'; readonly nodes: readonly string[] }
  /** Makes the nodes' clocks run faster by `ratePpm` parts per million from now on. This needs the port `clock`. */
  | { readonly do: 'clock'; readonly nodes: readonly string[]; readonly ratePpm: number }
  /** Removes members from the cluster permanently. Their servers run until they stop by themselves. */
  | { readonly do: 'remove'; readonly nodes: readonly string[] }
  /** Restarts dead servers on their data. */
  | { readonly do: 'start'; readonly nodes: readonly string[] }
  /**
   * Replaces the previous cut with this grudge, and verifies that its packets are dropped. An empty grudge heals the
   * network.
   */
  | { readonly do: 'cut'; readonly grudge: Grudge }
  /** Replaces the rules for messages between nodes, for all links at once. An empty list lets every message pass. */
  | { readonly do: 'rules'; readonly rules: readonly MessageRule[] }
  | { readonly do: 'wait-for'; readonly condition: Condition; readonly deadlineMs: number }
  /** Asks the nodes for their leader, term and indexes. Nodes that do not answer are left out. */
  | { readonly do: 'status' }
  | { readonly do: 'sleep'; readonly ms: number }

export type ScriptAnswer = {
  /** The current time, in ns since the run's start. */
  readonly timeNs: number
  /** After `begin`, this is the index of the operation's invocation in the history. */
  readonly operation?: number
  /** After `await`, this is the outcome of the operation. */
  readonly completion?: Completion
  /** After `wait-for`, this is what met the condition. It is absent if the deadline passed first. */
  readonly met?: { readonly leader?: NodeStatus; readonly records?: readonly TraceRecord[] }
  /** After a `wait-for` that timed out, this describes the last state that was seen. */
  readonly seen?: string
  /** After `status`, this has the status of each node that answered. */
  readonly statuses?: readonly NodeStatus[]
  /**
   * After a command that injects a fault, this is the measurement that failed to confirm the fault. It is absent if the
   * fault is in force.
   */
  readonly impugned?: string
}

export type Script = Generator<ScriptCommand, void, ScriptAnswer>

export type ScriptContext = {
  /** The names of the nodes, in order: n1, n2, ... */
  readonly nodes: readonly string[]
  /** The name of the variant to run, which is one of the scenario's `forms`. */
  readonly form: string
  /**
   * Records the notes that the facts are later checked with. A script records them as it goes, so they survive if it
   * stops early.
   */
  readonly tell: NoteRecorder
}

export interface NoteRecorder {
  role(name: string, node: string): void
  number(name: string, value: number): void
  operation(name: string, index: number): void
  /** Records a named point in time. Moments with a sentence form the numbered sequence at the top of the report. */
  moment(name: string, timeNs: number, sentence?: string): void
}

/** The evidence that a scenario's facts may use. */
export type ScriptEvidence = {
  readonly history: History
  readonly raft: RaftEvidence
  /** Returns the write that the system logs for a client's request, or undefined if it logs none. */
  readonly logged: (request: ClientRequest) => LoggedWrite | undefined
}

/**
 * The parts of an attempt that differ if a scenario's clients work on something other than a register, such as a queue.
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
   * The means by which the script forces the situation: 'messages' uses rules for the system's own protocol, 'packets'
   * uses only cuts and kills, and 'clients' uses client operations.
   */
  readonly by: 'messages' | 'packets' | 'clients'
  /** A one-line description of this variant of the scenario. */
  readonly summary: string
  /** The settings that this variant of the scenario needs in addition to the user's. */
  readonly settings?: { readonly [name: string]: string }
}

export type DirectedScenario = {
  readonly name: string
  /** The guarantee in one sentence, with its source. */
  readonly summary: string
  readonly forms: readonly ScenarioForm[]
  /**
   * The systems that the scenario is specific to. By default it runs on every system that supports what the form needs.
   */
  readonly systems?: readonly string[]
  /** The issue in the system's own bug tracker that the scenario reproduces. */
  readonly upstream?: string
  /**
   * The workload whose object the clients work on, such as 'plain-register' for a client that returns plain values. The
   * facts then use only the clients' history, so the scenario runs on systems whose logs cannot be read.
   */
  readonly workload?: string
  /**
   * The object that the clients work on, if it is not a register. The facts then use only the clients' history, and
   * need no log.
   */
  readonly object?: ScriptObject
  /** The client functions that the script uses. */
  readonly functions: readonly string[]
  /** The shapes of the script's functions that the register workload does not define. */
  readonly schema?: OpSchema
  script(context: ScriptContext): Script
  /**
   * Checks the facts of an attempt. It is called only if the script ran to its end, with the script's notes and the
   * form that ran.
   */
  facts(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly Fact[]
}

/**
 * A script or one of its steps throws this if it could not force the situation. The attempt is then reported as not
 * reached.
 */
export class NotReached extends Error {}
