import { describe, expect, it } from 'vitest'
import { prepareAttempts } from '../../../../harness/execute/guarantees/prepare-attempts.ts'
import { simulateTry } from '../../../../harness/execute/guarantees/simulated-attempt.ts'
import { recordOf } from '../../../../harness/run/attempt/judge-attempt.ts'
import { CAUGHT_BY_FORM } from '../../../support/caught-by-form.ts'
import { simulatedForms } from '../../../support/simulated-forms.ts'

const HEALTHY = simulatedForms([])
const formNamed = (name) => HEALTHY.find((form) => form.name === name)

/** Draws the logs of these roles in each step. An entry is its term, with * if it is committed and ~ if it was overwritten. */
function pictures({ record: { sequence, story } }, roles) {
  const drawn = ({ state, commit, entries, overwritten }) =>
    [
      ...(state === undefined ? [] : [state]),
      ...entries.map(({ term, index }) => `${term}${index <= commit ? '*' : ''}`),
      ...overwritten.map(({ term }) => `~${term}`),
    ].join(' ')
  return sequence.steps.map(({ logs }) =>
    roles.map((role) => drawn(logs.find(({ node }) => node === story.roles[role]))),
  )
}

describe('the sequence of an attempt that held', () => {
  it.each(HEALTHY)('tells $name in five to eight proved steps, which together cite every fact', ({ record }) => {
    const { steps } = record.sequence
    expect(steps.length).toBeGreaterThanOrEqual(5)
    expect(steps.length).toBeLessThanOrEqual(8)
    expect(new Set(steps.map(({ status }) => status))).toEqual(new Set(['proved']))
    expect(new Set(steps.flatMap(({ facts }) => facts))).toEqual(new Set(record.facts.map(({ name }) => name)))
  })

  it.each(HEALTHY)(
    'shows in $name only entries that their nodes wrote, and no committed one that was lost',
    ({ record, raft }) => {
      const last = record.sequence.steps.at(-1).logs
      for (const { node, commit, entries } of record.sequence.steps.flatMap(({ logs }) => logs))
        for (const { term, index } of entries) {
          const { events } = raft.members.find((member) => member.node === node)
          expect(events).toContainEqual(expect.objectContaining({ type: 'entry', term, index }))
          if (index <= commit)
            for (const log of last) expect(log.entries).toContainEqual(expect.objectContaining({ term, index }))
        }
    },
  )

  it('shows that only the crashed leader knew of the commit', () => {
    expect(pictures(formNamed('leader-crash-after-commit:small'), ['L', 'W'])).toEqual([
      ['leads', ''],
      ['leads 1', '1'],
      ['leads 1*', '1'],
      ['crashed 1*', '1'],
      ['crashed 1*', 'leads 1* 2*'],
      ['1* 2*', '1* 2*'],
    ])
  })

  it('shows the logs of Figure 8 (a) to (d) as the paper does', () => {
    const steps = pictures(formNamed('old-term-entry-overwritten:figure-8d'), ['S1', 'S2', 'S3', 'S4', 'S5'])
    expect([0, 1, 2, 6].map((i) => steps[i])).toEqual([
      ['leads 1', '1', '', '', ''],
      ['crashed 1', '1', '', '', 'leads 2 2'],
      ['leads 1 3', '1', '1', '', 'crashed 2 2'],
      ['2* 2* ~1 ~3', '2* 2* ~1', '2* 2* ~1', '2* 2*', '2* 2*'],
    ])
  })

  it('says what the clients were told, and names the entry after their write', () => {
    const { sequence, story } = formNamed('minority-write-committed-later:follower-wins').record
    const answers = sequence.steps.flatMap((step) => step.answers.map(({ sentence }) => sentence))
    expect(answers).toContain(`write 2 at ${story.roles.L} got no answer before its deadline`)
    expect(answers.at(-1)).toBe('a read at each of n1, n2, n3, n4 and n5 returned 2')
    expect(sequence.steps.at(-1).logs[0].entries.map(({ what }) => what)).toEqual(['write 2', 'no-op'])
  })
})

describe('the sequence of an attempt that went wrong', () => {
  const attempt = simulateTry(prepareAttempts(['leader-crash-after-commit:small'], { system: 'raft-kv' }, 1)[0])

  it('does not claim that the nodes restarted if the healing stopped', () => {
    const details = { ...attempt.details, stopped: 'healing: n1 did not start', stoppedAfterScript: true }
    const { steps } = recordOf({ ...attempt, details }).sequence
    expect(steps.map(({ doubt }) => doubt).slice(-2)).toEqual([
      undefined,
      'the attempt stopped early: healing: n1 did not start',
    ])
    expect(steps.at(-1).status).toBe('unknown')
  })

  it('does not prove a step whose facts are all misspelt', () => {
    const sequence = () => [{ sentence: 'The entry survives.', facts: ['survivs'] }]
    expect(recordOf({ ...attempt, scenario: { ...attempt.scenario, sequence } }).sequence.steps).toMatchObject([
      { status: 'unknown', doubt: "the attempt has no fact called 'survivs'" },
    ])
  })

  it('proves the crash of the leader without recorded messages too', () => {
    const evidence = { ...attempt.evidence, raft: { ...attempt.evidence.raft, trace: undefined } }
    const { steps } = recordOf({ ...attempt, evidence }).sequence
    expect(steps.find(({ sentence }) => sentence.endsWith('crashes.'))).toMatchObject({ status: 'proved', facts: [] })
  })

  it('keeps the verdict, and warns, if the scenario’s sequence throws', () => {
    const record = recordOf({ ...attempt, scenario: { ...attempt.scenario, sequence: () => [null] } })
    expect(record).toMatchObject({ verdict: 'valid', warnings: [expect.stringContaining('`sequence`')] })
    expect(record.sequence).toBeUndefined()
  })
})

describe('the sequence of a violated attempt', () => {
  it.each(Object.entries(CAUGHT_BY_FORM).map(([form, [bug]]) => [form, bug]))(
    'refutes a step of %s with %s',
    (form, bug) => {
      const [{ record }] = simulatedForms([form], bug)
      const refuted = record.facts.filter(({ status }) => status === 'refuted').map(({ name }) => name)
      const cited = record.sequence.steps.filter(({ status }) => status === 'refuted').flatMap(({ facts }) => facts)
      expect(refuted).not.toEqual([])
      expect(cited).toEqual(expect.arrayContaining(refuted))
    },
  )

  it('proves no step whose picture contradicts it, or is missing', () => {
    const [{ record }] = simulatedForms(
      ['minority-write-committed-later:follower-wins'],
      'new-leader-drops-uncommitted',
    )
    expect(record.sequence.steps.slice(4, 6)).toMatchObject([
      { status: 'refuted', sentence: expect.stringContaining('It has the entry') },
      { status: 'unknown', doubt: expect.stringMatching(/^the files of n\d and n\d do not show it$/) },
    ])
  })

  it('attributes to the entry its own value, and not the older one that a read should have seen', () => {
    const [{ record }] = simulatedForms(['old-term-entry-overwritten'], 'apply-uncommitted')
    const { sentence } = record.facts.find(({ name }) => name === 'c-invisible')
    expect(sentence).toMatch(/saw the value 2 of the entry \(1, 3\) and not 1$/)
  })

  it('says that a node dropped an entry which nothing replaced', () => {
    const [{ record }] = simulatedForms(['old-term-entry-overwritten'], 'truncate-on-any-append')
    expect(JSON.stringify(record.facts)).toContain('without a replacement')
    expect(JSON.stringify(record.facts)).not.toContain('term 0')
  })
})
