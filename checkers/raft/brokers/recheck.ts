/** Cross-checks the checker `broker-logs`: replays the logs into plain arrays, and compares them with what clients sent and received. */
import type { RecheckFinding, RunFacts } from '../../../harness/contracts/checker.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../../harness/core/history/op.ts'
import { partsOf } from '../../../harness/core/history/parts.ts'
import type { RaftEvidence } from '../../../harness/core/raft/evidence.ts'
import type { LogEntry } from '../../../harness/core/raft/log.ts'

type Send = { readonly value: string | null; readonly type: string }

export function recheckBrokerLogs(history: History, { inside }: RunFacts): readonly RecheckFinding[] {
  return [...(inside?.logs ?? [])].flatMap(([key, log]) => {
    const own = partsOf(history, [key]).flatMap((part) =>
      [...part.ops()].filter(isClientOp).filter((op) => op.key === key),
    )
    const sends = own.flatMap((op): readonly Send[] => {
      const write = op.type === 'invoke' ? inside?.logged({ f: op.f, key, value: op.value }) : undefined
      const end = history.columns.pair[op.index] ?? -1
      return write === undefined ? [] : [{ value: write.value, type: end < 0 ? 'info' : history.op(end).type }]
    })
    return namesOf(log, sends, new Set(own.flatMap(receivedBy))).map((name) => ({ name, key }))
  })
}

function receivedBy({ type, value }: ClientOp): readonly string[] {
  if (type !== 'ok') return []
  const { records = [], deliveries = [] } = (value ?? {}) as { records?: unknown[][]; deliveries?: unknown[][] }
  return [...records.map((record) => record[1]), ...deliveries.map((delivery) => delivery[0])].map(String)
}

function namesOf({ members, atRest }: RaftEvidence, sends: readonly Send[], received: ReadonlySet<string | null>) {
  const committed: LogEntry[] = []
  const kept: LogEntry[] = []
  /** The indexes committed on nodes whose log has never been compacted by a snapshot. */
  const inWholeLogs = new Set<number>()
  const versions = new Map<string, { readonly values: Set<string>; readonly before: Set<number> }>()
  for (const { events } of members) {
    const log: LogEntry[] = []
    const committedBefore = committed.length
    for (const event of events) {
      if (event.type === 'hard-state') for (const entry of log) if (entry.index <= event.commit) committed.push(entry)
      if (event.type !== 'entry') continue
      while ((log.at(-1)?.index ?? -1) >= event.index) log.pop()
      const seen = versions.get(`${event.term} ${event.index}`) ?? { values: new Set(), before: new Set() }
      versions.set(`${event.term} ${event.index}`, seen)
      seen.values.add(JSON.stringify([event.request?.kind, event.request?.writes]))
      const last = log.at(-1)
      if (last?.index === event.index - 1) seen.before.add(last.term)
      log.push(event)
    }
    for (const entry of log) kept.push(entry)
    if (events.every(({ type }) => type !== 'snapshot'))
      for (const { index } of committed.slice(committedBefore)) inWholeLogs.add(index)
  }
  const valuesOf = (entries: readonly LogEntry[]) =>
    new Set(entries.flatMap(({ request }) => request?.writes.map(({ value }) => value) ?? []))
  const termAt = new Map(committed.map(({ index, term }) => [index, term]))
  const inFiles = valuesOf(kept)
  const notReplaced = valuesOf(kept.filter(({ index, term }) => (termAt.get(index) ?? term) === term))
  const inEffect = valuesOf(committed.filter(({ request }) => request?.conditional !== true))
  const isWhole =
    atRest &&
    members.every(
      ({ events }) =>
        events.at(-1)?.type === 'end' &&
        events.every((event) => event.type !== 'snapshot' || inWholeLogs.has(event.index)),
    )
  const acknowledged = new Set(sends.flatMap(({ type, value }) => (type === 'ok' ? [value] : [])))
  const ofAcknowledged = new Set(
    kept.flatMap(({ index, request }) => (request?.writes.some(({ value }) => acknowledged.has(value)) ? index : [])),
  )
  const skipsAcknowledged = ({ index, skipsFrom = index }: LogEntry): boolean =>
    skipsFrom < index && ofAcknowledged.values().some((each) => each >= skipsFrom && each < index)
  const found = {
    'states-differ': atRest && kept.some(skipsAcknowledged),
    'lost-write': isWhole && sends.some(({ type, value }) => type === 'ok' && !inFiles.has(value)),
    'received-but-gone':
      isWhole && sends.some(({ type, value }) => type === 'info' && received.has(value) && !notReplaced.has(value)),
    'failed-write-committed': sends.some(({ type, value }) => type === 'fail' && inEffect.has(value)),
    'committed-entries-differ': committed.some(({ index, term }) => termAt.get(index) !== term),
    'log-mismatch': [...versions.values()].some(({ values, before }) => values.size > 1 || before.size > 1),
  }
  return Object.entries(found).flatMap(([name, isFound]) => (isFound ? [name] : []))
}
