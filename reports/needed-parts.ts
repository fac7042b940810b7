/** Says which faults and settings a finding needed, from the counts of `ordeal shrink`. */
import { ASSERTION_FAILED } from '../harness/core/results/assertion.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import type { HitCount, PartCount, ShrinkCounts } from '../harness/core/results/shrunk-plan.ts'
import { counted, listed } from './format.ts'

/** A part is called needed only if luck alone would give its counts at most this often. */
const LUCK_MAX = 0.05
const WITHOUT_FAULTS =
  'The assertion fails without any fault too. If it expects the effect of a fault, such as a failover, this does not explain the original run.'

/** Returns the `why` of the small run that `ordeal shrink` has kept, or undefined for any other run. */
export function neededSentences({ shrunk }: Pick<RunRecord, 'shrunk'>): string | undefined {
  if (shrunk === undefined) return undefined
  const { finding, isSimulated, runs, parts, removed } = shrunk
  const gone = [...(removed.faults === 0 ? [] : [counted(removed.faults, 'fault')]), ...removed.settings]
  const often = isSimulated ? 'with this seed' : `in ${runs.hits} of ${counted(runs.tries, 'run')}`
  const isVacuous = finding === ASSERTION_FAILED && removed.faults > 0 && parts.every(({ kind }) => kind !== 'fault')
  const groups = Map.groupBy(parts, (part) => conclusionOf(part, shrunk))
  return [
    `This plan showed ${finding} ${often}.`,
    ...[...groups].map(([conclusion, same]) => `${conclusion}: ${same.map(partText).join('; ')}.`),
    ...(gone.length === 0 ? [] : [`Removed from the original run: ${listed(gone)}.`]),
    ...(isVacuous ? [WITHOUT_FAULTS] : []),
  ].join(' ')
}

function conclusionOf({ without }: PartCount, { isSimulated, runs }: ShrinkCounts): string {
  if (without.tries === 0) return 'Not tried without'
  if (without.hits > 0) return 'Not always needed'
  if (isSimulated) return 'Needed with this seed'
  return chanceOfNoHit(runs, without.tries) <= LUCK_MAX ? 'Needed' : 'Too few runs to tell'
}

/** This is Fisher's exact test: the chance that all hits fall into the runs with the part, if the part makes no difference. */
function chanceOfNoHit({ hits, tries }: HitCount, triesWithout: number): number {
  let chance = 1
  for (let i = 0; i < hits; i++) chance *= (tries - i) / (tries + triesWithout - i)
  return chance
}

function partText({ text, without: { hits, tries } }: PartCount): string {
  return tries === 0 ? text : `${text} (without it, ${hits} of ${tries})`
}
