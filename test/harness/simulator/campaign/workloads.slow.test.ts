import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { parseCase } from '../../../../harness/core/case.ts'
import { anomaliesOf } from '../../../../harness/core/results/case-result.ts'
import { findingsOfRun } from '../../../../harness/core/results/finding.ts'
import { partsOf, subjectOf } from '../../../../harness/execute/campaign/campaign-parts.ts'
import { exploreSeed } from '../../../../harness/execute/campaign/explore-seed.ts'
import { searchSmallest } from '../../../../harness/execute/campaign/shrink-stored-case.ts'
import { readCaseRun } from '../../../../harness/execute/campaign/stored-case.ts'
import { CAMPAIGN_LOADS } from '../../../../harness/simulator/campaign/campaign-loads.ts'
import { drawCase } from '../../../../harness/simulator/campaign/draw/draw-case.ts'
import { replayCase } from '../../../../harness/simulator/campaign/replay-case.ts'
import { runCase } from '../../../../harness/simulator/campaign/run-case.ts'
import { cutAt } from '../../../../harness/simulator/campaign/shrink/edits.ts'
import { Tally } from '../../../../harness/simulator/campaign/tally.ts'
import { TURN, withoutTurns } from '../../../../harness/simulator/campaign/turns.ts'
import { ordealHere, temporaryFolder } from '../../../support/ordeal-command.ts'

const NAMES = CAMPAIGN_LOADS.map(({ name }) => name)
const TRANSACTIONAL = ['append', 'bank', 'long-fork', 'rw-register']

const drawn = (system, seed, options = {}) => drawCase(seed, subjectOf(system), { settings: {}, ...options })
const run = (planned) => runCase(planned, partsOf(planned))
/** The first three seconds of a case are enough for these tests. */
const short = (...args) => cutAt(drawn(...args), 3e9)

describe('the workload of a case', () => {
  it.each([
    ['raft-kv', NAMES.toSorted()],
    ['txn-kv', TRANSACTIONAL],
  ])('is drawn from all that %s can run', (system, names) => {
    const seen = new Set(Array.from({ length: 80 }, (_, seed) => drawn(system, seed).workload))
    expect([...seen].sort()).toEqual(names)
  })

  it('is drawn about as often as the guide says', () => {
    const guide = readFileSync(join(import.meta.dirname, '../../../../docs/reference/campaigns.md'), 'utf8')
    const rows = [...guide.matchAll(/^\| (`.*`) \| ([\d%, ]+) \|/gm)]
    const names = rows.flatMap((row) => row[1].replaceAll('`', '').split(', '))
    const shares = rows.flatMap((row) => row[2].match(/\d+/g).map(Number))
    const seen = Array.from({ length: 300 }, (_, seed) => drawn('raft-kv', seed).workload)
    const percent = (name) => (100 * seen.filter((each) => each === name).length) / seen.length
    expect(names.toSorted()).toEqual(NAMES.toSorted())
    expect(names.filter((name, at) => Math.abs(percent(name) - shares[at]) > 5)).toEqual([])
  })

  it.each([
    ['set', 'set-full'],
    ['fenced-lock', 'linearizability'],
    ['watch', 'watch'],
    ...TRANSACTIONAL.map((name) => [name, 'isolation']),
  ])('is judged, if it is %s, by %s and by the checks of the nodes', (workload, checker) => {
    const { result } = run(short('raft-kv', 2, { workload, settings: { sessions: '2' }, nodes: 3 }))
    const valid = result.results.flatMap((row) => (row.verdict === 'valid' ? row.checker : []))
    expect(valid).toEqual(expect.arrayContaining([checker, 'state-hash', 'liveness']))
    expect(result.verdict).toBe('valid')
  })

  it('is not expected to catch up on nodes that never became members', () => {
    const planned = short('raft-kv', 2, { workload: 'watch', settings: { members: 'three' }, nodes: 5 })
    const { aimed: _, ...calm } = { ...planned, faults: [], clients: planned.clients.map((_, i) => (i ? 'n5' : 'n1')) }
    expect([calm.clients.length > 1, run(calm).result.verdict]).toEqual([true, 'valid'])
  })

  it('is checked on txn-kv at the isolation level that was drawn, under faults', () => {
    const cases = [0, 1, 2, 3, 4, 5].map((seed) => short('txn-kv', seed))
    const results = cases.map((planned) => run(planned).result)
    expect(results.map(({ verdict }) => verdict)).toEqual(cases.map(() => 'valid'))
    expect(new Set(results.map((result) => result.results[0].stats.level)).size).toBeGreaterThan(1)
    expect(results.some(({ faults }) => Object.keys(faults).length > 0)).toBe(true)
  })
})

describe('a case of transactions', () => {
  it('is unknown if no transaction that writes succeeded', () => {
    const planned = short('txn-kv', 0, { workload: 'append' })
    const stored = withoutTurns(planned, run(planned).history)
    const reads = stored.operations.filter(({ value }) => value.every(([f]) => f === 'r'))
    const { result } = run({ ...stored, operations: reads })
    expect([reads.length > 0, result.verdict]).toEqual([true, 'unknown'])
    expect(result.results.map(({ reason }) => reason)).toContain('no transaction that writes succeeded')
  })
})

