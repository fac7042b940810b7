/**
 * Compares what Kafka's transactional clients saw with the commit and abort markers in a node's segments. A marker that
 * contradicts the producer points to a bug in the write path, and a poll that contradicts the markers to one in the read path.
 */
import type { Proof } from '../../../harness/core/fact.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../../harness/core/history/op.ts'
import type { MemberLog } from '../../../harness/core/raft/evidence.ts'
import type { LogEntry } from '../../../harness/core/raft/log.ts'
import type { Anomaly } from '../../../harness/core/verdict.ts'
import { finalLog, whyUnreadable } from '../log-view.ts'
import { inLog, proved, type Ruling, unknown, witnessed } from './sentences.ts'

type Ending = {
  /** The same producer's next commit or abort marker, which decides the transaction's outcome. */
  marker?: LogEntry
  /** The marker that ended the same producer's previous transaction in this log. */
  previous?: LogEntry
}

/** A record that a Kafka transaction wrote to one node's log, with the commit or abort markers around it. */
export type MarkedRecord = Readonly<Ending> & {
  readonly node: string
  readonly log: string
  readonly value: number
  readonly entry: LogEntry
}

export function markedRecords(member: MemberLog): readonly MarkedRecord[] {
  const records: (MarkedRecord & { readonly ending: Ending })[] = []
  const open = new Map<string, Ending>()
  for (const entry of finalLog(member).entries) {
    const { kind, conditional, writes: [write] = [] } = entry.request ?? {}
    const { id } = producerOf(entry)
    const ending = open.get(id) ?? {}
    open.set(id, ending)
    if (kind === 'commit' || kind === 'abort') {
      ending.marker = entry
      open.set(id, { previous: entry })
    } else if (conditional === true && write !== undefined)
      records.push({ node: member.node, log: write.key, value: Number(write.value), entry, ending })
  }
  return records.map(({ ending, ...record }) => ({ ...record, ...ending }))
}

function producerOf({ request }: LogEntry): { readonly id: string; readonly epoch: string } {
  const [id = '', epoch = ''] = request?.producer?.split('/') ?? []
  return { id, epoch }
}

function hasLaterEpoch(entry: LogEntry, than: LogEntry): boolean {
  return Number(producerOf(entry).epoch) > Number(producerOf(than).epoch)
}

type Step = readonly [kind: string, first?: unknown, second?: unknown]

function completions(history: History): readonly ClientOp[] {
  return [...history.ops()].filter(isClientOp).filter(({ type, value }) => type !== 'invoke' && Array.isArray(value))
}

function stepsOf({ value }: ClientOp, kind: string): readonly Step[] {
  return (value as readonly Step[]).filter((step) => Array.isArray(step) && step[0] === kind)
}

/** A record that a committed or failed transaction tried to send. `op` is that transaction's completion. */
type Sent = { readonly log: unknown; readonly value: unknown; readonly op: ClientOp }

function sentIn(history: History): readonly Sent[] {
  return completions(history)
    .filter(({ f, type }) => f === 'txn' && type !== 'info')
    .flatMap((op) =>
      stepsOf(op, 'send').map(([, log, sent]) => ({ log, value: Array.isArray(sent) ? sent[1] : sent, op })),
    )
}

/** Every record of a transaction must have the marker that its producer's outcome calls for. */
export function markersMatchOutcomes(
  history: History,
  records: readonly MarkedRecord[],
  sends: readonly Sent[] = sentIn(history),
): Ruling {
  const proofs: Proof[] = []
  for (const { log, value, op } of sends) {
    const record = records.find((each) => each.log === log && each.value === value)
    const told = { op: op.index, shows: 'the outcome of the transaction' }
    if (record === undefined && op.type === 'fail') continue
    if (record === undefined) return witnessed(`the committed record ${value} is not in the log '${log}'`, [told])
    if (record.marker === undefined) return unknown(`no marker follows the record ${value} in the log '${log}'`)
    if (isCommitted(record) !== (op.type === 'ok'))
      return witnessed(wrongMarker(record, records), [told, ...proofsOf(record)])
    proofs.push(...proofsOf(record).slice(1))
  }
  if (proofs.length === 0) return unknown('the segments have no record of a transaction with a known outcome')
  return proved(`each of ${proofs.length} records has the marker that its producer asked for`, proofs)
}

