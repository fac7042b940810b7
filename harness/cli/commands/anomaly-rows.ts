/** Formats the anomalies that a checker declares, for `ordeal list checkers NAME` and the docs. */
import type { Checker, SampleHistory } from '../../contracts/checker.ts'

/**
 * `sample` has one line for each operation. It is empty if only evidence from inside the nodes can show the anomaly.
 */
type AnomalyRow = { readonly name: string; readonly meaning: string; readonly sample: readonly string[] }

export function anomalyRows({ anomalies = {} }: Checker): readonly AnomalyRow[] {
  return Object.entries(anomalies).map(([name, { meaning, samples }]) => {
    const shown = samples.find(({ inside }) => inside === undefined)
    return { name, meaning, sample: shown?.invalid.map(stepText) ?? [] }
  })
}

function stepText(step: SampleHistory[number]): string {
  if (step === 'final') return 'final phase'
  const { process, f, key, value, returns, type = 'ok' } = step
  return [
    ...(process === undefined ? [] : [`process ${process}:`]),
    f,
    ...(typeof key === 'string' ? [key] : []),
    ...(value === undefined ? [] : [JSON.stringify(value)]),
    ...(returns === undefined ? [] : ['→', JSON.stringify(returns)]),
    ...(type === 'ok' ? [] : [`(${type})`]),
  ].join(' ')
}
