import { describe, expect, it } from 'vitest'
import { neededSentences } from '../../reports/needed-parts.ts'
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
  settings: ['acks=1'],
  counts: {
    finding: 'lost-write',
    isSimulated: false,
    runs: { hits: 9, tries: 10 },
    parts: [],
    removed: { faults: 15, settings: [] },
  },
  tries: 17,
  seconds: 480,
  ended: 'complete',
}

describe('the text of a shrunk plan', () => {
  it('warns if an assertion fails without any fault, which may be all that it says', () => {
    const said = (more) => neededSentences({ shrunk: { ...RESULT.counts, ...more } })
    const parts = [{ kind: 'fault', text: 'kill', without: { hits: 0, tries: 5 } }]
    expect(said({ finding: 'assertion-failed' })).toContain('fails without any fault too')
    expect(said({ finding: 'assertion-failed', parts }) + said({})).not.toContain('without any fault')
  })

  it('counts the runs after the choice apart, in the file too', () => {
    const shown = 'lost-write in 9 of 10 runs (4 of 5 after the search had chosen the plan)'
    expect(shrunkPlanText(RESULT)).toContain(`\n  shows    ${shown}\n`)
    expect(shrunkComment(RESULT)).toContain(shown)
  })

  it('warns if the time ran out before any fresh run, in the file too', () => {
    const early = { ...RESULT, freshRuns: { hits: 0, tries: 0 }, ended: 'out-of-time' }
    expect(shrunkPlanText(early)).toMatch(/real rate may be lower.*the time ran out/s)
    expect(shrunkComment(early)).toContain('real rate may be lower')
  })

  it('does not call the original plan shrunk', () => {
    expect(shrunkPlanText({ ...RESULT, after: RESULT.before })).toMatch(
      /^The plan still has 16 faults in 60\.0 s \(1 setting\)\n/,
    )
  })

  it('names a smaller plan that failed less often', () => {
    const smallest = {
      size: { faults: 1, timeNs: 3e9 },
      settings: [],
      runs: { hits: 1, tries: 4 },
      file: 'runs/b/smallest.yaml',
    }
    expect(shrunkPlanText({ ...RESULT, smallest }).replaceAll(/\s+/g, ' ')).toContain(
      'ever failed has 1 fault in 3.0 s. It failed in 1 of 4 runs: runs/b/smallest.yaml',
    )
  })
})

describe('the sentences on what a finding needs', () => {
  const sentences = (hits, tries, ...counts) => {
    const parts = counts.map(([text, hits, tries]) => ({ kind: 'setting', text, without: { hits, tries } }))
    return neededSentences({ shrunk: { ...RESULT.counts, runs: { hits, tries }, parts } })
  }

  it('call a part needed only if the counts rule out luck', () => {
    expect(sentences(6, 6, ['a=1', 0, 5], ['b=1', 0, 1], ['c=1', 1, 5], ['d=1', 0, 0])).toBe(
      'This plan showed lost-write in 6 of 6 runs. Needed: a=1 (without it, 0 of 5). Too few runs to tell: b=1 (without it, 0 of 1). ' +
        'Not always needed: c=1 (without it, 1 of 5). Not tried without: d=1. Removed from the original run: 15 faults.',
    )
  })

  it('do not call a part needed for a finding that is rare with it too', () => {
    expect(sentences(3, 10, ['a=1', 0, 5])).toContain('Too few runs to tell: a=1')
  })
})

it('calls a plan without faults a run', () => {
  expect(planSizeText({ faults: 0, timeNs: 15e9 })).toBe('a run of 15 s without faults')
})
