/**
 * Selects what the timeline of a witness shows: the witness's operations and the concurrent ones, in one lane for each
 * process. The selection is bounded for a history of any size, and operations that do not fit are counted.
 */
import { type History, NO_PAIR } from '../../harness/core/history/history.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { isInvocation, keyNumber, type OperationView, operationsOf, operationView } from '../operation-view.ts'
import { type TimeScale, timeScale } from './time-scale.ts'

export const MOST_WITNESS_OPERATIONS = 40
const MOST_CONTEXT_OPERATIONS = 80
const MOST_LANES = 16

export type Lane = {
  readonly process: number
  readonly caller?: string | undefined
  readonly node?: string | undefined
  /**
   * The lane's witness operations in order of time. They never overlap, because a process runs one operation at a time.
   */
  readonly witness: readonly { readonly operation: OperationView; readonly number: number }[]
  readonly context: readonly OperationView[]
}

export type WitnessWindow = {
  readonly operations: readonly OperationView[]
  /** The number of operations in the whole witness. For a very large witness it exceeds the length of `operations`. */
  readonly total: number
  /** This many of `operations` come from the start of the witness. The others come from its end. */
  readonly firstCount: number
  readonly scale: TimeScale
  readonly fromNs: number
  readonly toNs: number
  readonly lanes: readonly Lane[]
  /** The number of concurrent operations that did not fit into the picture. */
  readonly hidden: number
}

/**
 * Returns undefined if no operation of the witness is in the history. `start` and `end` are the ends of the time axis
 * in pixels. `also` lists further times that must be visible, such as those of the fault that explains the violation.
 */
export function witnessWindow(
  history: History,
  anomaly: Anomaly,
  start: number,
  end: number,
  also: readonly number[] = [],
) {
  const { total, firstCount, operations } = operationsOf(history, anomaly.ops, MOST_WITNESS_OPERATIONS)
  if (operations.length === 0) return undefined
  const scale = timeScale([...operations.flatMap(instantsOf), ...also], start, end)
  const fromNs = (scale.pieces[0] as { from: number }).from
  const toNs = (scale.pieces[scale.pieces.length - 1] as { to: number }).to
  const beside = contextOf(history, anomaly, operations, scale)
  const lanes = lanesOf(operations, beside.slice(0, MOST_CONTEXT_OPERATIONS))
  const drawn = lanes.reduce((sum, { context }) => sum + context.length, 0)
  return {
    operations,
    firstCount,
    total,
    scale,
    fromNs,
    toNs,
    lanes,
    hidden: beside.length - drawn,
  } satisfies WitnessWindow
}

/**
 * Returns the times of an operation that the axis must cover. The end of an unknown operation is left out, because it
 * is only the time at which the harness stopped waiting.
 */
function instantsOf({ startNs, endNs, outcome }: OperationView): readonly number[] {
  return endNs === undefined || outcome === 'info' ? [startNs] : [startNs, endNs]
}

/**
 * Finds the other operations on the anomaly's key (on any key, if it has none) that start or end in a visible part of
 * the axis. An unknown operation stays open forever, but it too is shown only if it began or was given up there. The
 * operations nearest to the end of the witness come first, because the anomaly became visible there.
 */
function contextOf(history: History, { key }: Anomaly, witness: readonly OperationView[], scale: TimeScale) {
  const { time, pair, key: keys } = history.columns
  const shown = scale.pieces.filter(({ folded }) => !folded)
  const inView = (index: number) => {
    const at = time[index] as number
    return shown.some(({ from, to }) => from <= at && at <= to)
  }
  const known = new Set(witness.map(({ index }) => index))
  const wanted = keyNumber(history, key)
  const endNs = Math.max(...witness.flatMap(instantsOf))
  const lastNs = (shown[shown.length - 1] as { to: number }).to
  const found: number[] = []
  for (let index = 0; index < history.length && (time[index] as number) <= lastNs; index++) {
    if (!isInvocation(history, index) || known.has(index)) continue
    if (wanted !== undefined && keys[index] !== wanted) continue
    const completion = pair[index] as number
    if (inView(index) || (completion !== NO_PAIR && inView(completion))) found.push(index)
  }
  const distance = (index: number) => Math.abs((time[index] as number) - endNs)
  return found.sort((a, b) => distance(a) - distance(b) || a - b).map((index) => () => operationView(history, index))
}

/**
 * Builds the lanes. The processes of the witness come first, in order of appearance, followed by as many other
 * processes as fit.
 */
function lanesOf(witness: readonly OperationView[], beside: readonly (() => OperationView)[]): readonly Lane[] {
  type Filling = Lane & { witness: Lane['witness'][number][]; context: OperationView[] }
  const lanes = new Map<string, Filling>()
  // One process may serve several callers in turn.
  const idOf = ({ process, caller = '' }: OperationView) => `${process} ${caller}`
  const laneOf = (operation: OperationView): Filling => {
    const { process, caller, node } = operation
    const lane = lanes.get(idOf(operation)) ?? { process, caller, node, witness: [], context: [] }
    lanes.set(idOf(operation), lane)
    return lane
  }
  witness.forEach((operation, i) => {
    laneOf(operation).witness.push({ operation, number: i + 1 })
  })
  const ofWitness = lanes.size
  for (const view of beside) {
    const operation = view()
    if (lanes.has(idOf(operation)) || lanes.size < Math.max(MOST_LANES, ofWitness)) {
      laneOf(operation).context.push(operation)
    }
  }
  const all = [...lanes.values()]
  for (const { context } of all) context.sort((a, b) => a.startNs - b.startNs)
  return [...all.slice(0, ofWitness), ...all.slice(ofWitness).sort((a, b) => a.process - b.process)]
}
