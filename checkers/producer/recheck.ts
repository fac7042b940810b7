/**
 * The recheck of `producer`, an independent second implementation. It reads the completions of each key, and compares sets of
 * messages.
 */
import type { RecheckFinding, RunFacts } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../harness/core/history/op.ts'
import { CONTROL, LATE_ACKS, PRODUCER_SENDS } from '../../harness/core/producers.ts'

type Pair = readonly [number, number]
type Read = { records?: readonly Pair[]; deliveries?: readonly Pair[]; ready?: number; held?: number }

export function recheckProducers(history: History, run: RunFacts): readonly RecheckFinding[] {
  const byKey = Map.groupBy([...history.ops()].filter(isClientOp), ({ key = '' }) => key)
  return [...byKey].flatMap(([key, ops]) => anomaliesIn(ops, run).map((name) => ({ name, key })))
}

function anomaliesIn(ops: readonly ClientOp[], { forbidsDuplicates, forbidsReordering }: RunFacts): readonly string[] {
  const values = (type: string, ...functions: string[]): unknown[] =>
    ops.filter((op) => op.type === type && functions.includes(op.f)).map(({ value }) => value)
  const messages = (list: unknown[]) => list.map((value) => [value].flat().at(-1) as number)
  const asked = messages(values('invoke', CONTROL, ...PRODUCER_SENDS))
  const acknowledged = new Set(messages([...values('ok', ...PRODUCER_SENDS), ...values('ok', LATE_ACKS).flat()]))

  const reads = values('ok', 'poll', 'drain') as Read[]
  const log = [...new Map(reads.flatMap(({ records = [] }) => records))].sort(([a], [b]) => a - b)
  const copies = [
    ...log.map(([, message]): Pair => [message, 0]),
    ...reads.flatMap(({ deliveries = [] }) => deliveries),
  ]
  const stored = Map.groupBy(copies, ([message]) => message)
  const last = reads.at(-1)
  const isComplete = last?.deliveries
    ? last.ready === 0 && last.held === 0
    : last?.records?.length === 0 && stored.has(asked.at(-1) ?? 0)
  const firsts = [...stored].flatMap(([message, [first]]) => (acknowledged.has(message) && !first?.[1] ? message : []))
  const compared = new Set(firsts)
  const isOrdered = firsts.join() === asked.filter((message) => compared.has(message)).join()

  const found = {
    'lost-write': isComplete && [...acknowledged, ...messages(values('ok', CONTROL))].some((each) => !stored.has(each)),
    'aborted-read': messages(values('fail', CONTROL, ...PRODUCER_SENDS)).some((each) => stored.has(each)),
    'garbage-read': new Set([...asked, ...stored.keys()]).size > new Set(asked).size,
    duplicate: forbidsDuplicates && [...stored.values()].some(([, ...more]) => more.some(([, again]) => !again)),
    'nonmonotonic-send': forbidsReordering && !isOrdered,
  }
  return Object.entries(found).flatMap(([name, isFound]) => (isFound ? name : []))
}
