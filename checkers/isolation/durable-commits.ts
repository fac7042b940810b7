/**
 * Checks that the final state holds every committed transaction. An isolation level without real-time order cannot show a loss, because
 * it may order the final reads before the writes. Ordeal's own final reads wait for late replicas, so they prove more (late-commits.ts).
 */
import type { Checker, RunFacts, SampleHistory } from '../../harness/contracts/checker.ts'
import { CommitLedger, type LedgerTxn, servingNodes, type TxnRead } from '../../harness/core/commits/ledger.ts'
import {
  isCommitted,
  lostUpdatesAt,
  type MayErase,
  missingWrites,
  showsAll,
  type TxnWrite,
  total,
} from '../../harness/core/commits/missing-writes.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import { type History, NEMESIS } from '../../harness/core/history/history.ts'
import { isFaultOp, isPhaseOp, TRANSACTION } from '../../harness/core/history/op.ts'
import type { Statement } from '../../harness/core/isolation.ts'
import { listed } from '../../harness/core/listed.ts'
import { isProbe } from '../../harness/core/probes.ts'
import { type Anomaly, type CheckResult, concluded } from '../../harness/core/verdict.ts'
import { namedDamage } from '../figures.ts'
import { at } from '../leadership/finding.ts'
import { STATE_A_BOUND, whyStillAwaited } from '../proof-of-loss.ts'
import { finalPhaseStart } from '../stats.ts'
import { mayStillShow } from './late-commits.ts'
import { recheckCommits } from './recheck-commits.ts'

const NAME = 'durable-commits'
const MOST_ANOMALIES = 5

const sample = (read: Statement[2]): SampleHistory => [
  { f: TRANSACTION, key: null, value: [['append', 1, 5]] },
  'final',
  { f: TRANSACTION, key: null, value: [['r', 1, null]], returns: [['r', 1, read]] },
]

/** What the last reads of one key prove. */
type Fate = {
  readonly key: number
  readonly committed: readonly TxnWrite[]
  readonly state: 'kept' | 'lost' | 'awaited' | 'undecided' | 'unread'
  /** The commits that every node lacks, as far as they can be named. */
  readonly missing: readonly TxnWrite[]
  /** The last read of each node that lacks a commit. */
  readonly lacking: readonly TxnRead[]
  readonly unreadAt: readonly string[]
  /** If the key lacks commits that may still show, this says how long ordeal has waited for them. */
  readonly waited?: string
}

export const durableCommits: Checker = {
  name: NAME,
  summary: 'in the end, every node that serves shows every committed transaction, at any isolation level',
  anomalies: {
    'lost-write': {
      meaning: 'a transaction committed, but in the end no node shows its write',
      samples: [{ invalid: sample(null), valid: sample([5]), facts: { hasClosingPhase: true } }],
    },
  },
  applies: ({ schema, hasClosingPhase }) =>
    TRANSACTION in schema
      ? (hasClosingPhase ?? 'the final reads did not wait for late replicas')
      : 'the workload has no transactions',
  check(history, run): CheckResult {
    const transactions = transactionsIn(history)
    const fates = fatesOf(history, transactions, run)
    const losses = fates.filter(({ state }) => state === 'lost')
    const lost = new Set(losses.flatMap(({ missing }) => missing.map(({ start }) => start)))
    const unread = new Set(
      fates.flatMap(({ state, committed }) => (state === 'unread' ? committed.map(({ start }) => start) : [])),
    )
    const anomalies = losses
      .toSorted((a, b) => Math.sign(b.missing.length) - Math.sign(a.missing.length))
      .slice(0, MOST_ANOMALIES)
      .map((fate) => anomalyOf(history, fate))
    const counts = {
      acknowledged: transactions.filter(isCommitted).length,
      lost: lost.size,
      unread: [...unread].filter((start) => !lost.has(start)).length,
    }
    // A list keeps every write. A register forgets a lost write at the next one, and a sum may not show which write it lacks.
    const isLowerBound =
      losses.some(({ committed }) => committed[0]?.f !== 'append') || fates.some(({ waited }) => waited !== undefined)
    return {
      checker: NAME,
      ...concluded(anomalies, ...doubtsAbout(fates)),
      anomalies,
      ...namedDamage(history, { lost: [...lost] }),
      totals: { noun: 'transaction', verb: 'committed', ...counts, isLowerBound },
      stats: { keys: fates.length, keysWithLoss: losses.length, lost: lost.size },
    }
  },
  twin: recheckCommits,
}

