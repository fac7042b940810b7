/** Runs the peer proxy's process behind a fake tunnel, where every connection comes from loopback. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import { describe, expect, it, onTestFinished } from 'vitest'
import { PROBE_PATH } from '../../../../systems/etcd/peer-proxy/member-server.ts'
import { startPeerProxy } from '../../../../systems/etcd/peer-proxy/start.ts'

const NODES = [1, 2, 3].map((i) => ({ name: `n${i}`, address: `198.19.0.1${i}` }))

describe('the peer proxy behind a tunnel', () => {
  it('tells senders apart by their ports, and reaches a member through its proxy', async () => {
    const member = createServer((_, response) => response.end('a member'))
    await once(member.listen(0, '127.0.0.1'), 'listening')
    const asked = []
    const exposed = []
    const tunnel = {
      entrance: async (target) => asked.push(target) && { host: '127.0.0.1', port: member.address().port },
      expose: async (ports) => ({ host: '198.19.0.2', port: exposed.push(ports) }),
    }
    const proxy = await startPeerProxy({ nodes: NODES, listenAddress: '198.19.0.2', tunnel })
    onTestFinished(() => proxy.stop().then(() => void member.close()))
    expect(proxy.addresses).toEqual({ n1: '198.19.0.2:1', n2: '198.19.0.2:2', n3: '198.19.0.2:3' })
    expect(asked).toEqual(NODES.map(({ address }) => ({ host: address, port: 2380 })))

    const toN1 = (sender, path, options) => fetch(`http://127.0.0.1:${exposed[0][sender.address]}${path}`, options)
    expect(await (await toN1(NODES[1], '/version')).text()).toBe('a member')
    await proxy.setGrudge({ n1: ['n3'] })
    for (const sender of NODES.slice(1)) await toN1(sender, PROBE_PATH, { method: 'POST' }).catch(() => {})
    const counts = (await proxy.linkCounts()).filter(({ to }) => to === 'n1')
    expect(counts).toMatchObject([
      { from: 'n2', probesDelivered: 1, probesCut: 0 },
      { from: 'n3', probesDelivered: 0, probesCut: 1 },
    ])
  })
})
