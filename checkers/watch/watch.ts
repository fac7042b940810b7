/**
 * Checks watches against the history of revisions, by the guarantees in etcd.io/docs/v3.7/learning/api_guarantees, "Watch APIs".
 * Time and memory are linear in changes and received events, apart from sorting changes and watches, and one binary search for each watch.
 *
 * It accepts what the history cannot prove wrong: a missing event for a write of unknown outcome that no client saw, any order within such a
 * write's revision, progress beyond the last change, and a missing previous value after a possible compaction or a request to cancel.
 */
import type { Checker } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import { isClientOp } from '../../harness/core/history/op.ts'
import { type OpSchema, schemaProblem } from '../../harness/core/history/op-schema.ts'
import { type Anomaly, concluded, undecided } from '../../harness/core/verdict.ts'
import { deliveredThrough, WATCH_STREAM } from '../../harness/core/watch.ts'
import { finalPhaseStart } from '../stats.ts'
import { revisionConflicts, wrongReplacements } from './acknowledgements.ts'
import { WATCH_ANOMALIES } from './declared.ts'
import { recheck } from './recheck.ts'
import { Revisions } from './revisions.ts'
import { violationsOf } from './violations.ts'
import { type ChangeCall, eventsOf, type WatchCall, type WatchHistory, watchHistory } from './watch-history.ts'
import { anomalyOf } from './witness.ts'

const NAME = 'watch'
/** At most this many anomalies of each kind are reported. The statistic `violations` counts all of them. */
const REPORTED_MAX = 20
/**
 * The number of watches from now, or from a future revision, at which it is suspicious that none of them received an
 * event. With fewer, that may be chance.
 */
const SILENT_MIN = 100

export const watchChecker: Checker = {
  name: NAME,
  summary:
    'a watch gets every event from its start, once, in order and in whole transactions, with true progress and previous values',
  anomalies: WATCH_ANOMALIES,
  applies: ({ schema }) => (schema[WATCH_STREAM] === undefined ? 'the workload has no watches' : true),
  twin: recheck,
  check(history, { schema }) {
    const problem = malformed(history, schema)
    if (problem !== undefined) return undecided(NAME, because('unreadable-history', problem))
    const read = watchHistory(history)
    const figures = figuresOf(read)
    const revisions = new Revisions(read)
    const found = anomaliesOf(read, revisions)
    const anomalies = [...Map.groupBy(found, ({ name }) => name).values()].flatMap((all) => all.slice(0, REPORTED_MAX))
    const result = {
      checker: NAME,
      anomalies,
      stats: { ...figures, revisions: revisions.count, violations: found.length },
    }
    if (found.length > 0) return { ...result, verdict: 'invalid' }
    const reason = figures.events === 0 ? 'no watch received an event' : doubtOf(history, read)
    return { ...result, ...concluded([], reason === undefined ? undefined : because('delivery-pending', reason)) }
  },
  findHidden(history) {
    const read = watchHistory(history)
    const revisions = new Revisions(read)
    const [conflict] = revisionConflicts(read.changes, revisions)
    if (conflict !== undefined)
      return { anomalies: [], doubt: 'the watches cannot be checked while revisions conflict' }
    const found = new Map<string, Anomaly>()
    for (const watch of read.watches)
      for (const violation of violationsOf(watch, revisions))
        if (!found.has(violation.name)) found.set(violation.name, anomalyOf(watch, violation, revisions))
    return { anomalies: [...found.values()], doubt: doubtOf(history, read) }
  },
}

function doubtOf(history: History, read: WatchHistory): string | undefined {
  return silentKind(read) ?? neverCaughtUp(history, read.watches)
}

function anomaliesOf({ changes, watches }: WatchHistory, revisions: Revisions): readonly Anomaly[] {
  const conflicts = [...revisionConflicts(changes, revisions)]
  if (conflicts.length > 0) return conflicts
  const ofWatches = watches.flatMap((watch) => {
    const [violation] = violationsOf(watch, revisions)
    return violation === undefined ? [] : [anomalyOf(watch, violation, revisions)]
  })
  return [...wrongReplacements(revisions), ...ofWatches]
}

