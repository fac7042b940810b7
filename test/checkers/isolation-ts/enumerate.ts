/**
 * Decides the isolation levels from their definitions by trying everything: which transactions of unknown outcome
 * commit, in which order, and what each read sees. It shares no code with the package.
 */
import type { Guarantee, History, Operation, Transaction } from 'isolation-ts'

type Placed = { readonly txn: Transaction; readonly ancestors: ReadonlySet<Transaction> }
type View = { readonly seen: readonly Transaction[]; readonly missed: readonly Transaction[] }
type Read = {
  readonly key: Operation[1]
  readonly f: string
  readonly own: readonly unknown[]
  readonly value: unknown
}

const STRONG = ['prefix', 'snapshot-isolation', 'repeatable-read', 'serializable']

const subsets = <Item>(items: readonly Item[]) =>
  items.reduce<Item[][]>((all, item) => all.flatMap((some) => [some, [...some, item]]), [[]])
const isWrite = (op: Operation, key: Read['key']) => op[0] !== 'r' && op[1] === key
const written = (ops: readonly Operation[], key: Read['key']) => ops.filter((op) => isWrite(op, key)).map((op) => op[2])
const writersOf = (txns: History, key: Read['key']) => txns.filter(({ ops }) => ops.some((op) => isWrite(op, key)))
const sum = (values: readonly unknown[]) => values.reduce<number>((total, value) => total + Number(value), 0)

export function keptByEnumeration(history: History, { level, sessionOrder, realTime }: Guarantee): boolean {
  const committed = history.filter(({ status = 'committed' }) => status === 'committed')
  const all = history.flatMap((txn) => txn.ops)
  const reads = new Map(history.map((txn) => [txn, readsOf(all, txn)]))
  const inSession = (txn: Transaction) =>
    committed.filter(
      (other) =>
        sessionOrder &&
        other.session !== undefined &&
        other.session === txn.session &&
        history.indexOf(other) < history.indexOf(txn),
    )
  const mustFollow = new Map(
    history.map((txn) => [
      txn,
      [...inSession(txn), ...committed.filter(({ end }) => realTime && Number(end) < Number(txn.start))],
    ]),
  )
  const dirty = committed.flatMap((txn) => reads.get(txn) ?? [])
  const shownWriters = dirty.map((read) => appendersIn(history, read))
  const isFollowed = (txn) =>
    shownWriters.some((all) => all.some((each, at) => each === txn && (all[at + 1] ?? txn) !== txn))
  const hasCommitted = (txn) => txn.status !== 'unknown' || isFollowed(txn)
  /**
   * Returns the ways in which the isolation level lets `txn` commit right after the transactions in `placed`, or an
   * empty list if it cannot. Each way is the set of transactions that `txn` then causally depends on, which matters
   * only at the causal level.
   */
  const ways = (placed: readonly Placed[], txn: Transaction): readonly ReadonlySet<Transaction>[] => {
    const order = placed.map((each) => each.txn)
    const before = mustFollow.get(txn) ?? []
    const own = reads.get(txn) ?? []
    if (!before.every((other) => order.includes(other))) return []
    if (level === 'read-uncommitted')
      return dirty.every((read) => mayAppendAfter(order, txn, read, dirty, hasCommitted)) ? [new Set()] : []
    if (STRONG.includes(level)) return hasSnapshot(order, txn, own, before, level) ? [new Set()] : []
    return weakWays(placed, own, inSession(txn), level)
  }
  const completes = (placed: readonly Placed[], rest: History): boolean =>
    rest.every(({ status }) => status === 'unknown' && level !== 'read-uncommitted') ||
    rest.some((txn) =>
      ways(placed, txn).some((ancestors) =>
        completes(
          [...placed, { txn, ancestors }],
          rest.filter((other) => other !== txn),
        ),
      ),
    )
  if (level === 'read-uncommitted')
    return (
      dirty.every((read) => wasWritten(history, read)) &&
      completes([], [...new Set([...committed, ...shownWriters.flat()])])
    )
  return completes(
    [],
    history.filter(({ status }) => status !== 'aborted'),
  )
}

/** Returns the writer of each element of a list that was read, unless it aborted. */
function appendersIn(history: History, { f, key, value }: Read): History {
  return (f === 'append' ? (value ?? []) : []).flatMap((element) =>
    history.filter(({ ops, status }) => status !== 'aborted' && written(ops, key).includes(element)),
  )
}

function readsOf(all: readonly Operation[], { ops }: Transaction): readonly Read[] {
  const reads: Read[] = []
  for (const [at, [f, key, value]] of ops.entries()) {
    if (f !== 'r' || value === undefined) continue
    const kind = all.find((op) => isWrite(op, key))?.[0] ?? 'none'
    reads.push({ key, f: kind, own: written(ops.slice(0, at), key), value })
  }
  return reads
}

