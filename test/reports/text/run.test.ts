import { describe, expect, it } from 'vitest'
import { BUILT_IN_CHECKERS } from '../../../checkers/index.ts'
import { plainFault, withPlainNotation } from '../../../harness/core/plain-words.ts'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { subjectsOf } from '../../../reports/check-subjects.ts'
import { pointLines } from '../../../reports/text/crash-points.ts'
import { textReport } from '../../../reports/text/run.ts'
import { expectGolden } from '../../support/golden.ts'
import { hostileRun } from '../../support/sample-hostile.ts'
import { figure8Run } from '../../support/sample-inside.ts'
import { lostMessageRun } from '../../support/sample-lives.ts'
import type { SampleRun } from '../../support/sample-run.ts'
import { emptyRun, invalidRun, largeRun, unknownRun, validRun } from '../../support/sample-run.ts'

const SHORT = { colour: false, reportPath: 'runs/etcd-register/latest/report.html' }
const PLAIN = { ...SHORT, verbose: true }

const expecting = ({ record, history }: SampleRun, met: boolean): SampleRun => {
  const expect: RunRecord['scenario']['expect'] = { verdict: 'invalid', anomaly: 'stale-read' }
  return { record: { ...record, scenario: { ...record.scenario, expect }, expectationMet: met }, history }
}

const RUNS: readonly (readonly [string, () => SampleRun])[] = [
  ['valid', validRun],
  ['invalid', invalidRun],
  ['unknown', unknownRun],
  ['empty', emptyRun],
  ['expected', () => expecting(invalidRun(), true)],
  ['not-expected', () => expecting(validRun(), false)],
  ['hostile', hostileRun],
  ['simulated', figure8Run],
]

describe('the short report on a terminal', () => {
  it.each([...RUNS, ['lost message', lostMessageRun] as const])(
    'takes at most 19 lines of 80 columns for the %s run, unless its findings need more',
    (name, run) => {
      const { record, history } = run()
      const text = textReport(record, history, SHORT)
      const lines = text.trimEnd().split('\n')
      expect(lines.reduce((sum, { length }) => sum + Math.ceil(length / 80), 0)).toBeLessThanOrEqual(
        name === 'hostile' ? 80 : 19,
      )
      expect(lines.join('')).not.toMatch(/[\p{Cc}\u202e]/u)
      expect(text).toContain(SHORT.reportPath)
    },
  )

  it("prints the whole headline of a user's checker", () => {
    const { record, history } = invalidRun()
    const headline = `The accounts ${'of one more branch and '.repeat(10)}of the bank do not add up`
    const anomalies = [{ ...record.results.flatMap((result) => result.anomalies)[0], name: 'unbalanced', headline }]
    const results = [{ checker: 'mine', verdict: 'invalid', anomalies, stats: {} }]
    expect(textReport({ ...record, results }, history, SHORT)).toContain(headline)
  })

  it('keeps the damage of a crash point whose services have long names', () => {
    const stalled = { from: 'payment-service', to: 'order-service' }
    const point = { number: 1, stalled, killed: stalled.to, outcome: 'reached', recoveredNs: 1, lost: [1], twice: [2] }
    expect(pointLines({ crashPoints: { points: [point], shared: { points: [] } } }, 76, 5)).toEqual([
      '1  kill order-service while it cannot hear from payment-service  1 lost,',
      '    1 handled twice',
    ])
  })

  it('says that a crash point was not reached, even if its services have long names', () => {
    const stalled = { from: 'payment-service', to: 'order-history-service' }
    const point = { number: 1, stalled, killed: stalled.to, outcome: 'not-reached', lost: [], twice: [] }
    const lines = pointLines({ crashPoints: { points: [point], shared: { points: [] } } }, 76, 5)
    expect(lines.join(' ').replaceAll(/\s+/g, ' ')).toContain('not reached')
  })

  it.each(RUNS.slice(0, 3))('matches the golden file for the %s sample run', (name, run) => {
    const { record, history } = run()
    expectGolden(`report-${name}-short.txt`, textReport(record, history, SHORT))
  })
})

describe('the words of the terminal', () => {
  it('say what each built-in checker examines, and keep the name of any other', () => {
    const names = [...BUILT_IN_CHECKERS.map(({ name }) => name), 'mine']
    expect(names.filter((name) => subjectsOf([name]).includes(name))).toEqual(['mine'])
  })

  it('give the reasons for an unknown verdict without the names of checkers', () => {
    const { record, history } = unknownRun()
    const results = Object.entries({ stats: 'no read succeeded', log: 'it is empty' }).map(([checker, reason]) => ({
      ...record.results[0],
      checker,
      reason,
    }))
    expect(textReport({ ...record, reasons: [], results }, history, SHORT).replaceAll(/\s+/g, ' ')).toContain(
      'why no read succeeded; the records that consumers read: it is empty',
    )
  })

  it('spell out log entries, but no other pairs of numbers', () => {
    expect(withPlainNotation('n1 lost the entry (1, 3) of (4, 5)')).toBe('n1 lost log entry 3 of term 1 of (4, 5)')
  })

  it('say what a fault does', () => {
    expect(['power', 'power-cut', 'wall-jump'].map(plainFault)).toEqual(['power loss', 'power-cut', 'wall-clock jump'])
  })
})

