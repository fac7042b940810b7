/** From the files of a play to its record. The same code after a play and for stored folders. */

import { join } from 'node:path'
import type { DirectedScenario, ScriptEvidence } from '../../contracts/script.ts'
import type { History } from '../../core/history/history.ts'
import { nodeNames } from '../../core/node-names.ts'
import type { RaftEvidence } from '../../core/raft/evidence.ts'
import type { ScriptRecord } from '../../core/results/script-record.ts'
import { type EvidenceReader, readEvidence } from '../evidence.ts'
import { HISTORY_FILE } from '../store.ts'
import { readHistoryFile } from '../store-reader.ts'
import { readAttempt } from './attempt-files.ts'
import { recordOf } from './judge-attempt.ts'

export type JudgedScript = { readonly record: ScriptRecord; readonly history: History }

/** Logs that were not copied: every fact on them is unknown. */
const NOTHING: RaftEvidence = { members: [], atRest: false }

/** Judges a folder. Throws what readAttempt and readHistoryFile throw. */
export function judgeStoredAttempt(
  directory: string,
  scenario: DirectedScenario,
  reader: EvidenceReader | undefined,
): JudgedScript {
  const { plan, play } = readAttempt(directory)
  const { history } = readHistoryFile(join(directory, HISTORY_FILE))
  const nodes = nodeNames(plan.nodes)
  const raft = (reader === undefined ? undefined : readEvidence(directory, nodes, reader)) ?? NOTHING
  const evidence: ScriptEvidence = { history, raft, logged: (request) => reader?.logged(request) }
  return { record: recordOf({ scenario, plan, play, evidence }), history }
}