describe('the liveness phase of a case', () => {
  it('leaves a bank that can be decided, although many of its writes have an unknown outcome', () => {
    const { history, result } = run(drawn('raft-kv', 2485, { workload: 'bank' }))
    const ops = [...history.ops()]
    const late = ops.slice(ops.findIndex(({ value }) => value?.phase === 'liveness'))
    expect(late.filter(({ type, f }) => type === 'info' && f === 'transaction').length).toBeGreaterThan(12)
    expect(result.verdict).toBe('valid')
  })

  // The first majority that these seeds draw has no client.
  it.each([190, 234, 7992])('has a client at the healed majority (seed %i)', (seed) => {
    const { core, clients } = drawn('raft-kv', seed)
    expect(clients.filter((node) => core.includes(node))).not.toEqual([])
  })
})

describe('a case with the operations that its turns became', () => {
  it.each(NAMES.slice(1))('gives the same run of %s, and stays valid with any half of them', (workload) => {
    const planned = short('raft-kv', 3, { workload })
    const first = run(planned)
    const stored = parseCase(JSON.parse(JSON.stringify(withoutTurns(planned, first.history))))
    expect(stored.operations.length).toBeGreaterThan(5)
    expect(stored.operations.map(({ f }) => f)).not.toContain(TURN)
    expect(run(stored).result).toEqual(first.result)
    // Shrinking removes operations, which must not make a healthy system look wrong.
    const half = stored.operations.filter((_, at) => at % 2 === 1)
    expect(anomaliesOf(run({ ...stored, operations: half }).result)).toEqual([])
  })

  it.each([
    ['txn-kv', 'append', 'stale-snapshot', { isolation: 'serializable' }],
    ['raft-kv', 'watch', 'watch-ignores-filter', {}],
  ])('shrinks to a few of them on %s with %s', async (system, workload, bug, settings) => {
    const planned = short(system, 3, { workload, settings: { ...settings, bug } })
    const { result, history } = run(planned)
    const stored = withoutTurns(planned, history)
    const never = new AbortController().signal
    const { smallest } = await searchSmallest(
      stored,
      findingsOfRun(result)[0],
      Number.POSITIVE_INFINITY,
      never,
      () => {},
    )
    expect(smallest.operations.length).toBeLessThanOrEqual(6)
  })
})

describe('what commit e811753 released', () => {
  it('is still drawn as the standard case of a seed', () => {
    const tally = new Tally({ system: 'raft-kv', settings: {}, firstSeed: 0, marks: [] })
    for (let seed = 0; seed < 6; seed++)
      tally.add(exploreSeed({ system: 'raft-kv', seed, draw: { settings: {}, standard: true } }))
    const cases = [0, 1, 2, 3, 4, 5].map((seed) => drawn('raft-kv', seed, { standard: true }))
    expect(createHash('sha256').update(JSON.stringify(cases)).digest('hex')).toMatch(/^9e8c3549efa0aa17/)
    expect(tally.record).toMatchObject({ workloads: { register: 6 } })
    const { marks, markedCases } = tally.record
    expect([marks['append refused'] > 6, markedCases['append refused'] <= 6]).toEqual([true, true])
  })

  it('still replays exactly from a folder that it stored', () => {
    const stored = readCaseRun(join(import.meta.dirname, '../../../golden/released-case'))
    const same = { sameEvents: true, sameHistory: true, sameVerdict: true }
    expect(replayCase(stored, partsOf(stored.planned))).toMatchObject(same)
  })
})

describe('ordeal explore', () => {
  it('gives a bug the workload that it needs, counts the cases by workload, and keeps a run that replays', async () => {
    const out = temporaryFolder()
    const args = 'explore --bug watch-ignores-filter --seeds 1 --first-seed 2 --workers 1 --out'
    expect(await ordealHere([...args.split(' '), out])).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('  workloads   watch 1\n'),
    })
    expect(await ordealHere(['replay', join(out, 'latest')])).toMatchObject({ exitCode: 0 })
    expect(await ordealHere(['check', join(out, 'latest')])).toMatchObject({ exitCode: 1 })
  })

  it.each([
    ['--workload queue', 'UNKNOWN_WORKLOAD'],
    ['--system txn-kv --workload set', 'append, rw-register, bank, long-fork'],
    ['--system txn-kv --standard', 'WORKLOAD_UNSUPPORTED'],
    ['--standard --workload set', 'Leave out --standard'],
    ['--seeds 1 --bug release-by-anyone --standard', 'release-by-anyone cannot show in the workload register'],
    ['--seeds 1 --bug transaction-keeps-last-write --workload set', 'needs one of these: append, rw-register'],
    ['--seeds 1 --set bug=watch-ignores-filter --workload register', 'needs one of these: watch'],
    ['--system bully', 'can run none of the workloads'],
  ])('refuses %s', async (args, why) => {
    const { exitCode, stderr } = await ordealHere(['explore', ...args.split(' ')])
    expect([exitCode, stderr.replaceAll(/\s+/g, ' ')]).toEqual([2, expect.stringContaining(why)])
  })
})

describe('a stored case whose cluster does not serve in time', () => {
  it('waits as long as the drawn case did, although it lacks the turns that never began', () => {
    const drawn = drawCase(11, subjectOf('raft-kv'), { settings: { bug: 'ack-on-leader-write' } })
    const { result, history } = runCase(drawn, partsOf(drawn))
    const stored = withoutTurns(drawn, history)
    expect(stored.operations.length).toBeLessThan(drawn.operations.length)
    expect(runCase(stored, partsOf(stored)).result).toEqual(result)
  })
})
