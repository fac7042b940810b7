/** Runs the gate with the real vitest on a small project, whose checks, images and tests only note that they have run. */
import { spawn } from 'node:child_process'
import { existsSync, readFileSync, rmSync, symlinkSync } from 'node:fs'
import { getPriority } from 'node:os'
import { join } from 'node:path'
import { stripVTControlCharacters } from 'node:util'
import { describe, expect, it, vi } from 'vitest'
import { Results } from '../../../scripts/gate/results.ts'
import { VITEST } from '../../../scripts/gate/steps.ts'
import { LINUX, needs, tools } from '../../support/prerequisites.ts'
import { processIdsIn } from '../../support/process-ids.ts'
import { ROOT } from '../../support/source-files.ts'
import { cloneWith } from './clone.ts'

const WAIT = { timeout: 60_000 }
const CHECKS = ['check:types', 'check:lint', 'check:unused']
const SILENT_CHECKS = Object.fromEntries(CHECKS.map((name) => [name, 'true']))
const QUICK = `node ${VITEST} run --project quick`

/** The test's behaviour comes from an ignored file, so that it can change while the tree stays the same. */
const testFile = (name) => `import { it } from 'vitest'
const { appendFileSync, existsSync, readFileSync, writeFileSync } = await import('node:fs')
const { getPriority } = await import('node:os')
it('works', async ({ skip }) => {
  appendFileSync('ignored/ran', '${name}\\n')
  if (existsSync('ignored/${name}')) await eval(readFileSync('ignored/${name}', 'utf8'))
}, 60_000)
`

/** Makes a project with one test file for each of these tiers. */
function projectWith(...tiers) {
  const projects = tiers.map((name) => ({ test: { name, include: [`${name}.test.js`] } }))
  const scripts = CHECKS.map((name) => [name, `echo ${name} >>ignored/ran && test ! -e ignored/${name}`])
  scripts.push(['test', `test ! -e ignored/pretest && ${QUICK}`])
  const { root, write } = cloneWith({
    'package.json': JSON.stringify({ type: 'module', scripts: Object.fromEntries(scripts) }),
    'vitest.config.js': `export default ${JSON.stringify({ test: { cache: false, projects } })}`,
    'scripts/prepare.js': '',
    'harness/cli/ordeal.js': "console.log(process.argv[4] === '--get-images' ? 'ordeal/default' : 'ordeal/further')",
    'ignored/ran': '',
    ...Object.fromEntries(tiers.map((name) => [`${name}.test.js`, testFile(name)])),
  })
  symlinkSync(join(ROOT, 'node_modules'), join(root, 'node_modules'))
  const read = (name) => readFileSync(join(root, 'ignored', name), 'utf8')
  const start = (...args) => {
    write('ignored/ran', '')
    const child = spawn(process.execPath, [join(ROOT, 'scripts/gate/main.ts'), ...args], { cwd: root })
    let output = ''
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => (output += text))
    const ended = new Promise((closed) => child.on('close', closed)).then((exitCode) => ({
      exitCode,
      output: stripVTControlCharacters(output),
      last: output.trimEnd().split('\n').at(-1),
      ran: read('ran').split('\n').filter(Boolean),
    }))
    return { child, ended }
  }
  return {
    root,
    write,
    read,
    start,
    gate: (...args) => start(...args).ended,
    plant: (name, code = '') => write(`ignored/${name}`, code),
    mend: (name) => rmSync(join(root, 'ignored', name)),
  }
}

/** An orphan that has exited may stay a zombie, if process 1 does not collect it. */
const isRunning = (pid) => existsSync(`/proc/${pid}`) && !/\) Z /.test(readFileSync(`/proc/${pid}/stat`, 'utf8'))

