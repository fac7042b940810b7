import { readdirSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import {
  prepareAttempts,
  replayOf,
  resolveAttempt,
  type ScriptOptions,
} from '../../../../harness/execute/guarantees/prepare-attempts.ts'
import { versions } from '../../../../systems/etcd/images.ts'
import { SCENARIOS } from '../../../../systems/scenarios.ts'
import { ordealHere, temporaryFolder } from '../../../support/ordeal-command.ts'

const shown = (names: readonly string[], options: ScriptOptions = {}) =>
  prepareAttempts(names, options, 1).map(({ spec }) => `${spec.scenario}:${spec.form}`)

describe('the attempts that `ordeal guarantees` plans', () => {
  it('cover every form of every guarantee if no name is given, but none from outside or about an upstream issue', () => {
    const guarantees = SCENARIOS.filter(({ upstream, systems }) => upstream === undefined && systems === undefined)
    expect(guarantees.length).toBeLessThan(SCENARIOS.length)
    expect(shown([])).toEqual(
      guarantees.flatMap(({ name, forms }) =>
        forms.filter(({ by }) => by !== 'outside').map((form) => `${name}:${form.name}`),
      ),
    )
  })

  it('follow the given names: one form, all forms of a scenario, or an upstream issue', () => {
    expect(shown(['leader-crash-after-commit:full'])).toEqual(['leader-crash-after-commit:full'])
    expect(shown(['leader-crash-after-commit']).length).toBeGreaterThan(1)
    expect(shown(['watch-from-future-revision'], { version: '3.5.16' })).toHaveLength(1)
  })

  it('leave out the forms that need another setting if no name is given, and say so', () => {
    const notes: string[] = []
    const plans = prepareAttempts([], { system: 'kafka', set: ['idempotent=on'] }, 1, (note) => notes.push(note))
    const planned = plans.map(({ spec }) => `${spec.scenario}:${spec.form}`)
    const leftOut = shown([], { system: 'kafka' }).filter((form) => !planned.includes(form))
    expect(planned).toContain('acknowledged-record-survives:packets')
    expect(leftOut).toContain('uncommitted-record-overwritten:partition')
    expect(notes).toEqual(leftOut.map((form) => `${form} needs idempotent=off, not on, so it is left out`))
  })

  it('can be restricted with --by to the forms that use packets', () => {
    const byPackets = shown([], { by: 'packets' })
    expect(byPackets).toContain('leader-crash-after-commit:packets')
    expect(byPackets).not.toContain('leader-crash-after-commit:small')
  })

  it('use the proxy if their form controls messages, and get the settings that their form needs', () => {
    const [full] = prepareAttempts(['leader-crash-after-commit:full'], {}, 1)
    expect(full?.spec).toMatchObject({ nodes: 5, attempt: 1, settings: { peers: 'proxied' } })
    const [packets] = prepareAttempts(['leader-crash-after-commit:packets'], {}, 1)
    expect(packets?.spec).toMatchObject({ nodes: 3, settings: { peers: 'direct', elections: 'slow' } })
  })

  it('use the newest version by default, or the given version, or an image without a version', () => {
    const [newest] = prepareAttempts(['leader-crash-after-commit:full'], {}, 1)
    expect(newest?.spec.version).toBe(versions[0])
    const [older] = prepareAttempts(['leader-crash-after-commit:full'], { version: '3.5.16' }, 1)
    expect(older?.spec.version).toBe('3.5.16')
    const [own] = prepareAttempts(['leader-crash-after-commit:full'], { image: 'mine:1' }, 1)
    expect(own?.spec).toMatchObject({ image: 'mine:1' })
    expect(own?.spec).not.toHaveProperty('version')
  })
})

describe('the attempts planned for a simulated system', () => {
  const SIMULATED = { system: 'raft-kv' }

  it('cover the same forms as in containers, and the one that cuts the power', () => {
    const power = 'power-loss-after-commit:bare-majority'
    expect(shown([], SIMULATED)).toContain(power)
    expect(shown([], SIMULATED).filter((form) => form !== power)).toEqual(shown([]))
  })

  it('share the one that cuts the power with etcd only if it is named', () => {
    expect(shown(['power-loss-after-commit'])).toEqual(['power-loss-after-commit:bare-majority'])
  })

  it('have the given seed or a random one, and neither a version nor a proxy', () => {
    const [given] = prepareAttempts(['leader-crash-after-commit:full'], { ...SIMULATED, seed: '7' }, 1)
    expect(given?.spec).toMatchObject({ system: 'raft-kv', nodes: 5, seed: 7 })
    expect(given?.spec).not.toHaveProperty('version')
    expect(given?.spec.settings).not.toHaveProperty('peers')
    expect(prepareAttempts(['leader-crash-after-commit:full'], SIMULATED, 99)[0]?.spec.seed).toBe(99)
  })

  it('have a replay command that reproduces the whole spec', () => {
    const [prepared] = prepareAttempts(['leader-crash-after-commit:small'], { ...SIMULATED, seed: '7' }, 1)
    if (prepared === undefined) throw new Error('nothing was planned')
    const args = replayOf(prepared.spec).split(' ').slice(2)
    expect(args).toContain('--seed')
    const set = args.flatMap((arg, i) => (arg === '--set' ? (args[i + 1] ?? []) : []))
    const again = prepareAttempts(['leader-crash-after-commit:small'], { ...SIMULATED, seed: '7', set }, 1)
    expect(again[0]?.spec).toEqual(prepared.spec)
    expect(resolveAttempt(prepared.spec).scenario).toBe(prepared.scenario)
  })
})

describe('ordeal guarantees refuses', () => {
  it.each<readonly [args: readonly string[], code: string, message: string]>([
    [['leader-crash-after-comit'], 'UNKNOWN_SCENARIO', "'leader-crash-after-commit'"],
    [['leader-crash-after-commit:smal'], 'UNKNOWN_FORM', "'small'"],
    [['leader-crash-after-commit:small:more'], 'UNKNOWN_FORM', 'small:more'],
    [['--by', 'packet'], 'UNKNOWN_WAY', "'packets'"],
    [['leader-crash-after-commit:small', '--by', 'packets'], 'NO_SCENARIO', 'by packets'],
    [['leader-crash-after-commit:small', '--set', 'peers=direct'], 'SETTING_NEEDED', 'peers=proxied'],
    [['leader-crash-after-commit', '--set', 'peers=direct'], 'SETTING_NEEDED', 'peers=proxied'],
    [['--by', 'messages', '--set', 'peers=direct'], 'SETTING_NEEDED', 'peers=proxied'],
    [['--set', 'peesr=proxied'], 'UNKNOWN_SETTING', 'peers'],
    [['--seed', '7'], 'NOT_SIMULATED', 'etcd runs in containers'],
    [['--system', 'raft-kv', '--seed', '-1'], 'BAD_OPTION', 'seed'],
    [['--system', 'raft-kv', '--version', '3.5.16'], 'SIMULATED', 'raft-kv is simulated'],
    [['--system', 'raft-kv', 'watch-from-future-revision'], 'NOT_ON_SYSTEM', 'it is about etcd'],
    [['--system', 'zookeeper', 'power-loss-after-commit'], 'NOT_ON_SYSTEM', 'it is about raft-kv'],
    [['--version', 'v3.5.16'], 'UNKNOWN_VERSION', '3.5.16'],
    [['--system', 'etdc'], 'UNKNOWN_SYSTEM', 'etcd'],
    [['--attach', 'a,b,c'], 'ATTACH', 'needs a fresh cluster'],
    [['--compose', 'shop:kv'], 'ATTACH', 'needs a fresh cluster'],
    [['--servers', '127.0.0.1:1'], 'ATTACH', 'cannot cut the links'],
    [['--client', 'true'], 'ATTACH', '--client needs a compose file'],
    [['leader-crash-after-commit:full', '--nodes', '3'], 'NODE_COUNT', 'needs 5 nodes, but the cluster has 3'],
    [['--nodes', '99'], 'NODE_COUNT', 'not on 99'],
    [['--repeat', '0'], 'BAD_OPTION', 'repeat'],
    [['--repeat', 'twice'], 'BAD_OPTION', 'repeat'],
  ])('%j with %s and exit code 2, before anything is started or written', async (args, code, message) => {
    const out = temporaryFolder()
    const { exitCode, stdout, stderr } = await ordealHere(['guarantees', ...args, '--out', out])
    expect([exitCode, stdout]).toEqual([2, ''])
    expect(stderr).toContain(`(${code})`)
    expect(stderr).toContain(message)
    expect(readdirSync(out)).toEqual([])
  })
})

describe('ordeal list scenarios', () => {
  it('lists each scenario with its guarantee, and shows the upstream issue of a named one', async () => {
    const all = await ordealHere(['list', 'scenarios', '--all'])
    for (const { name, summary } of SCENARIOS) expect(all.stdout).toMatch(new RegExp(`${name} +${escaped(summary)}`))
    const one = await ordealHere(['list', 'scenarios', 'watch-from-future-revision'])
    expect(one).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('20221') })
  })

  it('begins with the two guarantees, and only names the reproductions of single bugs', async () => {
    const [survives, rolledBack, ...rest] = (await ordealHere(['list', 'scenarios'])).stdout.split('\n\n')
    expect(survives).toMatch(/^A committed entry survives.*leader-crash-after-commit.*acknowledged-record-survives/s)
    expect(rolledBack).toMatch(/^An entry that was not committed.*minority-write-rolled-back.*-committed-later/s)
    const { name, summary } = SCENARIOS.find(({ upstream }) => upstream !== undefined)
    expect(rest.join()).toContain(name)
    expect(rest.join()).not.toContain(summary)
  })
})

function escaped(text: string): string {
  return text.replace(/[.*+?^${}()|[\]\\]/g, '\\$&')
}
