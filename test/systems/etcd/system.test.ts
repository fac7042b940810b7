import { existsSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { resolveSettings, type Settings } from '../../../harness/contracts/options.ts'
import { etcd } from '../../../systems/etcd/system.ts'

const NODES = ['n1', 'n2', 'n3'].map((name, i) => ({ name, address: `198.18.7.${11 + i}` }))

function spec(given: Settings = {}, i = 1) {
  const node = NODES[i] ?? { name: 'n1', address: '198.18.7.11' }
  return etcd.container({ run: 'run-42', nodes: NODES, settings: resolveSettings(etcd.options, given) }, node)
}

describe('an etcd node', () => {
  it('is started with its name, all peers and the run’s cluster token', () => {
    expect(spec().command).toEqual(
      expect.arrayContaining([
        'etcd',
        '--name=n2',
        '--initial-cluster=n1=http://198.18.7.11:2380,n2=http://198.18.7.12:2380,n3=http://198.18.7.13:2380',
        '--initial-advertise-peer-urls=http://198.18.7.12:2380',
        '--advertise-client-urls=http://198.18.7.12:2379',
        '--initial-cluster-token=run-42',
      ]),
    )
  })

  it('keeps its whole log, on a path that survives a kill and restart', () => {
    const { command, dataPaths } = spec()
    expect(command).toEqual(expect.arrayContaining(['--max-wals=0', '--max-snapshots=0']))
    const directory = command.find((word) => word.startsWith('--data-dir='))?.slice('--data-dir='.length)
    expect(dataPaths.some((path) => directory?.startsWith(path))).toBe(true)
  })

  it('gets extra flags only for the settings that need them', () => {
    const added = (given: Settings) => spec(given).command.filter((word) => !spec().command.includes(word))
    expect(added({ reads: 'serializable' })).toEqual([])
    expect(added({ fsync: 'off' })).toEqual(['--unsafe-no-fsync'])
    expect(added({ snapshots: 'often' })).toEqual(['--snapshot-count=100'])
    expect(spec().environment).toEqual({})
    expect(Object.keys(spec({ snapshots: 'often' }).environment)).toHaveLength(2)
  })
})

describe('the image recipe of etcd', () => {
  it.each(etcd.versions)('for version %s has a Dockerfile and the files that it refers to', (version) => {
    const { directory, base, prepare } = etcd.image(version)
    const dockerfile = readFileSync(`${directory}/Dockerfile`, 'utf8')
    expect(dockerfile.includes('ARG BASE')).toBe(base !== undefined)
    if (prepare !== undefined) expect(existsSync(`${directory}/${prepare.script}`)).toBe(true)
    else expect(dockerfile).toContain(version)
  })

  it('is refused for an unknown version', () => {
    expect(() => etcd.image('3.7.2')).toThrow("unknown version of etcd '3.7.2'")
  })
})

describe('the documented guarantees of etcd', () => {
  it('refer only to settings and values that exist', () => {
    const named = etcd.promises.flatMap(({ settings }) => settings.map((text) => text.split('=')))
    const unknown = named.filter(([name = '', value = '']) => !etcd.options[name]?.values.includes(value))
    expect(unknown).toEqual([])
  })

  it('include linearizable reads by default, but not with serializable reads', () => {
    const reads = etcd.promises.filter(({ guarantee }) => guarantee === 'linearizability of read')
    expect(reads.map(({ promised }) => promised)).toEqual(['promised', 'not promised'])
  })
})