describe('the gate', needs(tools('git', 'npm'), LINUX), () => {
  it('begins with `npm test` in CI, and repeats nothing that it has run', async () => {
    const { exitCode, output, last, ran } = await projectWith('house', 'quick', 'slow').gate('--npm-test')
    expect([exitCode, last, ran], output).toEqual([0, '3 passed, 0 failed', ['quick', ...CHECKS, 'house', 'slow']])
    expect(output).toMatch(/ s {2}quick\.test\.js\n/)
  })

  it('fails if `npm test` fails before its tests, and still runs them', async () => {
    const { gate, plant } = projectWith('quick')
    plant('pretest')
    const { exitCode, ran } = await gate('--npm-test')
    expect([exitCode, ran.at(-1)]).toEqual([1, 'quick'])
  })

  it('runs every tier, the background at a low priority, and ends with the times and the counts', async () => {
    const tiers = ['house', 'images', 'quick', 'slow', 'slow-background', 'real-runs', 'containers']
    const { gate, plant, read } = projectWith(...tiers)
    for (const name of ['slow-background', 'containers'])
      plant(name, `writeFileSync('ignored/${name}.nice', String(getPriority()))`)
    const { exitCode, output, last, ran } = await gate()
    expect([exitCode, last], output).toEqual([0, '7 passed, 0 failed'])
    expect(ran.toSorted()).toEqual([...CHECKS, ...tiers].sort())
    expect(ran.slice(-3).sort()).toEqual(['containers', 'real-runs', 'slow-background'])
    expect([read('slow-background.nice'), read('containers.nice')]).toEqual(
      [Math.max(10, getPriority()), getPriority()].map(String),
    )
    expect(output).toMatch(/\nImages:\n( +\d+\.\d s {2}ordeal\/(default|further)\n){2}\n/)
    expect(output).toMatch(/\nThe slowest test files.*\n( +\d+\.\d s {2}[\w-]+\.test\.js\n){7}\n/)
  })

  it('repeats only what failed or lacked a prerequisite, unless it is asked to run everything', async () => {
    const { gate, plant, mend } = projectWith('quick', 'house', 'slow')
    plant('house', "throw new Error('planted')")
    plant('slow', "skip('a tool is missing')")
    plant('quick', 'skip()')
    plant('check:lint')
    const first = await gate()
    expect([first.exitCode, first.last]).toEqual([1, '0 passed, 2 failed, 2 skipped'])
    expect(first.output).toMatch(
      /Error: planted.*because a tool is missing.*Failed:\n {2}check:lint\n {2}house.test.js/s,
    )
    for (const name of ['house', 'slow', 'check:lint']) mend(name)
    expect(await gate('--remaining')).toMatchObject({ exitCode: 0, ran: ['check:lint', 'house', 'slow'] })
    expect(await gate('--remaining')).toMatchObject({
      exitCode: 0,
      ran: [],
      output: expect.stringContaining('6 of 6 checks and test files had already passed on this tree.'),
    })
    expect((await gate()).ran).toEqual([...CHECKS, 'quick', 'house', 'slow'])
  })

  it('runs everything again after an edit, and begins with the earlier failure', async () => {
    const { gate, plant, write } = projectWith('quick', 'slow')
    plant('slow', "throw new Error('planted')")
    await gate()
    write('fix.js', '')
    expect(await gate('--remaining')).toMatchObject({ exitCode: 1, ran: ['slow', ...CHECKS, 'quick'] })
  })

  it.each([
    ['whose process dies', "process.kill(process.pid, 'SIGKILL')"],
    ['that throws outside of its tests', "Promise.reject(new Error('stray')); new Promise((go) => setTimeout(go, 50))"],
  ])('fails a file %s, and repeats it', async (_, code) => {
    const { gate, plant, mend } = projectWith('quick')
    plant('quick', code)
    expect(await gate()).toMatchObject({ exitCode: 1, output: expect.stringMatching(/Failed:\n.*quick.test.js/s) })
    mend('quick')
    expect(await gate('--remaining')).toMatchObject({ exitCode: 0, ran: ['quick'] })
  })

  it('repeats the files of `npm test` if that failed, and none of them explains why', async () => {
    const { gate, write } = projectWith('quick')
    write('package.json', JSON.stringify({ scripts: { ...SILENT_CHECKS, test: `sh -c '${QUICK} "$@"; exit 1' --` } }))
    expect(await gate('--npm-test')).toMatchObject({ exitCode: 1, ran: ['quick'] })
    expect(await gate('--remaining')).toMatchObject({ ran: ['quick'] })
  })

  it.each(['--remaining', '--npm-test'])('with %s, fails a file that has an `it.only`', async (option) => {
    const { gate, write } = projectWith('quick')
    write('quick.test.js', `${testFile('quick')}it.only('is focused', () => {})`)
    expect(await gate(option)).toMatchObject({ exitCode: 1, output: expect.stringContaining('.only') })
  })

  it('fails if vitest has a project that the schedule lacks', async () => {
    const { exitCode, output, last } = await projectWith('other').gate()
    expect([exitCode, last]).toEqual([1, '0 passed, 1 failed'])
    expect(output).toContain("no place for the project 'other'")
  })

  it.each(['SIGINT', 'SIGKILL'])('ends its tests at %s, and later continues where it stopped', async (signal) => {
    const { root, gate, start, plant, mend } = projectWith('quick', 'slow')
    plant('slow', "writeFileSync('ignored/pid', process.pid + '\\n'); new Promise(() => {})")
    const { child, ended } = start()
    const pid = await vi.waitUntil(() => processIdsIn(join(root, 'ignored/pid'))[0], WAIT)
    // A killed gate keeps only what it has written already.
    if (signal === 'SIGKILL') await expect.poll(() => new Results(root).hasPassedHere('quick.test.js'), WAIT).toBe(true)
    child.kill(signal)
    expect(await ended).toMatchObject(
      signal === 'SIGINT' ? { exitCode: 130, last: '1 passed, 1 failed' } : { exitCode: null },
    )
    await expect.poll(() => isRunning(pid), WAIT).toBe(false)
    mend('slow')
    expect(await gate('--remaining')).toMatchObject({ exitCode: 0, ran: ['slow'] })
  })
})
