import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { argsOf, ran } from '../../support/plan-runs.ts'

const run = (args) => ran('--rate', '40', ...args.split(' '))
const lengthsOf = ({ faults }) => faults.map(({ phases }) => (phases.healed - phases.applied) / 1e9)
const opsOf = (history) => history.trim().split('\n').map(JSON.parse)
const typed = (args) => ordealHere(['run', ...args.split(' '), '--out', temporaryFolder()])

/** This store elects after 3 to 6 s, and a run of 8 s plans faults of at most 2.4 s. */
const SLOW = '--set elections=slow --nemesis partition:leader --time 8s'

describe('a fault on the leader', () => {
  it.each([1, 2, 3])('lasts until another node leads, and so shows a lost write (seed %i)', async (seed) => {
    const { record } = await run(`${SLOW} --set bug=ack-on-leader-write --seed ${seed}`)
    expect([record.verdict, record.effort.failovers]).toEqual(['invalid', 1])
  })

  it('keeps the length that the user chose, and makes the run unknown if that is too short for an election', async () => {
    const { record, exitCode } = await run(`${SLOW} --fault-time 1s --quiet-time 2s --seed 1`)
    expect(new Set(lengthsOf(record))).toEqual(new Set([1]))
    expect(record.faults[1].phases.applied - record.faults[0].phases.healed).toBe(2e9)
    expect([exitCode, record.reasons]).toEqual([5, [expect.stringMatching(/no failover was tested.*--fault-time 15s/)]])
  })

  it.each([
    ['the user did not ask for the leader', '--set elections=slow --nemesis partition --fault-time 1s'],
    ['no majority was left', '--nodes 2 --nemesis pause:leader --fault-time 200ms'],
    ['the system has no failover', '--system txn-kv --workload append --nemesis kill:leader'],
  ])('needs no failover if %s', async (_, args) => {
    const { record } = await run(`${args} --time 8s --seed 1`)
    expect([record.verdict, record.effort.failovers]).toEqual(['valid', 0])
  })
})

describe('the default schedule', () => {
  it.each([1, 2, 3, 4, 5])('has two failovers in 30 s, and skips no fault (seed %i)', async (seed) => {
    const { record } = await run(`--time 30s --seed ${seed}`)
    expect(record.effort.failovers).toBeGreaterThanOrEqual(2)
    expect(record.faults.filter(({ phases }) => phases.verified === undefined)).toEqual([])
  })

  it.each([1, 2, 3])('has a failover and a turn for every family under --nemesis all (seed %i)', async (seed) => {
    const { record } = await run(`--nemesis all --set elections=slow --time 60s --seed ${seed}`)
    expect(record.faults[0].target).toBe('leader')
    expect(record.leaders[1].timeNs).toBeLessThan(record.faults[0].phases.healed)
    expect(record.reasons).toEqual([])
  })

  it('does not crowd a run with failovers for the sake of a second turn', async () => {
    const { record } = await run('--time 30s --seed 4')
    expect(lengthsOf(record)[0]).toBeGreaterThanOrEqual(3)
  })

  it('lets operations succeed under faults with every seed of a run that is too short for an election', async () => {
    for (const seed of [26, 31, 35, 40])
      expect((await run(`--nemesis kill --time 2s --seed ${seed}`)).record.reasons).toEqual([])
  })

  it('lets writes succeed between two faults, however long the system needs', async () => {
    const { record, history } = await run('--set elections=slow --nemesis kill:all --time 14s --seed 1')
    const writes = opsOf(history).filter(({ type, f }) => type === 'ok' && f !== 'read')
    const quiets = record.faults.map(({ phases }, i) => [record.faults[i - 1]?.phases.healed ?? 0, phases.applied])
    expect(quiets.length).toBeGreaterThan(1)
    expect(quiets.filter(([from, to]) => !writes.some(({ time }) => from < time && time < to))).toEqual([])
  })

  it.each(['register', 'set'])(
    'keeps reading from a cut-off node, although writes hang there (%s)',
    async (workload) => {
      const plan = '[{ at: 1s, isolate: n1, for: 1s }]'
      const args = ['--set', 'reads=serializable', '--rate', '500', '--time', '3s', '--seed', '1', '--nemesis', plan]
      const late = opsOf((await ran(...args, '--workload', workload)).history).filter(
        ({ time }) => time > 1.3e9 && time < 2e9,
      )
      expect(late.filter(({ node, type }) => node === 'n1' && type === 'ok').length).toBeGreaterThan(5)
    },
  )
})

it('a leader that is cut off still gets writes, although reads hang there', async () => {
  const { record } = await ran(...'--set bug=ack-on-leader-write --rate 60 --time 30s --seed 2'.split(' '))
  expect(record.verdict).toBe('invalid')
})

describe('the verdict', () => {
  it('is valid if nothing succeeded between the faults, but the system works at the end', async () => {
    const { record } = await run('--set elections=slow --nemesis kill:all --quiet-time 200ms --time 10s --seed 1')
    expect([record.verdict, record.effort.okUnderFaults, 'served' in record.closing]).toEqual(['valid', 0, true])
  })

  it('says in one line how hard the run tried, also when it is checked again', async () => {
    const { record, folder } = await run('--nemesis kill:leader --time 12s --seed 1')
    const { okUnderFaults } = record.effort
    expect(okUnderFaults).toBeGreaterThan(0)
    const line = `${okUnderFaults} operations succeeded under faults, 2 failovers, 2 restarts`
    expect((await ordealHere(['check', folder])).stdout).toContain(line)
    expect(readFileSync(join(folder, 'report.html'), 'utf8')).toContain(line)
  })
})

describe('the options', () => {
  it('repeat a run with ranges of times', async () => {
    const first = await run('--fault-time 1s..2s --quiet-time 500ms..1s --time 8s --seed 1')
    expect(
      lengthsOf(first.record)
        .slice(0, -1)
        .filter((seconds) => seconds < 0.98 || seconds > 2.02),
    ).toEqual([])
    expect((await ran(...argsOf(first.record.replay))).history).toBe(first.history)
  })

  it.each([
    ['--fault-time 15', 'a length of time such as 15s'],
    ['--quiet-time 9s..2s', 'a range such as 10s..20s'],
    ['--fault-time 15s --time 20s', 'Use at least --time 42s'],
    ['--fault-time 15s --nemesis none', 'is about random faults'],
    ['--pace fixd', 'fixed'],
  ])('refuse %s', async (args, message) => {
    const { exitCode, stderr } = await typed(args)
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining(message)])
  })

  it('keep a chosen quiet time between the windows of a rotation', async () => {
    const { record } = await run('--nemesis kill,clock,packet --quiet-time 1s --time 20s --seed 1')
    const gaps = record.faults.slice(1).map(({ phases }, i) => phases.applied - record.faults[i].phases.healed)
    expect(new Set(gaps.filter((gap) => gap > 0))).toEqual(new Set([1e9]))
  })

  it('give the adaptive pace to a command that spells out all its other options', async () => {
    const { record } = await run(
      '--system raft-kv --workload register --nemesis none --set bug=none --nodes 3 --concurrency 3 --rate 20 --time 1s --deadline 2s --seed 3',
    )
    expect(record.scenario.pace).toBe('adaptive')
  })
})
