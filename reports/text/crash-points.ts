/** Lists a run's crash points for a terminal. Each one kills a service while its link to another service is cut. */
import { damageCount } from '../../harness/core/results/crash-points.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { type BlamedPoint, pointOutcome, pointTitle } from '../crash-points.ts'
import { counted, wrapped } from '../format.ts'
import { visibleLine } from '../visible.ts'
import { tableLines } from './table.ts'

/** Prints a line for each kill that may have lost or duplicated requests, then for others up to `height`, 'not reached' ones first. */
export function pointLines(record: RunRecord, width: number, height: number): readonly string[] {
  const { points = [], shared } = record.crashPoints ?? {}
  const isSuspect = (point: BlamedPoint) => damageCount(point) > 0 || shared?.points.includes(point.number) === true
  const weight = (point: BlamedPoint) => (isSuspect(point) ? 2 : Number(point.outcome === 'not-reached'))
  const room = Math.max(points.filter(isSuspect).length, points.length <= height ? height : height - 1)
  const kept = points.toSorted((a, b) => weight(b) - weight(a)).slice(0, room)
  const shown = points.filter((point) => kept.includes(point))
  const rows = shown.map((point) => [
    String(point.number),
    visibleLine(pointTitle(point).replaceAll('`', '')),
    pointOutcome(point, record),
  ])
  const rest = points.length - kept.length
  const lines = tableLines(rows, (column) => column === 0).flatMap((line) => withoutCut(line, width))
  return rest === 0 ? lines : [...lines, `and ${counted(rest, 'more point')} in the report`]
}

/** The outcome stands last in its row, so a row with long names of services continues on an indented line. */
function withoutCut(row: string, width: number): readonly string[] {
  if (row.length <= width) return [row]
  const indent = row.search(/\S/)
  return wrapped(row, width - 4).map((part, i) => ' '.repeat(i === 0 ? indent : 4) + part)
}
