/** Lists the steps of a service's test for a terminal. */
import type { RunRecord } from '../../harness/core/results/record.ts'
import { wrapped } from '../format.ts'
import {
  aloneOption,
  causesText,
  fixedSteps,
  furtherAdvice,
  pointOutcome,
  pointTitle,
  stepOutcome,
  worstStep,
} from '../service-steps.ts'
import { visibleLine } from '../visible.ts'
import { tableLines } from './table.ts'

/** Each mistake is explained once, and the rows `why` and `next` have explained those of `anomaly`. */
export function serviceStepLines(record: RunRecord, anomaly: string | undefined, width: number): readonly string[] {
  const steps = fixedSteps(record)
  const worst = worstStep(record, anomaly)
  const rows = tableLines(
    steps.map((step) => [step.name, [stepOutcome(step, record).text, causesText(step)].filter(Boolean).join(': ')]),
  )
  const lines = steps.flatMap((step, i) => {
    const points = (step.points ?? []).map(
      (point, at) => `point ${at + 1}, ${pointTitle(point)}: ${pointOutcome(point, record).text}`,
    )
    const details = [
      ...points.flatMap((text) => wrapped(text, width - 4).map((part, line) => (line === 0 ? part : `  ${part}`))),
      ...furtherAdvice(step, record, anomaly).flatMap((text) => wrapped(text, width - 2)),
    ]
    return [rows[i] ?? '', ...details.map((part) => `  ${part}`)]
  })
  return [...lines, ...(worst && steps.length > 1 ? [`Run one alone with ${aloneOption(worst)}`] : [])].map(visibleLine)
}
