/**
 * Renders a witness for a terminal. It lists the operations by time of invocation, or what happened to the messages
 * that the witness is about, followed by the faults that acted meanwhile.
 */
import { withCallers } from '../../harness/core/history/callers.ts'
import type { History } from '../../harness/core/history/history.ts'
import { isOwnCode } from '../../harness/core/own-code.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { actingBetween, begunFaults, faultViews } from '../fault-view.ts'
import { counted, seconds, withQuotedValues, wrapped } from '../format.ts'
import { fewest, type LifeLine, type LifeLines, type LifeStep } from '../life-lines/life-line.ts'
import { lifeLines } from '../life-lines/life-lines.ts'
import { decimalsFor, type OperationView, operationLabel, operationsOf } from '../operation-view.ts'
import { clipped, visibleLine } from '../visible.ts'
import { padded } from './table.ts'

/** This limit on operations keeps a witness at about 10 lines, including its heading and its faults. */
const MOST_OPERATIONS = 7
const MOST_FAULTS = 3
/** The width of a line, not counting its indentation. */
const WIDTH = 76
const NODE_LENGTH = 20
const KEY_LENGTH = 40
const LABEL_LENGTH = 60

export function witnessLines(record: RunRecord, history: History, anomaly: Anomaly): readonly string[] {
  // A failed assertion or a violation inside a node has no operations, so none can be missing.
  if (anomaly.ops.length === 0) return []
  const named = isOwnCode(record.scenario) ? withCallers(history) : history
  const { total, firstCount, operations } = operationsOf(named, anomaly.ops, MOST_OPERATIONS)
  if (total === 0) return ['  The operations of this witness are not in this history.']
  const life = lifeLines(record, history, anomaly)
  if (life !== undefined) return lifeWitness(record, life)
  const rows = operationRows(record, operations)
  const left = total - operations.length
  const ofKey = anomaly.key === undefined ? '' : ` of key ${clipped(visibleLine(anomaly.key), KEY_LENGTH)}`
  return [
    `Witness: ${counted(total, 'operation')}${ofKey}, times since the run's start`,
    ...rows.slice(0, firstCount),
    ...(left === 0 ? [] : [`  … ${counted(left, 'more operation')}, see the report`]),
    ...rows.slice(firstCount),
    ...faultLines(record, spanOf(operations)),
  ]
}

/** Shows what happened to the witness's messages or records, which explains more than its raw operations would. */
function lifeWitness(record: RunRecord, life: LifeLines): readonly string[] {
  const steps = life.lines.flatMap((line) => line.steps)
  const span = {
    fromNs: Math.min(...steps.map(({ fromNs }) => fromNs)),
    toNs: Math.max(...steps.map(({ toNs }) => toNs)),
  }
  return [
    "Witness, times since the run's start",
    ...lifeRows(life).map((row) => `  ${row}`),
    ...faultLines(record, span),
    ...leaderLine(record, span),
  ]
}

/** Names the changes of leader during the witness, if there were any. */
function leaderLine({ leaders = [] }: RunRecord, { fromNs, toNs }: Span): readonly string[] {
  const changes = leaders.slice(1).filter(({ timeNs }) => fromNs <= timeNs && timeNs <= toNs)
  if (changes.length === 0) return []
  const shown = changes.slice(0, MOST_FAULTS).map(({ timeNs, leader }) => `to ${leader} at ${seconds(timeNs)}`)
  const rest = changes.length - shown.length
  return [`  The leader changed meanwhile: ${shown.join(', ')}${rest > 0 ? `, and ${counted(rest, 'more time')}` : ''}`]
}

/** A register with revisions answers with a pair, which means nothing to the reader without its labels. */
export function witnessLabel({ results }: RunRecord, operation: OperationView): string {
  const hasRevisions = results.some(
    ({ checker, verdict }) => checker === 'acknowledged-writes' && verdict !== 'not-applicable',
  )
  const [, revision, value = ''] = /^\[(\d+), (.*)\]$/.exec(operation.result) ?? []
  if (!hasRevisions || revision === undefined) return operationLabel(operation)
  return `${withQuotedValues(operation.asked)} → ${operation.f === 'write' ? 'ok' : withQuotedValues(value)} (revision ${revision})`
}

function operationRows(record: RunRecord, operations: readonly OperationView[]): readonly string[] {
  const decimals = decimalsFor(operations)
  const hasNodes = operations.some(({ node = '' }) => node !== '')
  const cells = operations.map((operation) => [
    operation.endNs === undefined
      ? `${seconds(operation.startNs, decimals)} –`
      : `${(operation.startNs / 1e9).toFixed(decimals)} – ${seconds(operation.endNs, decimals)}`,
    operation.caller ?? `process ${operation.process}`,
    ...(hasNodes ? [clipped(visibleLine(operation.node ?? ''), NODE_LENGTH)] : []),
  ])
  const aligned = padded(cells, (column) => column === 0)
  return operations.map((operation, i) => `  ${aligned[i]?.join('  ')}  ${witnessLabel(record, operation)}`)
}

type Span = { readonly fromNs: number; readonly toNs: number }

function spanOf(operations: readonly OperationView[]): Span {
  return {
    fromNs: Math.min(...operations.map(({ startNs }) => startNs)),
    toNs: Math.max(...operations.map(({ startNs, endNs }) => endNs ?? startNs)),
  }
}

function faultLines(record: RunRecord, { fromNs, toNs }: Span): readonly string[] {
  const faults = faultViews(record)
  const acting = actingBetween([...begunFaults(faults), ...faults], fromNs, toNs)
  if (acting.length === 0) return ['  No fault was in force at that time.']
  const shown = acting.slice(0, MOST_FAULTS).map(({ label, state, startNs = 0, endNs = 0 }) => {
    const doubt = state === 'in force' ? '' : `, ${state}`
    return `${clipped(visibleLine(label), LABEL_LENGTH)} ${(startNs / 1e9).toFixed(3)} – ${seconds(endNs)}${doubt}`
  })
  const rest = acting.length - shown.length
  const text = `Faults at that time: ${shown.join('; ')}${rest > 0 ? `; and ${counted(rest, 'more fault')}` : ''}`
  return wrapped(text, WIDTH).map((part, i) => `${i === 0 ? '  ' : '    '}${part}`)
}

/** The terminal shows at most this many steps over all life lines. The HTML page shows more. */
const MOST_ROWS = 6

/**
 * Formats life lines as unindented rows: a heading and the most important steps for each message, and then the number
 * of omitted messages.
 */
function lifeRows({ lines, more }: LifeLines): readonly string[] {
  const each = Math.max(2, Math.floor(MOST_ROWS / lines.length))
  const shown = lines.map((line) => ({ line, steps: weightiest(line, each) }))
  const width = Math.max(...shown.flatMap(({ steps }) => steps.map(({ fromNs }) => seconds(fromNs).length)))
  return [
    ...shown.flatMap(({ line, steps }) => [
      `${line.subject}${line.place === undefined ? '' : ` of ${line.place}`}:`,
      ...steps.map(({ fromNs, description }) => `  ${seconds(fromNs).padStart(width)}  ${description}`),
    ]),
    ...(more === 0 ? [] : [`and ${counted(more, 'more message')}, see the report`]),
  ]
}

/** Selects the most important steps. The send and the steps that break the guarantee come first. */
function weightiest({ steps }: LifeLine, most: number): readonly LifeStep[] {
  return fewest(steps, ({ kind, tone }) => (kind === 'sent' || tone === 'bad' ? 0 : kind === 'end' ? 1 : 2), most).kept
}