/**
 * Explains an anomaly by comparing its transactions' records with the commit and abort markers in the partition's files. Returns
 * undefined unless all replicas agree, because a single replica may end in records that were never committed.
 */
export function explainTransaction(
  history: History,
  { key, ops }: Anomaly,
  members: readonly MemberLog[],
): string | undefined {
  if (!history.columns.functions.includes('txn') || members.some((member) => whyUnreadable(member))) return undefined
  const sends = sentIn(history).filter(({ log, op }) => log === key && ops.includes(op.index))
  const replicas = members.filter(({ events }) => events.some(({ type }) => type === 'entry'))
  const answers = replicas.map((member) => {
    const all = markedRecords(member)
    const own = all.filter((record) => sends.some(({ value }) => value === record.value))
    const findings = [markersMatchOutcomes(history, all, sends), pollsMatchMarkers(history, own)]
    const first = findings.find(({ status }) => status !== 'proved')
    return first?.status === 'refuted' ? first.sentence : undefined
  })
  return new Set(answers).size === 1 ? answers[0] : undefined
}

function wrongMarker(record: MarkedRecord, all: readonly MarkedRecord[]): string {
  const { value, log, entry, previous } = record
  const [asked, got] = isCommitted(record) ? ['did not commit', 'a commit'] : ['committed', 'an abort']
  const what = `the producer ${asked} the record ${value}, but ${got} marker ends it in the log '${log}'`
  // A producer has one epoch throughout a transaction, so a record of another epoch belongs to a later one.
  const later = all.find(({ marker, entry: other }) => marker === record.marker && hasLaterEpoch(other, entry))
  if (later !== undefined)
    return (
      `${what}. No marker of its own transaction follows the record: it has the epoch ${producerOf(entry).epoch}, ` +
      `and a record of the producer's later epoch ${producerOf(later.entry).epoch} comes before any marker`
    )
  const earlier = previous && all.find(({ marker }) => marker === previous)
  if (earlier === undefined || earlier.entry.request?.producer !== entry.request?.producer)
    return `${what}, so the consumers are not at fault`
  return (
    `${what}. The producer's previous transaction there has the same epoch ${producerOf(entry).epoch}, so the library or the cluster ` +
    'lacks the protocol of KIP-890. The log then cannot show whether a late request ended the wrong transaction, or a marker was never written'
  )
}

/** Checks that polls which read past a record returned it if and only if its transaction has a commit marker. */
export function pollsMatchMarkers(history: History, records: readonly MarkedRecord[]): Ruling {
  const polled = completions(history).flatMap((op) =>
    stepsOf(op, 'poll')
      .flatMap(([, byLog]) => Object.entries((byLog ?? {}) as { readonly [log: string]: readonly number[][] }))
      .flatMap(([log, pairs]) => pairs.map(([offset = 0]) => ({ log, offset, op: op.index }))),
  )
  for (const record of records) {
    const { value, log, entry, marker } = record
    const reached = polled.filter((each) => each.log === log && each.offset >= entry.index)
    const shown = reached.find(({ offset }) => offset === entry.index)
    const poll = shown ?? reached[0]
    if (marker === undefined || poll === undefined)
      return unknown(`the record ${value} has no marker, or no poll has reached it`)
    if ((shown !== undefined) === isCommitted(record)) continue
    const [did, state] = shown === undefined ? ['passed over', 'committed'] : ['shows', 'aborted']
    return witnessed(
      `a poll ${did} the record ${value}, which the segments have as ${state}. The broker stored the transaction ` +
        'correctly, and it is the consumer that must leave out aborted records',
      [{ op: poll.op, shows: 'the poll' }, ...proofsOf(record)],
    )
  }
  if (records.length === 0) return unknown('the segments have no record of a transaction')
  return proved(`of ${records.length} records in transactions, the polls show exactly those with a commit marker`)
}

function isCommitted({ marker }: MarkedRecord): boolean {
  return marker?.request?.kind === 'commit'
}

export function proofsOf({ node, value, entry, marker }: MarkedRecord): readonly Proof[] {
  const at = ({ index, request }: LogEntry) => `at offset ${index}, of producer and epoch ${request?.producer}`
  return [
    inLog(node, entry.place, `the record ${value} ${at(entry)}`),
    ...(marker === undefined ? [] : [inLog(node, marker.place, `its ${marker.request?.kind} marker ${at(marker)}`)]),
  ]
}
