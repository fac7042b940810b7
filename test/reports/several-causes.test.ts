import { describe, expect, it } from 'vitest'
import { diagnosisOfForms } from '../../reports/diagnosis/raft-diagnosis.ts'

function failed(form, more) {
  const plan = { system: 'store', scenario: 's', form }
  const record = { plan, verdict: 'invalid', evidence: 'markers', facts: [], results: [], story: { moments: [] } }
  return { plan, shown: { record: { ...record, ...more } } }
}

function diagnosis(...forms) {
  const { causes, paragraphs } = diagnosisOfForms(forms, 'store')
  return { causes, text: paragraphs.join('\n') }
}

const refuted = (name, more) => ({ facts: [{ name, kind: 'held', status: 'refuted', ...more }] })
const lost = (name, more) => refuted(name, { symptom: 'old-value', ...more })
const DIRTY_READ = { ...refuted('write-stays-rolled-back'), divergence: 'cured-by-restart' }
const CLOSING_LOSS = { results: [{ anomalies: [{ name: 'lost-write' }] }] }
const stuck = (sign) => ({ violations: ['no-write-served'], stall: { sign } })

describe('a stall beside a bug that damages data', () => {
  const beside = (more) => diagnosis(failed('a', DIRTY_READ), failed('b', more))

  it('gets its own cause, or none', () => {
    expect(beside(stuck('lagging')).causes).toEqual(['uncommitted-applied', 'follower-left-behind'])
    expect(beside(stuck()).text).toContain('never served again (s:b). No cause is known.')
    expect(diagnosis(failed('figure-8', stuck('no-leader'))).causes).toEqual(['no-election'])
  })

  it.each([
    ['an exit', stuck('exit')],
    ['a loss', { ...stuck(), ...CLOSING_LOSS }],
  ])('may come from that bug if its form shows %s', (_, more) => {
    expect(beside(more).text).toMatch(/from the same bug, or from another: .*never served again \(s:b\)\.$/)
  })
})

it('a state that survives a restart of real servers may come from a wrong snapshot', () => {
  const differing = { ...refuted('leaders-agree'), divergence: 'survives-restart' }
  const simulated = { ...differing, plan: { system: 'store', scenario: 's', form: 'a', seed: 1 } }
  expect(diagnosis(failed('a', differing)).causes).toEqual(['conflict-not-truncated', 'uncommitted-applied'])
  expect(diagnosis(failed('a', { ...CLOSING_LOSS, divergence: 'survives-restart' })).causes).toContain(
    'partial-restore',
  )
  expect(diagnosis(failed('a', simulated)).causes).toEqual(['conflict-not-truncated'])
})

describe('a loss in a form that gives no evidence for the named cause', () => {
  it('is set apart, with the cause that it points to', () => {
    const { causes, text } = diagnosis(failed('a', DIRTY_READ), failed('b', lost('write-survives-late-vote')))
    expect(causes).toEqual(['uncommitted-applied'])
    expect(text).toContain('or from another: a write was lost (s:b).\nAlso possible (late-vote-counted)')
  })

  it('points to no other cause if only the closing reads found it', () => {
    const { text } = diagnosis(failed('a', DIRTY_READ), failed('late-vote', CLOSING_LOSS))
    expect(text).toMatch(/or from another: a write was lost \(s:late-vote\)\.$/)
  })
})

it('a forgotten term does not hide a forgotten log, however many forms show it', () => {
  const violations = ['term-went-back']
  const terms = ['a', 'b', 'c', 'd'].map((form) => failed(form, { violations }))
  const log = failed('e', { ...lost('write-survives-restart', { missesEarlierWrites: true }), violations })
  expect(diagnosis(log, ...terms).causes).toEqual(['log-not-stored', 'term-not-stored'])
  expect(diagnosis(failed('e', { ...lost('write-survives-older-log'), violations })).causes).toEqual([
    'term-not-stored',
  ])
})

it('an observation of several forms is said once, and without the name of its fact', () => {
  const { text } = diagnosis(...['a', 'b', 'c'].map((form) => failed(form, DIRTY_READ)))
  expect(text).toContain('Failed: a read returned a write that had been rolled back (s:a and 2 more forms). One')
  expect(text.match(/rolled.back/g)).toHaveLength(1)
})
