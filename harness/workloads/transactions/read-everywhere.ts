/**
 * The final reads of transactions: every written key is read through every node that serves, unless that node has already shown the
 * key's commits since the last heal. A node that lacks a commit is asked again, ever more rarely, until the recovery time is over.
 */
import { DONE, type Generator, type GeneratorEvent, type Worker } from '../../contracts/generator.ts'
import type { WorkloadContext } from '../../contracts/workload.ts'
import { CommitLedger, type LedgerTxn, type ServingSpan, servedAt, servingNodes } from '../../core/commits/ledger.ts'
import { lostUpdatesAt, showsAll, type TxnWrite } from '../../core/commits/missing-writes.ts'
import { TRANSACTION } from '../../core/history/op.ts'
import type { Statement } from '../../core/isolation.ts'
import { earliest, pending } from '../../generator/steps.ts'

const FIRST_PAUSE_NS = 20_000_000
const LONGEST_PAUSE_NS = 2_000_000_000
/** After this many failures in a row, nobody waits for a node, unless it serves and the recovery time lasts. */
const FAILURES_MAX = 5

type Statements = readonly Statement[]
type Plan = WorkloadContext & { readonly patienceNs: number; readonly writes: TxnWrite['f']; readonly batch: number }

/** The transactions so far, newest first. A linked list keeps each update pure and cheap. */
type Past = { readonly transaction: LedgerTxn; readonly before: Past } | undefined
type Seen = {
  readonly past: Past
  readonly position: number
  readonly healedAt: number
  readonly starts: { readonly [worker: number]: number }
}

/** The work of one node: the reads in `due` from `taken` on, and then those in `again`. */
type Reader = {
  readonly due: readonly Statements[]
  readonly taken: number
  readonly again: readonly Statements[]
  readonly failures: number
  readonly pauseNs: number
  readonly notBeforeNs: number
}

type Round = {
  readonly plan: Plan
  readonly isWhole: (read: Statement) => boolean
  readonly endNs: number
  readonly readers: ReadonlyMap<string, Reader>
  readonly spans: ReadonlyMap<string, ServingSpan>
  readonly position: number
  readonly open: number
  /** Some stores move their readers' snapshot on only with a later commit. So a read that lacks a commit leads to a write of `freshKey`. */
  readonly owesWrite: boolean
  readonly freshKey: number
}

export function readEverywhere(
  plan: Plan,
  seen: Seen = { past: undefined, position: 0, healedAt: Infinity, starts: {} },
): Generator {
  return {
    next: (context) => reading(firstRound(plan, seen, context.workers, context.timeNs)).next(context),
    update: (event) => readEverywhere(plan, noted(plan, seen, event)),
  }
}

function nodeOf({ concurrency, nodes = concurrency }: Plan, worker: Worker): string {
  return String(Number(worker) % nodes)
}

function isProbe({ concurrency }: Plan, worker: Worker): boolean {
  return Number(worker) >= concurrency
}

function noted(plan: Plan, seen: Seen, { f, type, worker, value }: GeneratorEvent): Seen {
  const position = seen.position + 1
  if (worker === 'nemesis') return f === 'heal-all' ? { ...seen, position, healedAt: position } : seen
  if (isProbe(plan, worker)) return seen
  if (type === 'invoke') return { ...seen, position, starts: { ...seen.starts, [worker]: position } }
  const start = seen.starts[worker] ?? position
  const statements = (value as Statements).filter(
    ([kind]) => kind !== 'r' || (start > seen.healedAt && !plan.hasNewClients),
  )
  if (statements.length === 0) return seen
  const transaction = { node: nodeOf(plan, worker), start, end: position, outcome: type, statements }
  return { ...seen, position, past: { transaction, before: seen.past } }
}

