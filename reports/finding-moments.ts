/** Says when and where a run showed a finding. */
import type { History } from '../harness/core/history/history.ts'
import type { Finding } from '../harness/core/results/finding.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { namesOf } from '../harness/core/verdict.ts'

export type FindingMoment = { readonly timeNs: number; readonly node?: string }

/**
 * Returns the moments of each occurrence: the operations of an anomaly's witness, an exit, or the first report of a crash. A failure
 * at the end of a run has none, because nothing says when it began. Without the history, neither has a witness.
 */
export function momentsOf(
  { results, exits = [], crashes }: RunRecord,
  { kind, name }: Finding,
  history?: History,
): readonly (readonly FindingMoment[])[] {
  if (kind === 'failure')
    return name === 'unexpected-exit' ? exits.flatMap(({ excuse, ...exit }) => (excuse ? [] : [[exit]])) : []
  if (kind === 'crash') {
    const { node = '', timeNs } = crashes?.found.find((crash) => crash.name === name)?.first ?? {}
    return timeNs === undefined ? [] : [[{ node, timeNs }]]
  }
  return results
    .flatMap(({ anomalies }) => anomalies)
    .filter((anomaly) => namesOf(anomaly).includes(name))
    .map(({ ops, assertion }) => {
      if (assertion !== undefined) return [{ timeNs: assertion.timeNs }]
      const witness = history === undefined ? [] : ops.filter((i) => i < history.length).map((i) => history.op(i))
      return witness.map((op) => ({ timeNs: op.time, ...('node' in op && { node: op.node }) }))
    })
    .filter(({ length }) => length > 0)
}
