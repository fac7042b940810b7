import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, it } from 'vitest'
import type { SuiteResult } from '../../../harness/core/results/suite-result.ts'
import { commandLines, commandProblem } from '../../support/command-line.ts'
import { ordeal, ordealHere, SHIM, temporaryFolder } from '../../support/ordeal-command.ts'
import { ROOT } from '../../support/source-files.ts'
import { elements, parseXml } from '../../support/well-formed-xml.ts'

const QUICK = 'time: 2s\nrate: 100\nnemesis: none\n'
const SKEW =
  "system: 'txn-kv', workload: 'append', settings: { isolation: 'snapshot-isolation', check: 'serializable' }, rate: 1000"

let folder = ''
beforeEach(() => {
  folder = temporaryFolder()
})
const at = (...path: string[]) => join(folder, ...path)
const read = (...path: string[]) => readFileSync(at(...path), 'utf8')
const resultIn = (out: string) => JSON.parse(read(out, 'result.json')) as SuiteResult
const runsIn = (out: string) => resultIn(out).cells.flatMap(({ runs }) => runs)

/** Runs a command line without a container engine. In the line, ~ stands for the test's folder. */
function command(line: string, env = {}) {
  const usual = {
    DOCKER_HOST: `unix://${at('none.sock')}`,
    GITHUB_WORKSPACE: folder,
    GITHUB_STEP_SUMMARY: at('step.md'),
  }
  return ordealHere(line.replaceAll('~', folder).split(' '), { ...usual, ...env })
}

describe('ordeal suite', { timeout: 300_000 }, () => {
  it('runs all cells in a job of a GitLab matrix, and warns if the job may be a shard', async () => {
    writeFileSync(at('a.yaml'), `${QUICK}seeds: 1..4`)
    const list = (CI_JOB_NAME: string) =>
      command('suite ~/a.yaml --list', { CI_NODE_INDEX: '2', CI_NODE_TOTAL: '2', CI_JOB_NAME })
    const stdout = expect.stringContaining('seeds 1..4')
    expect(await list('faults: [b]')).toMatchObject({ stdout, stderr: '' })
    expect(await list('faults')).toMatchObject({ stdout, stderr: expect.stringContaining('runs the whole suite') })
  })

  it('continues after errors and failures, and reports all cells in one result', async () => {
    const cells = [
      'system: etcd, seeds: 1..3',
      `${SKEW}, name: 'skew: 1%, or so'`,
      'campaign: true, settings: { bug: ack-on-leader-write }',
      "system: raft-kv, scenario: 'leader-crash-after-commit:full', settings: { bug: vote-without-log-check }",
      `${SKEW}, expect: 'invalid:write-skew'`,
      'expect: invalid',
    ]
    writeFileSync(at('a.yaml'), `${QUICK}seeds: [1]\ninclude:\n${cells.map((cell) => `- { ${cell} }\n`).join('')}`)
    const { exitCode, stderr } = await command('suite ~/a.yaml --out ~/out --retries 1', { GITHUB_ACTIONS: 'true' })
    expect(exitCode).toBe(1)
    expect(
      resultIn('out')
        .cells.map(({ status }) => status)
        .join(),
    ).toBe('incomplete,failed,failed,failed,passed,failed')
    expect(stderr.match(/^! etcd none, seed 1/gm)).toHaveLength(2)
    expect(stderr).toMatch(
      /^::error file=a.yaml,line=7,title=skew%3A 1%25%2C or so.*::.*%0ARepeat: .*ordeal suite .* --seeds 1 /m,
    )
    expect(read('step.md')).toMatch(/3 not run \| etcd none, seeds 1..3 \| no container engine answers.*Witness/s)
    expect(JSON.parse(read('out/code-quality.json'))[0].location).toEqual({ path: 'a.yaml', lines: { begin: 7 } })
    const junit = parseXml(read('out/junit.xml'))
    expect(['testcase', 'failure', 'error'].map((name) => elements(junit, name).length)).toEqual([8, 4, 3])
    for (const { failure } of runsIn('out').filter(({ status }) => status === 'failed'))
      expect(await command(`${failure?.repeat.replace('ordeal ', '')} --out ~/again`)).toMatchObject({ exitCode: 1 })

    const partial = 'suite ~/a.yaml --out ~/out --retries 0 --only etcd --baseline ~/out'
    expect(await command(partial)).toMatchObject({ exitCode: 5, stdout: expect.not.stringContaining('Gone') })
    expect(await command(`${partial} --exit-zero`)).toMatchObject({ exitCode: 0 })
  })

  it('gives the same runs and kept folders with --jobs as without', async () => {
    const cells = `[{ seeds: 1..6 }, { ${SKEW} }, { system: raft-kv, scenario: 'leader-crash-after-commit:full' }]`
    writeFileSync(at('a.yaml'), `${QUICK}seeds: [1]\ninclude: ${cells}`)
    await command('suite ~/a.yaml --out ~/one')
    const { exitCode } = await ordeal('suite a.yaml --jobs 2 --out two'.split(' '), {
      cwd: folder,
      env: { GITHUB_STEP_SUMMARY: '' },
    })
    const outcomes = (out) => runsIn(out).map((run) => [run.seed, run.status, run.fingerprint, 'folder' in run])
    expect([exitCode, outcomes('two')]).toEqual([1, outcomes('one')])
  })

  it('stops a run at the end of the budget', async () => {
    writeFileSync(at('a.yaml'), 'seeds: 1..2')
    const { exitCode, stdout } = await command('suite ~/a.yaml --out ~/out --time 10h --budget 300ms')
    expect([exitCode, stdout]).toEqual([5, expect.stringContaining('2 runs not run: the budget was too short')])
  })

  it('draws only the seeds of its own shard, and reports the finished runs after a signal', async () => {
    writeFileSync(at('a.yaml'), QUICK)
    const child = spawn(
      process.execPath,
      [SHIM, ...'suite a.yaml --budget 1h --shard 2/4 --first-seed 8 --out out'.split(' ')],
      { cwd: folder },
    )
    child.stderr.on('data', (text) => /seed 17: /.test(text) && child.kill('SIGTERM'))
    expect(await once(child, 'exit')).toEqual([143, null])
    const [out = ''] = globSync('out/shard-*', { cwd: folder })
    expect(
      runsIn(out)
        .map(({ seed }) => seed)
        .slice(0, 3),
    ).toEqual([9, 13, 17])
    expect(resultIn(out)).toMatchObject({ status: 'incomplete', problems: ['shard 2/4 did not finish'] })
  })

  it('accepts user-defined systems as files and as objects, and prints commands that repeat their failures', async () => {
    const system = (name: string) => `{ ...SYSTEMS.find(({ name }) => name === 'txn-kv'), name: '${name}' }`
    const head = "import { defineSuite, SYSTEMS } from 'ordeal'\nexport default"
    mkdirSync(at('tests'))
    writeFileSync(at('tests/mine.mjs'), `${head} ${system('in-file')}`)
    writeFileSync(
      at('tests/a.mts'),
      `${head} defineSuite({ ${SKEW}, nemesis: 'none', seeds: [1], matrix: { system: [\n${system('value')},\n'./mine.mjs'] } })`,
    )
    await ordeal('suite tests/a.mts --time 2s --out out'.split(' '), { cwd: folder, env: { GITHUB_STEP_SUMMARY: '' } })
    expect(resultIn('out').cells.map(({ line, runs }) => [line, runs[0]?.failure?.repeat])).toEqual([
      [
        3,
        expect.stringMatching(/^ordeal suite tests\/a.mts --time 2s --only 'value .*' --seeds 1 --out runs\/repeat$/),
      ],
      [4, expect.stringContaining('ordeal run --plugin ./tests/mine.mjs --system in-file')],
    ])
  })

  it('accepts the example suite, and the commands in the example CI files are valid', async () => {
    const examples = join(ROOT, 'docs/examples/ci')
    expect(await ordealHere(['suite', join(examples, 'suite.yaml'), '--list'])).toMatchObject({ exitCode: 0 })
    const lines = ['github.yml', 'gitlab.yml'].flatMap((file) =>
      commandLines(
        readFileSync(join(examples, file), 'utf8')
          .match(/npx .*/g)
          ?.join('\n')
          .replace(/\S*\$GATE\S*/, '--fail-on-new') ?? '',
      ),
    )
    expect(await Promise.all(lines.map(commandProblem))).toEqual(Array(4).fill(undefined))
  })
})

