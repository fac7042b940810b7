/** Tests what the terminal says about runs of clients with plain values. */
import { expect, it } from 'vitest'
import { compose } from '../../checkers/compose.ts'
import { historyOf } from '../../harness/conformance/declared-samples.ts'
import type { SampleHistory, SampleOperation } from '../../harness/contracts/checker.ts'
import { judge } from '../../harness/run/judge/judge.ts'
import { runFacts } from '../../harness/run/judge/run-facts.ts'
import { workloadNamed } from '../../harness/workloads/index.ts'
import { textReport } from '../../reports/text/run.ts'
import { SCENARIO } from '../support/simulate.ts'

const add = (value: number): SampleOperation => ({ f: 'add', value })
const read = (...returns: number[]): SampleOperation => ({ f: 'read', returns })

function report(name: string, sample: SampleHistory, checkers = workloadNamed(name).checkers, verbose = false): string {
  const scenario = { ...SCENARIO, workload: name, nemeses: [] }
  const history = historyOf(sample)
  const results = compose(checkers, history, runFacts(scenario, workloadNamed(name)))
  const record = judge(scenario, history, results, { versions: {}, startedAt: 'unknown', leftOut: [], replay: '' })
  return textReport(record, history, { colour: false, verbose }).replaceAll(/\s+/g, ' ')
}

it.each([
  ['never', [add(1), add(2), add(3), read(1, 3), 'final', read(1, 3)]],
  ['only at first', [add(1), add(2), read(1, 2), 'final', read(1)]],
  ['never, and whose removal failed', [add(2), { f: 'remove', value: 2, type: 'fail' }, 'final', read()]],
] as const)('an element of a set that reads show %s is called a lost write, and is named', (_, sample) => {
  const text = report('plain-set', sample)
  expect(text).toContain('An acknowledged write was lost')
  expect(text).toMatch(/the add of 2 was acknowledged .* lacks 2/)
})

it.each([
  ['a later read shows it', [add(1), read(), 'final', read(1)]],
  ['one final read shows it, and the next may come from a node that lags', [add(1), 'final', read(1), read()]],
  ['no read followed the last heal', [add(1), read()]],
  ['it may have been removed', [add(1), read(), { f: 'remove', value: 1, type: 'info', process: 1 }, 'final', read()]],
  ['its add was not acknowledged', [{ ...add(1), type: 'info', process: 1 }, read(1), 'final', read()]],
] as const)('a missing element is not called a lost write if %s', (_, sample) =>
  expect(report('plain-set', sample)).toContain('The answers to clients contradict each other'),
)

it('a vanished effect is not explained as the old value of a register', () =>
  expect(report('eventually', [add(1), read(1), read()])).toContain('The effect of input 1 was shown'))

it('a run to which no checker applies says why', () =>
  expect(report('plain-set', [add(1), read(1)], ['set-full'])).toContain('why set-full does not apply: '))

it('the errors of a command client come with its own words', () => {
  const failed = { ...add(2), type: 'fail', error: { code: 'CLIENT', message: 'topology is closed' } } as const
  expect(report('plain-set', [add(1), failed, 'final', read(1)], undefined, true)).toContain(
    '1 operation got CLIENT (failed, such as: topology is closed)',
  )
})
