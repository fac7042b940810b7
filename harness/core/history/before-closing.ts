/** In a simulated run, and with a user's workload, the closing phase follows the history as an appendix, with final reads of its own. */
import type { CheckResult } from '../verdict.ts'
import { computedList } from './computed-list.ts'
import { History, NEMESIS } from './history.ts'
import { isPhaseOp, type Op } from './op.ts'

/** Returns the history without that appendix, or the same object if it has none. */
export function beforeClosing(whole: History): History {
  const { columns } = whole
  const { time, process, type, f, key, node, pair, value, error, partLength } = columns
  const isClosing = (op: Op) => isPhaseOp(op) && op.value.phase === 'closing'
  const length = process.findLastIndex((each, index) => each === NEMESIS && isClosing(whole.op(index)))
  if (length === -1) return whole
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

/** Returns the history that a record counts and a report shows. It has the appendix only if an anomaly lies in it. */
export function shownHistory(whole: History, results: readonly CheckResult[] = []): History {
  const before = beforeClosing(whole)
  const anomalies = results.flatMap(({ anomalies, allowed = [] }) => [...anomalies, ...allowed])
  return anomalies.some(({ ops }) => ops.some((index) => index >= before.length)) ? whole : before
}
