/**
 * Finds the operations that checkers name as lost, duplicated or stale, and counts them by the faults during which they were
 * acknowledged. That is only a coincidence in time: a write may be lost to a fault that comes long after it.
 */
import { type History, OP_TYPES } from '../harness/core/history/history.ts'
import { lowerBound } from '../harness/core/lower-bound.ts'
import { headlineOf } from '../harness/core/results/anomaly-kinds.ts'
import { isNoLoss } from '../harness/core/results/missed-write.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { proves, type Totals, totalsOf } from '../harness/core/results/totals.ts'
import type { Anomaly, DamageKind } from '../harness/core/verdict.ts'
import { contradictionOf } from './diagnosis/contradiction.ts'
import type { FaultView } from './fault-view.ts'
import { count, counted, listed, seconds } from './format.ts'
import { invocationOf } from './operation-view.ts'
import { anomaliesOf } from './run-sentences.ts'
import { DAMAGES } from './total-sentences.ts'
import { clipped } from './visible.ts'

const MOST_FAULTS = 3
/** Each of these anomalies costs a few passes over the history. */
const MOST_ANOMALIES = 10

/** Returns sentences that name the damage if the anomaly's name suggests another, as `lost-write` does if the replicas differ. */
export function otherDamageText(anomaly: Anomaly): string | undefined {
  const { name, replicas } = anomaly
  if (!isNoLoss(anomaly) || (name === 'stale-read' && replicas?.damage !== 'replicas-differ')) return undefined
  return `${headlineOf(anomaly)}. ${replicas?.sentence ?? ''}`.trim()
}

/** `title` is a text such as '12 lost records'. It has `word` in place of the kind, if that would claim too much. */
export type DamageLabel = {
  readonly kind: DamageKind
  readonly title: string
  readonly isAllowed: boolean
  readonly word?: string
}

export function damageLabel(totals: Totals, kind: DamageKind, marked: number): DamageLabel {
  const word = kind === 'lost' && totals.mayBeLate ? 'missing' : undefined
  const title = counted(marked, kind === 'stale' ? 'stale read' : `${word ?? kind} ${clipped(totals.noun, 30)}`)
  return { kind, title, isAllowed: totals[kind]?.isAllowed === true, ...(word && { word }) }
}

export type NamedDamage = DamageLabel & {
  readonly invocations: readonly number[]
  /** The number of damaged items, of which a transaction may have several. */
  readonly items: number
  /** The times at which those with the outcome ok completed, in ascending order. */
  readonly acknowledgedNs: Float64Array
}

/** Returns only kinds of damage that the run's totals have, so that the timeline claims no more than the first screen. */
export function namedDamages(record: RunRecord, history: History): readonly NamedDamage[] {
  const totals = totalsOf(record)
  const { pair, type, time } = history.columns
  return DAMAGES.flatMap(({ name: kind }) => {
    if (!totals[kind]?.count) return []
    const listed = listedByChecker(record, totals, kind)
    const all = (listed ?? shownByWitnesses(record, history, kind)).flatMap(
      (index) => invocationOf(history, index) ?? [],
    )
    const invocations = [...new Set(all)]
    if (invocations.length === 0) return []
    // A checker lists a transaction once for each of its damaged records.
    const items = listed !== undefined && kind !== 'stale' ? all : invocations
    const ends = items.map((index) => pair[index] as number)
    const acknowledged = ends.filter((end) => OP_TYPES[type[end] as number] === 'ok')
    return {
      ...damageLabel(totals, kind, items.length),
      invocations,
      items: items.length,
      acknowledgedNs: Float64Array.from(acknowledged, (end) => time[end] as number).sort(),
    }
  })
}

/** Several checkers may find the same losses, so only one list counts: the longest that agrees with the totals. */
function listedByChecker({ results }: RunRecord, totals: Totals, kind: DamageKind): readonly number[] | undefined {
  // The totals count the writes that were missed, and any number of stale reads may have missed them.
  const most = kind === 'stale' ? Infinity : (totals[kind]?.count ?? 0)
  return results
    .filter(({ verdict }) => kind !== 'lost' || verdict !== 'unknown')
    .map(({ damaged }) => damaged?.[kind] ?? [])
    .filter(({ length }) => length > 0 && length <= most)
    .sort((a, b) => b.length - a.length)[0]
}

