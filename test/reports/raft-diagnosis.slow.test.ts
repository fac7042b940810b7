import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { cellRunner } from '../../harness/suite/cell-runner.ts'
import { diagnosisOfForms } from '../../reports/diagnosis/raft-diagnosis.ts'
import { formOf } from '../../reports/form-attempts.ts'
import { answering, attempt, ROLLED_BACK, SURVIVES } from '../harness/directed/outside/attempts.ts'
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
  ['ack-on-leader-write', 'answer-before-commit', [FAILOVERS[1], ROLLBACKS[0]]],
  ['vote-without-log-check', 'vote-ignores-log', FAILOVERS],
  [
    'new-leader-drops-uncommitted',
    'leader-drops-entries',
    [...FAILOVERS, 'committed-write-not-overwritten:lost-answer'],
  ],
  ['no-conflict-truncation', 'conflict-not-truncated', ROLLBACKS],
  ['previous-term-not-checked', 'no-consistency-check', ROLLBACKS],
  ['heartbeat-commits-unmatched', 'uncommitted-applied', ROLLBACKS],
  ['leader-local-read', 'local-read', [FAILOVERS[0], `${SURVIVES}:deposed-leader-reads`]],
])('the defect %s gets the one cause %s', (bug, cause, names) => {
  expect(diagnosis(names, { set: [`bug=${bug}`] }).causes).toEqual([cause])
})

it('one form cannot decide, but a write in the files rules out a log in memory', () => {
  const { causes, paragraphs } = diagnosis([FAILOVERS[1]], { set: ['bug=vote-without-log-check'] })
  expect(causes).toEqual(['vote-ignores-log', 'log-not-loaded'])
  expect(paragraphs.join()).toContain('cannot decide between 2 causes')
})

it('a missing element is not blamed on an entry that was applied twice', () => {
  const disguise = answering((answer, { f }) =>
    f === 'read-list' && answer.value[1].length > 1 ? { ...answer, value: [1] } : answer,
  )
  expect(diagnosis([`${SURVIVES}:after-snapshot`], { disguise }).causes).toEqual(['partial-restore'])
})

it('the terminal, the page, JUnit and JSON have the same diagnosis, and say that freshness was not tested', async () => {
  const out = temporaryFolder()
  const args = [
    'guarantees',
    ...ROLLBACKS,
    ...'--system raft-kv --set bug=no-conflict-truncation --seed 1 --weak-reads --out'.split(' '),
    out,
  ]
  const files = () => ['guarantees.html', 'guarantees.xml'].map((name) => readFileSync(join(out, name), 'utf8'))
  for (const text of [(await ordealHere(args)).stdout, ...files()]) {
    expect([...new Set(text.match(/Cause \(.*?\)/g))]).toEqual(['Cause (conflict-not-truncated)'])
    expect(text).toContain('The freshness of reads was not tested')
  }
  const [first] = JSON.parse((await ordealHere([...args, '--json'])).stdout)
  expect(first).toMatchObject({ plan: { weakReads: true }, diagnosis: { causes: ['conflict-not-truncated'] } })
})

it('a suite passes with declared weak reads, and has the diagnosis without them', async () => {
  const cell = { system: 'raft-kv', scenario: `${SURVIVES}:deposed-leader-reads`, settings: { reads: 'serializable' } }
  const run = async (more) => (await cellRunner({ ...cell, ...more })).run(1, { out: temporaryFolder() })
  expect(await run({ weakReads: true })).toMatchObject({
    status: 'passed',
    figures: { headline: expect.stringContaining('freshness') },
  })
  expect((await run({})).failure.witness).toContain('Cause (local-read)')
})

const [STALE, LONGER] = [`${SURVIVES}:deposed-leader-reads`, 'committed-write-not-overwritten:longer-older-log']
const TWO_BUGS = { set: ['bug=log-check-by-length', 'reads=serializable'] }

it('a loss and a stale read each get their cause, the loss first, and no advice to accept stale reads', () => {
  const { causes, paragraphs } = diagnosis([STALE, LONGER], TWO_BUGS)
  expect(causes).toEqual(['vote-by-length', 'local-read'])
  expect(paragraphs[0]).toContain('write was lost')
  expect(paragraphs.join()).not.toContain('--weak-reads')
  expect(diagnosis([STALE], TWO_BUGS).paragraphs.join()).toContain('--weak-reads')
})

it('a circumstance does not name a cause that explains no failure', () => {
  const found = attempt(LONGER, TWO_BUGS)
  const facts = found.facts.map((fact) => ({ ...fact, name: 'write-stays-committed' }))
  const record = { ...found, facts, divergence: 'cured-by-restart' }
  const { causes, paragraphs } = diagnosisOfForms([formOf(record.plan, [[{ record }]])], 'raft-kv')
  expect(causes).toEqual([])
  expect(paragraphs.at(-1)).toMatch(/a write was lost .* No cause is known/)
})

it('with weak reads, a form that held says how many writes were read back', async () => {
  const args = `guarantees ${FAILOVERS[0]} --system raft-kv --weak-reads --seed 1 --out`.split(' ')
  const { stdout } = await ordealHere([...args, temporaryFolder()])
  expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(/acknowledged, [1-9]\d* read back and none of those lost/)
})

it('an early answer is not blamed for the loss of a whole log, and so hides no local read', () => {
  const found = attempt(FAILOVERS[1], { set: ['bug=ack-on-leader-write'] })
  const lost = { ...found, facts: found.facts.map((fact) => ({ ...fact, missesEarlierWrites: true })) }
  const forms = [lost, attempt(STALE, TWO_BUGS)].map((record) => formOf(record.plan, [[{ record }]]))
  expect(diagnosisOfForms(forms, 'raft-kv').causes).toEqual(['log-not-stored', 'local-read'])
})
