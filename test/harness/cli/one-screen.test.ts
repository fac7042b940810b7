import { describe, expect, it } from 'vitest'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { SYSTEMS } from '../../../systems/index.ts'
import { ordealHere, temporaryFolder } from '../../support/ordeal-command.ts'

/** One screen has at most 40 lines of 80 columns. */
const ONE_SCREEN = expect.stringMatching(/^(.{0,80}\n){1,40}$/)

describe('the help', () => {
  it.each(['--help', 'run --help', 'guarantees --help', 'bisect --help'])('%s fits one screen', async (args) => {
    expect(await ordealHere(args.split(' '))).toMatchObject({ exitCode: 0, stdout: ONE_SCREEN })
  })

  it.each(['run', 'guarantees', 'bisect'])('shows the rare options of %s only with --help-all', async (command) => {
    expect((await ordealHere([command, '--help'])).stdout).not.toContain('--node-memory')
    expect((await ordealHere([command, '--help-all'])).stdout).toContain('--node-memory')
  })

  it.each([
    ['ordeal', 'replay'],
    ['ordeal run', '--weak-reads'],
    ['ordeal bisect', '--weak-reads'],
    ['ordeal guarantees', '--weak-reads'],
    ['ordeal guarantees', '--accept'],
  ])('of %s lists the twin %s only with --help-all', async (command, twin) => {
    const helpOf = async (flag: string) => await ordealHere([...command.split(' ').slice(1), flag])
    const [short, whole] = [await helpOf('--help'), await helpOf('--help-all')]
    expect(short.stdout).not.toContain(twin)
    expect(short.stdout).toContain('--help-all')
    expect(whole).toMatchObject({ exitCode: 0, stdout: expect.stringContaining(`\n  ${twin} `) })
  })

  it('still explains and suggests a command that it does not list', async () => {
    expect((await ordealHere(['replay', '--help'])).stdout).toContain('Usage: ordeal replay')
    expect((await ordealHere(['repaly'])).stderr).toContain('Did you mean replay?')
  })

  it('files shrink under stored runs, because it also works on real clusters', async () => {
    expect((await ordealHere(['--help'])).stdout).toMatch(/^Stored runs.*:\n( {2}.*\n)* {2}shrink /m)
  })

  it('lists the everyday commands before the others', async () => {
    const { stdout } = await ordealHere(['--help'])
    expect(stdout).toMatch(/Everyday commands:.* init .* doctor .* elections /s)
  })

  it('shows the actual defaults of the options', async () => {
    const { stdout } = await ordealHere(['run', '--help-all'])
    const { nodes, rate } = scenarioFromOptions({}, 0)
    expect(stdout).toContain(`(default: ${nodes})`)
    expect(stdout.replaceAll(/\s+/g, ' ')).toContain(`(default: ${rate})`)
  })
})

describe('ordeal list systems', () => {
  it.each(SYSTEMS.map(({ name }) => name))('summarizes %s on one screen', async (name) => {
    expect(await ordealHere(['list', 'systems', name])).toMatchObject({ stdout: ONE_SCREEN })
  })

  it.each([[[]], [['--all']]])('shows the setting file-system only for containers, with %j', async (more) => {
    expect((await ordealHere(['list', 'systems', 'etcd', ...more])).stdout).toMatch(/file-system +auto \(default\)/)
    expect((await ordealHere(['list', 'systems', 'raft-kv', ...more])).stdout).not.toContain('file-system')
  })
})

describe('the output for a failure', () => {
  it.each([
    'run --set bug=log-before-fsync --nemesis power:all --rate 50 --time 10s --seed 1',
    'explore --bug ack-on-leader-write --seeds 4 --workers 1',
    'guarantees --system raft-kv --set bug=vote-without-log-check --seed 1',
    'guarantees leader-crash-after-commit:full --system raft-kv --set bug=vote-without-log-check --seed 1',
  ])('fits one screen: %s', async (command) => {
    const out = temporaryFolder()
    const { exitCode, stdout } = await ordealHere([...command.split(' '), '--out', out])
    // Paths are replaced by a short placeholder, because the output never wraps them.
    expect([exitCode, stdout.replaceAll(/\S*ordeal-test-\S*/g, 'PATH')]).toEqual([1, ONE_SCREEN])
  })
})
