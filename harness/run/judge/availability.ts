/** Computes the record's figures on the service that clients got, over the whole run and during each fault, and groups their errors. */

import { injectionBeganNs } from '../../core/faults/applied-detail.ts'
import { type History, NEMESIS, OP_TYPES } from '../../core/history/history.ts'
import { lowerBound } from '../../core/lower-bound.ts'
import { findOutages } from '../../core/outages/find-outages.ts'
import { type Conditions, type Outage, type OutageSummary, overlapNs } from '../../core/outages/outage.ts'
import { isSuccess, outageKindAsked, showsOutages } from '../../core/outages/requests.ts'
import { isOwnCode } from '../../core/own-code.ts'
import { isProbe } from '../../core/probes.ts'
import type { ErrorClass, FaultAvailability, OkShare } from '../../core/results/availability.ts'
import type { FaultSummary, RunRecord } from '../../core/results/record.ts'

const OK = OP_TYPES.indexOf('ok')
const INVOKE = OP_TYPES.indexOf('invoke')
/** A record keeps at most this many error classes, the most frequent ones. */
const CLASSES_MAX = 20
/** A record keeps this many of the longest outages, and besides them the worst of each node, topic and queue. */
const OUTAGES_MAX = 100
const BINS = 100

export function outageFields(
  history: History,
  { scenario, faults, durationNs }: Pick<RunRecord, 'scenario' | 'faults' | 'durationNs'>,
  conditions?: Conditions,
): Pick<RunRecord, 'service' | 'availability'> {
  // A user's test sends no steady load, so the gaps in its history say nothing about the cluster.
  if (isOwnCode(scenario)) return {}
  const { functions } = history.columns
  const all = findOutages(history, conditions)
  const shared = all.filter(({ node }) => node === undefined)
  const availability = availabilityOf(history, faults, scenario.concurrency, durationNs, shared)
  const kept = new Set(shared.slice(0, OUTAGES_MAX))
  for (const own of Map.groupBy(all, ({ of, node, key }) => `${of} ${node} ${key}`).values())
    kept.add(own[0] as Outage).add(own.reduce((a, b) => ((b.majorityNs ?? 0) > (a.majorityNs ?? 0) ? b : a)))
  // The history of another tool has no phases, and its times may have any unit.
  const isMeasured = durationNs > 0 && functions.includes('phase') && showsOutages(functions)
  return {
    ...(isMeasured && {
      service: {
        outages: all.filter((each) => kept.has(each)),
        successes: successesOf(history, durationNs, conditions),
      },
    }),
    ...(availability.length > 0 && { availability }),
  }
}

function successesOf(history: History, endNs: number, conditions?: Conditions): OutageSummary['successes'] {
  const bins = { write: new Array(BINS).fill(0), read: new Array(BINS).fill(0) }
  history.columns.time.forEach((timeNs, index) => {
    const of = isSuccess(history, index) && outageKindAsked(history, index, conditions?.rules)
    if (of) bins[of][Math.min(BINS - 1, Math.floor((BINS * timeNs) / endNs))] += 1
  })
  return bins
}

/**
 * Computes for each verified fault how many operations succeeded during it, and how long each worker took to succeed
 * again after the heal. `clients` is the number of workers. All process numbers of one worker are equal modulo that
 * number.
 */
export function availabilityOf(
  history: History,
  faults: readonly FaultSummary[],
  clients: number,
  endNs: number,
  outages: readonly Outage[] = [],
): readonly FaultAvailability[] {
  return faults.flatMap(({ fault, type, phases, ...detail }): readonly FaultAvailability[] => {
    const { applied, verified, impugned, healed } = phases
    if (applied === undefined || verified === undefined || impugned !== undefined) return []
    const toNs = Math.max(applied, healed ?? endNs)
    const fromNs = injectionBeganNs(detail, applied)
    const from = lowerBound(history.columns.time, fromNs)
    const to = lowerBound(history.columns.time, toNs)
    const during = outages.filter((outage) => overlapNs(outage, { fromNs, toNs }) > 0)
    return [
      {
        fault,
        type,
        fromNs,
        toNs,
        byFunction: served(history, from, to),
        longestGapNs: during.reduce((most, outage) => Math.max(most, outage.toNs - outage.fromNs), 0),
        recoveryNs: healed === undefined ? [] : recoveries(history, to, toNs, clients),
      },
    ]
  })
}

function served({ columns }: History, from: number, to: number): { readonly [f: string]: OkShare } {
  const { process, type, pair, f, functions } = columns
  const counts = new Map<string, { ok: number; all: number }>()
  for (let index = from; index < to; index++) {
    if (process[index] === NEMESIS || type[index] !== INVOKE || isProbe(process[index] as number)) continue
    const name = functions[f[index] as number] as string
    const count = counts.get(name) ?? { ok: 0, all: 0 }
    counts.set(name, count)
    count.all++
    if (type[pair[index] as number] === OK) count.ok++
  }
  return Object.fromEntries([...counts].sort(([a], [b]) => (a < b ? -1 : 1)))
}

function recoveries({ columns, length }: History, from: number, healedNs: number, clients: number): (number | null)[] {
  const { process, type, time } = columns
  const first: (number | null)[] = Array.from({ length: clients }, () => null)
  let waiting = clients
  for (let index = from; index < length && waiting > 0; index++) {
    if (process[index] === NEMESIS || type[index] !== OK || isProbe(process[index] as number)) continue
    const client = (process[index] as number) % clients
    if (first[client] !== null) continue
    first[client] = (time[index] as number) - healedNs
    waiting--
  }
  return first
}

/** Groups the history's errors by outcome and code, with the most frequent class first. */
export function errorClasses(history: History): readonly ErrorClass[] {
  const { type, f, functions, error } = history.columns
  const wordings = new Map<string, { -readonly [part in keyof ErrorClass]: ErrorClass[part] }>()
  for (const [index, { code, message }] of error) {
    const ended = OP_TYPES[type[index] as number]
    if (ended !== 'fail' && ended !== 'info') continue
    // Messages that differ only in their addresses, keys or ids say the same.
    const wording = `${ended} ${code} ${message.replace(/\d[\w.:-]*/g, '')}`
    const example = { op: index, f: functions[f[index] as number] as string, message }
    const known = wordings.get(wording) ?? { code, type: ended, count: 0, example }
    wordings.set(wording, known)
    known.count++
  }
  const classes = [...Map.groupBy(wordings.values(), ({ type, code }) => `${type} ${code}`).values()].map((same) => ({
    ...same.reduce((commonest, each) => (each.count > commonest.count ? each : commonest)),
    count: same.reduce((sum, { count }) => sum + count, 0),
  }))
  return classes.sort((a, b) => b.count - a.count || a.example.op - b.example.op).slice(0, CLASSES_MAX)
}
