/**
 * Judges a compacted log by the tables that consumers build from it, and not by its records, of which the cleaner may remove any but the
 * last of each key. Only the final tables must be complete. The cost is O(records sent + rows read).
 */
import type { Checker } from '../../harness/contracts/checker.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import { phaseMarks } from '../../harness/core/history/before-closing.ts'
import type { History } from '../../harness/core/history/history.ts'
import { listed } from '../../harness/core/listed.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { READ_TABLE, STUCK_NS } from '../../harness/core/tables.ts'
import { concluded } from '../../harness/core/verdict.ts'
import { namedDamage } from '../figures.ts'
import { opsOf } from '../operation-text.ts'
import { TABLE_ANOMALIES } from './declared.ts'
import { recheckTables } from './recheck.ts'
import { sentenceOf } from './sentences.ts'
import { type FinalReads, finalReadsOf, type TableHistory, tableHistoryOf } from './table-history.ts'
import { differencesOf, SentRecords, type WrongKey } from './wrong-keys.ts'

const NAME = 'tables'

export const tables: Checker = {
  name: NAME,
  summary:
    'every replica of a compacted log has the last acknowledged value of each key, and no deleted or aborted one',
  anomalies: TABLE_ANOMALIES,
  comparesReplicas: true,
  applies: ({ schema }) => READ_TABLE in schema || 'no operation reads a table',
  twin: recheckTables,
  check(history, { removals }) {
    const seen = tableHistoryOf(history)
    const finals = finalReadsOf(seen)
    const found = wrongKeysOf(seen, finals)
    const resent = found.filter((each) => removals?.resends && followsTombstone(each, seen))
    const wrong = found.filter((each) => !resent.includes(each))
    const stuck = finals.filter(isStuck)
    const anomalies = [
      ...Map.groupBy(wrong, ({ name }) => name)
        .values()
        .map((same) => ofKeys(same, finals, history)),
      ...stuck.slice(0, 1).map((first) => ofStuck(first, finals, history)),
    ].map((anomaly) => ({ ...anomaly, ...(seen.log !== undefined && { key: seen.log }) }))
    const lost = new Set(wrong.flatMap(({ name, due }) => (name === 'lost-write' && due ? due : [])))
    const acknowledged = seen.sent.filter(({ outcome }) => outcome === 'ok').length
    const unread = unreadDoubt(finals, history)
    const settled = finals.flatMap(({ settled }) => settled ?? [])
    return {
      checker: NAME,
      ...concluded(
        anomalies,
        resent[0] && resentDoubt(resent[0]),
        stuck.length > 0 ? undefined : (unread ?? uncleanedDoubt(seen)),
      ),
      anomalies,
      stats: { replicas: settled.map(({ replica }) => replica), keys: settled[0]?.rows.length ?? 0 },
      // The cleaner removes a record that a later one has replaced, so nobody can tell whether it was lost before.
      totals: { noun: 'record', acknowledged, lost: lost.size, isLowerBound: lost.size > 0 },
      ...namedDamage(history, { lost: [...lost].map(({ invocation }) => invocation) }),
    }
  },
}

function wrongKeysOf({ sent, reads }: TableHistory, finals: readonly FinalReads[]): readonly WrongKey[] {
  const records = new SentRecords(sent)
  const settled = finals.flatMap((each) => each.settled ?? [])
  // A final table is the better witness, since the report can show it beside those of the other replicas.
  const wrong = [
    ...reads.toReversed().flatMap((read) => records.forbiddenIn(read)),
    ...settled.flatMap((read) => records.outdatedIn(read)),
  ]
  const explained = new Set(wrong.map(({ key }) => key))
  const differences = settled.flatMap((read, i) => settled.slice(0, i).flatMap((other) => differencesOf(read, other)))
  return [...wrong, ...differences.filter(({ key }) => !explained.has(key))]
}

/** Returns true if the key lacks its value, and had an earlier tombstone outside a transaction. Only such a tombstone can be stored twice. */
function followsTombstone({ name, key, row, due }: WrongKey, { sent }: TableHistory): boolean {
  if (name !== 'lost-write' || row !== undefined || due === undefined) return false
  return sent.some((each) => each.key === key && each.value === null && each.outcome === 'ok' && !each.isTransactional)
}

function resentDoubt({ key, due }: WrongKey): Doubt {
  return because(
    'loss-undecided',
    `key ${key} lacks its acknowledged value ${due?.value}, which is lost, or deleted by a tombstone that the producer sent twice`,
    'To decide it, make the producer idempotent, or switch off its retries',
  )
}

function ofKeys(same: readonly WrongKey[], finals: readonly FinalReads[], history: History): KnownAnomaly {
  const [first] = same as [WrongKey]
  const { name, key, read, shown, due } = first
  const witness = [shown, due, read, ...finals.map(({ last }) => last)]
  const wrongReads = new Set(same.flatMap((each) => (each.key === key ? each.read.invocation : [])))
  return {
    name,
    tableKey: key,
    wrongReads: [...new Set(witness)].flatMap((each) =>
      each && wrongReads.has(each.invocation) ? each.invocation : [],
    ),
    sentence: sentenceOf(first, new Set(same.map((each) => each.key)).size, finals),
    ops: opsOf(
      history,
      witness.flatMap((each) => each?.invocation ?? []),
    ),
  }
}

function isStuck({ last, firstStopped = last }: FinalReads): boolean {
  return last.next < last.end && last.timeNs - firstStopped.timeNs >= STUCK_NS
}

function ofStuck(
  { replica, last, firstStopped = last }: FinalReads,
  all: readonly FinalReads[],
  history: History,
): KnownAnomaly {
  const seconds = Math.floor((last.timeNs - firstStopped.timeNs) / 1e9)
  const others = all.flatMap(({ settled }) => settled?.replica ?? [])
  const contrast = others.length > 0 ? `. On ${listed(others)}, consumers reach the end` : ''
  const held = `${replica} holds consumers with read_committed at offset ${last.next} of ${last.end}`
  return {
    name: 'stuck-consumer',
    sentence: `${held}, and has done so for ${seconds} s since the last write${contrast}`,
    ops: opsOf(history, [firstStopped.invocation, ...all.map((each) => each.last.invocation)]),
  }
}

function unreadDoubt(finals: readonly FinalReads[], history: History): Doubt | undefined {
  if (finals.length === 0) return because('no-final-read', 'no table was read after the last write')
  const leaders = phaseMarks(history).flatMap(({ value }) => value.leader ?? [])
  const settled = new Set(finals.flatMap((each) => each.settled?.replica ?? []))
  const open = new Set([...finals.map(({ replica }) => replica), ...leaders]).difference(settled)
  if (open.size === 0) return undefined
  return because(
    'no-final-read',
    `no two final reads of ${listed([...open])} reached the end of the log with the same table`,
  )
}

/** Only the cleaner can leave a consumer with fewer records than were acknowledged in the part that it has read. */
function uncleanedDoubt({ sent, reads }: TableHistory): Doubt | undefined {
  const last = reads.at(-1)
  const offsets = sent.flatMap(({ offset }) => offset ?? [])
  const finals = new Map(reads.map((read) => [read.replica, read]))
  const isCleaned = finals
    .values()
    .some(({ next, records }) => records < offsets.filter((offset) => offset < next).length)
  if (last === undefined || isCleaned) return undefined
  return because(
    'too-few-operations',
    'the cleaner is not known to have removed any record, so compaction was not tested',
    "Use a longer --time, or shorten the topic's segment.ms and min.compaction.lag.ms and the brokers' log.cleaner.backoff.ms",
  )
}
