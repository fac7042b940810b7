import { describe, expect, it } from 'vitest'
import { ordealHere } from '../../support/ordeal-command.ts'

const NO_ENGINE = { DOCKER_HOST: 'unix:///nonexistent/ordeal.sock' }

describe('ordeal refuses', () => {
  it.each<readonly [args: readonly string[], code: string]>([
    [['run', '--system', 'etdc'], 'UNKNOWN_SYSTEM'],
    [['run', '--workload', 'rigister'], 'UNKNOWN_WORKLOAD'],
    [['run', '--nemesis', 'partiton'], 'UNKNOWN_NEMESIS'],
    [['run', '--set', 'raeds=x'], 'UNKNOWN_SETTING'],
    [['run', '--set', 'bug=x'], 'SETTING_VALUE'],
    [['run', '--nodes', '0'], 'BAD_OPTION'],
    [['run', '--system', 'etcd', '--nodes', '99'], 'NODE_COUNT'],
    [['run', 'nowhere.json'], 'NOT_FOUND'],
    [['run', 'package.json'], 'SCENARIO_FORMAT'],
    [['run', 'README.md'], 'NOT_JSON'],
    [['run', 'scenario.json', '--seed', '7'], 'SCENARIO_AND_OPTIONS'],
    [['check', 'nowhere'], 'NOT_FOUND'],
    [['check', 'harness'], 'NOT_A_RUN'],
    [['check', 'package.json'], 'HISTORY_MALFORMED'],
    [['check', 'package.json', '--checker', 'lineraizability'], 'UNKNOWN_CHECKER'],
    [['report', 'harness'], 'NOT_A_RUN'],
    [['list', 'system'], 'UNKNOWN_KIND'],
    [['list', 'systems', 'etc'], 'UNKNOWN_NAME'],
    [['images', 'build', 'etdc'], 'UNKNOWN_IMAGE'],
  ])('%j with %s and exit code 2, in a few lines without a stack', async (args, code) => {
    const { exitCode, stdout, stderr } = await ordealHere(args, NO_ENGINE)
    expect([exitCode, stdout]).toEqual([2, ''])
    expect(stderr).toContain(`(${code})`)
    expect(stderr.trim().split('\n').length).toBeLessThanOrEqual(3)
  })

  it.each([[['run', '--nodse', '3']], [['nothing']], [['check']], [[]]])(
    'the arguments %j with exit code 2',
    async (args) => {
      expect((await ordealHere(args)).exitCode).toBe(2)
    },
  )
})

describe('ordeal list', () => {
  it.each(['systems', 'workloads', 'nemeses', 'checkers', 'models'])(
    '%s lists the entries, and shows one of them in detail',
    async (kind) => {
      const { exitCode, stdout } = await ordealHere(['list', kind])
      const names = stdout.split('\n').flatMap((line) => /^ {2}(\S+)/.exec(line)?.[1] ?? [])
      expect([exitCode, names.length > 0]).toEqual([0, true])
      const name = names[0] as string
      expect(await ordealHere(['list', kind, name])).toMatchObject({
        exitCode: 0,
        stdout: expect.stringContaining(`${name}: `),
      })
    },
  )

  it('shows the settings, promises and outcomes of a system with --all', async () => {
    const { stdout } = await ordealHere(['list', 'systems', 'etcd', '--all'])
    for (const part of ['reads', 'linearizable (default), serializable', 'promises', 'outcomes', '3.7.3'])
      expect(stdout).toContain(part)
  })
})
