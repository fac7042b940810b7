/** Checks every sentence of some failing runs. The acceptance case `true-sentences` does the same for 200, with every defect of raft-kv. */
import { beforeAll, describe, expect, it } from 'vitest'
import { diagnosisOf } from '../../../reports/diagnosis/diagnosis.ts'
import { findingsOf } from '../../../reports/findings.ts'
import { indexRow } from '../../../reports/index-row.ts'
import { FIRST_FAILING_SEEDS } from '../../../systems/raft-kv/bugs/first-failing-seeds.ts'
import { watchScenario } from '../../support/sample-watches.ts'
import { raftKvWith } from '../../systems/raft-kv/broken.ts'
import { audit, readerOf } from './audit.ts'
import { campaignRun, electionRun, scenario, scenarioRun, TELLING_SEEDS } from './failing-runs.ts'

/** The first failing campaigns of these two defects take seconds, so scenarios stand in for them. */
const SLOW = ['ack-on-leader-write', 'no-conflict-truncation']
/** Each of these defects has a form of sentence that the standard cases lack. */
const OTHERS = [
  ...['two-changes-at-once', 'snapshot-with-old-configuration', 'learner-counted-as-copy', 'no-entry-at-election'],
  ...['double-vote', 'vote-counted-twice', 'stale-vote-counted', 'forget-term-on-restart', 'append-from-old-term'],
  ...['fsync-failure-ignored', 'replay-past-torn-record', 'lease-from-reply', 'lease-forgotten-on-restart'],
  ...['removed-server-never-campaigns', 'snapshot-keeps-own-locks', 'answer-from-other-session', 'fence-from-revision'],
  ...['read-before-apply', 'transaction-misses-own-writes', 'transaction-taken-for-read'],
]
const THROWING = raftKvWith({
  machineAfterSnapshot() {
    throw new Error('no room')
  },
})
const watch = (bug) => () => scenarioRun(watchScenario(bug, { timeMs: 5_000 }))

const MAKERS = {
  ...Object.fromEntries(
    Object.entries(TELLING_SEEDS)
      .filter(([bug]) => !SLOW.includes(bug))
      .map(([bug, seed]) => [bug, () => campaignRun(bug, seed)]),
  ),
  ...Object.fromEntries(OTHERS.map((bug) => [bug, () => campaignRun(bug, FIRST_FAILING_SEEDS[bug])])),
  'a lost write behind a one-way partition': () =>
    scenarioRun({
      ...scenario('ack-on-leader-write', 'register', 'partition:leader', 3, 2),
      rate: 100,
      timeMs: 12_000,
    }),
  'a write that is lost long after the read': () =>
    scenarioRun(scenario('ack-on-leader-write', 'register', 'halves:leader', 5, 2)),
  'an exception': () => campaignRun('broken', 3, THROWING),
  'a lost element': () => scenarioRun(scenario('ack-on-leader-write', 'set', 'one-way:leader', 3, 2)),
  'a partition of the majority': () =>
    scenarioRun(scenario('leader-local-read', 'register', 'partition:majority', 3, 1)),
  'a power loss of all nodes': () => scenarioRun(scenario('log-before-fsync', 'register', 'power:all', 3, 2)),
  'no-conflict-truncation': () => scenarioRun(scenario('no-conflict-truncation', 'register', 'partition:leader', 3, 1)),
  'watch-sorts-by-key': watch('watch-sorts-by-key'),
  'watch-ignores-compaction': watch('watch-ignores-compaction'),
  'watch-latest-previous': watch('watch-latest-previous'),
  'watch-early-progress': watch('watch-early-progress'),
  'watch-tears-transaction': watch('watch-tears-transaction'),
  'watch-drops-compacted-delete': watch('watch-drops-compacted-delete'),
  'watch-skips-snapshot': () => scenarioRun(watchScenario('watch-skips-snapshot', { seed: 1, timeMs: 15_000 })),
  'small-quorum': () => electionRun('raft-election', 'small-quorum', 1),
  'ignores-history': () => electionRun('zab', 'ignores-history', 137),
  'accepts-old-ballot': () => electionRun('multi-paxos', 'accepts-old-ballot', 7),
  'forgets-epoch': () => electionRun('zab', 'forgets-epoch', 31),
  'ignores-rival': () => electionRun('bully', 'ignores-rival', 1),
  'passive-after-restart': () => electionRun('bully', 'passive-after-restart', 1),
  'waits-for-all': () => electionRun('bully', 'waits-for-all', 1),
}

