/** Stores the event log of the mock EventBridge, and extracts what the verdict and the reports need. */
import type { AsyncCluster } from '../contracts/cluster.ts'
import { because, type Doubt } from '../core/doubts/doubt.ts'
import type { EventBridgeRecord, EventFate, Happenings, JournalLine, StandInReport } from '../core/eventbridge.ts'
import { EVENTUALLY } from '../core/eventually.ts'
import type { History } from '../core/history/history.ts'
import { isPhaseOp } from '../core/history/op.ts'
import { type Anomaly, type CheckResult, undecided } from '../core/verdict.ts'
import type { ObservedRun, RunObserver } from './run-observer.ts'

const JOURNAL_FILE = 'eventbridge.jsonl'
/** The last round of reads is taken to have begun at most this long before the run's last op. */
const LAST_ROUND_MS = 500

/** `sinceLastOpMs` is the time from the run's last op until the mock EventBridge delivered its final report. */
export type StandInEnd = StandInReport & { readonly sinceLastOpMs: number }

/** Returns the observer of the EventBridge stand-in, or undefined if the cluster has none. */
export function observeStandIn(
  { standIn }: AsyncCluster,
  { store, monotonicNs }: ObservedRun,
): RunObserver | undefined {
  if (standIn === undefined) return undefined
  let lastOpNs = 0
  return {
    begin: () => standIn.begin(),
    onOp(op) {
      lastOpNs = monotonicNs()
      // Stop the mock EventBridge's faults when the others are healed, since dropping a final test request would make the verdict unknown.
      if (isPhaseOp(op) && op.value.phase === 'recovery') standIn.calm()
    },
    async finish() {
      const report = await standIn.report()
      store.writeText(JOURNAL_FILE, report.journal.map((line) => `${JSON.stringify(line)}\n`).join(''))
      const end = { ...report, sinceLastOpMs: (monotonicNs() - lastOpNs) / 1e6 }
      return {
        facts: { unfinished: whyUnfinished(end) },
        conclude({ history, checked }) {
          const eventBridge = eventBridgeRecord(end, history, checked)
          return { fields: { eventBridge }, results: eventBridgeDoubts(eventBridge) }
        },
      }
    },
  }
}

/** Returns why the mock EventBridge or its consumers may still have had messages to handle at the final reads, or undefined if not. */
export function whyUnfinished({ held, idleMs = Infinity, sinceLastOpMs }: StandInEnd): string | undefined {
  if (held > 0)
    return `the stand-in for EventBridge still held ${held === 1 ? 'a message' : `${held} messages`}; set quiet above the visibility timeout of your queues`
  return idleMs <= sinceLastOpMs + LAST_ROUND_MS ? 'a service was still handling messages at the last read' : undefined
}

export function eventBridgeRecord(
  end: StandInEnd,
  history: History,
  checked: readonly CheckResult[],
): EventBridgeRecord {
  const { journal, unread, published, hits } = end
  const unfinished = whyUnfinished(end)
  const anomalies = checked.find(({ checker }) => checker === EVENTUALLY)?.anomalies ?? []
  const input = inputOf(history, anomalies[0])
  const lost = inputOf(
    history,
    anomalies.find(({ name }) => name === 'lost-input'),
  )
  const fate = lost === undefined ? undefined : fateOf(Object.values(countsByField(journal, lost)))
  const counts = countsOf(journal)
  return {
    counts,
    published,
    // A delayed delivery counts as a reordering only if another delivery overtook it.
    hits: 'reordering' in hits ? { ...hits, reordering: counts.overtaken ?? 0 } : hits,
    unread,
    ...(unfinished && { unfinished }),
    ...(input !== undefined && { firstBad: { input, fields: countsByField(journal, input) } }),
    ...(fate && { fateOfFirstLost: fate }),
  }
}

/** An event that EventBridge rejected does not explain a loss if it was sent again and accepted. */
function fateOf(fields: readonly Happenings[]): EventFate | undefined {
  if (fields.some((counts) => counts['failed-entry'] && !counts.accepted)) return 'failed-entry'
  return (['no-bus', 'dropped', 'dead-lettered'] as const).find((fate) => fields.some((counts) => counts[fate]))
}

function inputOf(history: History, anomaly: Anomaly | undefined): number | undefined {
  const ops = anomaly?.ops ?? []
  const add = ops.map((index) => history.op(index)).find(({ f, type }) => f === 'add' && type === 'invoke')
  return Number.isInteger(add?.value) ? (add?.value as number) : undefined
}

/** Counts what happened to the events of the request with id `input`. Any JSON field may hold the id, so it counts per field. */
function countsByField(journal: readonly JournalLine[], input: number): { readonly [field: string]: Happenings } {
  const pattern = new RegExp(String.raw`"([^"]+)"\s*:\s*"?${input}"?\s*[,}]`, 'g')
  const found = journal.flatMap((line) => [...line.detail.matchAll(pattern)].map(([, field]) => ({ ...line, field })))
  return Object.fromEntries(
    [...Map.groupBy(found, ({ field }) => field)].map(([field, lines]) => [field, countsOf(lines)]),
  )
}

function countsOf(lines: readonly JournalLine[]): Happenings {
  return Object.fromEntries([...Map.groupBy(lines, ({ what }) => what)].map(([what, { length }]) => [what, length]))
}

/** Returns an unknown verdict if the mock EventBridge delivered no event or none of its enabled faults occurred, as that tests nothing. */
export function eventBridgeDoubts(record: EventBridgeRecord | undefined): readonly CheckResult[] {
  const reason = record && whyUntested(record)
  return reason === undefined ? [] : [undecided('eventbridge', reason)]
}

function whyUntested({ counts, published, hits }: EventBridgeRecord): Doubt | undefined {
  if (counts.accepted === undefined)
    return because('fault-harmless', 'the stand-in accepted no event', 'Check that the services use AWS_ENDPOINT_URL')
  if (counts.delivered === undefined)
    return because(
      'fault-harmless',
      'the stand-in delivered no event',
      'Check that a rule matches them, and that its queue exists',
    )
  if (published === 0)
    return because(
      'too-few-operations',
      'no event was published in the main phase, which is when the stand-in misbehaves',
    )
  const times = Object.values(hits)
  // If the user has switched off all faults of the mock EventBridge, `times` is empty, and it is fine that none occurred.
  return times.length > 0 && times.every((each) => each === 0)
    ? because('fault-harmless', "none of the stand-in's behaviours hit", 'Raise --time or --rate')
    : undefined
}
