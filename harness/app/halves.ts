/** If inputs have results in several places, each must have all or none, even if it was never acknowledged. */
import { because, type Doubt } from '../core/doubts/doubt.ts'
import { listed } from '../core/listed.ts'
import type { HalfDone } from '../core/results/service.ts'
import { factsOf, HALVES, type HalfName, type Leftovers, ROWS } from '../core/service.ts'
import type { Anomaly } from '../core/verdict.ts'
import type { Ledger } from './ledger.ts'

/** Returns the inputs after `afterId` that are proven to stay half done. Dead letters and inputs that still wait are not. */
export function halvesOf(
  ledger: Ledger,
  afterId: number,
  leftovers: Leftovers | undefined,
  hasRows: boolean,
): readonly HalfDone[] {
  if (leftovers?.unsettled !== null) return []
  const { placeOf } = factsOf(leftovers)
  const begun = [...ledger.inputs.values()].filter(({ id, results, lacks }) => id > afterId && (results > 0 || lacks))
  const halves = begun.filter(({ id, lacks }) => lacks && placeOf(id) === undefined)
  const byName = Map.groupBy(halves, ({ lacks }): HalfName => {
    if (!hasRows) return 'partial-events'
    return lacks?.includes(ROWS) ? 'event-without-row' : 'row-without-event'
  })
  return [...byName].map(([name, inputs]) => ({ name, inputs: inputs.map(({ id }) => id), of: begun.length }))
}

/** The history owes nothing to an input that was never acknowledged, so its checker cannot doubt one that is half done and may still wait. */
export function halfDoubts(ledger: Ledger, afterId: number, leftovers: Leftovers | undefined): readonly Doubt[] {
  if (leftovers?.unsettled !== null) return []
  const { placeOf, isDeadLetter } = factsOf(leftovers)
  const half = ledger
    .missingBetween(afterId)
    .find(({ id, isAccepted }) => !isAccepted && !isDeadLetter(id) && placeOf(id))
  if (half === undefined) return []
  const sentence = `input ${half.id} has a result, but none in ${listed(half.lacks ?? [])}, and may still wait in ${placeOf(half.id)}`
  return [because('delivery-pending', sentence)]
}

export function halfAnomaly({ name, inputs }: HalfDone, ledger: Ledger): Anomaly {
  const [first = 0] = inputs
  const lacks = listed(ledger.inputs.get(first)?.lacks ?? [])
  const all = inputs.length === 1 ? '' : `; ${inputs.length} inputs are half done in this way`
  return { name, sentence: `input ${first} has ${HALVES[name]}: it is missing from ${lacks}${all}`, ops: [] }
}

/** Says which results the inputs after `afterId` lack although they have others, if any do. */
export function lackingText(ledger: Ledger, afterId: number): string | undefined {
  const halves = ledger.missingBetween(afterId).flatMap(({ lacks }) => (lacks ? [lacks] : []))
  if (halves.length === 0) return undefined
  const inputs = halves.length === 1 ? '1 input' : `${halves.length} inputs`
  return `${inputs} had a result, but none in ${[...new Set(halves.flat())].join(' or in ')}`
}
