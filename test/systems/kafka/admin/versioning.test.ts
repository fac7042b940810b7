import { expect, it } from 'vitest'
import { versioning } from '../../../../systems/kafka/admin/versioning.ts'
import { kafka } from '../../../../systems/kafka/system.ts'

const NODES = ['n1', 'n2'].map((name) => ({ name, address: name }))
const exec = async () => ({ exitCode: 0, stdout: 'kafka-clients-4.4.0.jar\n', stderr: '' })

/** n1 is down. n2 refuses the features in `refused`. */
function upgraded(settings, refused = new Set()) {
  const features = [
    { name: 'eligible.leader.replicas.version', level: 0, highest: 1 },
    { name: 'group.version', level: 1, highest: 1 },
    { name: 'kraft.version', level: 0, highest: 1 },
    { name: 'metadata.version', level: 21, highest: 30 },
  ]
  const down = () => Promise.reject(new Error('down'))
  const admin = {
    partitions: async () => [],
    features: async () => features,
    async raise(name, level) {
      if (refused.has(name)) throw new Error('refused')
      features.find((feature) => feature.name === name).level = level
    },
  }
  const plan = { nodes: NODES, settings: { upgrade: 'finalize', 'eligible-leaders': 'default', ...settings } }
  return versioning(plan, exec, (address) => (address === 'n1' ? { partitions: down, features: down } : admin))
}

it('a node has its version only once its broker answers', async () => {
  expect(await upgraded({}).versionOf('n2')).toBe('4.4.0')
  await expect(upgraded({}).versionOf('n1')).rejects.toThrow('down')
})

it('finalizing raises the metadata version first, and remembers what an earlier attempt has raised', async () => {
  const refused = new Set(['eligible.leader.replicas.version'])
  const cluster = upgraded({}, refused)
  await expect(cluster.finalize()).rejects.toThrow('refused')
  refused.clear()
  expect(await cluster.finalize()).toBe('metadata.version from 21 to 30, eligible.leader.replicas.version from 0 to 1')
})

it('finalizing leaves eligible leaders off if the user switched them off, and a roll-back finalizes nothing', async () => {
  expect(await upgraded({ 'eligible-leaders': 'off' }).finalize()).toBe('metadata.version from 21 to 30')
  expect(upgraded({ upgrade: 'roll-back' }).finalize).toBeUndefined()
})

it.each([
  ['4.4.0', '3.9.1', true],
  ['4.4.0', '4.3.1', true],
  ['4.3.1', '4.3.0', false],
  ['3.9.1', '4.4.0', false],
])('the change from %s to %s is refused: %s', (version, upgradeTo, isRefused) => {
  const refusal = kafka.refuses({ version, upgradeTo, settings: {}, functions: [] })
  expect(refusal?.message.includes('cannot read the metadata') ?? false).toBe(isRefused)
})
