/** The steps that the reports of several scenarios share in their step-by-step accounts. */
import type { ScriptEvidence } from '../../harness/contracts/script.ts'
import { idText } from '../../harness/core/raft/message.ts'
import type { ScriptNotes } from '../../harness/core/script-notes.ts'
import type { LogPoint, NodeBadge, SequenceStep } from '../../harness/core/sequence.ts'
import { subjectOf, type TestedEntry } from './evidence-of.ts'

export type Cast = TestedEntry & {
  /** The Raft log entry under test, by term and index, such as 'the entry (2, 17)'. */
  readonly entry: string
  /** `L` is the node that led at the start, and `W` is the one that led later in the scenario. */
  readonly L: string
  readonly W: string
}

export function castOf(notes: ScriptNotes, evidence: ScriptEvidence): Cast {
  const subject = subjectOf(notes, evidence)
  return { ...subject, entry: `the entry ${idText(subject.id)}`, L: subject.role('L'), W: subject.role('W') }
}

/** Returns an object that maps each of the nodes to the same value. */
export function each<Value>(nodes: readonly string[], value: Value): { readonly [node: string]: Value } {
  return Object.fromEntries(nodes.map((node) => [node, value]))
}

/** Builds the report's first step. It also shows the write made during set-up, because later reads return that value. */
export function begins(sentence: string, states: { readonly [node: string]: NodeBadge }): SequenceStep {
  return { sentence: `An earlier write has succeeded. ${sentence}`, operations: ['before'], states }
}

export function crashes(node: string, more: Partial<SequenceStep> = {}): SequenceStep {
  return { sentence: `${node} crashes.`, states: { [node]: 'crashed' }, ...more }
}

/** The last step shows the logs after the healing, when every node runs again. */
export function inTheEnd({ nodes }: Cast, sentence: string, facts: readonly string[]): SequenceStep {
  return { sentence, facts, operations: ['final-'], states: each(nodes, null), logs: each<LogPoint>(nodes, 'end') }
}
