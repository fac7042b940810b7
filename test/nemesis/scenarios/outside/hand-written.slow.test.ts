import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { EXIT } from '../../../../harness/cli/exit-codes.ts'
import { NEW, OLD } from '../../../../nemesis/scenarios/outside/markers.ts'
import { CAUGHT_FROM_OUTSIDE } from '../../../../reports/caught-from-outside.generated.ts'
import { diagnosisOfForms } from '../../../../reports/diagnosis/raft-diagnosis.ts'
import { formOf } from '../../../../reports/form-attempts.ts'
import { catcherOf } from '../../../../scripts/outside/catches.ts'
import { BUGS } from '../../../../systems/raft-kv/bugs/index.ts'
import { ordealHere, temporaryFolder } from '../../../support/ordeal-command.ts'
import { answering, attempt, LATER, refutedIn } from './attempts.ts'

const [KEPT, MAJORITY] = ['committed-write-not-overwritten', 'uncommitted-write-on-majority']
const PLAIN = ['pre-vote=off', 'check-quorum=off']

describe('the forms for a hand-written Raft', () => {
  it.each([
    [`${KEPT}:longer-older-log`, 'log-check-by-length', 'write-survives-longer-log', 'held', []],
    [`${KEPT}:longer-older-log`, 'previous-term-not-checked', 'tail-is-replaced', 'held', PLAIN],
    [`${KEPT}:late-replies`, 'ack-on-leader-write', 'write-survives-late-append', 'held', []],
    [`${KEPT}:late-replies`, 'append-from-old-term', 'write-survives-old-leader', 'held', PLAIN],
    [`${KEPT}:double-vote`, 'forget-vote-on-restart', 'write-survives-voter-restart', 'not reached', PLAIN],
    [`${KEPT}:double-vote-pre-vote`, 'forget-vote-on-restart', 'write-survives-voter-restart', 'not reached', []],
    [`${KEPT}:late-vote`, 'stale-vote-counted', 'write-survives-late-vote', 'not reached', PLAIN],
    [`${MAJORITY}:figure-8-backlog`, 'commit-old-term-by-count', 'old-entry-is-not-committed', 'held', ['batch=8']],
  ])('%s catches %s by the fact %s, and is %s without the defect', (name, bug, fact, outcome, set) => {
    expect(refutedIn(attempt(name, { set: [...set, `bug=${bug}`] }))).toEqual([fact])
    expect(attempt(name, { set })).toMatchObject({ outcome, verdict: outcome === 'held' ? 'valid' : 'unknown' })
  })

  it('catch a write that is gone after its reply came late', () => {
    const disguise = answering((answer, { f, key }) =>
      f === 'read' && key.startsWith('late-') && answer.value?.[1]
        ? { ...answer, value: [answer.value[0], OLD] }
        : answer,
    )
    expect(refutedIn(attempt(`${KEPT}:late-replies`, { disguise }))).toEqual(['write-survives-late-reply'])
  })

  it('catch a forwarded write that is sent again, and accept a store that applies it once', () => {
    const disguise = (real) => ({
      invoke: (node, request, ms, done) =>
        real.invoke(node, request, ms, request.value === NEW ? () => real.invoke(node, request, ms, done) : done),
    })
    const record = attempt(`${KEPT}:lost-answer`, { disguise })
    expect(refutedIn(record)).toEqual(['write-applies-once'])
    expect(attempt(`${KEPT}:lost-answer`).outcome).toBe('held')
  })

  it('do not say that a write was applied once if no follower forwards it', () => {
    const disguise = (real) => ({
      invoke: (node, request, ms, done) =>
        real.invoke(node, request, ms, (answer) =>
          done(node === real.leader() ? answer : { type: 'fail', value: request.value, error: { code: 'follower' } }),
        ),
    })
    expect(attempt(`${KEPT}:lost-answer`, { disguise }).stopped).toContain('does not forward writes')
  })

  it.each([
    ['is found at a follower', {}, 'held'],
    ['is not found at a follower', { findValues: () => [] }, 'not reached'],
  ])('catch a deposed leader that refuses a write which %s', (_, files, outcome) => {
    const refusing = answering((answer, { value }) =>
      value === NEW ? { type: 'fail', value, error: { code: 'deposed' } } : answer,
    )
    const name = `${LATER}:leader-steps-down`
    const record = attempt(name, { set: PLAIN, disguise: (real) => ({ ...files, ...refusing(real) }) })
    expect(refutedIn(record)).toEqual(['failure-is-final'])
    expect(diagnosisOfForms([formOf(record.plan, [[{ record }]])], 'raft-kv').causes).toEqual(['unknown-as-failure'])
    expect(attempt(name, { set: PLAIN, disguise: () => files }).outcome).toBe(outcome)
  })

  it('follow slower elections', () => {
    const set = [...PLAIN, 'elections=slow', 'bug=stale-vote-counted']
    expect(attempt(`${KEPT}:late-vote`, { set }).outcome).toBe('violated')
  })

  it.each([`${KEPT}:longer-older-log`, `${MAJORITY}:figure-8`])(
    '%s gives up after one try if the files hide the writes',
    (name) => {
      expect(attempt(name, { disguise: () => ({ findValues: () => [] }) })).toMatchObject({
        verdict: 'unknown',
        triesMax: 1,
      })
    },
  )

  it('are refused on five nodes', () => {
    expect(() => attempt(`${KEPT}:late-vote`, { nodes: '5' })).toThrow('needs exactly 3 nodes')
  })
})

describe('an optional form that proves nothing', () => {
  const guarantees = (name, out) => ordealHere(['guarantees', name, '--system', 'raft-kv', '--seed', '1', '--out', out])

  it('is listed as not tested, and leaves the exit code alone', async () => {
    const out = temporaryFolder()
    const { exitCode, stdout } = await guarantees(KEPT, out)
    expect(exitCode).toBe(0)
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/Not tested.*late-vote.* found nothing in 1 try/)
    expect(readFileSync(join(out, 'guarantees.xml'), 'utf8').match(/<skipped/g)).toHaveLength(3)
    expect(readFileSync(join(out, `${KEPT}-late-vote/latest/junit.xml`), 'utf8')).toContain('<skipped')
  })

  it.each([`${KEPT}:late-vote`, MAJORITY])('is unknown if only %s is named', async (name) => {
    expect((await guarantees(name, temporaryFolder())).exitCode).toBe(EXIT.unknown)
  })

  it('does not fail a suite', async () => {
    const out = temporaryFolder()
    const cell = { system: 'raft-kv', scenario: KEPT, seeds: [1] }
    writeFileSync(join(out, 'suite.yaml'), JSON.stringify(cell))
    const { exitCode, stdout } = await ordealHere(['suite', join(out, 'suite.yaml'), '--out', join(out, 'result')])
    expect(exitCode, stdout).toBe(0)
  })
})

it('the table of caught defects is current; if not, run `npm run docs:caught`', () => {
  expect(CAUGHT_FROM_OUTSIDE.map(({ bug }) => bug)).toEqual(BUGS.map(({ name }) => name))
  for (const [i, { bug, form }] of CAUGHT_FROM_OUTSIDE.entries())
    if (form !== undefined) expect(catcherOf(BUGS[i], 1, [form]), bug).toBe(form)
})
