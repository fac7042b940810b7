/**
 * Decides what the recorder should focus on when a run is repeated: the main anomaly of the first run, and its witness
 * if it has one.
 */

import type { SimRaft } from '../../contracts/sim-system.ts'
import { type History, NO_PAIR } from '../../core/history/history.ts'
import { type ClientOp, isClientOp } from '../../core/history/op.ts'
import { partsOf } from '../../core/history/parts.ts'
import { nodeNames } from '../../core/node-names.ts'
import { writeText } from '../../core/raft/log.ts'
import { headlineResults, leadAnomaly } from '../../core/results/lead-anomaly.ts'
import type { RunRecord } from '../../core/results/record.ts'
import type { Anomaly } from '../../core/verdict.ts'
import type { FocusFinding, FocusOperation, InsideFocus } from './focus.ts'

/** A longer witness is cut to its first and last operations, because its beginning and end show the anomaly. */
const OPERATIONS_MAX = 24

/**
 * Extracts from a finished run the time of its violation, the witness's operations and the faults, which guide the
 * recording of a repeat. Returns undefined if the run has no violation. `findings` holds the first violations that the
 * Raft monitors found, in order of time.
 */
export function focusOfRecord(
  record: Pick<RunRecord, 'scenario' | 'results' | 'faults' | 'durationNs'>,
  history: History,
  findings: readonly FocusFinding[],
  raft: Pick<SimRaft, 'words' | 'logged'>,
): InsideFocus | undefined {
  const anomalies = record.results.flatMap((result) => result.anomalies).filter(({ ops }) => ops.length > 0)
  const shown = leadAnomaly(anomalies.filter(({ whiteBox }) => whiteBox !== true)) ?? leadAnomaly(anomalies)
  const operations = shown === undefined ? [] : operationsOf(shown, history, raft)
  const instants = operations.map(({ startNs, endNs, outcome }) => (outcome === 'ok' ? (endNs ?? startNs) : startNs))
  const lead = leadAnomaly(headlineResults(record.results).flatMap((result) => result.anomalies))
  const inRun = findings.filter(({ timeNs }) => timeNs >= 0)
  const first = inRun.find(({ sentence }) => sentence === lead?.sentence) ?? inRun[0] ?? findings.at(-1)
  const seenNs = instants.length > 0 ? Math.max(...instants) : first?.timeNs
  const violationNs = seenNs ?? (isStuck(record) ? record.durationNs : undefined)
  if (violationNs === undefined) return undefined
  return {
    nodes: nodeNames(record.scenario.nodes),
    violationNs: Math.max(0, violationNs),
    ...(seenNs === undefined && { isStuck: true }),
    operations,
    findings: findings.filter(({ timeNs }) => timeNs <= violationNs),
    faults: record.faults,
    describe: raft.words,
  }
}

function isStuck({ results }: Pick<RunRecord, 'results'>): boolean {
  return headlineResults(results).some(({ checker, anomalies }) =>
    anomalies.some(({ name }) => checker === 'liveness' || name === 'never-ready'),
  )
}

/** Groups client operations by the text of the write that each may have added to the Raft log. */
function writersOf(
  history: History,
  witness: readonly number[],
  raft: Pick<SimRaft, 'logged'>,
): ReadonlyMap<string | undefined, readonly unknown[]> {
  const keys = witness.map((index) => (history.op(index) as ClientOp).key)
  const operations = partsOf(history, keys).flatMap((part) => [...part.operations()])
  return Map.groupBy(operations, ({ invocation, completion }) => {
    const op = history.op(invocation)
    const hasFailed = completion !== undefined && history.op(completion).type === 'fail'
    const written = isClientOp(op) && !hasFailed ? raft.logged(op) : undefined
    return written && writeText(written)
  })
}

function operationsOf({ ops }: Anomaly, history: History, raft: Pick<SimRaft, 'logged'>): readonly FocusOperation[] {
  const invocations = new Set<number>()
  for (const index of ops) {
    if (!Number.isInteger(index) || index < 0 || index >= history.length) continue
    const op = history.op(index)
    if (!isClientOp(op)) continue
    const invocation = op.type === 'invoke' ? index : (history.columns.pair[index] ?? NO_PAIR)
    if (invocation !== NO_PAIR) invocations.add(invocation)
  }
  const sorted = [...invocations].sort((a, b) => a - b)
  const ends =
    sorted.length <= OPERATIONS_MAX
      ? sorted
      : [...sorted.slice(0, OPERATIONS_MAX / 2), ...sorted.slice(-OPERATIONS_MAX / 2)]
  const writers = writersOf(history, ends, raft)
  return ends.map((invocation): FocusOperation => {
    const begun = history.op(invocation) as ClientOp
    const pair = history.columns.pair[invocation] ?? NO_PAIR
    const ended = pair === NO_PAIR ? undefined : (history.op(pair) as ClientOp)
    const { f, value, key } = begun
    const isRefused = ended?.type === 'ok' && (ended.value as { readonly applied?: unknown } | null)?.applied === false
    const written = isRefused ? undefined : raft.logged({ f, value, ...(key === undefined ? {} : { key }) })
    return {
      op: invocation,
      ...(begun.node === undefined ? {} : { node: begun.node }),
      startNs: begun.time,
      ...(ended === undefined ? {} : { endNs: ended.time }),
      outcome: ended === undefined || ended.type === 'invoke' ? 'info' : ended.type,
      ...(f === 'read' && { isRead: true }),
      ...(written && (writers.get(writeText(written))?.length ?? 0) > 1 && { isAmbiguous: true }),
      ...(isRefused && { isRefused }),
      ...(written === undefined ? {} : { writes: writeText(written) }),
    }
  })
}
