/**
 * Checks the clients' writes against the Raft logs. An acknowledged write must be on a majority, a failed one must not
 * be committed, and none may be committed twice. No log needs to prove an acknowledged entry committed, since a commit
 * index alone is not synced.
 */

import type { History } from '../../../harness/core/history/history.ts'
import type { ClientOp } from '../../../harness/core/history/op.ts'
import { fieldsIn } from '../../../harness/core/json.ts'
import type { RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import type { LogEntry, LoggedWrite } from '../../../harness/core/raft/log.ts'
import type { KnownAnomaly } from '../../../harness/core/results/anomaly-kinds.ts'
import { finalLog, type LogReplay } from '../log-view.ts'
import { type CommittedLog, committedLog } from './committed-log.ts'
import { contentOf, contentsOf } from './contents.ts'
import { whiteBox } from './member-promises.ts'
import { type Logged, requestOf } from './settle.ts'

/** At most this many anomalies of each kind are reported. */
const REPORTED_MAX = 5

/**
 * Returns the anomalies for lost, wrongly committed and duplicated writes, and for lost or conflicting committed
 * entries. All logs must be complete and must have been copied while the cluster was idle. Writes whose key and value
 * are not unique are skipped.
 */
export function brokenDurability(history: History, evidence: RaftEvidence, logged: Logged): readonly KnownAnomaly[] {
  const contents = contentsOf(evidence.members)
  const committed = committedLog(evidence.members)
  const finals = evidence.members.map(finalLog)
  const writers = writersOf(history, logged)
  const anomalies: KnownAnomaly[] = []
  for (const [content, ops] of writers) {
    const [op] = ops
    if (op === undefined || ops.length > 1) continue
    const entries = contents.get(content) ?? []
    anomalies.push(...judged(op, entries, finals, committed))
  }
  return limited([...conflictsOf(committed), ...committedAndGone(committed, finals), ...anomalies])
}

export type Writer = {
  readonly invocation: ClientOp
  readonly write: LoggedWrite
  readonly outcome: 'ok' | 'fail' | 'info'
  readonly applied: boolean
}

function judged(
  { invocation, outcome, applied }: Writer,
  entries: readonly LogEntry[],
  finals: readonly LogReplay[],
  { entries: committed }: CommittedLog,
): readonly KnownAnomaly[] {
  const name = `${invocation.f} of ${JSON.stringify(invocation.value)} to ${invocation.key ?? 'the object'} by process ${invocation.process}`
  const proved = entries.filter(({ term, index }) => committed.get(index)?.entry.term === term)
  const anomalies: KnownAnomaly[] = []
  if (outcome === 'ok' && applied && !entries.some((entry) => isOnMajority(entry, finals)))
    anomalies.push(
      whiteBox('lost-write', `the acknowledged ${name} is not in the logs of a majority`, [invocation.index]),
    )
  const [first, ...more] = proved
  const second = more.find(({ request }) => request?.once === undefined || request.once !== first?.request?.once)
  if (outcome === 'fail' && first !== undefined)
    anomalies.push(
      whiteBox(
        'failed-write-committed',
        `the ${name} ended as a definite failure, but is committed at index ${first.index}`,
        [invocation.index],
      ),
    )
  if (first !== undefined && second !== undefined)
    anomalies.push(
      whiteBox('write-committed-twice', `the ${name} is committed at indexes ${first.index} and ${second.index}`, [
        invocation.index,
      ]),
    )
  return anomalies
}

function isOnMajority(
  { term, index }: { readonly term: number; readonly index: number },
  finals: readonly LogReplay[],
): boolean {
  return finals.filter((log) => isCovered(log, term, index)).length > finals.length / 2
}

/** Returns true if the log has the entry, or continues after a snapshot that covers its index. */
function isCovered(log: LogReplay, term: number, index: number): boolean {
  const entry = log.entryAt(index)
  return entry === undefined ? index <= log.snapshotIndex : entry.term === term
}

/**
 * Reports each index at which two members consider different entries committed, which violates State Machine Safety
 * (Raft paper, 5.4.3).
 */
export function conflictsOf({ conflicts }: CommittedLog): readonly KnownAnomaly[] {
  return conflicts.map(({ index, one, other }) =>
    whiteBox(
      'committed-entries-differ',
      `two entries counted as committed at index ${index}: one of term ${one.entry.term} on ${one.node}, and one of term ${other.entry.term} on ${other.node}`,
    ),
  )
}

/**
 * Reports committed entries that are not in a majority of the final logs, which violates Leader Completeness
 * (Raft paper, 5.4).
 */
function committedAndGone({ entries }: CommittedLog, finals: readonly LogReplay[]): readonly KnownAnomaly[] {
  return [...entries.values()].flatMap(({ entry, node, proof }) =>
    isOnMajority(entry, finals)
      ? []
      : [
          whiteBox(
            'committed-entry-lost',
            `the entry (${entry.term}, ${entry.index}), committed by the word of ${node} (${proof.file}:${proof.offset}), ` +
              'is not in the logs of a majority at the end',
          ),
        ],
  )
}

/** Returns the operations that write to the log, grouped by the key and value that they write. */
export function writersOf(history: History, logged: Logged): ReadonlyMap<string, readonly Writer[]> {
  const writers = new Map<string, Writer[]>()
  for (const { invocation, completion, outcome } of history.operations()) {
    const op = history.op(invocation) as ClientOp
    const write = logged(requestOf(op))
    if (write === undefined) continue
    const writer = {
      invocation: op,
      write,
      outcome,
      applied: completion === undefined || fieldsIn(history.op(completion).value)['applied'] !== false,
    }
    const content = contentOf(write)
    writers.set(content, [...(writers.get(content) ?? []), writer])
  }
  return writers
}

export function limited(anomalies: readonly KnownAnomaly[]): readonly KnownAnomaly[] {
  const counts = new Map<string, number>()
  return anomalies.filter(({ name }) => {
    const count = (counts.get(name) ?? 0) + 1
    counts.set(name, count)
    return count <= REPORTED_MAX
  })
}
