/** Tests which versions may follow each other, and the steps of an upgrade against a fake of the nodes. */
import { describe, expect, it } from 'vitest'
import { rabbitmq } from '../../../systems/rabbitmq/system.ts'
import { versioning } from '../../../systems/rabbitmq/versioning.ts'

function refusalOf(version: string, upgradeTo: string, settings = {}) {
  const all = { 'queue-type': 'quorum', ...settings }
  const refusal = rabbitmq.refuses({ version, upgradeTo, settings: all, functions: ['publish'] })
  return refusal && `${refusal.message} | ${refusal.hint}`
}

describe('an upgrade of RabbitMQ', () => {
  it.each([
    ['4.0.5', '4.0.10', {}],
    ['4.0.5', '4.2.5', { 'partition-handling': 'autoheal' }],
    ['4.1.3-management', '4.2.5', { metadata: 'mnesia' }],
    ['4.2.5', '4.3.6', {}],
    ['4.3.6', '4.4.0-rc.1', {}],
    ['3.13.2', '3.13.7', {}],
    ['3.13.7', '4.2.5', { 'queue-type': 'classic' }],
  ])('may go from %s to %s with %o', (from, to, settings) => {
    expect(refusalOf(from, to, settings)).toBeUndefined()
  })

  it.each([
    ['4.0.5', '4.3.6', {}, /4\.0 -> 4\.2 -> 4\.3.*--version 4\.0\.5 --upgrade-to 4\.2\.5/],
    ['4.2.5', '4.4.0', {}, /4\.2 -> 4\.3 -> 4\.4.*--upgrade-to 4\.3\.6/],
    ['4.3.6', '4.5.0', {}, /4\.3 -> 4\.4 -> 4\.5.*--upgrade-to 4\.4\.0/],
    ['4.3.6', '4.2.5', {}, /no downgrade/],
    ['4.0.10', '4.0.5', {}, /no downgrade/],
    ['4.2.5', '4.3.6', { metadata: 'mnesia' }, /4\.3\.6 has no metadata=mnesia/],
    ['3.13.7', '4.0.5', {}, /delivery limit/],
    ['4.0.5', '4.2', {}, /'4\.2' is not/],
    ['4.0.5', '4.2.5-alpine', {}, /'4\.2\.5-alpine' is not/],
    ['4', '4.3.6', {}, /'4' is not/],
  ])('is refused from %s to %s with %o', (from, to, settings, reason) => {
    expect(refusalOf(from, to, settings)).toMatch(reason)
  })
})

describe('the steps of an upgrade', () => {
  function rig() {
    const versions = { a1: '4.0.5', a2: '4.0.5' }
    const flags = [
      { name: 'old', state: 'enabled', stability: 'stable' },
      { name: 'new', state: 'disabled', stability: 'stable' },
      { name: 'newer', state: 'disabled', stability: 'stable' },
      { name: 'risky', state: 'disabled', stability: 'experimental' },
      { name: 'khepri_db', state: 'disabled', stability: 'stable' },
    ]
    const fate = { newer: 'enabled' }
    const api = {
      announcedVersion: async (address) => versions[address] ?? Promise.reject(new Error('no channel')),
      featureFlags: async () => structuredClone(flags),
      async enableFeatureFlag(_, name) {
        flags.find((flag) => flag.name === name).state = fate[name] ?? 'enabled'
      },
    }
    const nodes = [1, 2].map((i) => ({ name: `n${i}`, address: `a${i}` }))
    return { versions, flags, fate, cluster: versioning(nodes, api) }
  }

  it('begin only when every node serves', async () => {
    const { versions, cluster } = rig()
    await cluster.prepare('4.0.5', '4.2.5')
    delete versions.a2
    await expect(cluster.prepare('4.0.5', '4.2.5')).rejects.toThrow('no channel')
  })

  it('ask each node for its own version', async () => {
    const { versions, cluster } = rig()
    versions.a2 = '4.2.5'
    expect([await cluster.versionOf('n1'), await cluster.versionOf('n2')]).toEqual(['4.0.5', '4.2.5'])
  })

  it('end by enabling the stable feature flags, but keep the metadata store', async () => {
    const { flags, cluster } = rig()
    expect(await cluster.finalize()).toBe('enabled the feature flags new, newer')
    expect(flags.filter(({ state }) => state !== 'enabled').map(({ name }) => name)).toEqual(['risky', 'khepri_db'])
  })

  it('end only when every flag is enabled, and then name those of earlier tries too', async () => {
    const { fate, cluster } = rig()
    fate.newer = 'state_changing'
    await expect(cluster.finalize()).rejects.toThrow('newer')
    fate.newer = 'enabled'
    expect(await cluster.finalize()).toBe('enabled the feature flags new, newer')
  })
})
