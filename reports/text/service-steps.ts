/** Lists the steps of a service's test for a terminal. */
import type { RunRecord } from '../../harness/core/results/record.ts'
import { wrapped } from '../format.ts'
import { adviceOn, aloneOption, fixedSteps, stepOutcome, worstStep } from '../service-steps.ts'
import { visibleLine } from '../visible.ts'
import { tableLines } from './table.ts'

/** Each mistake is explained once, and the rows `why` and `next` have explained that of `anomaly`. */
export function serviceStepLines(record: RunRecord, anomaly: string | undefined, width: number): readonly string[] {
  const [steps, worst] = [fixedSteps(record), worstStep(record, anomaly)]
  const cells = steps.map((step) => [
    step.name,
    stepOutcome(step, record).text + (step.mistake && step.mistake !== 'stuck' ? `: ${step.mistake}` : ''),
  ])
  const rows = tableLines(cells)
  const lines = steps.flatMap((step, i) => {
    const advice =
      [worst, ...steps].find((each) => each?.mistake === step.mistake) === step &&
      step !== worst &&
      adviceOn(step, record)
    return [
      rows[i] ?? '',
      ...(advice ? wrapped(`${advice.cause} ${advice.fix}`, width - 2).map((part) => `  ${part}`) : []),
    ]
  })
  return [...lines, ...(worst && steps.length > 1 ? [`Run one alone with ${aloneOption(worst)}`] : [])].map(visibleLine)
}