describe('the verbose report on a terminal', () => {
  it.each(RUNS)('matches the golden file for the %s sample run', (name, run) => {
    const { record, history } = run()
    expectGolden(`report-${name}.txt`, textReport(record, history, PLAIN))
  })

  it.each([...RUNS, ['large', () => largeRun(20_000)] as const])('has a bounded length for the %s run', (name, run) => {
    const { record, history } = run()
    expect(textReport(record, history, PLAIN).trimEnd().split('\n').length).toBeLessThanOrEqual(
      name === 'hostile' ? 90 : 36,
    )
  })

  it('prints what broke, why, the witness, the path of the report and the replay command, in this order', () => {
    const { record, history } = invalidRun()
    const text = textReport(record, history, PLAIN)
    const places = [
      'An acknowledged write was lost',
      'what',
      'why',
      'write “951” → ok (revision 812)',
      'report.html',
      'run again',
    ].map((part) => text.indexOf(part))
    expect(places).not.toContain(-1)
    expect(places).toEqual([...places].sort((a, b) => a - b))
  })

  it('names every fault between the write and the read that missed it', () => {
    const { record, history } = invalidRun()
    const text = textReport(record, history, PLAIN).replaceAll(/\s+/g, ' ')
    const [, why = ''] = /why (.*?) Witness/.exec(text) ?? []
    for (const time of ['6.050', '14.050', '29.550', '33.050', '45.050', '52.050']) expect(why).toContain(`${time} s`)
  })

  it('shortens the replay command to the folder of the stored run, if that is known', () => {
    const { record, history } = invalidRun()
    expect(textReport(record, history, PLAIN)).toContain('run again  ordeal run runs/etcd-register/latest\n')
    expect(textReport(record, history, { colour: false })).toContain(record.replay)
  })

  it('shows who published a lost message, its confirm, the consumers at that time, and the faults', () => {
    const { record, history } = lostMessageRun()
    const text = textReport(record, history, PLAIN).split('\n')
    const witness = text.slice(text.findIndex((line) => line.startsWith('Witness')))
    expect(witness.slice(0, 9)).toEqual([
      "Witness, times since the run's start",
      '  message 2 of queue k0:',
      '     2.000 s  published by process 2 at n0, confirmed after 1.0 s',
      '     6.000 s  message 1, sent before it, was delivered to process 1 at n1',
      '     6.000 s  message 3, sent after it, was delivered to process 1 at n1',
      '     7.000 s  process 1 at n1, a consumer of the queue, crashed',
      '    27.000 s  never delivered: process 0 at n0 drained the queue, and it is empty (0 ready, 0 held by consumers)',
      '  Faults at that time: kill leader (n2) 6.050 – 11.000 s',
      '  The leader changed meanwhile: to n1 at 7.000 s',
    ])
  })

  it('prints none of the control characters in the data of the run', () => {
    const { record, history } = hostileRun()
    // biome-ignore lint/suspicious/noControlCharactersInRegex: they are what must not be there
    expect(textReport(record, history, PLAIN)).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f\u202e]/)
  })

  it('uses colour only on request, and is otherwise the same with and without it', () => {
    const { record, history } = invalidRun()
    const coloured = textReport(record, history, { ...PLAIN, colour: true })
    expect(coloured).toContain('\u001b[1;31m✗ INVALID\u001b[0m')
    // biome-ignore lint/suspicious/noControlCharactersInRegex: the colours are taken out again
    expect(coloured.replace(/\u001b\[[\d;]*m/g, '')).toBe(textReport(record, history, PLAIN))
  })

  it('does not take a run that was cut off before it wrote its versions for a simulated one', () => {
    const { record, history } = invalidRun()
    const scenario = { ...record.scenario, version: undefined }
    const textWith = (versions) => textReport({ ...record, scenario, versions }, history, PLAIN)
    expect(textWith({ ordeal: '0.7.0' })).toContain('The simulator repeats')
    expect(textWith({})).not.toContain('The simulator repeats')
  })

  it('marks an expected invalid run "as expected" and gives no hints, so that nobody tries to fix it', () => {
    const { record, history } = expecting(invalidRun(), true)
    const text = textReport(record, history, PLAIN)
    expect(text.split('\n')[0]).toContain('✗ INVALID, as expected')
    expect(text).not.toContain('Hints:')
  })
})
