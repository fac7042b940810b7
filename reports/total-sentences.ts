/** Puts the totals of a run into words, for the terminal, the pages and JUnit alike. */
import { figuresOf } from '../harness/core/election.ts'
import { namesLoss } from '../harness/core/results/lead-anomaly.ts'
import { isNoLoss } from '../harness/core/results/missed-write.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import type { Count, PROOFS, Totals } from '../harness/core/results/totals.ts'
import type { Anomaly, DamageKind } from '../harness/core/verdict.ts'
import { capitalized, count, counted, listed } from './format.ts'

export const DAMAGES = [
  { name: 'lost', label: 'lost', plural: 'losses' },
  { name: 'duplicated', label: 'duplicated', plural: 'duplicates' },
  { name: 'stale', label: 'missed by reads', plural: 'stale reads' },
] as const

export type Damages = readonly { readonly name: DamageKind; readonly label: string; readonly plural: string }[]

/** The damage that cannot befall what the built-in checkers count. A register has no copies, and nobody reads a message's newest value. */
const IMPOSSIBLE: ReadonlyMap<string, readonly DamageKind[]> = new Map([
  ['write', ['duplicated']],
  ['transaction', ['duplicated']],
  ['record', ['stale']],
  ['message', ['stale']],
  ['event', ['stale']],
  ['input', ['stale']],
  ['object', ['duplicated', 'stale']],
])

/** Returns the kinds of damage that a run could have. An election has none, and neither has a run without operations. */
export function damagesOf({ app, counts, results }: Pick<RunRecord, 'app' | 'counts' | 'results'>): Damages {
  if (Object.keys(counts.byFunction).length === 0 || figuresOf(results) !== undefined) return []
  return DAMAGES.filter(({ name }) => app === undefined || name !== 'stale')
}

/** Returns the kinds of damage that were counted, and those of `possible` that could have been. */
export function shownDamages(totals: Totals, possible: Damages): Damages {
  // If nothing was counted, the noun is only the default, and says nothing about the workload.
  const impossible = ((totals.acknowledged ?? totals.lost) && IMPOSSIBLE.get(totals.noun)) ?? []
  return DAMAGES.filter(
    (damage) => totals[damage.name] || (possible.includes(damage) && !impossible.includes(damage.name)),
  ).map((damage) => (damage.name === 'lost' && totals.mayBeLate ? { ...damage, label: 'missing' } : damage))
}

export function amountText(amount: Count | undefined): string {
  if (amount === undefined) return 'not checked'
  if (amount.isExact) return count(amount.count)
  return amount.count === 0 ? 'none proved' : `at least ${count(amount.count)}`
}

export function remarkOn(totals: Totals, damage: keyof typeof PROOFS): string | undefined {
  const { unread, lost, readBack } = totals
  if (damage === 'lost' && unread) return `${count(unread)} ${lost?.count ? 'more ' : ''}not read at the end`
  if (damage === 'lost' && readBack && !lost?.count) return `${count(readBack)} read back`
  if (damage === 'stale' && lost?.count && totals.stale?.count === 0) return 'apart from the lost ones'
  return totals[damage]?.isAllowed && 'allowed'
}

/** Returns a text such as '571 writes acknowledged, at least 117 missed by reads; losses not ruled out'. What is open comes last. */
export function totalsText(totals: Totals, possible: Damages = DAMAGES): string {
  const { noun, verb, acknowledged, lost, readBack, unread } = totals
  const figures = acknowledged
    ? [`${acknowledged.isExact ? '' : 'at least '}${counted(acknowledged.count, noun)} ${verb}`]
    : []
  const open: { readonly plural: string; readonly doubt: string }[] = []
  for (const { name, label, plural } of shownDamages(totals, possible)) {
    const amount = totals[name]
    const remark = remarkOn(totals, name)
    const beside = remark ? ` (${remark})` : ''
    if (amount === undefined) open.push({ plural, doubt: 'not checked' })
    else if (amount.count > 0 || amount.isExact) figures.push(`${amountText(amount)} ${label}${beside}`)
    else if (name === 'lost' && readBack && !unread) figures.push(`${remark} and none of those lost`)
    // A read that missed a lost write may be reported as stale, although the write is counted only as lost.
    else if (name === 'stale' && lost?.count) open.push({ plural, doubt: 'not counted separately' })
    else open.push({ plural: plural + beside, doubt: 'not ruled out' })
  }
  const doubts = [...Map.groupBy(open, ({ doubt }) => doubt)].map(
    ([doubt, same]) => `${listed(same.map(({ plural }) => plural))} ${doubt}`,
  )
  return [figures.join(', '), ...doubts].filter(Boolean).join('; ')
}

/** Returns a headline such as '487 of 1 428 acknowledged records were lost', if the totals have several cases of this anomaly. */
export function countingHeadline(
  { noun, verb, acknowledged, lost, duplicated, mayBeLate }: Totals,
  anomaly: Pick<Anomaly, 'name' | 'replicas'>,
): string | undefined {
  if (isNoLoss(anomaly)) return undefined
  if (anomaly.name === 'duplicate' && duplicated !== undefined && duplicated.count > 1)
    return capitalized(`${amountText(duplicated)} ${noun}s were stored more than once`)
  if (!acknowledged?.isExact || lost === undefined || lost.count < 2 || !namesLoss(anomaly.name, true)) return undefined
  return capitalized(
    `${amountText(lost)} of ${count(acknowledged.count)} ${verb} ${noun}s were ${mayBeLate ? 'still missing' : 'lost'}`,
  )
}