function firstRound(plan: Plan, { past, position, healedAt }: Seen, workers: readonly Worker[], timeNs: number): Round {
  const transactions: LedgerTxn[] = []
  for (let link = past; link !== undefined; link = link.before) transactions.push(link.transaction)
  const ledger = new CommitLedger(transactions, healedAt)
  const mayErase = lostUpdatesAt(plan.isolation)
  const isWhole = ([, key, value]: Statement) => showsAll(ledger.writes.get(key) ?? [], value, mayErase)
  const keys = [...ledger.writes.keys()].sort((a, b) => a - b)
  const highest = keys.at(-1) ?? 0
  const readerOf = (node: string): [string, Reader] => {
    const isShown = (key: number) => {
      const read = ledger.lastReads(key).findLast((each) => each.node === node)
      return read !== undefined && isWhole(['r', key, read.value])
    }
    // Every node gets at least one read, which shows whether it serves.
    const unseen = [...keys.slice(0, -1).filter((key) => !isShown(key)), highest]
    const batches = Map.groupBy(unseen, (_, at) => Math.floor(at / plan.batch))
    const due = [...batches.values()].map(readsOfKeys)
    return [node, { due, taken: 0, again: [], failures: 0, pauseNs: 0, notBeforeNs: timeNs }]
  }
  const readers = new Map([...new Set(workers.map((worker) => nodeOf(plan, worker)))].map(readerOf))
  const { spans } = ledger
  const endNs = timeNs + plan.patienceNs
  return { plan, isWhole, endNs, readers, spans, position, open: 0, owesWrite: false, freshKey: highest + 1 }
}

function readsOfKeys(keys: readonly number[]): Statements {
  return keys.map((key) => ['r', key, null])
}

function reading(round: Round): Generator {
  const { plan, readers, freshKey } = round
  const sent = (worker: Worker, value: Statements, change: Partial<Round>) => ({
    type: 'op' as const,
    op: { worker, f: TRANSACTION, value },
    next: reading({ ...round, ...change, open: round.open + 1 }),
  })
  return {
    next({ free, timeNs }) {
      const serving = servingNodes(round.spans)
      const isAwaited = ([node, { due, taken, again, failures }]: [string, Reader]) =>
        taken < due.length + again.length &&
        (failures < FAILURES_MAX || (serving.includes(node) && timeNs < round.endNs))
      if (![...readers].some(isAwaited)) return round.open === 0 ? DONE : pending(this, undefined)
      let wakeAtNs: number | undefined
      for (const worker of free) {
        const node = nodeOf(plan, worker)
        const reader = readers.get(node) as Reader
        if (round.owesWrite && serving.includes(node) && plan.onlyReads?.(Number(worker)) !== true)
          // An increment of 0 keeps the total of a bank.
          return sent(worker, [[plan.writes, freshKey, plan.writes === 'inc' ? 0 : 1]], {
            owesWrite: false,
            freshKey: freshKey + 1,
          })
        const { due, taken, again, notBeforeNs } = reader
        const reads = due[taken] ?? again[taken - due.length]
        if (reads === undefined) continue
        if (timeNs >= notBeforeNs)
          return sent(worker, reads, { readers: new Map(readers).set(node, { ...reader, taken: taken + 1 }) })
        wakeAtNs = earliest(wakeAtNs, notBeforeNs)
      }
      return pending(this, wakeAtNs)
    },
    update(event) {
      const isOwn = event.type !== 'invoke' && event.f === TRANSACTION && !isProbe(plan, event.worker)
      return isOwn ? reading(answered({ ...round, open: round.open - 1, position: round.position + 1 }, event)) : this
    },
  }
}

function answered(round: Round, { type, worker, value, timeNs }: GeneratorEvent): Round {
  const { plan, readers, spans, position } = round
  const [node, statements, isOk] = [nodeOf(plan, worker), value as Statements, type === 'ok']
  if (statements.some(([f]) => f !== 'r')) return round
  const reader = readers.get(node) as Reader
  const left = statements
    .filter((read) => !isOk || (timeNs < round.endNs && !round.isWhole(read)))
    .map(([, key]) => key)
  const pauseNs = left.length === 0 ? 0 : Math.min(2 * reader.pauseNs || FIRST_PAUSE_NS, LONGEST_PAUSE_NS)
  const again = left.length === 0 ? reader.again : [...reader.again, readsOfKeys(left)]
  const failures = isOk ? 0 : reader.failures + 1
  return {
    ...round,
    readers: new Map(readers).set(node, { ...reader, again, failures, pauseNs, notBeforeNs: timeNs + pauseNs }),
    spans: isOk ? new Map(spans).set(node, servedAt(position, spans.get(node))) : spans,
    owesWrite: round.owesWrite || (isOk && left.length > 0),
  }
}
