/**
 * Ranks anomalies across checkers and gives anomalies of the same rank a common headline. If a run breaks several
 * guarantees, its report has the headline of the worst. Each checker declares what its anomalies mean
 * (contracts/checker.ts).
 */
import type { Anomaly } from '../verdict.ts'
import { ASSERTION_FAILED } from './assertion.ts'
import { damageHeadline } from './missed-write.ts'

export type AnomalyKind = { readonly headline: string; readonly names: readonly string[] }

/**
 * The groups of anomalies that share a report headline, ordered worst first: lost data, diverging data, data that
 * nobody wrote, then stale, duplicated and reordered data.
 */
const KINDS = [
  { headline: 'An acknowledged write was lost', names: ['lost-write'] },
  { headline: 'A committed log entry was lost', names: ['committed-entry-lost'] },
  { headline: 'A node lost a log entry that it had acknowledged', names: ['acknowledged-entry-lost'] },
  { headline: 'An acknowledged record never reached a consumer', names: ['unseen'] },
  { headline: 'An input record was never processed', names: ['never-processed'] },
  { headline: 'A confirmed message was lost', names: ['lost'] },
  { headline: 'An acknowledged message was lost', names: ['lost-message'] },
  { headline: 'A message was lost that needed no confirm', names: ['lost-sent'] },
  { headline: 'An added element was lost from the set', names: ['lost-element'] },
  { headline: 'An accepted input was lost', names: ['lost-input'] },
  { headline: 'An effect that had been seen vanished', names: ['vanished-effect'] },
  { headline: 'A deleted key came back', names: ['deleted-key-returned'] },
  { headline: 'An object or a part of its contents was lost', names: ['lost-object'] },
  { headline: 'A deleted object still exists', names: ['deleted-object-returned'] },
  { headline: 'An object has outlived its owner', names: ['abandoned-object'] },
  { headline: 'A recreated object has contents of its former life', names: ['former-contents'] },
  { headline: 'The nodes disagree on an object', names: ['objects-differ'] },
  { headline: 'A leader lacks a committed log entry', names: ['leader-lacks-committed-entry'] },
  { headline: 'A node removed a committed log entry', names: ['committed-entry-overwritten'] },
  { headline: 'A node’s commit index went back', names: ['commit-went-back'] },
  {
    headline: 'Nodes committed different data',
    names: [
      'committed-entries-differ',
      'applied-entries-differ',
      'states-differ',
      'inconsistent-offsets',
      'two-values-chosen',
    ],
  },
  { headline: 'Two nodes led the same term', names: ['two-leaders'] },
  { headline: 'A deposed leader committed', names: ['deposed-leader-commits'] },
  { headline: 'A fencing token went back', names: ['token-went-back'] },
  { headline: 'A lease ended before its time', names: ['lease-ended-early'] },
  { headline: 'An expired lease came back', names: ['expired-lease-returned'] },
  { headline: 'A deposed leader wrote to the resource', names: ['stale-effect'] },
  { headline: 'Two nodes led at the same time', names: ['overlap', 'leaders-remain'] },
  { headline: 'An update overwrote another that it had not seen', names: ['lost-update'] },
  { headline: 'A write that had failed took effect', names: ['aborted-read', 'failed-write-committed'] },
  { headline: 'A client read a value that nobody wrote', names: ['garbage-read'] },
  { headline: 'A message was delivered that nobody had published', names: ['unexpected', 'unexpected-message'] },
  { headline: 'A message was delivered although its publish had failed', names: ['delivered-though-failed'] },
  { headline: 'An input that was refused had an effect', names: ['refused-effect'] },
  { headline: 'An effect appeared without its input', names: ['unexpected-effect'] },
  { headline: 'A client received a message that the logs do not keep', names: ['received-but-gone'] },
  { headline: 'A write was applied twice', names: ['write-committed-twice', 'duplicate-element'] },
  { headline: 'A record was stored twice', names: ['duplicate'] },
  { headline: 'A message arrived twice', names: ['duplicate-message'] },
  { headline: 'A record was processed twice', names: ['processed-twice'] },
  { headline: 'An input was handled twice', names: ['duplicate-effect'] },
  { headline: 'An accepted input had no effect within the time limit', names: ['overdue-effect'] },
  { headline: 'A former owner committed an offset', names: ['former-owner-commit'] },
  { headline: 'A consumer did not begin at the committed offset', names: ['committed-offset-ignored'] },
  { headline: 'Transactions wrote in opposite orders', names: ['write-cycle'] },
  {
    headline: 'A transaction saw unfinished writes',
    names: ['intermediate-read', 'circular-information-flow', 'precommitted-read'],
  },
  { headline: 'A read contradicts its own transaction', names: ['internal-read'] },
  { headline: 'Two reads of a list contradict each other', names: ['incompatible-order'] },
  { headline: 'A transaction read two versions of a key', names: ['non-repeatable-read'] },
  { headline: 'A transaction saw only a part of another', names: ['fractured-read'] },
  { headline: 'The accounts do not add up', names: ['wrong-total'] },
  { headline: 'A transaction missed a write that it depends on', names: ['causality-violation', 'read-skew'] },
  { headline: 'Readers saw writes in opposite orders', names: ['long-fork'] },
  { headline: 'Transactions missed each other’s writes', names: ['write-skew'] },
  { headline: 'No order explains the transactions', names: ['nonadjacent-cycle', 'anti-dependency-cycle', 'no-order'] },
  { headline: 'A client read an old value', names: ['stale-read'] },
  { headline: 'The revisions of two changes conflict', names: ['revision-conflict'] },
  { headline: 'A watch missed an event', names: ['missing-event'] },
  { headline: 'A watch received an event that never happened', names: ['phantom-event'] },
  { headline: 'A watch did not receive a transaction in one piece', names: ['torn-transaction'] },
  { headline: 'A watch received an event twice', names: ['duplicate-event'] },
  { headline: 'A watch received events out of order', names: ['reordered-event'] },
  { headline: 'A watch received an event from before its start', names: ['event-before-start'] },
  { headline: 'A watch received an event that it had not asked for', names: ['unwatched-event'] },
  { headline: 'A watch received a wrong progress notification', names: ['false-progress', 'stale-progress'] },
  { headline: 'A client received a wrong previous value', names: ['wrong-previous-value'] },
  { headline: 'A watch was wrongly canceled as compacted', names: ['false-compaction'] },
  { headline: 'A subscriber missed a confirmed event', names: ['missed'] },
  { headline: 'A subscriber received an event that was not meant for it', names: ['misrouted', 'before-bind'] },
  { headline: 'Messages arrived out of order', names: ['out-of-order', 'reordered-message'] },
  { headline: 'Inputs were handled out of order', names: ['reordered-effect'] },
  { headline: 'Records were read out of order', names: ['nonmonotonic-poll', 'poll-skip'] },
  { headline: 'Records were stored out of order', names: ['nonmonotonic-send'] },
  { headline: 'The answers to clients contradict each other', names: ['nonlinearizable'] },
  { headline: 'A node forgot its vote', names: ['vote-forgotten'] },
  { headline: 'A node voted twice in one term', names: ['voted-twice'] },
  { headline: 'A node forgot its term', names: ['term-went-back'] },
  { headline: 'A node’s log is damaged', names: ['log-corruption', 'log-mismatch'] },
  {
    headline: 'A node applied entries wrongly',
    names: ['applied-went-back', 'applied-beyond-commit', 'commit-beyond-log'],
  },
  { headline: 'An entry was committed before a quorum had synced it', names: ['committed-before-synced'] },
  { headline: 'A leader was elected without a quorum', names: ['elected-without-quorum'] },
  { headline: 'A leader was elected by votes that were not synced', names: ['elected-before-synced'] },
  { headline: 'A lease outlasted the election of another leader', names: ['leases-overlap'] },
  { headline: 'A read did not wait for a committed entry', names: ['read-behind-commit'] },
  { headline: 'A read was not confirmed by a quorum', names: ['read-not-confirmed'] },
  { headline: 'A lease was not safe', names: ['lease-unsafe'] },
  { headline: 'A pre-vote changed a term', names: ['pre-vote-changed-term'] },
  { headline: 'A node counted the wrong voters', names: ['voters-differ-from-log'] },
  { headline: 'The voters were changed too early', names: ['changes-overlap', 'change-before-own-commit'] },
  {
    headline: 'The cluster did not recover',
    names: ['no-leader', 'no-write-served', 'no-read-served', 'logs-stay-different'],
  },
  { headline: 'Consumers cannot reach the end of a log', names: ['stuck-consumer'] },
  { headline: 'The cluster stalled', names: ['majority-stalled'] },
  { headline: 'An outage lasted longer than its limit', names: ['long-outage'] },
] as const satisfies readonly AnomalyKind[]

