/** Describes what the evidence shows to have happened between the fault and the wrong result. */

import { isOfRaftMonitor } from '../../checkers/meanings.ts'
import type { History } from '../../harness/core/history/history.ts'
import { spelledOut } from '../../harness/core/plain-words.ts'
import type { PromiseRow } from '../../harness/core/results/declared.ts'
import type { InsideRecord } from '../../harness/core/results/inside-record.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { PROOFS } from '../../harness/core/results/totals.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { asSentence, listed, seconds } from '../format.ts'
import { lifeLines } from '../life-lines/life-lines.ts'
import { clipped } from '../visible.ts'
import { type EntryCopies, isWrite } from './entry-copies.ts'
import { loggedWriteSentence } from './logged-write.ts'

/** A report says "A write was lost" only if a checker found one of these anomalies, so that it agrees with `--expect`. */
const LOSSES: readonly string[] = ['lost-write', 'lost-element']

/**
 * Returns sentences on what happened inside the nodes. `write` is the write that a later result contradicts, such as
 * 'k1=28'.
 */
export function insideSentences(
  { inside, finalLogs, results }: RunRecord,
  write: string | undefined,
  copies: EntryCopies | undefined,
  lead: Anomaly,
  blamed: readonly PromiseRow[],
): readonly string[] {
  if (inside !== undefined && copies !== undefined)
    return [lossSentence(inside, copies, `log entry ${copies.index} (${write})`)]
  // The sentence of a restated loss has the proof already.
  const isLoss =
    lead.restates === undefined && results.some(({ anomalies }) => anomalies.some(({ name }) => LOSSES.includes(name)))
  const loss = isLoss && inside?.lostWrite !== undefined ? [`A write was lost: ${inside.lostWrite.proof}.`] : []
  // Skip the summary of the nodes' internal events if it only repeats the anomaly that the report has already described.
  if (inside?.gist !== undefined && !inside.gist.includes(`: ${lead.sentence}`))
    return [spelledOut(inside.gist), ...loss]
  if (inside !== undefined) return loss
  if (finalLogs?.transaction !== undefined) return [`Compared with the markers: ${finalLogs.transaction}.`]
  // The place of one copy does not explain why there is another.
  if (lead.name === 'duplicate' || finalLogs === undefined) return []
  const isOnly = finalLogs.log !== undefined && finalLogs.writes.length === 1
  // The reader knows the write by the workload's key, without the prefix that the client stores it under.
  const writes = isOnly
    ? finalLogs.writes
    : finalLogs.writes.flatMap((each) => (write && isWrite(each.write, write) ? { ...each, write } : []))
  // If a setting explains the violation, intact logs would only distract from it.
  return writes
    .filter(({ keptBy }) => blamed.length === 0 || keptBy.length < finalLogs.logs.length)
    .map((each) => loggedWriteSentence(each, finalLogs))
}

/** Describes the first exception that crashed a node, unless a crash is already the report's main anomaly. */
export function crashSentences({ results }: RunRecord, lead: Anomaly): readonly string[] {
  const crash = results.flatMap(({ anomalies }) => anomalies).find(({ name }) => name === 'node-crashed')
  return crash === undefined || lead.name === crash.name ? [] : [asSentence(clipped(crash.sentence, 300))]
}

/** Returns the first finding of a Raft monitor, for a violation that clients saw and that nothing else explains. */
export function monitorSentences({ results }: RunRecord): readonly string[] {
  const first = results.flatMap(({ anomalies }) => anomalies).find(isOfRaftMonitor)
  return first === undefined ? [] : [`A check inside the nodes also found: ${spelledOut(first.sentence)}.`]
}

function lossSentence({ events }: InsideRecord, { of, counts, loss, losers }: EntryCopies, entry: string): string {
  if (loss.how === 'restarted') return `${listed(losers)} restarted without ${entry}: it was not on disk.`
  const most = Math.max(...counts.map(({ nodes }) => nodes))
  const held = `${entry}, which ${2 * most > of ? '' : 'only '}${most} of ${of} nodes had`
  const sinceNs = counts[0]?.timeNs ?? 0
  const election = events.find(
    ({ lacksEntry, wrong, timeNs }) => lacksEntry && wrong && sinceNs <= timeNs && timeNs <= loss.timeNs,
  )
  if (election === undefined) return `${listed(losers)} ${loss.isDropped ? 'dropped' : 'overwrote'} ${held}.`
  return `At ${seconds(election.timeNs)} ${listed(election.nodes)} became leader without ${held}.`
}

/** Returns a sentence about the consumer that ended while a lost message was due to be delivered, unless the blamed settings lose it anyway. */
export function consumerSentences(
  record: RunRecord,
  history: History,
  anomaly: Anomaly,
  blamed: readonly PromiseRow[],
): readonly string[] {
  if (PROOFS.lost.includes(anomaly.name) && blamed.length > 0 && blamed.every(({ explains }) => explains?.byBroker))
    return ['The broker itself drops messages under these settings.']
  const ended = lifeLines(record, history, anomaly)?.lines[0]?.steps.find(({ kind }) => kind === 'end')
  return ended === undefined ? [] : [`At ${seconds(ended.fromNs)} ${ended.description}.`]
}
