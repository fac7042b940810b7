/**
 * These tests inject errors into suites and other commands by mocking modules. They share one file, because each file
 * that mocks modules has to load all sources again.
 */
import { existsSync, globSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { EnvironmentError, PluginError } from '../../../harness/core/errors.ts'
import type { SuiteResult } from '../../../harness/core/results/suite-result.ts'
import { checkHistory, runInSimulator } from '../../../harness/run/run-scenario.ts'
import { writeBundle } from '../../../harness/run/store/bundle.ts'
import { getImages, removeDeadRuns, startServers } from '../../../harness/runtime/start.ts'
import { ordeal, ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'
import { renamedSystem } from '../../support/plan-runs.ts'

vi.mock('../../../harness/run/run-scenario.ts', { spy: true })
vi.mock('../../../harness/run/store/bundle.ts', { spy: true })
vi.mock('../../../harness/runtime/start.ts', { spy: true })

const QUICK = 'time: 2s\nrate: 100\nnemesis: none\n'
const SKEW = `{ time: 2s, rate: 1000, nemesis: none, system: txn-kv, workload: append,
  settings: { isolation: snapshot-isolation, check: serializable } }`
const NOT_REMOVED = new EnvironmentError('NOT_REMOVED', 'n1 is still there')

let folder = ''
beforeEach(() => {
  vi.resetAllMocks()
  folder = temporaryFolder()
  write('a.yaml', QUICK)
})
const write = (file: string, text: string) => writeFileSync(join(folder, file), text)
const read = (file: string) => readFileSync(join(folder, file), 'utf8')
const result = () => JSON.parse(read('out/result.json')) as SuiteResult

/** Runs a command line without a container engine. In the line, ~ stands for the test's folder. */
async function exitOf(line: string, env = {}) {
  const usual = { DOCKER_HOST: `unix://${folder}/none.sock`, GITHUB_STEP_SUMMARY: '' }
  return (await ordealHere(line.replaceAll('~', folder).split(' '), { ...usual, ...env })).exitCode
}
const suite = (args: string, env = {}) => exitOf(`suite ~/a.yaml --out ~/out ${args}`, env)
const merge = () => exitOf('merge ~/out --out ~/out')
const spawned = (line: string, env = {}) =>
  ordeal(line.split(' '), { cwd: folder, env: { GITHUB_STEP_SUMMARY: '', ...env } })

describe('an error in a suite', { timeout: 300_000 }, () => {
  it.each([
    [new PluginError('BROKEN', 'of a plugin'), 5],
    [new EnvironmentError('NO_IMAGE', 'of the environment'), 0],
  ])('%s: after a rerun with another seed, merge exits with %i', async (error, exitCode) => {
    vi.mocked(runInSimulator).mockRejectedValueOnce(error)
    expect(await suite('--first-seed 1 --retries 0')).toBe(5)
    expect(await suite('--first-seed 2')).toBe(0)
    expect(await merge()).toBe(exitCode)
  })

  it.each([
    ['fails if its history is invalid', SKEW, 1, 1],
    ['is retried if its history is valid', QUICK, 0, 2],
  ])('that comes after a run has recorded its history %s', async (_, text, exitCode, attempts) => {
    write('a.yaml', text)
    vi.mocked(checkHistory).mockRejectedValueOnce(NOT_REMOVED)
    expect(await suite('--seeds 1')).toBe(exitCode)
    expect(runInSimulator).toHaveBeenCalledTimes(attempts)
  })

  it.each([
    ['', 2],
    ['{}\n', 1],
  ])('in a scenario with the history %j takes %i attempts', async (history, attempts) => {
    write('a.yaml', 'system: etcd\nscenario: leader-crash-after-commit')
    vi.mocked(removeDeadRuns).mockResolvedValue()
    vi.mocked(getImages).mockResolvedValue(undefined)
    vi.mocked(startServers).mockImplementation((_system, _spec, { directory }) => {
      writeFileSync(join(directory, 'history.jsonl'), history)
      return Promise.reject(NOT_REMOVED)
    })
    expect(await suite('--seeds 1 --retries 1')).toBe(5)
    expect(startServers).toHaveBeenCalledTimes(attempts)
  })

  it('is stored without secrets', async () => {
    vi.mocked(runInSimulator).mockRejectedValueOnce(new PluginError('BROKEN', 'wrong password sesame'))
    await suite('--seeds 1', { DB_PASSWORD: 'sesame' })
    const stored = globSync(['out/*.*', 'out/*/journal.jsonl'], { cwd: folder }).map(read).join()
    expect([stored.includes('sesame'), stored.includes('{secret:DB_PASSWORD}')]).toEqual([false, true])
  })
})

describe('a run that the budget stops', { timeout: 300_000 }, () => {
  /** Returns a function that makes the one-hour budget run out at once. */
  function mockBudget() {
    const budget = new AbortController()
    const timeout = AbortSignal.timeout.bind(AbortSignal)
    const spy = vi.spyOn(AbortSignal, 'timeout')
    spy.mockImplementation((ms) => (ms > 3_000_000 && ms <= 3_600_000 ? budget.signal : timeout(ms)))
    onTestFinished(() => spy.mockRestore())
    return () => {
      budget.abort(new DOMException('The budget was spent.', 'TimeoutError'))
      return Promise.reject(budget.signal.reason)
    }
  }

  it('fails the suite and its merge if it has recorded a violation', async () => {
    write('a.yaml', SKEW)
    vi.mocked(checkHistory).mockImplementationOnce(mockBudget())
    expect([await suite('--budget 1h --first-seed 1'), await merge()]).toEqual([1, 1])
  })

  it('has no verdict if it has recorded none, and gets the command that checks it', async () => {
    vi.mocked(checkHistory).mockImplementationOnce(mockBudget())
    await suite('--budget 1h --first-seed 1')
    expect(result().notes).toEqual([expect.stringMatching(/seed 1: no verdict, .*: ordeal check /)])
  })

  it('gets the command that repeats it, if it is a directed scenario', async () => {
    write('a.yaml', 'system: etcd\nscenario: leader-crash-after-commit')
    const endBudget = mockBudget()
    vi.mocked(removeDeadRuns).mockResolvedValue()
    vi.mocked(getImages).mockResolvedValue(undefined)
    vi.mocked(startServers).mockImplementation((_system, _spec, { directory }) => {
      writeFileSync(join(directory, 'history.jsonl'), '{}\n')
      return endBudget()
    })
    await suite('--budget 1h --first-seed 7')
    expect(result().notes).toEqual([expect.stringMatching(/no verdict, .*: ordeal suite .* --only .* --seeds 7 /)])
  })
})

describe('the output folder of a suite', { timeout: 300_000 }, () => {
  it.each(['index.html', 'summary.md', 'junit.xml', 'result.json', 'code-quality.json'])(
    'is refused if a report would overwrite the user’s own %s',
    async (file) => {
      write(file, 'mine')
      for (const line of ['merge ~/typo', 'suite ~/a.yaml', 'beside suite ~/a.yaml'])
        expect([await exitOf(`${line} --out ~`), read(file)]).toEqual([2, 'mine'])
      expect(globSync('shard-*', { cwd: folder })).toEqual([])
    },
  )

  it.each([
    ['--seeds 2', {}],
    ['--seeds 1', { ORDEAL_JOB_ID: 'today' }],
  ])('keeps no stale report after merge refused shards that differ by %s %j', async (args, env) => {
    await suite('--seeds 1')
    expect(await suite(args, env)).toBe(0)
    expect([await merge(), existsSync(join(folder, 'out/junit.xml'))]).toEqual([2, false])
  })

  it('gets a journal even from a shard that has no runs', async () => {
    for (const i of [1, 2]) expect(await suite(`--seeds 1 --shard ${i}/2`)).toBe(0)
    expect(await merge()).toBe(0)
  })

  it('gets its reports even if a signal arrives during a check', async () => {
    // This module sends SIGTERM during the check. It is preloaded instead of being loaded as a plugin, because a
    // process that has loaded a plugin survives this signal anyway.
    write(
      'signal.mjs',
      `import { checkerNamed } from '${new URL('../../../checkers/index.ts', import.meta.url)}'
      const checker = checkerNamed('linearizability')
      const { check } = checker
      checker.check = (...given) => process.kill(process.pid, 'SIGTERM') && check(...given)`,
    )
    const { exitCode, stderr } = await spawned('suite a.yaml --seeds 1,2 --out out', {
      NODE_OPTIONS: '--conditions=ordeal-source --import=./signal.mjs',
    })
    expect(exitCode, stderr).toBe(143)
    expect(result().status).toBe('incomplete')
  })

  it('is not changed by the command that repeats a failure of a campaign on a plugin system', async () => {
    write('mine.mjs', renamedSystem('raft-kv'))
    write(
      'a.yaml',
      '{ name: a, campaign: true, plugin: ./mine.mjs, system: mine, settings: { bug: ack-on-leader-write } }',
    )
    const { exitCode, stderr } = await spawned('suite a.yaml --seeds 1')
    expect(exitCode, stderr).toBe(1)
    const before = read('runs/suite/result.json')
    const repeat = (JSON.parse(before) as SuiteResult).cells[0]?.runs[0]?.failure?.repeat ?? ''
    expect(repeat).toMatch(/^ordeal explore --plugin \S*mine.mjs --system mine /)
    expect(await spawned(repeat.replace('ordeal ', ''))).toMatchObject({ exitCode: 1 })
    expect(read('runs/suite/result.json')).toBe(before)
  })
})

describe('ordeal elections', { timeout: 180_000 }, () => {
  it('keeps the log lines of a node that did not start, without secrets', async () => {
    const out = temporaryFolder()
    vi.mocked(runInSimulator).mockRejectedValueOnce(new EnvironmentError('NODE_DIED', 'n2 refused sesame\n  no table'))
    const args = ['elections', 'bully', '--faults', 'kill', '--out', out]
    expect(await ordealHere(args, { DB_PASSWORD: 'sesame' })).toMatchObject({ exitCode: 5 })
    for (const file of ['elections.html', 'elections.json']) {
      const text = readFileSync(join(out, file), 'utf8')
      expect([text.includes('no table'), text.includes('sesame')], file).toEqual([true, false])
    }
  })
})

it('a bundle that cannot be written causes a warning and does not change the verdict', async () => {
  vi.mocked(writeBundle).mockRejectedValue(new EnvironmentError('STORE_FULL', 'no space left'))
  const args = ['--system', 'raft-kv', '--set', 'reads=serializable', '--nemesis', 'none', '--time', '2s']
  const out = temporaryFolder()
  const run = await ordealHere(['run', ...args, '--rate', '100', '--seed', '1', '--confirm', '1', '--out', out])
  expect(run.exitCode).toBe(1)
  expect(run.stdout).toContain('✗ INVALID')
  expect(run.stdout).not.toContain('bundle')
  expect(run.stderr).toContain('warning: the bundle was not written: no space left')
})