export const ANOMALY_KINDS: readonly AnomalyKind[] = KINDS

/** The titles of failures that the run itself reports. They come from no checker, and so have no rank. */
const OF_FAILURES = new Map([
  ['node-crashed', 'A node threw an exception'],
  ['never-ready', 'The cluster never became ready'],
  ['stuck-client', 'A client stayed broken after the cluster had recovered'],
  ['stuck-service', 'The service stood still until it was restarted'],
  ['row-without-event', 'An input has a row but no event'],
  ['event-without-row', 'An input has an event but no row'],
  ['partial-events', 'An input has only some of its events'],
  ['client-crashed', 'A client crashed'],
  [ASSERTION_FAILED, 'An assertion failed'],
])

export const ANOMALY_NAMES: readonly string[] = [...ANOMALY_KINDS.flatMap(({ names }) => names), ...OF_FAILURES.keys()]

export type AnomalyName = (typeof KINDS)[number]['names'][number]

/** An anomaly with one of the built-in names, each of which has a severity rank and a report headline. */
export type KnownAnomaly = Anomaly & { readonly name: AnomalyName }

/** Returns the anomaly's rank, where 0 is the worst. Unranked names come last, apart from a failed assertion. */
export function severityOf(anomaly: string): number {
  const at = ANOMALY_KINDS.findIndex(({ names }) => names.includes(anomaly))
  return at === -1 ? ANOMALY_KINDS.length + Number(anomaly === ASSERTION_FAILED) : at
}

/**
 * Returns the report headline for an anomaly. Prefer passing the anomaly to passing its name, since its checker may
 * have declared a headline, and the replicas' answers may show another damage.
 */
export function headlineOf(anomaly: string | Pick<Anomaly, 'name' | 'headline' | 'replicas'>): string {
  if (typeof anomaly === 'string')
    return (
      ANOMALY_KINDS[severityOf(anomaly)]?.headline ?? OF_FAILURES.get(anomaly) ?? `A guarantee is broken: ${anomaly}`
    )
  const { name, headline, replicas } = anomaly
  const { damage: kind = 'lost', wasOnlyRead } = replicas ?? {}
  return headline || (kind === 'lost' && !wasOnlyRead ? headlineOf(name) : damageHeadline({ kind, wasOnlyRead }))
}
