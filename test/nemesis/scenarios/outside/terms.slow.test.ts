import { describe, expect, it } from 'vitest'
import { recordOf } from '../../../../harness/run/attempt/judge-attempt.ts'
import { Store } from '../../../../nemesis/scenarios/outside/store.ts'
import { raceVotes } from '../../../../nemesis/scenarios/outside/votes.ts'
import { diagnosisOfForms } from '../../../../reports/diagnosis/raft-diagnosis.ts'
import { formOf } from '../../../../reports/form-attempts.ts'
import { findingOf } from '../../../../reports/guarantee-cases.ts'
import { scriptReport } from '../../../../reports/html/script/page.ts'
import { attempt, finished, refutedIn, SURVIVES } from './attempts.ts'

const led = (node, term, fromNs) => ({ node, term, role: 'leader', fromNs, toNs: fromNs + 1e8, answers: 2 })

it('a term that falls fails a form whose facts held, names no cause, and is on the page', () => {
  const held = finished(`${SURVIVES}:first-read`)
  const withTerms = (...spans) => recordOf({ ...held, details: { ...held.details, terms: { spans } } })
  expect(withTerms(led('n1', 3, 0), led('n1', 4, 1e9)).verdict).toBe('valid')
  const record = withTerms(led('n1', 3, 0), led('n1', 1, 1e9))
  expect(record).toMatchObject({ violations: ['term-went-back'], confirmation: { twin: [{ opinion: 'agrees' }] } })
  const form = formOf(record.plan, [[{ record }]])
  expect(findingOf(form)).toBe('A node forgot its term: n1 led term 3 at 0.000 s, but n1 led term 1 at 1.000 s')
  expect(diagnosisOfForms([form], 'raft-kv').causes).toEqual([])
  const twice = withTerms(led('n1', 3, 0), led('n2', 3, 1e9))
  expect(diagnosisOfForms([formOf(twice.plan, [[{ record: twice }]])], 'raft-kv').causes).toEqual(['two-leaders'])
  expect(scriptReport(record, held.evidence.history)).toMatch(
    /violation in the nodes’ terms.*leader of term 3.*3 \(n1\), 1 \(n1\)/s,
  )
})

describe('the rounds that the forms on votes play', () => {
  const scriptOf = (kind) => (context) => raceVotes(new Store(context), kind)
  const race = (bug, disguise?, kind = 'double') =>
    attempt('committed-write-not-overwritten:double-vote', {
      scenario: { script: scriptOf(kind) },
      set: ['pre-vote=off', 'check-quorum=off', `bug=${bug}`],
      disguise,
    })

  it('catch a vote that is not stored, and accuse no correct store', () => {
    expect(refutedIn(race('forget-vote-on-restart'))).toEqual(['write-survives-voter-restart'])
    expect(race('none')).toMatchObject({ verdict: 'unknown', stopped: expect.stringContaining('lost no write') })
  })

  it('go on to their limit if the terms show that only the first went as planned', () => {
    let looks = 0
    const sameTerm = ['n1', 'n2', 'n3'].map((node) => led(node, 2, 0))
    const { stopped } = race('none', () => ({ terms: () => (looks++ === 0 ? [] : sameTerm) }))
    expect(stopped).toContain('12 rounds lost no write, but 11 of them were not seen to go as planned')
  })

  /** The script looks at the terms before and after each round. `spansOf` returns what each node has reported during it. */
  function reporting(spansOf) {
    const spans = []
    let looks = 0
    const terms = () => {
      looks += 1
      if (looks % 2 === 0) spans.push(...['n1', 'n2', 'n3'].flatMap((node) => spansOf(node, looks / 2)))
      return spans
    }
    return () => ({ terms })
  }

  it.each([
    ['a pre-vote in the old term', 0, '4 rounds lost no write, but 4 of them'],
    ['a run in a new term', 1, 'lost no write, but clients cannot see'],
  ])('count %s by its term, although both have the role of a candidate', (_, rise, sentence) => {
    const spansOf = (node, round) => [
      { ...led(node, 10 * round, 0), role: 'follower' },
      { ...led(node, 10 * round + rise, 0), role: 'candidate' },
      { ...led(node, 10 * round + 2, 0), role: 'candidate' },
    ]
    expect(race('none', reporting(spansOf), 'late').stopped).toContain(sentence)
  })
})
