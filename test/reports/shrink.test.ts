import { describe, expect, it } from 'vitest'
import { planSizeText, shrunkComment, shrunkPlanText } from '../../reports/text/shrink.ts'

const RESULT = {
  original: 'runs/a',
  anomaly: { checker: 'log', name: 'lost-write' },
  before: { faults: 16, timeNs: 60e9 },
  after: { faults: 1, timeNs: 8.4e9 },
  plan: 'time: 8.4s\nsteps:\n  - { at: 2s, partition: leader, for: 4.4s }\n',
  file: 'runs/b/shrunk.yaml',
  folder: 'runs/b',
  command: 'ordeal run --nemesis ./runs/b/shrunk.yaml',
  isSimulated: false,
  runs: { hits: 9, tries: 10 },
  freshRuns: { hits: 4, tries: 5 },
  tries: 17,
  seconds: 480,
  ended: 'complete',
}

describe('the text of a shrunk plan', () => {
  it('counts the runs after the choice apart, in the file too', () => {
    const shown = 'lost-write in 9 of 10 runs (4 of 5 after the search had chosen the plan)'
    expect(shrunkPlanText(RESULT)).toContain(`\n  shows    ${shown}\n`)
    expect(shrunkComment(RESULT)).toContain(shown)
  })

  it('warns if the time ran out before any fresh run, in the file too', () => {
    const early = { ...RESULT, freshRuns: { hits: 0, tries: 0 }, ended: 'out-of-time' }
    expect(shrunkPlanText(early)).toMatch(/real rate may be lower.*\n.*the time ran out/)
    expect(shrunkComment(early)).toContain('real rate may be lower')
  })

  it('does not call the original plan shrunk', () => {
    expect(shrunkPlanText({ ...RESULT, after: RESULT.before })).toMatch(/^The plan still has 16 faults in 60\.0 s\n/)
  })
})

it('calls a plan without faults a run', () => {
  expect(planSizeText({ faults: 0, timeNs: 15e9 })).toBe('a run of 15 s without faults')
})
