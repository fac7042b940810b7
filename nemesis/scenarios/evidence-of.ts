/**
 * What the checks of a directed scenario are about: the log entry of the script's write, and which node had which role,
 * such as leader.
 */
import { operationOf } from '../../checkers/raft/facts/client-facts.ts'
import type { ScriptEvidence } from '../../harness/contracts/script.ts'
import type { Fact } from '../../harness/core/fact.ts'
import type { RaftEvidence } from '../../harness/core/raft/evidence.ts'
import type { LoggedWrite } from '../../harness/core/raft/log.ts'
import type { EntryId } from '../../harness/core/raft/message.ts'
import type { ScriptNotes } from '../../harness/core/script-notes.ts'

export type TestedEntry = {
  /** The term and index of the entry, which the script noted as `T` and `i`. */
  readonly id: EntryId
  /** The client's write as it appears in the log. */
  readonly write: LoggedWrite | undefined
  readonly nodes: readonly string[]
  /**
   * Returns the node that the script noted under a label such as L for the leader. If there is none, the result is the
   * label itself, which matches no node's log.
   */
  role(name: string): string
  number(name: string): number
}

export function subjectOf(notes: ScriptNotes, { history, raft, logged }: ScriptEvidence): TestedEntry {
  const number = (name: string) => notes.numbers[name] ?? 0
  const invocation = operationOf(notes, history, 'write')?.invocation
  const { f = '', key = '', value = null } = invocation ?? {}
  return {
    id: { term: number('T'), index: number('i') },
    write: invocation === undefined ? undefined : logged({ f, key, value }),
    nodes: raft.members.map(({ node }) => node),
    role: (name) => notes.roles[name] ?? name,
    number,
  }
}

/** Returns a log as the script copied it under the name `copy`, or as it was at the end. */
export function logIn({ logOf }: ScriptEvidence, log: string, copy?: string): RaftEvidence {
  return logOf?.(log, copy) ?? { members: [], atRest: false }
}

/**
 * Returns `facts`, the assertions about a broker's log files, or none if the run was stored by an older ordeal that did not read
 * those files. Such a run has neither logs nor the tested entry's index, and is judged by its other assertions.
 */
export function ofFiles(
  { numbers }: ScriptNotes,
  { members }: RaftEvidence,
  ...facts: readonly Fact[]
): readonly Fact[] {
  return numbers['i'] === undefined && members.length === 0 ? [] : facts
}

export function momentOf(notes: ScriptNotes, name: string): number | undefined {
  return notes.moments.find((moment) => moment.name === name)?.timeNs
}