describe('ordeal merge', { timeout: 300_000 }, () => {
  it('names the missing shards and seeds, and once all are there has the same runs as the unsharded suite', async () => {
    writeFileSync(at('a.yaml'), `${QUICK}seeds: 1..6`)
    const shard = (i: number) =>
      command(`suite ~/a.yaml --out ~/shards/${i}`, {
        CI_NODE_INDEX: `${i}`,
        CI_NODE_TOTAL: '3',
        CI_JOB_NAME: `shard ${i}/3`,
      })
    const merge = () => command('merge ~/shards ~/shards/1 --out ~/merged')
    expect(await merge()).toMatchObject({ exitCode: 5 })
    for (const i of [1, 2]) expect(await shard(i)).toMatchObject({ exitCode: 0 })
    const [killed = ''] = globSync('shards/2/*/journal.jsonl', { cwd: folder })
    writeFileSync(at(killed), read(killed).slice(0, -40))
    expect(await merge()).toMatchObject({ exitCode: 5 })
    expect(resultIn('merged').cells[0]?.notRun).toEqual([
      { why: 'shard 3/3 is missing', seeds: [3, 6] },
      { why: 'shard 2/3 did not finish', seeds: [5] },
    ])
    for (const i of [2, 3]) await shard(i)
    expect(await merge()).toMatchObject({ exitCode: 0 })
    await command('suite ~/a.yaml --out ~/whole')
    const [merged, whole] = ['merged', 'whole'].map((out) => runsIn(out).map(({ fingerprint }) => fingerprint))
    expect([merged, new Set(whole).size]).toEqual([whole, 6])
    const links = [...new Set(read('merged/index.html').match(/(?<=href=").*?(?=")/g))]
    expect(links.filter((path) => existsSync(at('merged', path)))).toHaveLength(3)
    expect(globSync('whole/*/*/*', { cwd: folder })).toHaveLength(3)
  })

  it.each([
    ['--shard 2/2 --time 3s', {}, 'cells'],
    ['--shard 2/2 --seeds 1,5', {}, 'seeds'],
    ['--shard 2/3', {}, 'number of shards (2 and 3)'],
    ['--shard 2/2', { ORDEAL_COMMIT: 'abc' }, 'commit'],
  ])('refuses a shard that ran a different plan, with %s %j', async (args, env, difference) => {
    writeFileSync(at('a.yaml'), `${QUICK}seeds: 1..2`)
    await command('suite ~/a.yaml --out ~/shards --shard 1/2')
    await command(`suite ~/a.yaml --out ~/shards ${args}`, env)
    expect(await command('merge ~/shards --out ~/merged')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining(`They differ in: ${difference}`),
    })
  })
})
