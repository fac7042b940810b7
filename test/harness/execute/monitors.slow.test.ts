/** Every new run or attempt on a simulated Raft system has the monitors of Raft's safety. */
import { readFileSync, realpathSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { prepareAttempts } from '../../../harness/execute/guarantees/prepare-attempts.ts'
import { simulate } from '../../../harness/execute/guarantees/simulated-attempt.ts'
import { judge, run } from '../../../harness/index.ts'
import { circumstancesOf } from '../../../harness/run/judge/judge.ts'
import { diagnosisOf } from '../../../reports/diagnosis/diagnosis.ts'
import { indexRow } from '../../../reports/index-row.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

const UNSYNCED = { settings: { bug: 'log-before-fsync' }, nemesis: 'failover' }
const runOf = (options) => run({ system: 'raft-kv', rate: 20, seed: 1, out: temporaryFolder(), ...options })
const monitorsOf = ({ results }) => results.filter(({ isMonitor }) => isMonitor)
const brokenIn = ({ results }) => results.filter(({ verdict }) => verdict === 'invalid').map(({ checker }) => checker)
const printed = async (...args) => JSON.parse((await ordealHere([...args, '--json'])).stdout)
const textOf = (...path) => readFileSync(join(...path), 'utf8')

describe('a defect that no client sees', () => {
  it('makes the run invalid, also when it is checked or repeated, and is stated once', async () => {
    const out = temporaryFolder()
    const command = 'run --system raft-kv --set bug=log-before-fsync --nemesis failover --rate 50 --seed 1'
    const { exitCode, stdout } = await ordealHere([...command.split(' '), '--out', out])
    expect(exitCode).toBe(1)
    expect(stdout.match(/n2 committed.{22}/g)).toEqual(['n2 committed log entry 1 of term 1'])
    expect(stdout).toContain('No client saw this.')
    const folder = realpathSync(join(out, 'latest'))
    const live = JSON.parse(textOf(folder, 'record.json'))
    expect(brokenIn(live)).toEqual(['commit-quorum'])
    expect(live.inside.events.map(({ kind }) => kind)).toContain('finding')
    for (const again of [await printed('check', folder), await printed('run', folder, '--out', out)])
      expect([again.verdict, monitorsOf(again)]).toEqual(['invalid', monitorsOf(live)])
  })

  it('stays unseen in a scenario of an earlier release, which has the same history', async () => {
    const { record, directory } = await runOf({ ...UNSYNCED, nemesis: 'none', time: '2s' })
    const { monitors, ...earlier } = record.scenario
    const out = temporaryFolder()
    writeFileSync(join(out, 'scenario.json'), JSON.stringify(earlier))
    const again = await printed('run', join(out, 'scenario.json'), '--out', out)
    expect([record.verdict, again.verdict, monitorsOf(again)]).toEqual(['invalid', 'valid', []])
    expect(textOf(out, 'latest/history.jsonl')).toBe(textOf(directory, 'history.jsonl'))
  })

  it('ends a run that stops at violations, unless a named anomaly is expected', async () => {
    const options = { ...UNSYNCED, nemesis: 'none', time: '2s', stopOnViolation: true }
    const { record } = await runOf(options)
    expect([record.verdict, record.leftOut]).toEqual(['invalid', []])
    expect(record.stopped.sentence).toContain('n2 committed')
    expect(record.durationNs).toBeLessThan(2e9)
    expect((await runOf({ ...options, expect: 'invalid:stale-read' })).record.stopped).toBeUndefined()
  })

  it.each([
    ['none', []],
    ['small-quorum', ['election-quorum']],
  ])('is looked for in raft-election with bug=%s', async (bug, broken) => {
    const { record } = await runOf({ system: 'raft-election', settings: { bug }, nemesis: 'none', time: '2s' })
    expect(monitorsOf(record)[0].verdict).toBe('valid')
    expect(brokenIn(record)).toEqual(expect.arrayContaining(broken))
    expect(record.verdict).toBe(broken.length === 0 ? 'valid' : 'invalid')
  })

  it('shrinks to a run without faults, since it needs none', async () => {
    const { directory } = await runOf(UNSYNCED)
    const out = temporaryFolder()
    await ordealHere(['shrink', directory, '--out', out])
    const shrunk = JSON.parse(textOf(out, 'latest/record.json'))
    expect([brokenIn(shrunk), shrunk.faults]).toEqual([['commit-quorum'], []])
  })
})

describe('what clients saw', () => {
  it('leads the report, but does not excuse something worse that a monitor found', async () => {
    const { record, history } = await runOf({
      settings: { bug: 'log-before-fsync', reads: 'serializable' },
      nemesis: '[{at: 1s, power: n1, for: 500ms}]',
      rate: 300,
      time: '3s',
      expect: 'invalid:stale-read',
    })
    expect(brokenIn(record)).toContain('durability')
    expect(record.expectationMet).toBe(false)
    expect(diagnosisOf(record, history).names).toEqual(['stale-read'])
    expect(indexRow(['a', 'b'], record).found).toBe('A read missed an acknowledged write')
  })

  it('must have been checked, because monitors alone make no run valid', async () => {
    const { record, history } = await runOf({ nemesis: 'none', time: '1s' })
    const alone = judge(record.scenario, history, monitorsOf(record), circumstancesOf(record))
    expect([record.verdict, alone.verdict]).toEqual(['valid', 'unknown'])
  })
})

describe('the monitors', () => {
  const after = (fault) => ({ nemesis: `[{at: 1s, ${fault}: n1}, {at: 2s, power: n1, for: 1s}]`, time: '5s' })

  it.each(['lying-disk', 'bit-flip'])('do not blame a node for what %s took from it', async (fault) => {
    const { record } = await runOf(after(fault))
    expect(brokenIn(record)).toEqual([])
    expect(monitorsOf(record)[0]).toMatchObject({
      verdict: 'not-applicable',
      reason: expect.stringContaining('n1 restarted'),
    })
  })

  it('keep the violations from before such a restart', async () => {
    const { record } = await runOf({ ...UNSYNCED, ...after('lying-disk') })
    expect(brokenIn(record)).toEqual(['commit-quorum'])
  })

  it.each([1, 2, 3])('find nothing in healthy raft-kv under all faults, with seed %i', async (seed) => {
    const { record } = await runOf({ nemesis: 'all', settings: { reads: 'lease', snapshots: '30' }, rate: 5, seed })
    expect(monitorsOf(record).filter(({ verdict }) => verdict === 'valid').length).toBeGreaterThan(9)
    expect(brokenIn(record)).toEqual([])
  })
})

describe('an attempt whose facts hold despite a defect', () => {
  const FORM = 'leader-crash-after-commit:small'
  const prepare = () => prepareAttempts([FORM], { system: 'raft-kv', set: ['bug=log-before-fsync'] }, 1)[0]

  it('is invalid, also when it is checked or repeated, but its guarantee is not called violated', async () => {
    const out = temporaryFolder()
    const command = `guarantees ${FORM} --system raft-kv --set bug=log-before-fsync --seed 1`
    const { exitCode, stdout } = await ordealHere([...command.split(' '), '--out', out])
    expect(exitCode).toBe(1)
    expect(stdout).toContain("nodes' steps, commit-quorum: invalid")
    expect(stdout).not.toContain('violated')
    const folder = realpathSync(join(out, 'latest'))
    expect(brokenIn(await printed('check', folder))).toEqual(['commit-quorum'])
    expect((await ordealHere(['run', folder, '--out', out])).exitCode).toBe(1)
  })

  it('stays valid if an earlier release planned it', () => {
    const { monitors, ...spec } = prepare().spec
    expect(simulate({ ...prepare(), spec }).verdict).toBe('valid')
  })

  it.each([
    ['is retried if the retry refutes a fact', 'refuted', 2, 'mine'],
    ['is not retried otherwise', 'proved', 1, 'committed-before-synced'],
  ])('and that misses its situation %s', (_, status, tries, kind) => {
    const prepared = prepare()
    let firstNs: number | undefined
    const facts = (_, { history }) => {
      const endNs = history.op(history.length - 1).time
      firstNs ??= endNs
      return [
        { kind: 'reached', name: 'later', status: endNs === firstNs ? 'refuted' : 'proved', sentence: '', proofs: [] },
        { kind: 'held', name: 'mine', status, sentence: '', proofs: [] },
      ]
    }
    const result = simulate({ ...prepared, scenario: { ...prepared.scenario, facts } })
    expect([result.verdict, result.tries, result.kinds[0]]).toEqual(['invalid', tries, kind])
  })
})
