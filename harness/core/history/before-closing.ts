/**
 * A history may have an appendix, which is stored in closing.jsonl. The appendix holds the epilogue, in which each node leads in turn and old keys
 * are written again. With some user-defined workloads, and in simulated runs up to 0.8.0, it also holds the closing phase, which comes first and may
 * have final reads of its own.
 */
import type { CheckResult } from '../verdict.ts'
import { computedList } from './computed-list.ts'
import { History, nemesisOps } from './history.ts'
import { isPhaseOp, type Op, type PhaseOp } from './op.ts'

export function beginsAppendix(op: Op): boolean {
  return isPhaseOp(op) && (op.value.phase === 'closing' || op.value.phase === 'epilogue')
}

/** Returns the history without its appendix, or the same object if it has none. */
export function beforeClosing(whole: History): History {
  return cutAt(whole, phaseMarks(whole).find(beginsAppendix)?.index)
}

/** Returns the history up to the epilogue. If the op at `index` lies in the epilogue, that op's part of it is kept. */
export function beforeEpilogue(whole: History, index = -1): History {
  return cutAt(whole, phaseMarks(whole).find((op) => op.value.phase === 'epilogue' && op.index > index)?.index)
}

/** Returns the history that a record counts and a report shows. It has only as much of the appendix as its anomalies need. */
export function shownHistory(whole: History, results: readonly CheckResult[] = []): History {
  const before = beforeClosing(whole)
  const ops = results.flatMap(({ anomalies, allowed = [] }) => [...anomalies, ...allowed]).flatMap(({ ops }) => ops)
  const last = ops.reduce((highest, index) => Math.max(highest, index), -1)
  return last < before.length ? before : beforeEpilogue(whole, last)
}

export function phaseMarks(history: History): readonly PhaseOp[] {
  return [...nemesisOps(history).filter(isPhaseOp)]
}

function cutAt(whole: History, length: number | undefined): History {
  if (length === undefined) return whole
  const { columns } = whole
  const { time, process, type, f, key, node, pair, value, error, partLength } = columns
  // Names are numbered in the order in which they first appear.
  const used = (names: readonly string[], column: Int32Array) =>
    names.slice(0, column.subarray(0, length).reduce((most, each) => Math.max(most, each), -1) + 1)
  const numbers = Object.entries({ time, process, type, f, key, node, pair })
  return new History({
    ...columns,
    ...Object.fromEntries(numbers.map(([name, column]) => [name, column.subarray(0, length)])),
    value: partLength === undefined ? value.slice(0, length) : computedList(length, (index) => value.at(index) ?? null),
    error: new Map(error.entries().filter(([index]) => index < length)),
    functions: used(columns.functions, f),
    keys: used(columns.keys, key),
    nodes: used(columns.nodes, node),
  })
}