describe('the report of a failing run', () => {
  const runs = new Map()
  beforeAll(() => {
    for (const [name, make] of Object.entries(MAKERS)) runs.set(name, make())
    return () => runs.clear()
  })

  const textOf = ({ record, history }) => {
    const { what, why } = diagnosisOf(record, history)
    return `${what} ${why}`
  }
  const isTrue = (run, text) => readerOf(run)(text).every((sentence) => sentence.isTrue)

  it.each(Object.keys(MAKERS))('is true in every sentence: %s', (name) => {
    const { sentences, problems } = audit(runs.get(name))
    expect(problems).toEqual([])
    expect(sentences.length).toBeGreaterThan(name === 'an exception' ? 1 : 2)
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
      '$1. No later answer shows 154.',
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

  it.each([
    ['commit-old-term-by-count', /As leader of term.*?own term/],
    ['vote-without-log-check', /n\d voted for.*?candidate's with log entry \d+ of term \d+/],
    ['new-leader-drops-uncommitted', /As leader of term.*?to be committed/],
    ['no-conflict-truncation', /n\d kept.*?there/],
    ['readindex-before-own-term-commit', /During that read.*?were committed/],
    ['watch-skips-snapshot', /At [\d.]+ s, while.*?installing a snapshot.*?to \d+/],
    ['watch-ignores-compaction', /At [\d.]+ s a client asked for a compaction.*?being canceled/],
    ['watch-drops-compacted-delete', /At [\d.]+ s a client asked for a compaction.*?exactly that revision/],
    ['watch-sorts-by-key', /has its \d+ events in the order of their keys/],
    ['watch-tears-transaction', /ended after.*?next response/],
    ['vote-counted-twice', /At [\d.]+ s n\d, a pre-candidate.*?granted it one before/],
    ['stale-vote-counted', /a candidate in term 6, handled the message 'vote-reply' of term 5 from n\d/],
    ['append-from-old-term', /a follower in term 2, handled the message 'append' of term 1.*?index \d+ on/],
    ['fsync-failure-ignored', /A sync failed on n1 at [\d.]+ s/],
    ['replay-past-torn-record', /n3 restarted at.*?torn/],
    ['lease-from-reply', /The last reply.*?had sent it at [\d.]+ s/],
    ['snapshot-keeps-own-locks', /n5 installed a snapshot.*? s\./],
    ['removed-server-never-campaigns', /At the end n2.*?committed/],
    ['fence-from-revision', /"fence":1} does not fit.*?'free after fence/],
    ['an exception', /n\d threw an error while it handled the message 'snapshot'.*?no room/],
    ['small-quorum', /Meanwhile.*?2 of 5 nodes/],
    ['ignores-history', /n\d acknowledged.*?did not reach.*?did not keep/],
    ['accepts-old-ballot', /n\d acknowledged.*?the higher ballot.*? s/],
    ['forgets-epoch', /n\d acknowledged.*?not higher/],
    ['ignores-rival', /None of them gave way.*? s\./],
    ['passive-after-restart', /n\d was the last.*?no node reported/],
    ['waits-for-all', /n\d was the last.*?and then none/],
  ])('names the cause of %s, and fails the audit if a number in that is changed', (name, cause) => {
    const [read, text] = [readerOf(runs.get(name)), textOf(runs.get(name))]
    expect(text).toMatch(cause)
    const { 0: found, index: from } = cause.exec(text)
    const changed = [...found.matchAll(/\d+/g)].map(
      ({ 0: digits, index }) =>
        `${text.slice(0, from + index)}${Number(digits) + 7}${text.slice(from + index + digits.length)}`,
    )
    expect(changed.filter((each) => read(each).every((sentence) => sentence.isTrue))).toEqual([])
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

  it.each([
    [
      'fence-from-revision',
      'n3 committed log entry 4 of term 1 (l/k0=c0), as log entry 2 of term 1 before: the command is in the log twice.',
    ],
    [
      'lease-forgotten-on-restart',
      'n2 restarted without term 3, which it must never forget (Figure 2, persistent state).',
    ],
  ])('of %s does not say, and would fail the audit if it said: %s', (name, sentence) => {
    expect(textOf(runs.get(name))).not.toContain(sentence)
    expect(readerOf(runs.get(name))(sentence)).toMatchObject([{ pattern: expect.any(String), isTrue: false }])
  })

  it('leads with the exception of a node, and not with the failed recovery that follows from it', () => {
    const { record, history } = runs.get('an exception')
    expect(record.results).toContainEqual(expect.objectContaining({ checker: 'liveness', verdict: 'invalid' }))
    expect(diagnosisOf(record, history).headline).toBe('A node threw an exception')
    expect(indexRow(['a', 'b'], record).found).toBe('A node threw an exception')
    expect(findingsOf(record)[0].lead.anomaly.name).toBe('node-crashed')
  })

  it('says that no cause is known if only their time ties the events to the violation', () => {
    expect(textOf(runs.get('lease-from-reply'))).toMatch(/No cause is known, only what came before\..*'members'/)
    expect(textOf(runs.get('vote-without-log-check'))).not.toContain('No cause')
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
