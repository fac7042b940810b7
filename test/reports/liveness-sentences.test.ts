import { expect, it } from 'vitest'
import type { Liveness } from '../../harness/core/results/liveness.ts'
import { htmlReport } from '../../reports/html/page.ts'
import { junitReport } from '../../reports/junit.ts'
import { livenessRow } from '../../reports/liveness-sentences.ts'
import { textReport } from '../../reports/text/run.ts'
import { play } from '../support/simulate.ts'

const { record, history } = play({ timeMs: 3_000 })

const COMMON = { healedNs: 60e9, withinMs: 30_000 }
const STEP = { do: 'restart', node: 'n2', reason: 'no <answer>', timeNs: 90e9 } as const

it.each<[string, Liveness, string]>([
  ['by itself', { ...COMMON, steps: [], backNs: 64.2e9 }, 'after the faults, the cluster recovered by itself in 4.2 s'],
  [
    'restarted',
    { ...COMMON, steps: [STEP], backNs: 95e9 },
    'stuck: n2 restarted after 30.0 s (no <answer>), available after 35.0 s',
  ],
  ['never', { ...COMMON, steps: [STEP] }, 'stuck: n2 restarted after 30.0 s (no <answer>), never available again'],
])(
  'the liveness row for the recovery "%s" appears in the text, JUnit and HTML reports',
  (came, liveness, description) => {
    const withLiveness = { ...record, liveness }
    expect(livenessRow(withLiveness)).toEqual({ came, description })
    expect(
      textReport(withLiveness, history, { colour: false, verbose: came === 'by itself' }).replaceAll(/\n {13}/g, ' '),
    ).toContain(`  liveness   ${description}\n`)
    expect(junitReport(withLiveness)).toContain('<property name="liveness"')
    const page = htmlReport(withLiveness, history)
    expect(page).toContain(description.replace('<answer>', '&lt;answer&gt;'))
    expect(page).toContain('<th scope="row">liveness</th>')
  },
)

it('the liveness row is absent if the run has no liveness data, or had no faults to recover from', () => {
  expect(livenessRow(record)).toBe(undefined)
  expect(livenessRow({ ...record, faults: [], liveness: { ...COMMON, steps: [], backNs: 60e9 } })).toBe(undefined)
  expect(htmlReport(record, history)).not.toContain('<th scope="row">liveness</th>')
})
