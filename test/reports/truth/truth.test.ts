/** Checks every sentence of 20 failing runs. The acceptance case `true-sentences` does the same for 200, with every defect. */
import { beforeAll, describe, expect, it } from 'vitest'
import { diagnosisOf } from '../../../reports/diagnosis/diagnosis.ts'
import { FIRST_FAILING_SEEDS } from '../../../systems/raft-kv/bugs/first-failing-seeds.ts'
import { watchScenario } from '../../support/sample-watches.ts'
import { audit, readerOf } from './audit.ts'
import { campaignRun, scenario, scenarioRun } from './failing-runs.ts'

/** The first failing campaigns of these two defects take seconds, so scenarios stand in for them. */
const SLOW = ['ack-on-leader-write', 'no-conflict-truncation']
const watch = (bug) => () => scenarioRun(watchScenario(bug, { timeMs: 5_000 }))

const MAKERS = {
  ...Object.fromEntries(
    Object.entries(FIRST_FAILING_SEEDS)
      .filter(([bug]) => !SLOW.includes(bug))
      .map(([bug, seed]) => [bug, () => campaignRun(bug, seed)]),
  ),
  'a lost write behind a one-way partition': () =>
    scenarioRun({
      ...scenario('ack-on-leader-write', 'register', 'partition:leader', 3, 2),
      rate: 100,
      timeMs: 12_000,
    }),
  'a write that is lost long after the read': () =>
    scenarioRun(scenario('ack-on-leader-write', 'register', 'halves:leader', 5, 2)),
  'a lost element': () => scenarioRun(scenario('ack-on-leader-write', 'set', 'one-way:leader', 3, 2)),
  'a partition of the majority': () =>
    scenarioRun(scenario('leader-local-read', 'register', 'partition:majority', 3, 1)),
  'a power loss of all nodes': () => scenarioRun(scenario('log-before-fsync', 'register', 'power:all', 3, 2)),
  'no-conflict-truncation': () => scenarioRun(scenario('no-conflict-truncation', 'register', 'partition:leader', 3, 1)),
  'watch-sorts-by-key': watch('watch-sorts-by-key'),
  'watch-ignores-compaction': watch('watch-ignores-compaction'),
  'watch-latest-previous': watch('watch-latest-previous'),
  'watch-early-progress': watch('watch-early-progress'),
}

describe('the report of a failing run', () => {
  const runs = new Map()
  beforeAll(() => {
    for (const [name, make] of Object.entries(MAKERS)) runs.set(name, make())
    return () => runs.clear()
  }, 120_000)

  const textOf = ({ record, history }) => {
    const { what, why } = diagnosisOf(record, history)
    return `${what} ${why}`
  }
  const isTrue = (run, text) => readerOf(run)(text).every((sentence) => sentence.isTrue)

  it.each(Object.keys(MAKERS))('is true in every sentence: %s', (name) => {
    const { sentences, problems } = audit(runs.get(name))
    expect(problems).toEqual([])
    expect(sentences.length).toBeGreaterThan(2)
  })

  it.each([
    [
      'calls a one-way partition a partition',
      'a lost write behind a one-way partition',
      /a one-way partition dropped the packets from (n\d) to/,
      'a partition cut off $1 from',
    ],
    [
      'says that the majority was cut off',
      'a partition of the majority',
      /cut off (n\d) from (n\d and n\d)/,
      'cut off $2 from $1',
    ],
    [
      'says that no answer shows a write that one shows',
      'a partition of the majority',
      /(got \d+ from n\d)\./,
      '$1, and no later answer shows 154.',
    ],
    ['dates a fault from when it was due', 'commit-old-term-by-count', /From [\d.]+ s/, 'From 3.819 s'],
    [
      'says that an event never came although it came late',
      'watch-sorts-by-key',
      /revision \d+ in the middle of a transaction, before/,
      'a part of a transaction without',
    ],
  ])('fails the audit if it %s', (_, name, truth, falsehood) => {
    const run = runs.get(name)
    expect(textOf(run)).toMatch(truth)
    expect(isTrue(run, textOf(run).replace(truth, falsehood))).toBe(false)
  })

  it('fails the audit if it says that a later answer shows a write, and the answer shows another', () => {
    const run = runs.get('a lost write behind a one-way partition')
    const { sentence } = audit(run).findings.find((each) => /saw another at revision \d+$/.test(each.sentence))
    const falsehood = sentence.replace(
      /nothing that began later saw that write, but (.*) saw another at (revision \d+)/,
      '$2 was seen later by $1',
    )
    expect([isTrue(run, sentence), isTrue(run, falsehood)]).toEqual([true, false])
  })

  it('fails the audit if its figures do not count the lost write', () => {
    const run = runs.get('a lost write behind a one-way partition')
    const results = run.record.results.map((result) => ({ ...result, stats: { ...result.stats, lost: 0 } }))
    expect(audit({ ...run, record: { ...run.record, results } }).problems.join()).toContain('not in the figures')
  })

  it.each(['a lost write behind a one-way partition', 'leader-local-read', 'commit-old-term-by-count'])(
    'fails the audit if any one number is changed: %s',
    (name) => {
      const [read, text] = [readerOf(runs.get(name)), textOf(runs.get(name))]
      const changed = [...text.matchAll(/\d+/g)].map(
        ({ 0: digits, index }) => `${text.slice(0, index)}${Number(digits) + 7}${text.slice(index + digits.length)}`,
      )
      expect(changed.length).toBeGreaterThan(15)
      expect(changed.filter((each) => read(each).every((sentence) => sentence.isTrue))).toEqual([])
    },
  )
})
