import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { itemsOf } from '../../../harness/scenario/nemesis-items.ts'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { argsOf, FAMILY, familiesOf, LIGHT, ran, withFiles } from '../../support/plan-runs.ts'

const KILL = '- { at: 1s, kill: leader, for: 1s }\n'

async function dryRun(...args: readonly string[]) {
  const { stdout, stderr } = await ordealHere(['run', ...args, '--dry-run', '--json'])
  if (stdout === '') throw new Error(stderr)
  return JSON.parse(stdout)
}

describe('a plan as --nemesis', () => {
  it('runs until 5 s after its last step, is kept in the folder, and is repeated by the replay command', async () => {
    const file = withFiles({ 'crash.yaml': KILL })('crash.yaml')
    const { record, folder, history } = await ran('--nemesis', file, '--tolerance', '3s', ...LIGHT)
    expect(record.scenario).toMatchObject({ name: 'raft-kv-register-crash', timeMs: 7000, toleranceMs: 3000 })
    expect([record.verdict, familiesOf(record)]).toEqual(['valid', ['kill']])
    expect(readFileSync(join(folder, 'plans/crash.yaml'), 'utf8')).toBe(KILL)
    const again = await ran(...argsOf(record.replay))
    expect(again.record.scenario).toEqual(record.scenario)
    expect(again.history).toBe(history)
  })

  it('gets as many nodes as it says that it needs, and refuses fewer', async () => {
    const nemesis = ['--nemesis', withFiles({ 'five.yaml': 'nodes: 5\nsteps: [{ kill: n5, for: 1s }]' })('five.yaml')]
    expect(JSON.stringify(await dryRun(...nemesis))).toContain('"nodes":5')
    expect(JSON.stringify(await dryRun(...nemesis, '--nodes', '7'))).toContain('"nodes":7')
    expect(JSON.stringify(await dryRun('--nemesis', '{ nodes: 2, steps: [{ kill: n1 }] }'))).toContain('"nodes":3')
    await expect(dryRun(...nemesis, '--nodes', '3')).rejects.toThrow(/needs 5 nodes, but the cluster has 3.*--nodes 5/s)
    await expect(dryRun('--nemesis', '[{ kill: n5 }]')).rejects.toThrow('Give --nodes 5')
  })

  it('runs beside random faults and other plans, also as inline text', async () => {
    const file = withFiles({ 'crash.yaml': KILL })('crash.yaml')
    const nemesis = `partition,${file},[{ at: 2s, pause: [n1], for: 100ms }]`
    const { record, history } = await ran('--nemesis', nemesis, '--time', '4s', ...LIGHT)
    expect(record.scenario.name).toBe('raft-kv-register-crash-plan-partition')
    expect(new Set(familiesOf(record))).toEqual(new Set(['partition', 'kill', 'pause']))
    expect((await ran(...argsOf(record.replay))).history).toBe(history)
  })

  it('is traced and confirmed with the same faults if the run is invalid', async () => {
    const options = ['--set', 'reads=serializable', '--rate', '100', '--seed', '1', '--time', '3s', '--confirm', '1']
    const { record } = await ran('--nemesis', '[{ at: 1s, isolate: follower, for: 2s }]', ...options)
    expect(record.inside).toBeDefined()
    expect(record.confirmation?.reruns).toMatchObject([{ same: true, sameHistory: true }])
  })

  it.each([
    ['steps', KILL, [], { timeMs: 7000, untilPlansEnd: true }],
    ['its own time', `time: 3s\nsteps:\n${KILL}`, [], { timeMs: 3000 }],
    ['--time, which wins', `time: 3s\nsteps:\n${KILL}`, ['--time', '2s'], { timeMs: 2000 }],
    [
      'the default, if it never ends',
      '- { every: 5s, kill: one, for: 1s }',
      [],
      { timeMs: 60_000, untilPlansEnd: true },
    ],
  ])('takes the length of the run from %s', async (_, text, args, length) => {
    const { timeMs, untilPlansEnd } = (await dryRun('--nemesis', withFiles({ 'a.yaml': text })('a.yaml'), ...args))
      .scenario
    expect({ timeMs, untilPlansEnd }).toEqual(length)
  })

  it.each([
    ['- { cpu: leader }', [], /a\.yaml:2: 'cpu' is not possible on raft-kv here: .*CPU limits/],
    ['- { when: { log: snapshot }, kill: it }', [], /a\.yaml:2: the step waits for .*\n.*print no log/],
    ['- { when: { message: vote }, kill: it }', ['--system', 'etcd'], /a\.yaml:2: .*\n.*--set peers=proxied/],
    ['- { when: { operation: { f: wirte } }, kill: it }', [], /a\.yaml:2: .*\n.*Did you mean 'write'/],
    ['- { at: 9s, kill: n1 }', ['--time', '5s'], /a\.yaml:2: the plan takes at least 9s, but the run lasts 5s/],
    ['- { when: { message: vote, node: leader }, kill: it }', [], /a\.yaml:2: .*'leader'.*\n.*n1, n2, n3/],
    ['- { when: { message: { type: vote, from: m1 } }, kill: it }', [], /a\.yaml:2: .*no node is called 'm1'/],
    ['- { kill: n4 }', [], /a\.yaml:2: .*'n4'/],
  ])('is refused before anything starts for %s', async (step, args, message) => {
    const path = withFiles({ 'a.yaml': `${KILL}${step}` })
    const { exitCode, stderr } = await ordealHere(['run', '--nemesis', path('a.yaml'), ...args, '--out', path('runs')])
    expect(stderr).toMatch(message)
    expect([exitCode, existsSync(path('runs'))]).toEqual([2, false])
  })

  it('may wait for a message from a list of nodes of which the cluster has only some', async () => {
    const steps = '[{ when: { message: { type: append, from: [n1, n2, n3, n4] } }, kill: it, for: 1s }]'
    expect(familiesOf((await ran('--nemesis', steps, ...LIGHT)).record)).toEqual(['kill'])
  })

  it.each([
    [['--nemesis', 'failovre'], /Did you mean 'failover'/],
    [['--nemesis', 'failover:leader'], /Leave out the target: --nemesis failover/],
    [['--nemesis', 'nowhere.yaml'], /there is no file nowhere\.yaml/],
    [['--nemesis', 'kill', '--tolerance', '1s'], /--nemesis names no plan/],
    [['failover.yaml'], /ordeal run --nemesis failover\.yaml/],
  ])('gets advice for %j', async (args, message) => {
    expect(await ordealHere(['run', ...args])).toMatchObject({ exitCode: 2, stderr: expect.stringMatching(message) })
  })

  it('cannot be replaced by a second --nemesis', async () => {
    const { exitCode, stderr } = await ordealHere(['run', '--nemesis', 'failover', '--nemesis=kill', '--dry-run'])
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining('join them with a comma')])
  })

  it('may have commas, brackets and apostrophes inside', () => {
    const items = [
      'kill',
      '[{"when":{"log":"a], \\"b"},"kill":"it"}]',
      "{ when: { log: can't }, cut: [n1, n2] }",
      './a[1.ts',
      'pause',
    ]
    expect(itemsOf(items.join(', '))).toEqual(items)
  })
})