function malformed(history: History, schema: OpSchema): string | undefined {
  for (const op of history.ops()) {
    if (!isClientOp(op) || (op.type !== 'invoke' && op.type !== 'ok') || schema[op.f] === undefined) continue
    const problem = schemaProblem(schema, op.f, op.type, op.value)
    if (problem !== undefined) return `op ${op.index} does not fit the watch workload: ${problem}`
  }
  return undefined
}

/**
 * Returns the reason for an unknown verdict if many watches started from now, or many from a future revision, and none
 * of them received an event. The final watches replay old events, so they cannot show that new ones arrive.
 */
function silentKind({ changes, watches }: WatchHistory): string | undefined {
  const acknowledged = changes.filter(({ result }) => result !== undefined)
  const waiting = [...Map.groupBy([...acknowledged, ...watches], ({ node }) => node).values()].flatMap(
    overtakenOnOneNode,
  )
  for (const [kind, all] of Map.groupBy(waiting, ({ options }) => (options.start === 0 ? 'now' : 'a future revision')))
    if (all.length >= SILENT_MIN && all.every((watch) => eventsOf(watch).length === 0))
      return `none of ${all.length} watches from ${kind} received an event`
  return undefined
}

/**
 * Returns the watches that had something to deliver: before they ended, their node had shown the revision that they
 * were waiting for, to some watch or in the response to a write. Other watches may rightly be silent, because their
 * node was cut off or nothing was changed.
 */
function overtakenOnOneNode(calls: readonly (ChangeCall | WatchCall)[]): readonly WatchCall[] {
  const inOrder = calls.toSorted((a, b) => a.completion - b.completion)
  let shown = 0
  return [...Map.groupBy(inOrder, ({ completion }) => completion).values()].flatMap((ended) => {
    for (const call of ended) shown = Math.max(shown, highestRevision(call))
    const stream = ended.filter((call) => 'messages' in call)
    return stream.filter(({ options: { start }, created }) => {
      const first = start || (created ?? 0) + 1
      return created !== null && first > created && first <= shown
    })
  })
}

function highestRevision(call: ChangeCall | WatchCall): number {
  if (!('messages' in call)) return call.result?.revision ?? 0
  return call.messages.reduce((most, each) => Math.max(most, deliveredThrough(each)), call.created ?? 0)
}

/**
 * Returns the reason for an unknown verdict if, on some node, no watch caught up after the faults were healed. Without
 * this check, a watch that delivers nothing would pass.
 */
function neverCaughtUp(history: History, watches: readonly WatchCall[]): string | undefined {
  const final = finalPhaseStart(history) ?? history.length
  const byNode = Map.groupBy(
    watches.filter(({ invocation, until }) => invocation > final && until !== undefined),
    ({ node }) => node,
  )
  for (const [node, last] of byNode)
    if (!last.some(({ messages, until = 0 }) => messages.some((message) => deliveredThrough(message) >= until)))
      return `after recovery no watch on ${node ?? 'the node'} reached revision ${last[0]?.until}`
  return undefined
}

/** Computes statistics that show which watch features the run exercised. */
function figuresOf({ watches, brokenStreams }: WatchHistory) {
  const sum = (count: (watch: WatchCall) => number | boolean) =>
    watches.reduce((total, watch) => total + Number(count(watch)), 0)
  const messagesWith = (field: string) => sum(({ messages }) => messages.filter((message) => field in message).length)
  return {
    events: sum((watch) => eventsOf(watch).length),
    watches: watches.length,
    fromNow: sum(({ options }) => options.start === 0),
    fromPast: sum(({ options, created }) => options.start > 0 && options.start <= (created ?? 0)),
    fromFuture: sum(({ options, created }) => created !== null && options.start > created + 1),
    resumed: sum(({ options }) => options.resumed === true),
    filtered: sum(({ options }) => options.only !== undefined),
    previousValues: sum((watch) => eventsOf(watch).filter((event) => event[3] !== null).length),
    fragments: messagesWith('more'),
    progressNotifications: messagesWith('progress'),
    compacted: messagesWith('compacted'),
    canceled: messagesWith('canceled'),
    brokenStreams,
  }
}
