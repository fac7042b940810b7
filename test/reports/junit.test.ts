import { describe, expect, it } from 'vitest'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { junitReport } from '../../reports/junit.ts'
import { HOSTILE, hostileRun } from '../support/sample-hostile.ts'
import { emptyRun, invalidRun, unknownRun, validRun } from '../support/sample-run.ts'
import type { XmlElement } from '../support/well-formed-xml.ts'
import { elements, parseXml } from '../support/well-formed-xml.ts'

/** Maps the name of each JUnit test case to its result. */
function cases(record: RunRecord): Record<string, string> {
  return Object.fromEntries(
    elements(parseXml(junitReport(record)), 'testcase').map(({ attributes, children }) => [
      attributes['name'] as string,
      children.map(({ name }) => name).find((name) => name !== 'system-out') ?? 'passed',
    ]),
  )
}

function expecting(record: RunRecord, met: boolean): RunRecord {
  const expected = { verdict: 'invalid', anomaly: 'stale-read' } as const
  return { ...record, scenario: { ...record.scenario, expect: expected }, expectationMet: met }
}

const valid = validRun().record
const invalid = invalidRun().record
const unknown = unknownRun().record

describe('junit.xml', () => {
  it.each<[string, RunRecord, Record<string, string>]>([
    ['a valid run', valid, { linearizable: 'passed', stats: 'passed', 'queue-order': 'skipped' }],
    [
      'an invalid run',
      invalid,
      { linearizable: 'failure', 'acknowledged-writes': 'failure', stats: 'passed', 'queue-order': 'skipped' },
    ],
    ['an unknown run', unknown, { linearizable: 'error', stats: 'passed', 'queue-order': 'skipped' }],
    ['a run that judged nothing', emptyRun().record, { run: 'error' }],
    [
      'a run that is unknown though every check passed',
      { ...valid, verdict: 'unknown', reasons: ['kill was never in force'] },
      { linearizable: 'passed', stats: 'passed', 'queue-order': 'skipped', run: 'error' },
    ],
    [
      'an invalid run that was expected',
      expecting(invalid, true),
      { linearizable: 'passed', 'acknowledged-writes': 'passed', stats: 'passed', 'queue-order': 'skipped' },
    ],
    [
      'a valid run that was to be invalid',
      expecting(valid, false),
      { linearizable: 'passed', stats: 'passed', 'queue-order': 'skipped', expectation: 'failure' },
    ],
    [
      'an unknown run that was to be invalid',
      expecting(unknown, false),
      { linearizable: 'error', stats: 'passed', 'queue-order': 'skipped', expectation: 'failure' },
    ],
  ])('of %s has the expected test cases and results', (_, record, expected) => {
    expect(cases(record)).toEqual(expected)
  })

  it.each([
    ['valid', valid],
    ['invalid', invalid],
    ['unknown', unknown],
    ['empty', emptyRun().record],
    ['hostile', hostileRun().record],
  ])('of the %s run has totals that match its test cases', (_, record) => {
    const root = parseXml(junitReport(record))
    const suite = elements(root, 'testsuite')[0] as XmlElement
    for (const { attributes } of [root, suite]) {
      expect(attributes).toMatchObject({
        tests: String(elements(root, 'testcase').length),
        failures: String(elements(root, 'failure').length),
        errors: String(elements(root, 'error').length),
        skipped: String(elements(root, 'skipped').length),
      })
    }
    expect(suite.attributes['name']).toContain(record.scenario.name.slice(0, 20))
  })

  it('gives different class and suite names to runs that differ in any option', () => {
    const { scenario } = valid
    const others = [
      { system: 'kafka' },
      { version: '3.5.16' },
      { settings: { ...scenario.settings, reads: 'serializable' } },
      { nodes: 4 },
      { seed: scenario.seed + 1 },
      { timeMs: scenario.timeMs + 1000 },
      { rate: scenario.rate + 1 },
      { concurrency: scenario.concurrency + 1 },
      { nemeses: [{ family: 'kill', target: 'leader' as const }] },
      { nemeses: [{ family: 'kill', target: 'one' as const }] },
      { nemeses: [{ family: 'kill', target: 'one' as const, role: 'worker' }] },
    ]
    const classes = [{}, ...others].map((other) => {
      const root = parseXml(junitReport({ ...valid, scenario: { ...scenario, ...other } }))
      const [first] = elements(root, 'testcase')
      // Jenkins treats everything before the last dot as the package, so there must be exactly one dot.
      expect(first?.attributes['classname']).toMatch(/^[\w-]+\.[^.]+$/)
      return `${first?.attributes['classname']} ${elements(root, 'testsuite')[0]?.attributes['name']}`
    })
    expect(new Set(classes).size).toBe(classes.length)
  })

  it('leaves default settings out of the suite name', () => {
    const settings = { reads: 'linearizable', 'pre-vote': 'off' }
    const scenario = { ...valid.scenario, system: 'raft-kv', settings }
    const [suite] = elements(parseXml(junitReport({ ...valid, scenario })), 'testsuite')
    expect(suite?.attributes['name']).toContain('pre-vote=off')
    expect(suite?.attributes['name']).not.toContain('reads')
  })

  it('puts the reason for a skip into the text of the element, which is what GitLab shows', () => {
    const [skipped] = elements(parseXml(junitReport(valid)), 'skipped')
    expect(skipped?.text).toBe(valid.results.find(({ verdict }) => verdict === 'not-applicable')?.reason)
  })

  it('includes the sentence of the anomaly and the replay command in a failure', () => {
    const [failure] = elements(parseXml(junitReport(invalid)), 'failure')
    expect(failure?.attributes['type']).toBe('lost-write')
    expect(failure?.attributes['message']).toContain('Write 951 of key r9')
    expect(failure?.text).toContain(`Replay: ${invalid.replay}`)
  })

  it('still describes the anomaly when an invalid run passes because it was expected', () => {
    const [out] = elements(parseXml(junitReport(expecting(invalid, true))), 'system-out')
    expect(out?.text).toContain('within what was expected (invalid:stale-read): Write 951')
  })

  it('escapes markup and control characters that come from the run', () => {
    const root = parseXml(junitReport(hostileRun().record))
    expect(elements(root, 'script')).toEqual([])
    const [failure] = elements(root, 'failure')
    expect(failure?.text).toContain(HOSTILE.slice(0, 40))
    expect(failure?.text).toContain('\\u001b[2J\\u0007\\u0000\\u202e\\ud800')
  })
})