/** The search for an order lists nothing. But a register's witness shows which write was missed, and by which read. */
function shownByWitnesses(record: RunRecord, history: History, kind: DamageKind): readonly number[] {
  if (kind === 'duplicated') return []
  return anomaliesOf(record)
    .filter(({ anomaly }) => proves(anomaly, kind))
    .slice(0, MOST_ANOMALIES)
    .flatMap(({ anomaly }) => {
      const { newer, later } = contradictionOf(history, anomaly) ?? {}
      if (kind === 'stale') return later?.index ?? []
      return newer?.wrote === undefined ? [] : newer.index
    })
}

function rangeDuring({ acknowledgedNs }: NamedDamage, { startNs, endNs }: FaultView): readonly [number, number] {
  if (startNs === undefined || endNs === undefined) return [0, 0]
  return [lowerBound(acknowledgedNs, startNs), lowerBound(acknowledgedNs, endNs + 1)]
}

function countDuring(damage: NamedDamage, fault: FaultView): number {
  const [from, to] = rangeDuring(damage, fault)
  return to - from
}

/** Returns a text such as '1 690 lost, 2 duplicated', which is empty if none was acknowledged during this fault. */
export function damageDuring(damages: readonly NamedDamage[], fault: FaultView): string {
  return damages
    .filter((damage) => countDuring(damage, fault) > 0)
    .map((damage) => `${count(countDuring(damage, fault))} ${damage.word ?? damage.kind}`)
    .join(', ')
}

/**
 * Returns a text such as '489 were acknowledged during kill (n1) from 2.1 s to 8.0 s and 3 outside any fault.' A single case has
 * none, because the report's example gives its time. Neither has damage that is allowed, nor a run without faults.
 */
export function timingText(damage: NamedDamage, faults: readonly FaultView[]): string | undefined {
  const { kind, invocations, items, acknowledgedNs } = damage
  if (damage.isAllowed || invocations.length < 2 || faults.length === 0) return undefined
  const hit = faults.filter((fault) => countDuring(damage, fault) > 0)
  const worst = hit.toSorted((a, b) => countDuring(damage, b) - countDuring(damage, a)).slice(0, MOST_FAULTS)
  const during = (some: readonly FaultView[]): number => {
    const isDuring = new Uint8Array(acknowledgedNs.length)
    for (const fault of some) isDuring.fill(1, ...rangeDuring(damage, fault))
    return isDuring.reduce((sum, each) => sum + each, 0)
  }
  const span = ({ label, startNs = 0, endNs = 0 }: FaultView): string =>
    `during ${clipped(label, 120)} from ${seconds(startNs, 1)} to ${seconds(endNs, 1)}`
  const named = hit
    .filter((fault) => worst.includes(fault))
    .map((fault) => ({ number: countDuring(damage, fault), when: span(fault) }))
  const parts = [
    ...named,
    { number: during(hit) - during(worst), when: 'during other faults' },
    { number: acknowledgedNs.length - during(hit), when: 'outside any fault' },
  ].filter(({ number }) => number > 0)
  if (parts.length === 0) return undefined
  const verb = kind === 'stale' ? 'answered' : 'acknowledged'
  const texts = parts.map(({ number, when }, i) => {
    const amount = number === items ? 'all' : count(number)
    return i === 0 ? `${amount} ${number === 1 ? 'was' : 'were'} ${verb} ${when}` : `${amount} ${when}`
  })
  const unanswered = items - acknowledgedNs.length
  const isFollowed = faults.some(({ startNs = 0 }) => startNs > (acknowledgedNs[0] as number))
  const overlaps = named.reduce((sum, { number }) => sum + number, 0) > during(worst)
  return [
    `${listed(texts)}.`,
    kind === 'lost' && hit.length === 0 && isFollowed && 'A later fault may still have caused the loss.',
    overlaps && 'Some of these faults overlap.',
    unanswered > 0 && `The history has no acknowledgement for ${count(unanswered)}.`,
  ]
    .filter(Boolean)
    .join(' ')
}
