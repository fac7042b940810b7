/**
 * Collects the data of the zoomable charts in one value, which the page carries as JSON. Its size is bounded for a run
 * of any length. The binned figures are exact, and the points are thinned where there are too many to tell apart.
 */

import type { History } from '../../../harness/core/history/history.ts'
import { assertionPlace } from '../../../harness/core/results/assertion.ts'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { instancesOf } from '../../../harness/core/service.ts'
import { damageDuring, type NamedDamage } from '../../damage.ts'
import type { FaultView } from '../../fault-view.ts'
import { caughtAt } from '../../log-window.ts'
import { nodesCalled } from '../../nodes-called.ts'
import { distinctAnomalies } from '../../run-sentences.ts'
import { clipped, visibleLine } from '../../visible.ts'
import { kindsOf, phasesOf } from '../chart-frame.ts'
import type { BandColour } from '../lanes.ts'
import { type ClockLine, clockOffsets } from './clock-offsets.ts'
import { type Cloud, cloudOf } from './cloud.ts'
import { LATENCY_DECADES } from './encoding.ts'
import { type LeaderLane, leaderLanes, withTurns } from './leader-spans.ts'
import { type Level, levelsOf } from './levels.ts'
import { axisTime, hasTimes } from './times.ts'

const MOST_BANDS = 400
const MOST_WITNESSES = 40
const MOST_FAULT_ROWS = 6

export type ChartData = {
  readonly endNs: number
  /** False if the history has only an order of events. A microsecond then stands for one event. */
  readonly hasTimes: boolean
  /** This is set for a standalone history file, as opposed to one of ordeal's runs. */
  readonly file?: { readonly hasProcesses: boolean }
  /** The lanes have the user's names, which need more room than numbers. */
  readonly hasCallers?: true
  readonly latencyDecades: number
  readonly levels: readonly Level[]
  readonly cloud: Cloud
  /** The kinds of fault. `colour` is the index of one of the page's fault colours. */
  readonly kinds: readonly { readonly name: string; readonly colour: number }[]
  /** The name of each row of faults. If there are too many kinds for a row each, they share rows without names. */
  readonly faultRows: readonly string[]
  readonly bands: readonly {
    readonly kind: number
    readonly row: number
    readonly label: string
    /** The damage among the operations that were acknowledged during the fault, such as '12 lost'. */
    readonly damage?: string
    /** True if a measurement confirmed that the fault was in force. */
    readonly sure: boolean
    readonly fromNs: number
    readonly toNs: number
  }[]
  /**
   * The time ranges that are tinted because a fault acted, in order of time. Overlapping faults of one kind are merged.
   */
  readonly tints: readonly {
    readonly kind: number
    readonly sure: boolean
    readonly fromNs: number
    readonly toNs: number
  }[]
  readonly phases: readonly { readonly name: string; readonly atNs: number }[]
  /** The time at which the witness of each anomaly ends. A failed assertion has no witness, so its mark has a label. */
  readonly witnesses: readonly { readonly name: string; readonly atNs: number; readonly label?: string }[]
  readonly leaders: readonly LeaderLane[]
  readonly clocks: readonly ClockLine[]
}

export function chartData(
  record: RunRecord,
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
  endNs: number,
  damages: readonly NamedDamage[] = [],
): ChartData {
  const names = kindsOf(faults)
  const lanes = faultLanes(names, bandsOf(faults, names, damages), colour)
  // Each instance of a service gets a row that repeats the faults which hit it.
  const instances = instancesOf(record.scenario)
  const ofInstances = instances.flatMap((name, i) => {
    const own = faults.filter(({ summary }) => summary.nodes.includes(name))
    return bandsOf(own, names, []).map((band) => ({ ...band, row: lanes.faultRows.length + i }))
  })
  const led = { ...record, leaders: withTurns(record.leaders, history) }
  return {
    endNs,
    hasTimes: hasTimes(history),
    ...(history.columns.caller && { hasCallers: true }),
    latencyDecades: LATENCY_DECADES,
    levels: levelsOf(history, endNs),
    cloud: cloudOf(history, endNs),
    ...lanes,
    faultRows: [...lanes.faultRows, ...instances],
    bands: [...lanes.bands, ...ofInstances],
    phases: phasesOf(history).map(({ name, atNs }) => ({ name: shortened(name, 12), atNs })),
    witnesses: witnessesOf(record, history),
    leaders: leaderLanes(led, nodesCalled(record, history), record.durationNs).map(({ node, spans }) => ({
      node: shortened(node, 14),
      spans,
    })),
    clocks: clockOffsets(record, endNs).map((line) => ({ ...line, node: shortened(line.node, 14) })),
  }
}

