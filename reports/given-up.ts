/** Finds the steps of a plan that give up a guarantee by design, such as a forced new cluster. The system declares them. */
import { assignmentsText } from '../harness/core/plan/text.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { listed, seconds } from './format.ts'

export type GivenUp = { readonly sentence: string; readonly citation: string }

/** Returns a sentence for the first step of each kind. `faults` are those that count. */
export function givenUpBySteps(record: RunRecord, faults: RunRecord['faults'] = record.faults): readonly GivenUp[] {
  const confirmed = faults.filter(({ phases }) => phases.verified !== undefined)
  return (record.declared?.unsafeSteps ?? []).flatMap(({ pattern, effect, citation }) => {
    const step = confirmed.find(({ parameters = {} }) =>
      new RegExp(pattern, 'i').test(Object.values(parameters).map(assignmentsText).join(' ')),
    )
    if (step === undefined) return []
    const where = `on ${listed(step.nodes)} at ${seconds(step.phases.planned ?? 0, 1)}`
    return { sentence: `The step ${step.type} ${where} gave up a guarantee by design: ${effect}.`, citation }
  })
}
