/** Explores a local server that logs a real stack trace, through the command line and through a suite. */
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it, vi } from 'vitest'
import { ordeal, temporaryFolder } from '../../support/ordeal-command.ts'
import { LINUX, needs } from '../../support/prerequisites.ts'
import { fakeCluster } from './kubernetes/fake-cluster.ts'

const HERE = join(import.meta.dirname, '../runtime/servers')
const SERVER = `function apply(entry) { return entry.key }
try { apply() } catch (error) { console.error(error) }
console.log('batch of ' + process.env.BATCH)
await import('${HERE}/store.mjs')`
/** The server crashes in a further way in the tries of a follow-up, which its job stores in a hidden folder. */
const LATER_CRASH = `import { globSync } from 'node:fs'
function replay(entry) { return entry.index }
if (globSync('runs/*/*/*/*/shrunk/.shrinking-*-' + process.env.JOB).length > 0) try { replay() } catch (error) { console.error(error) }
`
/** A real follow-up waits until the search has had minutes. */
const EAGER_GUIDE = `import { ExplorationGuide } from '${join(import.meta.dirname, '../../../harness/suite/exploration/guide.ts')}'
const { note } = ExplorationGuide.prototype
ExplorationGuide.prototype.note = function (entry) { note.call(this, entry.draw?.followedUp ? entry : { ...entry, seconds: 2400 }) }
ExplorationGuide.prototype.rate = () => 'good'`
const BREAKS_AT_RESTART = `import { existsSync } from 'node:fs'
if (existsSync(process.env.FILE)) process.env.READ_ONLY = 'yes'
await import('${HERE}/store.mjs')`
const withLoad = (load) => `import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'
os.loadavg = () => [${load}, 0, 0]
syncBuiltinESMExports()`
const DEFINITION = `import { commandClient, defineSystem } from 'ordeal'
export default defineSystem({
  name: 'store', local: true, nodes: { min: 1, max: 1 }, functions: ['read', 'write'],
  options: { batch: { summary: 'size', values: ['1', '64'], default: '64' } },
  explore: { thresholds: { batch: [1] }, events: { 'batches were small': /batch of 1$/, 'a snapshot was taken': 'snapshot' } },
  start: ({ settings }, { port, folder }) => ({
    command: [process.execPath, 'server.mjs'],
    environment: { PORT: String(port), FILE: folder + '/data', BATCH: settings.batch, JOB: String(process.pid) },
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

  it('keeps a new crash from the tries of a follow-up, and the best plan so far, when Ctrl-C comes', async () => {
    const { cwd, read } = project()
    writeFileSync(join(cwd, 'server.mjs'), LATER_CRASH + SERVER)
    writeFileSync(join(cwd, 'eager.mjs'), EAGER_GUIDE)
    const env = { ...process.env, NODE_OPTIONS: `--conditions=ordeal-source --import=${join(cwd, 'eager.mjs')}` }
    const ctrlC = new AbortController()
    const exploring = ordeal([...EXPLORE, '--budget=1h', '--jobs=2'], { cwd, env, interrupt: ctrlC.signal })
    const journal = () => globSync('runs/explore-store/*/*.jsonl', { cwd }).map(read).join()
    await vi.waitUntil(() => journal().includes('"smallest"'), { timeout: 60_000 }).finally(() => ctrlC.abort())
    const { stdout } = await exploring
    const { findings } = JSON.parse(read('runs/explore-store/result.json')).cells[0].exploration
    const [ofDraw, ofTry] = [NAME, /in-replay/].map((pattern) => findings.find(({ name }) => pattern.test(name)))
    expect(ofDraw.followUp.smallest.faults).toBe(0)
    expect(read(`runs/explore-store/${ofTry.example.folder}/report.html`)).toContain(ofTry.name)
    expect(stdout).toContain('It came in a try')
    expect(read('runs/explore-store/index.html')).toMatch(/ordeal run \S+ --repeat 5 --trust-plugins/)
  })

  it.each([
    [0, 1, '✗ 1 finding'],
    [9000, 5, 'the machine was overloaded (its load was 9000 on'],
  ])('at a load of %d, a server that stops taking writes gives the exit code %d', async (load, code, text) => {
    const { cwd, read } = project()
    writeFileSync(join(cwd, 'server.mjs'), BREAKS_AT_RESTART)
    writeFileSync(join(cwd, 'load.mjs'), withLoad(load))
    writeFileSync(join(cwd, 'plan.yaml'), 'steps: [{ at: 1s, kill: n1, for: 100ms }]')
    const env = { ...process.env, NODE_OPTIONS: `--conditions=ordeal-source --import=${join(cwd, 'load.mjs')}` }
    const options = ['--nemesis=plan.yaml', '--time=3s', '--recovery-time=2s', '--seeds=1']
    const { exitCode, stdout } = await ordeal([...EXPLORE.filter((each) => !/nemesis|time/.test(each)), ...options], {
      cwd,
      env,
    })
    expect([exitCode, stdout.replace(/\s+/g, ' ')]).toEqual([code, expect.stringContaining(text)])
    const [page] = globSync('runs/explore-store/shard*/*/2*/report.html', { cwd })
    expect(read(page).includes('machine was overloaded')).toBe(load > 0)
  })

  it('leaves out a workload that the client cannot serve, and says why', async () => {
    const { cwd, call } = project()
    const workloads = "explore: { workloads: ['plain-register', 'plain-set'],"
    writeFileSync(
      join(cwd, 'local.mjs'),
      DEFINITION.replace("'write']", "'write', 'add']").replace('explore: {', workloads),
    )
    const { stdout } = await call(...EXPLORE, '--budget=9s', '--json')
    const { inconclusive, untested, tested } = JSON.parse(stdout).cells[0].exploration
    expect([inconclusive, Object.keys(tested.workloads)]).toEqual([[], ['plain-register']])
    expect(untested[0]).toEqual({ what: ['plain-set'], why: expect.stringContaining('the client broke its contract') })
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
