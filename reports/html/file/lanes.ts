/**
 * Draws an imported history file on the HTML report's timeline. The axis shows only the order of events, spaced one
 * microsecond apart, and labels each event with its line number in the file.
 */

import { clipped, visibleLine } from '../../visible.ts'
import { type ChartData, faultLanes } from '../charts/chart-data.ts'
import { LATENCY_DECADES } from '../charts/encoding.ts'
import { BAND_COLOURS } from '../lanes.ts'
import type { Markup } from '../markup.ts'
import { liveTimeline, type WitnessName } from '../timeline/controls.ts'
import { orderRows, packFitting, shortName, type TimelineRows, witnessRow } from '../timeline/pack.ts'
import type { DrawnOperation, FileDamage, FileFault, FileFinding, FileOrder } from './drawn-file.ts'

const EVENT_NS = 1000

type Drawn = {
  readonly operations: readonly DrawnOperation[]
  readonly faults: readonly FileFault[]
  readonly findings: readonly FileFinding[]
  readonly orders: readonly FileOrder[]
  readonly damages: readonly FileDamage[]
}

export function fileLanes({ operations, faults, findings, orders, damages }: Drawn): Markup {
  const witnessed = findings.filter((finding) => finding.operations.length > 0)
  const ranked = rankedOperations(operations, witnessed)
  const indexOf = new Map(operations.map((operation, index) => [operation, index]))
  const index = (operation: DrawnOperation) => indexOf.get(operation) ?? -1
  const keyOrders = orders.map(({ operations: own, states = () => [], failed }) => ({
    invocations: own.map(index),
    states,
    ...(failed && { failed: { invocation: index(failed.operation), state: failed.state } }),
  }))
  let axis = axisOf([], [])
  const { packed, held } = packFitting(ranked.length, (most) => {
    const kept = ranked.slice(0, most).sort((a, b) => index(a) - index(b))
    const rowOf = new Map(kept.map((operation, row) => [index(operation), row]))
    axis = axisOf(kept, faults)
    const witnesses = witnessed.map((finding) => {
      const own = finding.operations.map(index).sort((a, b) => a - b)
      return witnessRow({ key: keyOf(finding), sentence: finding.sentence }, own, rowOf)
    })
    const rowsOf = (damage: FileDamage) => damage.operations.flatMap((each) => rowOf.get(index(each)) ?? [])
    const damaged = Object.fromEntries(damages.map((damage) => [damage.kind, rowsOf(damage)]))
    const marks = { damaged, orders: orderRows(keyOrders, rowOf), witnesses }
    return { ...columnsOf(kept, axis), ...marks, lines: [], events: axis.names }
  })
  const anomalies = witnessed.map((finding) => witnessName(finding, findings.indexOf(finding)))
  const hasOrder = orders.some(({ operations: own, failed }) => own.length > 0 || failed !== undefined)
  const data = dataOf(axis, faults, witnessed, operations[0]?.process !== undefined)
  return liveTimeline(data, { packed, held, total: ranked.length, anomalies, damages, hasOrder, lines: 'none' })
}

/** Identifies a finding for links to the timeline. Its position `nth` tells apart findings with the same title. */
export function witnessName(finding: FileFinding, nth: number): WitnessName {
  const key = keyOf(finding)
  return { name: finding.title, ops: finding.operations.map(() => nth), ...(key !== undefined && { key }) }
}

/** Returns the key that an anomaly's operations touch, or undefined unless there is exactly one. */
function keyOf({ operations }: FileFinding): string | undefined {
  const keys = new Set(operations.flatMap((operation) => operation.keys))
  return keys.size === 1 ? [...keys][0] : undefined
}

/** Ranks operations in case not all fit the page: those in anomalies, then those on the first anomaly's key, each nearest to it first. */
function rankedOperations(operations: readonly DrawnOperation[], witnessed: readonly FileFinding[]) {
  const [first] = witnessed
  if (first === undefined) return operations
  const ofWitness = new Set(witnessed.flatMap((finding) => finding.operations))
  const key = keyOf(first)
  const at = first.operations.reduce((most, { call }) => Math.max(most, call), 0)
  const group = (each: DrawnOperation) =>
    ofWitness.has(each) ? 0 : key !== undefined && each.keys.includes(key) ? 1 : 2
  return operations.toSorted((a, b) => group(a) - group(b) || Math.abs(a.call - at) - Math.abs(b.call - at))
}

