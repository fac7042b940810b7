import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { GOOD } from '../../harness/core/faults/link-quality.ts'
import { readFailedRun } from '../../harness/execute/shrink/failed-run.ts'
import { openStored } from '../../harness/execute/stored-folder.ts'
import { dataMounts } from '../../harness/runtime/docker/ports/data-port.ts'
import { qualityOf } from '../../harness/runtime/docker/quality/qualities.ts'
import { keepPlanDigest } from '../../harness/scenario/prepare-stored-run.ts'
import { ordeal, ordealHere, temporaryFolder } from '../support/ordeal-command.ts'
import { FAMILY, familiesOf, LIGHT, ran, withFiles } from '../support/plan-runs.ts'

const ETCD = ['--system', 'etcd']
const ATTACHED = [...ETCD, '--attach', 'a,b,c']
const BEYOND = /lies beyond the promises of Raft/

describe('a mishap in the simulator', () => {
  it.each([
    ['[{ at: 2s, wipe: all, for: 100ms }]', 1],
    ['[{ at: 1s, backup: all }, { at: 2s, restore: all, for: 100ms }]', 1],
    ['[{ at: 2s, kill: all, as: down }, { backup: all }, { restore: all, for: 100ms }, { heal: down }]', 0],
  ])('%s ends with %d, and is reported as beyond promises', async (plan, code) => {
    const out = temporaryFolder()
    const { exitCode, stdout } = await ordealHere(['run', '--nemesis', plan, '--out', out, ...LIGHT])
    expect(exitCode, stdout).toBe(code)
    expect(stdout.replace(/\s+/g, ' ')).toMatch(BEYOND)
    expect(readFileSync(join(out, 'latest/report.html'), 'utf8')).toMatch(BEYOND)
  })

  it('can be shrunk, but not with a command that its run did not sign', async () => {
    const plan = '[{ pause: n1, for: 100ms }, { at: 1s, backup: all }, { at: 2s, restore: all, for: 100ms }]'
    const { folder } = await ran('--nemesis', plan, ...LIGHT)
    const failed = () => readFailedRun(openStored(folder), {})
    const { planOf, timeline } = await failed()
    const { body } = planOf({ ...timeline, faults: timeline.faults.slice(1), isByRole: true })
    expect(body.map(({ action }) => action.family)).toEqual(['backup', 'restore'])
    const writeText = (name, text) => writeFileSync(join(folder, name), text)
    writeText('plan.yaml', '[{ at: 1s, exec: n1, command: ls }]')
    keepPlanDigest({ directory: folder, writeText })
    await expect(failed()).rejects.toMatchObject({ facts: { demands: ['run the command "ls" in a node'] } })
    writeText('plan.yaml', '[{ at: 1s, restart: n1, env: { LD_PRELOAD: x } }]')
    keepPlanDigest({ directory: folder, writeText })
    await expect(failed()).rejects.toMatchObject({ facts: { demands: [expect.stringContaining('LD_PRELOAD=x')] } })
  })

  it('is a verb of TypeScript plans, and is repeated by the plan that its run writes', async () => {
    const code = `import { plan } from 'ordeal'
export default plan(function* (t) {
  yield* t.awaitReady('all')
  const old = yield* t.backup('leader', { at: '1s' })
  yield* t.lag({ from: 'n1', to: ['n2', 'n3'] }, '20ms')
  yield* t.restore(old, { after: '1s', for: '100ms' })
  yield* t.heal('lag')
})`
    const first = await ran('--nemesis', withFiles({ 'a.mjs': code })('a.mjs'), ...LIGHT)
    expect(familiesOf(first.record)).toEqual(['backup', 'lag', 'restore'])
    expect(first.record.faults.filter(({ phases }) => phases.verified && phases.healed < 3e9)).toHaveLength(3)
    expect((await ran('--nemesis', join(first.folder, 'plan.yaml'), ...LIGHT)).history).toBe(first.history)
  })

  it('is a verb of directed scenarios, whose reports call it beyond promises too', async () => {
    const code = `import { steps } from 'ordeal'
export default { name: 'mine', summary: 'a write survives', uses: ['wipe'], functions: ['read', 'write'],
  forms: [{ name: 'wipe', nodes: 3, by: 'packets', summary: 'by wiping' }],
  *script({ t }) {
    const leader = yield* t.choose('leader')
    yield* steps.succeed(leader.node, { f: 'write', key: 'k', value: 1 }, 5_000)
    yield* t.wipe('all', { for: '1s' })
    yield* t.awaitSync('all')
  } }`
    const file = withFiles({ 'a.mjs': code })
    const { stdout } = await ordeal([
      'guarantees',
      file('a.mjs'),
      '--system',
      'raft-kv',
      '--seed',
      '1',
      '--out',
      file('runs'),
    ])
    expect(stdout).toContain('guarantee violated')
    expect(stdout.replace(/\s+/g, ' ')).toMatch(BEYOND)
  })

  it.each(['wipe', 'lag'])("leaves the verb %s to a user's family of that name", async (verb) => {
    const file = withFiles({
      'own.mjs': `export default ${FAMILY.replaceAll('mine', verb)}`,
      'a.yaml': `{ families: [./own.mjs], steps: [{ ${verb}: n1, for: 1s }] }`,
    })
    expect((await ran('--nemesis', file('a.yaml'), ...LIGHT)).record.ownFamilies).toEqual({
      [verb]: { sameAs: 'kill' },
    })
  })
})

