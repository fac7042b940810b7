/** Explores a local server that logs a real stack trace, through the command line and through a suite. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { LINUX, needs } from '../../support/prerequisites.ts'
import { fakeCluster } from './kubernetes/fake-cluster.ts'

const HERE = join(import.meta.dirname, '../runtime/servers')
const SERVER = `function apply(entry) { return entry.key }
try { apply() } catch (error) { console.error(error) }
console.log('batch of ' + process.env.BATCH)
await import('${HERE}/store.mjs')`
const DEFINITION = `import { commandClient, defineSystem } from 'ordeal'
export default defineSystem({
  name: 'store', local: true, nodes: { min: 1, max: 1 }, functions: ['read', 'write'],
  options: { batch: { summary: 'size', values: ['1', '64'], default: '64' } },
  explore: { thresholds: { batch: [1] }, events: { 'batches were small': /batch of 1$/, 'a snapshot was taken': 'snapshot' } },
  start: ({ settings }, { port, folder }) => ({
    command: [process.execPath, 'server.mjs'],
    environment: { PORT: String(port), FILE: folder + '/data', BATCH: settings.batch },
  }),
  client: commandClient([process.execPath, '${HERE}/client.mjs']),
})`
const FIXED = { system: './local.mjs', nemesis: 'none', time: '1s', rate: 50, concurrency: 1 }
const EXPLORE = ['explore', ...Object.entries(FIXED).map(([key, value]) => `--${key}=${value}`)]
const NAME = /crash-type-error-in-apply-of-server-mjs-[\da-f]{6}/

function project() {
  const cwd = temporaryFolder()
  writeFileSync(join(cwd, 'server.mjs'), SERVER)
  writeFileSync(join(cwd, 'local.mjs'), DEFINITION)
  return { cwd, call: (...args) => ordeal(args, { cwd }), read: (file) => readFileSync(join(cwd, file), 'utf8') }
}

describe('ordeal explore on a real cluster', needs(LINUX), () => {
  it('groups a crash from two shards into one finding, which repeats from its folder', async () => {
    const { call, read } = project()
    for (const shard of ['1/2', '2/2'])
      expect((await call(...EXPLORE, '--seeds=2', `--shard=${shard}`)).exitCode).toBe(1)
    const { exitCode, stdout } = await call('merge', 'runs/explore-store', '--out=all')
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('✗ 1 finding in 2 runs of store')])
    expect(stdout).toContain('No run showed that a snapshot was taken.')
    expect(stdout).not.toContain('batches were small')
    for (const file of ['index.html', 'junit.xml']) expect(read(`all/${file}`)).toMatch(NAME)
    expect((await call('run', /ordeal run (\S+)/.exec(stdout)[1])).stdout).toMatch(NAME)
  })

  it('makes one analysis from two shards on Kubernetes', { timeout: 300_000 }, async () => {
    const { cwd, read } = project()
    const env = { ...process.env, ...fakeCluster().env }
    const { exitCode, stdout, stderr } = await ordeal([...EXPLORE, '--seeds=2', '--on=kubernetes', '--shards=2'], {
      cwd,
      env,
    })
    expect([exitCode, stdout], stderr).toEqual([1, expect.stringContaining('✗ 1 finding in 2 runs of store')])
    const [{ runs, exploration }] = JSON.parse(read('runs/explore-store/result.json')).cells
    expect(runs.map(({ folder }) => folder.slice(0, 12))).toEqual(['shard-1-of-2', 'shard-2-of-2'])
    expect(read(`runs/explore-store/${exploration.findings[0].example.folder}/report.html`)).toMatch(NAME)
  })

  it('is one cell of a suite, and passes with a known finding', async () => {
    const { cwd, call, read } = project()
    const suite = { ...FIXED, known: { crash: 'a link' }, include: [{ explore: true, seeds: [1, 2] }, { seeds: [1] }] }
    writeFileSync(join(cwd, 'suite.json'), JSON.stringify(suite))
    const { exitCode, stdout } = await call('suite', 'suite.json', '--out=out', '--jobs=2')
    expect([exitCode, stdout]).toEqual([0, expect.stringContaining('1 finding in 2 runs of store, 1 of them known')])
    expect([read('out/index.html').includes('analysis-1.html'), existsSync(join(cwd, 'out/analysis-1.html'))]).toEqual([
      true,
      true,
    ])
  })

  it.each([
    [[...EXPLORE, '--until-failure'], '--until-failure is for simulated systems'],
    [['explore', '--budget=1h'], '--budget is for real clusters'],
    [[...EXPLORE, '--set=bach=1'], "Did you mean 'batch'"],
  ])('refuses %j before anything starts', async (args, message) => {
    const { cwd, call } = project()
    const { exitCode, stderr } = await call(...args)
    expect([exitCode, stderr, existsSync(join(cwd, 'runs'))]).toEqual([2, expect.stringContaining(message), false])
  })
})