describe('a script as --nemesis', () => {
  const PLANS = `import { plan } from 'ordeal'
export const mine = ${FAMILY}
export const first = plan(function* (t) { yield* t.fault('mine', 'leader', { at: '1s', for: '1s' }) })
export const second = plan([{ pause: 'n2', for: '1s' }])`

  it('runs the export that is named, with the families of the file as verbs and not at random', async () => {
    const { record } = await ran('--nemesis', `${withFiles({ 'a.mjs': PLANS })('a.mjs')}:first`, ...LIGHT)
    expect([record.scenario.name, familiesOf(record)]).toEqual(['raft-kv-register-first', ['mine']])
  })

  it('names a default export after its file, and takes a family that is given as an object', async () => {
    const code = `import { plan } from 'ordeal'\nexport default plan(function* (t) { yield* t.fault(${FAMILY}, 'n1', { for: '1s' }) })`
    const { record } = await ran('--nemesis', withFiles({ 'hunt.mjs': code })('hunt.mjs'), ...LIGHT)
    expect([record.scenario.name, familiesOf(record)]).toEqual(['raft-kv-register-hunt', ['mine']])
  })

  it('must name one of several plans, and draws its families at random if it has a target', async () => {
    const file = withFiles({ 'a.mjs': PLANS })('a.mjs')
    await expect(dryRun('--nemesis', file)).rejects.toThrow(`--nemesis ${file}:first`)
    expect((await dryRun('--nemesis', `${file}:leader`)).scenario.nemeses).toMatchObject([{ family: 'mine' }])
  })
})

describe('--dry-run', () => {
  it('prints the timeline without an engine, and writes nothing', async () => {
    const path = withFiles({ 'a.yaml': KILL })
    const env = { DOCKER_HOST: `unix://${path('no.sock')}` }
    const args = ['run', '--system', 'etcd', '--nemesis', 'all,a.yaml', '--time', '9s', '--dry-run']
    const { exitCode, stdout } = await ordeal(args, { cwd: path('.'), env })
    expect(stdout).toMatch(/1\.000 s +kill leader +n1 +a\.yaml:1\n/)
    expect(stdout).toMatch(/ s +heal .* schedule\n/)
    expect([exitCode, existsSync(path('runs'))]).toEqual([0, false])
  })

  it('shows the random faults at the times at which the run has them', async () => {
    const args = ['--nemesis', 'kill,partition', '--time', '5s', ...LIGHT]
    const { timeline } = await dryRun(...args)
    const schedule = JSON.parse(readFileSync(join((await ran(...args)).folder, 'schedule.json'), 'utf8'))
    expect(schedule.length).toBeGreaterThan(1)
    expect(timeline.filter(({ did }) => did === 'inject').map(({ atNs }) => atNs)).toEqual(
      schedule.map(({ atNs }) => atNs),
    )
  })
})

describe('a shipped plan', () => {
  it('is listed with its file, and runs by name', async () => {
    expect((await ordealHere(['list', 'nemeses'])).stdout).toMatch(/failover +a plan that isolates the leader/)
    expect((await ordealHere(['list', 'plans', 'failover'])).stdout).toContain('nemesis/plans/failover.yaml\n')
    const { stdout } = await ordealHere(['run', '--nemesis', 'failover', '--dry-run', '--out', temporaryFolder()])
    expect(stdout).toMatch(/^raft-kv-register-failover, .*isolate leader/s)
  })
})
