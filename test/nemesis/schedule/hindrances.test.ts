import { once } from 'node:events'
import { createServer } from 'node:net'
import { describe, expect, it, onTestFinished } from 'vitest'
import { Random } from '../../../harness/core/random.ts'
import { resolveTargets } from '../../../harness/run/drive/resolve-targets.ts'
import { ClientLinksPort } from '../../../harness/runtime/docker/client-links/client-links-port.ts'
import { Grudges } from '../../../harness/runtime/docker/ports/grudges.ts'
import { BUILT_IN_FAMILIES, faultFamily } from '../../../nemesis/index.ts'
import { hinders } from '../../../nemesis/schedule/hindrances.ts'
import { targetsOf } from '../../../nemesis/targets.ts'

const NODES = ['n1', 'n2', 'n3']
const ON_CLIENTS = ['client-cut', 'client-stall', 'client-reset', 'lost-reply', 'client-lag']
const ON_CLOCKS = ['clock', 'clock-jump', 'wall-jump', 'wall-drift', 'wall-strobe']
const ON_SERVERS = [...ON_CLIENTS, ...ON_CLOCKS, 'cpu', 'pause', 'graceful-stop']
const DEADLY = ['kill', 'power', 'restart-storm', 'rolling-restart', 'graceful-stop', 'disk', 'full-disk']
const HINDERED = {
  ...Object.fromEntries(DEADLY.map((type) => [type, ON_SERVERS])),
  pause: ['graceful-stop'],
  'client-cut': ON_CLIENTS,
}

const draw = (family, target = 'one') => family.plan(Random.stream(1, 'fault'), target)

/** Returns every node that the later fault hits in some tries, while the earlier one is on n1. */
function hits(earlier, later, { target = 'one', leader = 'n1', runtime = 'containers', ...scenario } = {}) {
  const resolve = resolveTargets({ seed: 1, intensity: 'normal', ...scenario }, NODES, BUILT_IN_FAMILIES, { runtime })
  const inForce = [{ family: faultFamily(earlier), hit: ['n1'], planned: { id: 0, fault: draw(faultFamily(earlier)) } }]
  const fault = draw(faultFamily(later), target)
  return [...new Set(Array.from({ length: 10 }, () => resolve(fault, leader, 1, inForce) ?? []).flat())].sort()
}

describe('a fault in force on a real node', () => {
  it.each(BUILT_IN_FAMILIES)('hinders exactly the faults that need what $type takes away', (earlier) => {
    const applied = { id: 0, fault: draw(earlier), hit: ['n1'], nodes: NODES }
    const at = (node) => BUILT_IN_FAMILIES.filter((later) => hinders(earlier, applied, later, node))
    expect(new Set(at('n1').map(({ type }) => type))).toEqual(new Set(HINDERED[earlier.type]))
    expect(at('n2')).toEqual([])
  })

  it.each(Object.keys(HINDERED))('keeps the faults that %s hinders away, whatever their target', (earlier) => {
    for (const later of HINDERED[earlier])
      for (const target of targetsOf(faultFamily(later)))
        for (const scenario of [{}, { intensity: undefined }, { beyondPromises: true }])
          expect(hits(earlier, later, { target, ...scenario }), `${later}:${target}`).not.toContain('n1')
  })

  it('leaves the other nodes to them, also in the simulator', () => {
    for (const target of ['one', 'minority', 'follower', 'all'])
      expect(hits('client-cut', 'client-reset', { target })).toEqual(['n2', 'n3'])
    expect(hits('client-cut', 'client-stall', { runtime: 'sim' })).toEqual(['n2', 'n3'])
  })

  it('keeps bad links away from a dead server that has taken its network with it', () => {
    expect(hits('kill', 'packet')).toEqual(['n1'])
    expect(hits('kill', 'packet', { attached: {} })).toEqual([])
    expect(hits('kill', 'rate', { attached: {}, target: 'leader' })).toEqual([])
  })
})

it('does not blame a fault of clients for a peer that fails to connect over a degraded link', async () => {
  const server = createServer((socket) => socket.on('error', () => {})).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  const nodes = NODES.map((name) => ({ name, address: '127.0.0.1' }))
  const channelOf = ({ name }) => ({ run: async () => ({ isOk: name === 'n1' }), nft: async () => ({ isOk: false }) })
  const isDegraded = ({ from, to }) => from === 'n1' && to === 'n2'
  const port = new ClientLinksPort(nodes, server.address(), new Grudges(NODES), channelOf, { isDegraded })
  const { detail } = await port.measure({ port: 'clients', nodes: ['n1'], mishap: 'cut' })
  expect(detail.n1.unheard).toEqual(['n3'])
})
