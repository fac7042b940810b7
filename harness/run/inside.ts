/** Reads the evidence from inside the nodes out of a run's folder, as facts for the checkers. */

import type { RunFacts } from '../contracts/checker.ts'
import { nodeNames } from '../core/node-names.ts'
import type { Scenario } from '../core/scenario.ts'
import { type EvidenceReader, readEvidence } from './evidence.ts'

/** Returns no facts if ordeal cannot read the system's logs, or if the run left no evidence. */
export function insideFacts(
  directory: string,
  { nodes }: Pick<Scenario, 'nodes'>,
  reader: EvidenceReader | undefined,
): Pick<RunFacts, 'inside'> {
  if (reader === undefined) return {}
  const names = nodeNames(nodes)
  const raft = readEvidence(directory, names, reader)
  return raft === undefined ? {} : { inside: { raft, logged: (request) => reader.logged(request) } }
}
