/** Describes, for both reports, a run's crash points (kills of a service behind a cut link) and the requests they lost or duplicated. */

import { itemOfPoint } from '../harness/core/crash-points.ts'
import { effectFiguresOf } from '../harness/core/eventually.ts'
import {
  type Application,
  applicationOf,
  type Damage,
  damageCount,
  pointSentence,
} from '../harness/core/results/crash-points.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { hasStandInActed } from './eventbridge.ts'
import type { FaultView } from './fault-view.ts'
import { count, counted, listed } from './format.ts'
import type { Row } from './labelled-rows.ts'

export type BlamedPoint = Application['points'][number]

/** Returns a text such as '12 lost, 3 handled twice'. It is empty without damage. */
export function damageText({ lost, twice }: Damage): string {
  const parts = [
    lost.length > 0 && `${count(lost.length)} lost`,
    twice.length > 0 && `${count(twice.length)} handled twice`,
  ]
  return parts.filter(Boolean).join(', ')
}

/** Returns a title such as 'kill `a` while it cannot reach `b`', which also fits a kill that was never tried. */
export function pointTitle({ stalled: { from, to }, killed }: BlamedPoint): string {
  return `kill \`${killed}\` while it cannot ${killed === from ? `reach \`${to}\`` : `hear from \`${from}\``}`
}

export function pointOutcome(point: BlamedPoint, record: RunRecord): string {
  const { outcome, number, recoveredNs } = point
  if (outcome === 'not-tried') return 'not tried'
  const damage = damageText(point) || (record.crashPoints?.shared.points.includes(number) ? 'may have done damage' : '')
  const course = outcome === 'not-reached' ? 'not reached' : recoveredNs === undefined ? 'no recovery seen' : ''
  return [damage, course].filter(Boolean).join('; ') || (isAllBlamed(record) ? NO_DAMAGE_TEXT : 'reached')
}

export const NO_DAMAGE_TEXT = 'no damage'

/** Returns true if the only anomalies are lost or duplicated requests and none is pending. Otherwise no kill can be called harmless. */
function isAllBlamed({ verdict, results }: RunRecord): boolean {
  const names = results.flatMap(({ anomalies }) => anomalies.map(({ name }) => name))
  const isBlamed = names.every((name) => name === 'lost-input' || name === 'duplicate-effect')
  return verdict === 'valid' || (verdict === 'invalid' && isBlamed && effectFiguresOf(results)?.outstanding === 0)
}

/** Returns a text such as '8 of 8 crash points reached, 1 did damage', or undefined if the run searched for none. */
export function pointsSummary(record: RunRecord): string | undefined {
  if (record.crashPoints === undefined) return undefined
  const { points = [], damaging = [] } = applicationOf(record) ?? {}
  if (points.length === 0) return 'no crash point was found'
  const reached = points.filter(({ outcome }) => outcome === 'reached').length
  const harm = damaging.length === 0 ? '' : `, ${count(damaging.length)} did damage`
  return `${count(reached)} of ${counted(points.length, 'crash point')} reached${harm}`
}

/** Says what crash points cannot find, unless the run has found a violation. */
export function blindSpotRows({ crashPoints, verdict }: RunRecord): readonly Row[] {
  const text =
    'A stall blocks both the outputs and the commits that a service sends to one broker, so it hides an early commit. ' +
    'To find that on Kafka or RabbitMQ, use --app (docs/guide/test-a-service.md).'
  return crashPoints === undefined || verdict === 'invalid' ? [] : [{ label: 'note', text }]
}

/** Says how to rerun only the kill that lost or duplicated the most requests. Undefined if none did, or if the run had just one. */
export function worstPointRow(record: RunRecord): Row | undefined {
  const { points = [], damaging: [worst] = [] } = applicationOf(record) ?? {}
  if (worst === undefined || points.length === 1) return undefined
  return { label: `point ${worst.number}`, text: `runs alone with --nemesis ${itemOfPoint(worst)}` }
}

/** Explains which kills lost or duplicated requests, and returns the faults of the worst kill. Undefined if no request was affected. */
export function crashPointCause(
  record: RunRecord,
  views: readonly FaultView[],
): { readonly sentences: readonly string[]; readonly faults: readonly FaultView[] } | undefined {
  const application = applicationOf(record)
  if (application === undefined) return undefined
  const { damaging, shared, outside } = application
  const [worst, ...others] = damaging
  const otherNumbers = others.map(({ number }) => number)
  const atPoints = worst && [
    `${pointSentence(worst)} (point ${worst.number}: ${damageText(worst)}).`,
    ...(otherNumbers.length === 0 ? [] : [`${pointsText(otherNumbers, 'Point')} did damage too.`]),
  ]
  const unclear = `During ${pointsText(shared.points, 'point')}, which the times cannot tell apart: ${damageText(shared)}.`
  const blamed = [...(atPoints ?? []), ...(damageCount(shared) === 0 ? [] : [unclear])]
  if (blamed.length > 0 && hasStandInActed(record))
    blamed.unshift('The stand-in for EventBridge misbehaved too, so the points may not be the cause.')
  // Report first what was lost or duplicated without any fault, since the same cause may explain the damage during the kills.
  const faultFree = `Outside every crash point: ${damageText(outside)}${blamed.length === 0 ? '' : ', so the points may not be the cause'}.`
  const sentences = [...(damageCount(outside) === 0 ? [] : [faultFree]), ...blamed]
  const { stalledNs = Infinity, killedNs = Infinity } = (damageCount(outside) === 0 ? worst : undefined) ?? {}
  const isOfWorst = ({ summary: { phases } }: FaultView) =>
    (phases.planned ?? -1) >= stalledNs && (phases.planned ?? -1) <= killedNs
  return sentences.length === 0 ? undefined : { sentences, faults: views.filter(isOfWorst) }
}

function pointsText(numbers: readonly number[], noun: string): string {
  return `${noun}${numbers.length === 1 ? '' : 's'} ${listed(numbers.map(String))}`
}
