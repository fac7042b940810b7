import { expect, it } from 'vitest'
import type { FaultSummary, RunRecord } from '../../../harness/core/results/record.ts'
import { hints } from '../../../reports/text/hints.ts'
import { unknownRun } from '../../support/sample-run.ts'

const { record } = unknownRun()
const skipped = (type: string, times: number): readonly FaultSummary[] =>
  Array.from({ length: times }, (_, fault) => {
    return { fault, type, target: 'leader', nodes: [], phases: { planned: 1, skipped: 2 }, detail: null }
  })
const hintsOf = (changes: Partial<RunRecord>) =>
  hints({ ...record, ...changes, scenario: { ...record.scenario, nemeses: [{ family: 'kill' }, { family: 'disk' }] } })

it('the hints suggest a longer run only for a fault family that was tried too few times', () => {
  expect(hintsOf({ impossibleFaults: ['disk'], faults: skipped('kill', 1) })).toEqual([
    'Never in force: kill. Use a longer --time.',
    'Not possible here: disk (see "left out"). Name other faults in --nemesis.',
  ])
  expect(hintsOf({ faults: [...skipped('kill', 3), ...skipped('disk', 5)] })).toEqual([
    'Tried at least 3 times, and never in force: kill, disk. history.jsonl has what was measured instead.',
  ])
})
