import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { cellRunner } from '../../harness/suite/cell-runner.ts'
import { diagnosisOfForms } from '../../reports/diagnosis/raft-diagnosis.ts'
import { formOf } from '../../reports/form-attempts.ts'
import { answering, attempt, ROLLED_BACK, SURVIVES } from '../nemesis/scenarios/outside/attempts.ts'
import { ordealHere, temporaryFolder } from '../support/ordeal-command.ts'

const FAILOVERS = [`${SURVIVES}:first-read`, `${SURVIVES}:holders-crash`]
const ROLLBACKS = [`${ROLLED_BACK}:leader-alone`, `${ROLLED_BACK}:leader-returns`]

function diagnosis(names, options) {
  const records = names.map((name) => attempt(name, options))
  return diagnosisOfForms(
    records.map((record) => formOf(record.plan, [[{ record }]])),
    'raft-kv',
  )
}

it.each([
  ['ack-on-leader-write', ['answer-before-commit'], [FAILOVERS[1], ROLLBACKS[0]]],
  ['ack-on-leader-write', [], [FAILOVERS[1]]],
  ['vote-without-log-check', [], FAILOVERS],
  ['no-conflict-truncation', [], ROLLBACKS],
  ['leader-local-read', [], [`${SURVIVES}:deposed-leader-reads`]],
])('the defect %s gets the causes %j from the forms %j', (bug, expected, names) => {
  const { causes, paragraphs } = diagnosis(names, { set: [`bug=${bug}`] })
  expect(causes).toEqual(expected)
  expect(paragraphs.join().includes('No cause is known')).toBe(expected.length === 0)
})

it('a failed check without a headline is listed under its name, with its evidence', () => {
  const disguise = answering((answer, { f }) =>
    f === 'read-list' && answer.value[1].length > 1 ? { ...answer, value: [1] } : answer,
  )
  expect(diagnosis([`${SURVIVES}:after-snapshot`, FAILOVERS[0]], { disguise }).paragraphs[0]).toMatch(
    /^The check appends-apply-once failed, in 1 form\. In \S+after-snapshot, the list at n\d lacks/,
  )
})

it('the terminal, the page, JUnit and JSON have the same diagnosis, and say that freshness was not tested', async () => {
  const out = temporaryFolder()
  const args = [
    'guarantees',
    ...ROLLBACKS,
    ...'--system raft-kv --set bug=ack-on-leader-write --seed 1 --weak-reads --out'.split(' '),
    out,
  ]
  const files = () => ['guarantees.html', 'guarantees.xml'].map((name) => readFileSync(join(out, name), 'utf8'))
  for (const text of [(await ordealHere(args)).stdout, ...files()]) {
    expect([...new Set(text.match(/Cause \(.*?\)/g))]).toEqual(['Cause (answer-before-commit)'])
    expect(text).toContain('The freshness of reads was not tested')
  }
  const [first] = JSON.parse((await ordealHere([...args, '--json'])).stdout)
  expect(first).toMatchObject({ plan: { weakReads: true }, diagnosis: { causes: ['answer-before-commit'] } })
})

it('a suite passes with declared weak reads, and has the diagnosis without them', async () => {
  const cell = { system: 'raft-kv', scenario: `${SURVIVES}:deposed-leader-reads`, settings: { reads: 'serializable' } }
  const run = async (more) => (await cellRunner({ ...cell, ...more })).run(1, { out: temporaryFolder() })
  expect(await run({ weakReads: true })).toMatchObject({
    status: 'passed',
    figures: { headline: expect.stringContaining('freshness') },
  })
  expect((await run({})).failure.witness).toContain('A client read an old value, in 1 form')
})

const [STALE, LONGER] = [`${SURVIVES}:deposed-leader-reads`, 'committed-write-not-overwritten:longer-older-log']
const TWO_BUGS = { set: ['bug=log-check-by-length', 'reads=serializable'] }

it('a loss and a stale read are both listed, without the advice to accept stale reads', () => {
  const { paragraphs } = diagnosis([STALE, LONGER], TWO_BUGS)
  expect(paragraphs.join()).toMatch(/write was lost.*read an old value/)
  expect(paragraphs.join()).not.toContain('--weak-reads')
  expect(diagnosis([STALE], TWO_BUGS).paragraphs.join()).toContain('--weak-reads')
})

it('with weak reads, a form that held says how many writes were read back', async () => {
  const args = `guarantees ${FAILOVERS[0]} --system raft-kv --weak-reads --seed 1 --out`.split(' ')
  const { stdout } = await ordealHere([...args, temporaryFolder()])
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/acknowledged, [1-9]\d* read back and none of those lost/)
})
