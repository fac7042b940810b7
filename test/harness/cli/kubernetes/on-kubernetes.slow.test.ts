import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdirSync, readFileSync, symlinkSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { readJournals } from '../../../../harness/suite/journal.ts'
import { ordeal, SHIM } from '../../../support/ordeal-command.ts'
import { fakeCluster, folderWith } from './fake-cluster.ts'

const PROJECT = {
  'package.json': '{ "type": "module" }',
  'store/rates/package.json': '{ "dependencies": { "base": "1" } }',
  'store/rates/index.js': "exports.rate = require('base')",
  'store/node_modules/base/package.json': '{}',
  'store/node_modules/base/index.js': 'module.exports = 100',
  'plans/kill.yaml': 'steps: [{ at: 1s, kill: leader, for: 500ms }]',
  'tests/suite.ts': `import { defineSuite } from 'ordeal'
import { rate } from 'rates'
console.log('a plugin may print')
export default defineSuite({ time: '2s', rate, nodes: process.env.MY_TOKEN ? 3 : 5, include: [
  { name: 'failing', system: 'raft-kv', nemesis: 'none', expect: 'invalid', seeds: [1, 2] },
  { name: 'planned', system: 'raft-kv', nemesis: '../plans/kill.yaml', seeds: [1, 2] },
] })`,
}
const ON = ['--on', 'kubernetes', '--out', 'out']

function project(mishaps, files = PROJECT) {
  const [cluster, cwd] = [fakeCluster(mishaps), folderWith(files)]
  mkdirSync(join(cwd, 'node_modules'))
  symlinkSync(join(cwd, 'store/rates'), join(cwd, 'node_modules/rates'))
  const env = { ...process.env, ...cluster.env, MY_TOKEN: 'correct-horse-7' }
  const read = (...path) => readFileSync(join(cwd, ...path), 'utf8')
  return {
    ...cluster,
    cwd,
    env,
    read,
    suite: (...args) => ordeal(['suite', 'tests/suite.ts', ...args], { cwd, env }),
    runsIn: (out) => JSON.parse(read(out, 'result.json')).cells.flatMap(({ runs }) => runs),
    isLeaseDeleted: () =>
      cluster.calls().some(({ verb, args }) => verb === 'delete' && args.at(-1) === cluster.jobs()[0].metadata.name),
  }
}

describe('ordeal suite --on kubernetes', { timeout: 300_000 }, () => {
  it('gives the result of a local suite, although a pod is lost just after a failure', async () => {
    const { suite, runsIn, read, cwd, jobs, calls, isLeaseDeleted } = project({ cutAt: '"status":"failed"' })
    const { exitCode, stderr } = await suite(...ON, '--shards', '2', '--env', 'MY_TOKEN')
    expect(exitCode, stderr).toBe(1)
    await suite('--out', 'local')
    const judged = (out) =>
      runsIn(out).map(({ seed, status, fingerprint, failure }) => ({ seed, status, fingerprint, failure }))
    expect(judged('out')).toEqual(judged('local'))
    expect(readJournals([join(cwd, 'out')]).flatMap(({ attempts }) => attempts)).toHaveLength(4)
    expect(runsIn('out').map(({ machine }) => machine)).toEqual(['node1', 'node1', 'node2', 'node1'])
    const [cut, , continued] = runsIn('out')
    expect(cut.folder).toBeUndefined()
    expect(JSON.parse(read('out', continued.folder, 'record.json')).versions.machine).toBe('node2')
    expect(read('out', continued.folder, 'history.jsonl')).toBe(
      read('local', runsIn('local')[2].folder, 'history.jsonl'),
    )
    expect(read('out/index.html')).toContain('1 on node2')

    const [lease, ...shards] = jobs()
    expect(lease.spec).toMatchObject({ parallelism: 0, activeDeadlineSeconds: 90, ttlSecondsAfterFinished: 0 })
    expect(shards.map(({ metadata }) => metadata.ownerReferences[0].uid)).toEqual(
      Array(3).fill(`uid-of-${lease.metadata.name}`),
    )
    expect(JSON.stringify(shards[2].spec.template.spec.affinity)).toContain('"NotIn","values":["node1"]')
    expect(JSON.stringify(calls())).not.toContain('correct-horse')
    expect(isLeaseDeleted()).toBe(true)
  })

  it('refuses a suite that has other cells in the pod', async () => {
    const { suite, isLeaseDeleted } = project()
    expect(await suite(...ON, '--shards', '1')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(/gave other cells.*--env/s),
    })
    expect(isLeaseDeleted()).toBe(true)
  })

  it('does not repeat a run that had shown a violation when its pod was lost', async () => {
    const text =
      'system: raft-kv\nnemesis: partition\ntime: 5m\nrate: 100\nseeds: [1]\nsettings: { reads: serializable }'
    const { cwd, env } = project({ cutAt: '"isViolated":true' }, { 'suite.yaml': text })
    const { exitCode, stdout } = await ordeal(['suite', 'suite.yaml', ...ON, '--shards', '1'], { cwd, env })
    expect(stdout).toContain('had shown a violation')
    expect(exitCode).toBe(5)
  })

  it('gives up after three pods that cannot start, and says why', async () => {
    const { suite, jobs } = project({ waiting: { reason: 'ErrImagePull', message: 'no such image' } })
    expect(await suite(...ON, '--shards', '1')).toMatchObject({
      exitCode: 3,
      stderr: expect.stringContaining('node3 did not start: no such image'),
    })
    expect(jobs()).toHaveLength(4)
  })

  it('writes a partial report after Ctrl-C, with the pages of directed scenarios', async () => {
    const suite = 'system: raft-kv\nscenario: leader-crash-after-commit\nseeds: 1..100000'
    const { cwd, env, runsIn, read, isLeaseDeleted } = project({}, { 'suite.yaml': suite })
    const child = spawn(process.execPath, [SHIM, 'suite', 'suite.yaml', ...ON, '--shards', '1'], { cwd, env })
    let stderr = ''
    child.stderr.on('data', (text) => {
      stderr += text
      if (stderr.includes(' s on node1') && !child.killed) child.kill('SIGINT')
    })
    expect((await once(child, 'close'))[0]).toBe(130)
    expect(stderr).toMatch(/SIGINT: removing the pods\n$/)
    expect(JSON.parse(read('out/result.json')).status).toBe('incomplete')
    const [{ folder, guarantees }] = runsIn('out')
    expect([`${folder}/report.html`, guarantees].filter((path) => !existsSync(join(cwd, 'out', path)))).toEqual([])
    expect(isLeaseDeleted()).toBe(true)
  })
})
