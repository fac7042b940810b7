import { EXCUSES } from '../harness/core/results/exits.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import type { Row } from './labelled-rows.ts'

/** Counts the exits that did not change the verdict: 'n2 exited 3 times after a fault of its disk'. */
export function excusedRows({ exits = [] }: Pick<RunRecord, 'exits'>): readonly Row[] {
  const excused = exits.flatMap(({ node, excuse }) => (excuse === undefined ? [] : { node, why: EXCUSES[excuse] }))
  const text = [...Map.groupBy(excused, ({ node, why }) => `${node} ${why}`).values()]
    .map(({ 0: first, length }) => `${first?.node} exited ${length === 1 ? 'once' : `${length} times`} ${first?.why}`)
    .join('; ')
  return text === '' ? [] : [{ label: 'excused', text }]
}