/** If the client follows the leader, the history names no nodes, and the whole cluster counts as one. */
function transactionsIn(history: History): readonly LedgerTxn[] {
  const { f, functions, node, nodes, value } = history.columns
  return [...history.operations()]
    .filter(({ invocation }) => functions[f[invocation] as number] === TRANSACTION)
    .map(({ invocation: start, completion: end = start, outcome }) => ({
      node: nodes[node[start] as number] ?? 'the cluster',
      start,
      end,
      outcome,
      statements: value[outcome === 'ok' ? end : start] as readonly Statement[],
    }))
}

function fatesOf(history: History, transactions: readonly LedgerTxn[], run: RunFacts): readonly Fate[] {
  const { process } = history.columns
  const marks = [...history.indexes().filter((index) => process[index] === NEMESIS)].map((index) => history.op(index))
  // A node that ordeal has made the leader speaks for the whole cluster, whatever the others showed before.
  const turn = marks.findLast((op) => isPhaseOp(op) && op.value.leader !== undefined)
  const healedAt = (turn ?? marks.find((op) => isPhaseOp(op) && op.value.phase !== 'main'))?.index ?? Infinity
  const firstFault = marks.find(isFaultOp)?.index ?? Infinity
  const final = finalPhaseStart(history) ?? Infinity
  // The writes among the final reads only move snapshots on, and nobody reads them.
  const own = transactions.filter(
    ({ start, statements }) =>
      !isProbe(process[start] as number) && (start < final || statements.every(([f]) => f === 'r')),
  )
  const ledger = new CommitLedger(own, healedAt)
  const serving = servingNodes(ledger.spans)
  const atFirst = new Set(own.flatMap((each) => (isCommitted(each) && each.end < firstFault ? [each.node] : [])))
  const judged = (mayErase: MayErase) =>
    [...ledger.writes].flatMap(([key, writes]): Fate[] => {
      const committed = writes.filter(isCommitted)
      if (committed.length === 0) return []
      const reads = ledger.lastReads(key)
      const isWhole = ({ value }: TxnRead) => showsAll(writes, value, mayErase)
      const last = new Map(reads.map((read) => [read.node, read]))
      // Only the final reads wait for a late replica, so what an earlier read lacks proves nothing.
      for (const [node, read] of last) if (read.start < final && !isWhole(read)) last.delete(node)
      const lacking = [...last.values()].filter((read) => !isWhole(read))
      const fate = { key, committed, lacking, missing: [], unreadAt: serving.filter((node) => !last.has(node)) }
      if (last.size === 0) return [{ ...fate, state: 'unread' }]
      if (lacking.length < last.size || reads.some((read) => read.start > final && isWhole(read)))
        return [{ ...fate, state: 'kept' }]
      // A node that is gone may still hold the commits that it acknowledged.
      const mayBeElsewhere =
        turn === undefined &&
        (last.size < atFirst.size || atFirst.size === 0) &&
        committed.some(({ node }) => !last.has(node))
      const missing =
        fate.unreadAt.length > 0 || mayBeElsewhere ? undefined : missingEverywhere(writes, lacking, mayErase)
      return [missing === undefined ? { ...fate, state: 'undecided' } : { ...fate, state: 'lost', missing }]
    })
  const fates = judged(lostUpdatesAt(run.isolation))
  if (fates.every(({ lacking }) => lacking.length === 0)) return fates
  const late = lateNodes(own, ledger, fates)
  const mayErase = lostUpdatesAt(run.isolation, (node) => late.has(node))
  let mayBeLate: ((write: TxnWrite) => boolean) | undefined
  return judged(mayErase).map((fate) => {
    if (fate.state !== 'lost') return fate
    const lastRead = Math.max(...fate.lacking.map(({ start }) => start))
    const waited = whyStillAwaited(history, lastRead, run)
    if (waited === undefined) return fate
    mayBeLate ??= mayStillShow(own, ledger, run)
    return withoutLateCommits(fate, ledger.writes.get(fate.key) ?? [], { mayBeLate, mayErase, waited })
  })
}

type Lateness = { mayBeLate(write: TxnWrite): boolean; readonly mayErase: MayErase; readonly waited: string }

/** Judges a loss again as if the outcome of each commit that may be late were unknown. */
function withoutLateCommits(fate: Fate, writes: readonly TxnWrite[], { mayBeLate, mayErase, waited }: Lateness): Fate {
  if (!fate.committed.some(mayBeLate)) return fate
  const due = writes.map(
    (write): TxnWrite => (isCommitted(write) && mayBeLate(write) ? { ...write, outcome: 'info' } : write),
  )
  const isExplained = fate.lacking.some(({ value }) => showsAll(due, value, mayErase))
  const missing = isExplained ? undefined : missingEverywhere(due, fate.lacking, mayErase)
  if (missing === undefined) return { ...fate, state: 'awaited', missing: [], waited }
  return { ...fate, missing, ...(missing.length < fate.missing.length && { waited }) }
}