describe('a wait for a node', () => {
  it('ends when it answers, or when it has also caught up', async () => {
    const plan = `[{ at: 1s, kill: follower, as: late, for: 2s }, { lag: [late, all], by: 50ms }, { await-ready: late }, { await-sync: late }]`
    const { steps } = (await ran('--nemesis', plan, ...LIGHT)).record
    const [readyNs, syncNs] = ['ready', 'in sync'].map((wanted) => steps.find(({ text }) => text === wanted).doneNs)
    expect(readyNs).toBeGreaterThan(3.05e9)
    expect(syncNs).toBeGreaterThan(readyNs)
  })

  it('makes the run unknown if the node does not come', async () => {
    const { record } = await ran('--nemesis', '[{ kill: n1 }, { await-sync: n1, within: 1s }]', ...LIGHT)
    expect([record.verdict, record.reasons.join()]).toEqual([
      'unknown',
      expect.stringContaining('gave up on n1 after 1 s: it does not run'),
    ])
  })
})

it.each([
  ['wipe', [], /only as a step of a plan/],
  ['[{ backup: n1 }, { restore: n2 }]', [], /needs an earlier 'backup' of n2/],
  ['[{ wipe: n1, folder: /data }]', [], /needs real files/],
  ['[{ cut: [n1, n2], port: 2380 }]', [], /no TCP ports/],
  ['[{ exec: n1, command: ls }]', [], /simulated nodes do not support running/],
  ['[{ lag: [n1, n2] }]', [], /'by' needs a time/],
  ['[{ await-sync: n1 }]', ['--system', 'bully'], /does not report whether a node is in sync/],
  ['[{ cut: [n1, n2], port: 70000 }]', ETCD, /from 1 to 65535/],
  ['[{ kill-process: n1 }]', ETCD, /needs 'name'/],
  ['[{ exec: n1, command: [etcdctl, --password, hunter2] }]', ETCD, /^(?!.*hunter2).*seems to contain a password/s],
  ['[{ exec: n1, command: "login {secret:NOT_SET}" }]', ETCD, /Set the environment variable NOT_SET/],
  ['[{ restart: n1 }]', [], /simulated nodes do not support/],
  ['[{ restart: n1, set: fsync=off }]', ETCD, /needs 'set' to be a mapping such as/],
  ['[{ restart: n1, set: { fsync: of } }]', ETCD, /unknown value of setting 'fsync'/],
  ['[{ restart: n1, set: { reads: serializable } }]', ETCD, /does not change how a server of etcd starts/],
  ['[{ restart: n1, set: { server.data-dir: /x } }]', ETCD, /ordeal chooses addresses/],
  ['[{ restart: n1, version: 3.7.4 }]', ETCD, /Give --upgrade-to 3.7.4/],
  ['[{ restart: n1, args: [--password, hunter2] }]', ETCD, /^(?!.*hunter2).*seems to contain a password/s],
  ['[{ kill: controller }]', ETCD, /no node of this cluster is only a controller/],
  ['[{ disk: n1, share: 10% }]', [], /needs real files/],
  ['[{ wipe: one }]', ATTACHED, /'wipe' is not possible/],
  ['[{ exec: one, command: ls }]', ATTACHED, /'exec' is not possible/],
])('%s is refused before the start with %j', async (plan, args, message) => {
  expect(await ordealHere(['run', '--nemesis', plan, ...args, '--dry-run'])).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(message),
  })
})

it('a wipe spares folders of the host, and volumes that are shared or read-only', () => {
  const mount = (Destination, Type, Source, RW = true) => ({ Destination, Type, Source, RW })
  const shared = mount('/shared', 'volume', '/v/shared')
  const mounts = [
    shared,
    mount('/host', 'bind', '/home/me/data'),
    mount('/config', 'volume', '/v/config', false),
    mount('/data', 'volume', '/v/data'),
    mount('/data2', 'bind', '/v/ordeal-run-n1-disk/_data/mount/data2'),
  ]
  const paths = (folder) => dataMounts(mounts, [shared], folder).map(({ Destination }) => Destination)
  expect([paths(), paths('/data/')]).toEqual([['/data', '/data2'], ['/data']])
})

it('a port suffers from its own faults and those of its link, but the link not from those of the port', () => {
  const links = { n2: ['n1'] }
  const faults = [
    { links, quality: { ...GOOD, lossPpm: 5 } },
    { links, quality: { ...GOOD, delayUs: 7 }, tcpPort: 80 },
  ]
  expect([undefined, 80, 81].map((tcpPort) => qualityOf(faults, { from: 'n1', to: 'n2', tcpPort }))).toEqual([
    { ...GOOD, lossPpm: 5 },
    { ...GOOD, lossPpm: 5, delayUs: 7 },
    undefined,
  ])
})
