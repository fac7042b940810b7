/** The same faults get the same verdict, whatever names them. */
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { argsOf, ran, withFiles } from '../../support/plan-runs.ts'
import { ROOT } from '../../support/source-files.ts'

const SLOW_ELECTIONS = ['--set', 'elections=slow', '--time', '8s', '--rate', '40', '--seed', '1']
const BRIEFLY = ['--fault-time', '1s', '--quiet-time', '2s']
const TEMPLATE = readFileSync(join(ROOT, 'harness/templates/nemesis.ts.txt'), 'utf8')

const outcomeOf = ({ record }) => [record.verdict, record.effort.failovers, record.reasons.join()]
const NO_FAILOVER = ['unknown', 0, expect.stringContaining('no failover was tested')]

describe('a run that aims at the leader, and has no failover,', () => {
  it('is unknown, and so is its written plan, until the user deletes what the run expected', async () => {
    const first = await ran('--nemesis', 'pause:leader', ...BRIEFLY, ...SLOW_ELECTIONS)
    expect(outcomeOf(first)).toEqual(NO_FAILOVER)
    const again = await ran('--nemesis', join(first.folder, 'plan.yaml'), ...SLOW_ELECTIONS)
    expect([again.history, outcomeOf(again)]).toEqual([first.history, NO_FAILOVER])
    expect(again.record.reasons.join()).toContain('delete its line `drawn`')
    const text = readFileSync(join(again.folder, 'plan.yaml'), 'utf8')
    expect(text).toMatch(/^drawn: .*pause:leader/m)
    const own = withFiles({ 'own.yaml': text.replace(/^drawn: .*\n/m, '') })('own.yaml')
    expect(outcomeOf(await ran('--nemesis', own, ...SLOW_ELECTIONS))).toEqual(['valid', 0, ''])
  })

  it('is unknown under the template of a family too', async () => {
    const mine = withFiles({ 'mine.ts': TEMPLATE })('mine.ts')
    expect(outcomeOf(await ran('--nemesis', `${mine}:leader`, ...BRIEFLY, ...SLOW_ELECTIONS))).toEqual(NO_FAILOVER)
  })
})

it('calls the written plan unknown too if its run lacked a family', async () => {
  const short = ['--time', '10s', '--rate', '20', '--seed', '1']
  const first = await ran('--nemesis', 'kill,cpu', ...short)
  const again = await ran('--nemesis', join(first.folder, 'plan.yaml'), ...short)
  expect(again.history).toBe(first.history)
  for (const { record } of [first, again])
    expect([record.verdict, record.reasons]).toEqual(['unknown', [expect.stringContaining("'cpu' was never")]])
})

it('lets the template of a family wait for the election', async () => {
  const mine = withFiles({ 'mine.ts': TEMPLATE })('mine.ts')
  const { record } = await ran('--nemesis', `${mine}:leader`, ...SLOW_ELECTIONS, '--time', '20s')
  expect([record.verdict, record.effort.failovers > 0]).toEqual(['valid', true])
})

describe('the words for nodes in --nemesis', () => {
  const SHORT = ['--nodes', '5', '--time', '12s', '--rate', '20', '--seed', '1']
  const followers = (leader) => ['n1', 'n2', 'n3', 'n4', 'n5'].filter((node) => node !== leader)

  it.each([
    ['kill:n2', () => ['n2']],
    ['pause:random', () => [expect.any(String)]],
    ['kill:followers', followers],
    ['partition:followers,pause:followers', followers],
  ])('hit the right nodes in %s, and so do its replay command and its written plan', async (nemesis, expected) => {
    const { record, history, folder } = await ran('--nemesis', nemesis, ...SHORT)
    const leaderAt = (atNs) => record.leaders.findLast(({ timeNs }) => timeNs <= atNs).leader
    expect([record.verdict, record.faults.length > 1]).toEqual(['valid', true])
    for (const { nodes, phases } of record.faults) expect(nodes).toEqual(expected(leaderAt(phases.applied)))
    for (const args of [[folder], argsOf(record.replay), ['--nemesis', join(folder, 'plan.yaml'), ...SHORT]])
      expect((await ran(...args)).history).toBe(history)
  })

  it.each([
    ['kill:n4', '3', 'n1, n2, n3, followers'],
    ['members:followers', '3', "unknown target of nemesis 'members'"],
    ['kill:followers', '1', 'kill:followers cannot hit anything'],
  ])('are refused in %s on %s nodes', async (nemesis, nodes, message) => {
    await expect(ran('--nemesis', nemesis, '--nodes', nodes)).rejects.toThrow(message)
  })
})