/** Lays out the bars of faults in rows. `names` lists the kinds of fault, and `given` has the bars with one row per kind. */
export function faultLanes(
  names: readonly string[],
  given: ChartData['bands'],
  colour: BandColour,
): Pick<ChartData, 'kinds' | 'faultRows' | 'bands' | 'tints'> {
  const isShared = names.length > MOST_FAULT_ROWS
  const bands = isShared ? inSharedRows(given) : given
  return {
    kinds: names.map((name) => ({ name: shortened(name, 16), colour: colour(name) })),
    faultRows: isShared
      ? Array(Math.max(0, ...bands.map(({ row }) => row)) + 1).fill('')
      : names.map((name) => shortened(name, 16)),
    bands,
    tints: tintsOf(bands),
  }
}

function bandsOf(
  faults: readonly FaultView[],
  names: readonly string[],
  damages: readonly NamedDamage[],
): ChartData['bands'] {
  return faults
    .flatMap((fault) => {
      const { summary, state, label, startNs, endNs: toNs } = fault
      const kind = names.indexOf(summary.type)
      if (startNs === undefined || toNs === undefined || kind === -1) return []
      const doubt = state === 'in force' ? '' : `, ${state}`
      const damage = damageDuring(damages, fault)
      const words = { label: shortened(label, 80) + doubt, ...(damage !== '' && { damage }) }
      return [{ kind, row: kind, ...words, sure: state === 'in force', fromNs: startNs, toNs }]
    })
    .slice(0, MOST_BANDS)
}

/** Puts each fault into the first row that is free at its start. */
function inSharedRows(bands: ChartData['bands']): ChartData['bands'] {
  const ends: number[] = []
  return bands
    .toSorted((a, b) => a.fromNs - b.fromNs)
    .map((band) => {
      const free = ends.findIndex((endNs) => endNs <= band.fromNs)
      const row = free === -1 ? Math.min(ends.length, 2 * MOST_FAULT_ROWS - 1) : free
      ends[row] = Math.max(ends[row] ?? 0, band.toNs)
      return { ...band, row }
    })
}

/**
 * Merges the overlapping bands of each kind of fault, so that two simultaneous faults are no darker than one and many
 * faults are quick to draw.
 */
function tintsOf(bands: ChartData['bands']): ChartData['tints'] {
  const tints: { kind: number; sure: boolean; fromNs: number; toNs: number }[] = []
  const last = new Map<string, (typeof tints)[number]>()
  for (const { kind, sure, fromNs, toNs } of [...bands].sort((a, b) => a.fromNs - b.fromNs)) {
    const before = last.get(`${kind} ${sure}`)
    if (before !== undefined && fromNs <= before.toNs) before.toNs = Math.max(before.toNs, toNs)
    else {
      const tint = { kind, sure, fromNs, toNs }
      last.set(`${kind} ${sure}`, tint)
      tints.push(tint)
    }
  }
  return tints
}

function witnessesOf(record: RunRecord, history: History): ChartData['witnesses'] {
  return distinctAnomalies(record)
    .filter(({ anomaly }) => anomaly.ops.length > 0 || anomaly.assertion !== undefined)
    .slice(0, MOST_WITNESSES)
    .flatMap(({ anomaly }) => {
      const atNs = hasTimes(history) ? caughtAt(history, anomaly) : axisTime(history)(anomaly.ops.at(-1) ?? 0)
      const label = anomaly.assertion && {
        label: shortened(`assertion failed, ${assertionPlace(anomaly.assertion)}`, 60),
      }
      return atNs === undefined ? [] : [{ name: shortened(anomaly.name, 40), atNs, ...label }]
    })
}

function shortened(text: string, length: number): string {
  return clipped(visibleLine(text), length)
}
