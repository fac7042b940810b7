/** Puts the totals of a run into words, for the terminal, the pages and JUnit alike. */
import { namesLoss } from '../harness/core/results/lead-anomaly.ts'
import type { Count, PROOFS, Totals } from '../harness/core/results/totals.ts'
import { capitalized, count, counted, listed } from './format.ts'

export const DAMAGES = [
  { name: 'lost', label: 'lost', plural: 'losses' },
  { name: 'duplicated', label: 'duplicated', plural: 'duplicates' },
  { name: 'stale', label: 'read stale', plural: 'stale reads' },
] as const

export type Damages = readonly (typeof DAMAGES)[number][]

/** A service answers no reads, so none can be stale. */
export function damagesOf({ app }: { readonly app?: object }): Damages {
  return DAMAGES.filter(({ name }) => app === undefined || name !== 'stale')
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
  return totals[damage]?.isAllowed && 'allowed'
}

/** Returns a text such as '1 650 records acknowledged, 0 lost, 0 duplicated; stale reads not checked'. */
export function totalsText(totals: Totals, damages: Damages = DAMAGES): string {
  const { noun, verb, acknowledged } = totals
  const parts = damages
    .filter(({ name }) => totals[name])
    .map(({ name, label, plural }) => {
      const remark = remarkOn(totals, name)
      const isOpen = totals[name]?.count === 0 && !totals[name].isExact
      if (isOpen && name === 'lost' && totals.readBack && !totals.unread) return `${remark} and none of those lost`
      // A read that missed a lost write may be reported as stale, although the write is counted only as lost.
      const doubt = name === 'stale' && totals.lost?.count ? 'not counted separately' : 'neither proved nor ruled out'
      const amount = isOpen ? `${plural} ${doubt}` : `${amountText(totals[name])} ${label}`
      return `${amount}${remark ? ` (${remark})` : ''}`
    })
  if (acknowledged)
    parts.unshift(`${acknowledged.isExact ? '' : 'at least '}${counted(acknowledged.count, noun)} ${verb}`)
  const unchecked = listed(damages.filter(({ name }) => !totals[name]).map(({ plural }) => plural))
  return [parts.join(', '), unchecked && `${unchecked} not checked`].filter(Boolean).join('; ')
}

/** Returns a headline such as '487 of 1 428 acknowledged records were lost', if the totals have several cases of this anomaly. */
export function countingHeadline(
  { noun, verb, acknowledged, lost, duplicated }: Totals,
  anomaly: string,
): string | undefined {
  if (anomaly === 'duplicate' && duplicated !== undefined && duplicated.count > 1)
    return capitalized(`${amountText(duplicated)} ${noun}s were stored more than once`)
  if (!acknowledged?.isExact || lost === undefined || lost.count < 2 || !namesLoss(anomaly, true)) return undefined
  return capitalized(`${amountText(lost)} of ${count(acknowledged.count)} ${verb} ${noun}s were lost`)
}
