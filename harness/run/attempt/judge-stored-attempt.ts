/**
 * Makes the record of an attempt from its files, both right after the attempt and when a stored folder is checked
 * again.
 */

import { join } from 'node:path'
import type { ScriptEvidence } from '../../contracts/script.ts'
import type { History } from '../../core/history/history.ts'
import type { RaftEvidence } from '../../core/raft/evidence.ts'
import type { ScriptRecord } from '../../core/results/script-record.ts'
import { nodesWithLogs } from '../../core/roles.ts'
import { type EvidenceReader, readCopy, readEvidence } from '../store/evidence.ts'
import { readHistoryFile } from '../store/reader.ts'
import { HISTORY_FILE } from '../store/store.ts'
import type { Attempted } from './attempt-clients.ts'
import { readAttempt } from './attempt-files.ts'
import { recordOf } from './judge-attempt.ts'

export type JudgedScript = { readonly record: ScriptRecord; readonly history: History }

/** This empty evidence stands in when no logs were copied. Every fact that depends on the logs is then unknown. */
const NOTHING: RaftEvidence = { members: [], atRest: false }

/** Judges the attempt in a folder. Throws the errors of readAttempt and readHistoryFile. */
export function judgeStoredAttempt(
  directory: string,
  { scenario, system }: Omit<Attempted, 'spec'>,
  reader: EvidenceReader | undefined,
): JudgedScript {
  const { spec, details } = readAttempt(directory)
  const { history } = readHistoryFile(join(directory, HISTORY_FILE))
  const nodes = nodesWithLogs(spec)
  const atEnd = (log: string | undefined) => (reader && readEvidence(directory, nodes, reader, log)) ?? NOTHING
  const logOf = (log: string, copy?: string) =>
    reader === undefined || copy === undefined ? atEnd(log) : readCopy(directory, nodes, reader, copy, log)
  const raft = atEnd(scenario.forms.find(({ name }) => name === spec.form)?.log)
  const evidence: ScriptEvidence = { history, raft, logOf, logged: (request) => reader?.logged(request) }
  return { record: recordOf({ scenario, system, spec, details, evidence }), history }
}