/** Returns undefined if the reads prove no loss, for example because each node lacks another commit. */
function missingEverywhere(
  writes: readonly TxnWrite[],
  reads: readonly TxnRead[],
  mayErase: MayErase,
): readonly TxnWrite[] | undefined {
  const lists = [...new Set(reads.map(({ value }) => value))].map((value) => missingWrites(writes, value, mayErase))
  const common = writes.filter((write) => lists.every((list) => list?.includes(write)))
  return lists.length === 1 ? lists[0] : common.length > 0 ? common : undefined
}

/** Returns the nodes that were seen to lag: a read there missed an earlier commit, which every node showed in the end. */
function lateNodes(
  transactions: readonly LedgerTxn[],
  ledger: CommitLedger,
  fates: readonly Fate[],
): ReadonlySet<string> {
  const never = () => false
  const writesOf = (key: number) => ledger.writes.get(key) ?? []
  const kept = new Map(fates.map(({ key }) => [key, ledger.lastReads(key).at(-1)?.value ?? null]))
  const isStale = (start: number, [f, key, value]: Statement) => {
    const [writes, inTheEnd] = [writesOf(key), kept.get(key)]
    if (f !== 'r' || inTheEnd === undefined) return false
    const due = writes.map((write): TxnWrite => (write.end < start ? write : { ...write, outcome: 'info' }))
    const survives = (write: TxnWrite) =>
      write.f === 'inc' ? showsAll(writes, inTheEnd, never) : [inTheEnd].flat().includes(write.value)
    return !showsAll(due, value, never) && missingWrites(due, value, never)?.some(survives) === true
  }
  const late = new Set<string>()
  for (const { node, start, outcome, statements } of transactions)
    if (outcome === 'ok' && !late.has(node) && statements.some((statement) => isStale(start, statement))) late.add(node)
  return late
}

function anomalyOf({ columns }: History, { key, committed, missing: [write], lacking }: Fate): Anomaly {
  const read = lacking.reduce((a, b) => (b.start > a.start ? b : a))
  const timeOf = (index: number) => at(columns.time[index] as number)
  const sum = committed[0]?.f === 'inc' ? `, although the committed increments add up to ${total(committed)}` : ''
  const verbs = { w: 'wrote', append: 'appended', inc: 'added' }
  const sentence = [
    write === undefined
      ? `Key ${key} lacks at least one committed increment`
      : `T${write.start} ${verbs[write.f]} ${write.value} to key ${key} and committed at ${timeOf(write.end)}, but no final read shows that`,
    `At ${timeOf(read.start)}, T${read.start} read ${JSON.stringify(read.value)} from ${read.node}${sum}`,
  ].join('. ')
  const ops = [...(write === undefined ? committed : [write]), ...lacking].flatMap(({ start, end }) => [start, end])
  return { name: 'lost-write', key: String(key), sentence, ops: [...new Set(ops)].sort((a, b) => a - b) }
}

function doubtsAbout(fates: readonly Fate[]): readonly Doubt[] {
  if (fates.length === 0) return [because('too-few-operations', 'no transaction committed a write')]
  const keys = (some: readonly Fate[]) => `${some.length} of ${fates.length} keys, such as key ${some[0]?.key}`
  const named = (nodes: readonly string[]) => (nodes.length === 0 ? 'the cluster' : listed([...new Set(nodes)].sort()))
  const behind = fates.filter(({ state, lacking }) => state === 'kept' && lacking.length > 0)
  const undecided = fates.filter(({ state }) => state === 'undecided')
  const awaited = fates.filter(({ state }) => state === 'awaited')
  const never = `committed writes to ${keys(awaited)}, never showed, and may be lost or only late: ${awaited[0]?.waited}`
  const unread = fates.filter(({ state, unreadAt }) => state === 'unread' || unreadAt.length > 0)
  const late = named(behind.flatMap(({ lacking }) => lacking.map(({ node }) => node)))
  const silent = named(unread.flatMap(({ unreadAt }) => unreadAt))
  return [
    behind.length > 0 &&
      because('replica-behind', `in the end, ${late} still lacked committed writes to ${keys(behind)}`),
    awaited.length > 0 && { ...because('delivery-pending', never, STATE_A_BOUND), mayBe: 'lost-write' as const },
    undecided.length > 0 &&
      because('loss-undecided', `the final reads neither match the commits nor prove a loss for ${keys(undecided)}`),
    unread.length > 0 && because('no-final-read', `${silent} answered no final read of ${keys(unread)}`),
  ].filter((doubt) => doubt !== false)
}
