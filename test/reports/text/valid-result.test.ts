import { describe, expect, it } from 'vitest'
import { run } from '../../../harness/run-from-code.ts'
import { textReport } from '../../../reports/text/run.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

const PATHS = { colour: false, reportPath: 'runs/1/report.html', planPath: 'runs/1/plan.yaml' }
const labelsOf = (text) => text.match(/(?<=^ {2})\S.{9}/gm).map((label) => label.trim())

describe('a valid result on a terminal', () => {
  it('fits ten lines, and grows by frequent errors and by what was left out, asked for or not expected', async () => {
    const { record, history } = await run({
      nemesis: 'kill:leader',
      time: '10s',
      rate: 20,
      seed: 1,
      out: temporaryFolder(),
    })
    const text = (changes, options) => textReport({ ...record, ...changes }, history, { ...PATHS, ...options })
    expect(labelsOf(text())).toEqual(['totals', 'checked', 'faults', 'coverage', 'report'])
    expect(text().trimEnd().split('\n').length).toBeLessThanOrEqual(10)

    expect(labelsOf(text({ leftOut: ['half of the load'] }))).toContain('left out')
    const labelsIfWritesFail = (fail) => {
      const byFunction = { read: { ok: 1000, fail: 0, info: 0 }, write: { ok: 10, fail, info: 0 } }
      const errors = [{ code: 'BUSY', type: 'fail', count: fail, example: {} }]
      return labelsOf(text({ errors, counts: { ...record.counts, byFunction } }))
    }
    expect(labelsIfWritesFail(10)).not.toContain('errors')
    expect(labelsIfWritesFail(11)).toEqual(expect.arrayContaining(['operations', 'errors']))
    for (const asked of [{ maxOutageMs: 5_000 }, { probes: true }])
      expect(labelsOf(text({ scenario: { ...record.scenario, ...asked } }))).toContain('outage')
    for (const long of [text({}, { verbose: true }), text({ expectationMet: false })])
      expect(labelsOf(long)).toEqual(expect.arrayContaining(['operations', 'outage', 'run again']))
  })
})