type Axis = ReturnType<typeof axisOf>

/** Numbers the events in history order. On a tie, invocations come before completions, as the checkers assume too. */
function axisOf(operations: readonly DrawnOperation[], faults: readonly FileFault[]) {
  const [begins, ends] = [new Map<object, number>(), new Map<object, number>()]
  const ofNemesis = new Set(faults.flatMap((fault) => (fault.isEnding ? [] : [fault, fault.endedBy ?? fault])))
  const events = [
    ...operations.map((of) => ({ of, numbers: begins, at: of.call, name: of.lines[0] })),
    ...operations.flatMap((of) => (of.end === undefined ? [] : { of, numbers: ends, at: of.end, name: of.lines[1] })),
    ...[...ofNemesis].map((of) => ({ of, numbers: begins, at: of.at, name: String(of.line) })),
  ].sort((a, b) => a.at - b.at)
  // Events are numbered from 1, which leaves a margin on the axis before the first one.
  for (const [i, { of, numbers }] of events.entries()) numbers.set(of, i + 1)
  return { begins, ends, names: ['', ...events.map(({ name = '' }) => name)] }
}

function columnsOf(operations: readonly DrawnOperation[], { begins, ends }: Axis) {
  const begin = (operation: DrawnOperation | undefined) => (operation && begins.get(operation)) ?? 0
  return {
    gapUs: operations.map((each, row) => begin(each) - begin(operations[row - 1])),
    tookUs: operations.map((each) => (ends.has(each) ? (ends.get(each) ?? 0) - begin(each) : null)),
    process: operations.map(({ process = '' }) => shortName(process)),
    node: operations.map(() => ''),
    keys: operations.map(({ keys }) => keys.map(shortName)),
    outcome: operations.map(({ outcome }) => (outcome === 'info' ? 'unknown' : outcome)),
    asked: operations.map(({ asked }) => visibleLine(asked)),
    result: operations.map(({ result }) => result),
  } satisfies Partial<TimelineRows>
}

function dataOf(
  { begins, ends, names }: Axis,
  faults: readonly FileFault[],
  witnessed: readonly FileFinding[],
  hasProcesses: boolean,
): ChartData {
  const begun = faults.filter(({ isEnding }) => !isEnding)
  const kinds = [...new Set(begun.map(({ f }) => f))]
  const bands = begun.map((fault) => {
    const { f, value, line, endedBy } = fault
    const [from = 0, to = from] = [begins.get(fault), endedBy && begins.get(endedBy)]
    const place = endedBy === undefined ? `line ${line}` : `lines ${line} to ${endedBy.line}`
    const label = visibleLine(`${`${f} ${clipped(value, 60)}`.trim()} (${place})`)
    const kind = kinds.indexOf(f)
    // Nothing confirms that the faults in an imported history really took effect.
    return { kind, row: kind, label, sure: false, fromNs: from * EVENT_NS, toNs: Math.max(from, to) * EVENT_NS }
  })
  const endOf = (each: DrawnOperation) => (each.outcome === 'info' ? begins : ends).get(each) ?? 0
  return {
    endNs: Math.ceil(names.length * 1.025) * EVENT_NS,
    hasTimes: false,
    file: { hasProcesses },
    ...faultLanes(kinds, bands, (name) => kinds.indexOf(name) % BAND_COLOURS),
    witnesses: witnessed.map(({ title, operations }) => ({
      name: shortName(title),
      atNs: operations.reduce((most, each) => Math.max(most, endOf(each)), 0) * EVENT_NS,
    })),
    ...{ latencyDecades: LATENCY_DECADES, levels: [], phases: [], leaders: [], clocks: [] },
    cloud: { count: 0, of: 0, times: '', latencies: '', outcomes: '' },
  }
}