/** Returns true if the writes of `txns`, followed by the reader's own writes, give the value that was read. */
function gives(txns: History, { key, f, own, value }: Read): boolean {
  const values: unknown[] = []
  for (const { ops } of txns) for (const op of ops) if (isWrite(op, key)) values.push(op[2])
  values.push(...own)
  if (f === 'none') return Number(value) === 0
  if (f === 'w') return value === (values.at(-1) ?? null)
  if (f === 'inc') return value === sum(values)
  const list = (value ?? []) as number[]
  return f === 'add' ? `${list.toSorted()}` === `${values.sort()}` : `${list}` === `${values}`
}

function hasSnapshot(
  order: History,
  txn: Transaction,
  reads: readonly Read[],
  before: History,
  level: string,
): boolean {
  if (!reads.every((read) => read.f !== 'append' || read.own.length === 0 || gives(order, read))) return false
  for (let length = order.length; length >= 0; length--) {
    if (reads.every((read) => gives(order.slice(0, length), read))) return true
    const last = order[length - 1]
    if (last === undefined || before.includes(last) || STRONG.indexOf(level) > 1) break
    if (level === 'snapshot-isolation' && txn.ops.some(([f, key]) => f !== 'r' && written(last.ops, key).length > 0))
      break
  }
  return false
}

function viewsOf(order: History, read: Read): readonly View[] {
  const writers = writersOf(order, read.key)
  if (read.f === 'w' && read.own.length > 0) return gives([], read) ? [{ seen: [], missed: [] }] : []
  const prefixes = read.own.length > 0 ? [writers] : [writers, ...writers.map((_, length) => writers.slice(0, length))]
  return (read.f === 'add' || read.f === 'inc' ? subsets(writers) : prefixes)
    .filter((some) => gives(some, read))
    .map((some) => ({
      seen: read.f === 'w' ? some.slice(-1) : some,
      missed: writers.filter((txn) => !some.includes(txn)),
    }))
}

function weakWays(
  placed: readonly Placed[],
  reads: readonly Read[],
  session: History,
  level: string,
): ReadonlySet<Transaction>[] {
  const order = placed.map(({ txn }) => txn)
  const choices = reads.reduce<View[][]>(
    (all, read) => viewsOf(order, read).flatMap((view) => all.map((views) => [...views, view])),
    [[]],
  )
  const ways = new Map<string, ReadonlySet<Transaction>>()
  for (const views of choices) {
    const direct = [...session, ...views.flatMap(({ seen }) => seen)]
    const ancestors = new Set(direct.flatMap((txn) => [txn, ...(placed[order.indexOf(txn)]?.ancestors ?? [])]))
    const isVisible = (txn: Transaction, at: number) => {
      if (level === 'monotonic-read-committed') return views.slice(0, at).some(({ seen }) => seen.includes(txn))
      return level === 'causal' ? ancestors.has(txn) : level === 'read-atomic' && direct.includes(txn)
    }
    if (views.some(({ missed }, at) => missed.some((txn) => isVisible(txn, at)))) continue
    if (level !== 'causal') return [ancestors]
    ways.set(`${order.map((txn) => ancestors.has(txn))}`, ancestors)
  }
  return [...ways.values()]
}

function wasWritten(history: History, read: Read): boolean {
  const values = history.flatMap(({ ops }) => written(ops, read.key)) as number[]
  const value = read.value as number
  if (read.f === 'none') return gives([], read)
  if (read.f === 'w') return value === null || values.includes(value)
  if (read.f === 'inc')
    return value >= sum(values.filter((each) => each < 0)) && value <= sum(values.filter((each) => each > 0))
  return ((read.value ?? []) as number[]).every((each, at, list) => values.includes(each) && list.indexOf(each) === at)
}

/**
 * Returns false if this read of a list shows an element that `txn` appended before an element of a transaction in
 * `order`, or if one that has committed appended an element that none of `reads` shows. Then `txn` cannot commit after them.
 */
function mayAppendAfter(
  order: History,
  txn: Transaction,
  { f, key, value }: Read,
  reads: readonly Read[],
  hasCommitted,
): boolean {
  const list = f === 'append' ? ((value ?? []) as unknown[]) : []
  const first = list.findIndex((element) => written(txn.ops, key).includes(element))
  const shown = reads.flatMap((read) => (read.key === key ? read.value : []))
  const isLater = (other) => (element) =>
    list.slice(first).includes(element) || (hasCommitted(other) && !shown.includes(element))
  return first === -1 || !order.some((other) => written(other.ops, key).some(isLater(other)))
}
