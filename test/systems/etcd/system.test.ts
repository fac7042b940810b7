import { existsSync, readFileSync } from 'node:fs'
import { describe, expect, it } from 'vitest'
import { resolveSettings, type Settings } from '../../../harness/contracts/options.ts'
import { etcd } from '../../../systems/etcd/system.ts'

const NODES = ['n1', 'n2', 'n3'].map((name, i) => ({ name, address: `198.18.7.${11 + i}` }))

function spec(given: Settings = {}, version = '3.7.3') {
  const node = { name: 'n2', address: '198.18.7.12' }
  return etcd.container({ run: 'run-42', version, nodes: NODES, settings: resolveSettings(etcd.options, given) }, node)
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
    const { command, dataPaths, environment } = spec()
    expect(command).toContain('--max-wals=0')
    expect(environment).toEqual({ ETCD_MAX_SNAPSHOTS: '0' })
    const directory = command.find((word) => word.startsWith('--data-dir='))?.slice('--data-dir='.length)
    expect(dataPaths.some((path) => directory?.startsWith(path))).toBe(true)
  })

  it('gets extra flags only for the settings that need them', () => {
    const added = (given: Settings) => spec(given).command.filter((word) => !spec().command.includes(word))
    expect(added({ reads: 'serializable' })).toEqual([])
    expect(added({ fsync: 'off' })).toEqual(['--unsafe-no-fsync'])
  })

  it('takes snapshots often on a release that cannot change how many entries it keeps', () => {
    const snapshotFlags = (version: string) =>
      spec({ snapshots: 'often' }, version).command.filter((word) => word.includes('snapshot'))
    expect(snapshotFlags('3.5.13')).toEqual(['--snapshot-count=100'])
    expect(snapshotFlags('3.5.14')).toEqual(['--snapshot-count=100', '--experimental-snapshot-catchup-entries=10'])
  })

  it.each([
    ['3.5.16', '--experimental-'],
    ['3.6.17', '--experimental-'],
    ['3.7.3', '--'],
    ['3.8.0-alpha.0', '--'],
    ['127.0.0.1:5000/my-etcd:3.5', '--'],
  ])('of version %s gets each renamed flag once, beginning with %s', (version, prefix) => {
    const { command, environment } = spec(
      { snapshots: 'often', 'watch-progress': 'often', compaction: 'slow' },
      version,
    )
    expect(command.filter((word) => !spec().command.includes(word))).toEqual([
      '--snapshot-count=100',
      `${prefix}snapshot-catchup-entries=10`,
      `${prefix}watch-progress-notify-interval=100ms`,
      `${prefix}compaction-batch-limit=1`,
    ])
    expect(environment).toEqual(spec().environment)
  })

  it('does not get --max-snapshots, on which etcd’s main branch exits', () => {
    expect(spec({}, '3.8.0-alpha.0').command.join(' ')).not.toContain('max-snapshots')
  })
})

describe('a run of etcd', () => {
  const refusal = (version: string | undefined, given: Settings, upgradeTo?: string) =>
    etcd.refuses?.({ version, upgradeTo, settings: resolveSettings(etcd.options, given), functions: [] })?.message

  it.each([
    ['3.4.16', { fsync: 'off' }, '3.4.8', 'fsync=off needs etcd 3.4.10 or later, not 3.4.8'],
    ['3.4.9', { fsync: 'off' }, undefined, 'fsync=off needs etcd 3.4.10'],
    ['3.4.10', { 'watch-progress': 'often' }, undefined, 'watch-progress=often needs etcd 3.4.11'],
    ['3.3.27', {}, undefined, 'etcd 3.3.27 lacks flags'],
    ['3.5.16', {}, '3.4.37', '3.4 lacks the downgrade API'],
  ])('is refused on %s with %j and an upgrade to %s', (version, given, upgradeTo, message) => {
    expect(refusal(version, given, upgradeTo)).toContain(message)
  })

  it('is not refused if the version has the setting or is unknown', () => {
    expect(refusal('3.4.10', { fsync: 'off' })).toBeUndefined()
    expect(refusal('3.5.7', { snapshots: 'constantly' })).toBeUndefined()
    expect(refusal(undefined, { fsync: 'off' })).toBeUndefined()
  })
})

it.each([
  ['3.5.2', 'gcr.io/etcd-development/etcd:v3.5.2'],
  ['3.8.0-rc.1', 'registry.k8s.io/etcd:v3.8.0-rc.1'],
  ['3.6', undefined],
])('etcd’s own image of %s is %s', (version, name) => {
  expect(etcd.vendorImage?.(version)).toBe(name)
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
