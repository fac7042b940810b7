/**
 * Tests that a connection through the tunnel ends as a direct one would. The real relay runs in the engine's host
 * network, so the "node" can be a server of this test on a loopback address.
 */
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect, createServer, Socket } from 'node:net'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { checkHonesty } from '../../../harness/client-check/suite.ts'
import { serverAt } from '../../../harness/core/server-address.ts'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { buildImage } from '../../../harness/runtime/docker/images/build-image.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { clusterLabels } from '../../../harness/runtime/docker/labels.ts'
import { startRelay } from '../../../harness/runtime/docker/tunnel/relay-container.ts'
import { Tunnel } from '../../../harness/runtime/docker/tunnel/tunnel.ts'
import { respClient } from '../../support/resp-client.ts'
import { RespServer } from '../../support/resp-server.ts'
import { describeWithEngine } from '../engine-gate.ts'
import { nextRun } from '../runtime/listener-system.ts'

const NODE = '127.0.0.77'
const ORIGINAL_CONNECT = Socket.prototype.connect
const SOON = { timeout: 10_000, interval: 10 }

let started: Awaited<ReturnType<typeof startRelay>>
let tunnel: Tunnel
const servers = []

async function relayOnHost() {
  const { docker } = await connectEngine()
  const image = await buildImage(docker, LINKS_IMAGE)
  return startRelay(docker, { image, labels: clusterLabels(nextRun()), network: 'host' })
}

async function serve(onConnection, { host = NODE, port = 0 } = {}) {
  const server = createServer({ allowHalfOpen: true }, (socket) => onConnection(socket.on('error', () => {})))
  servers.push(server)
  await once(server.listen(port, host), 'listening')
  return { server, target: { host, port: server.address().port } }
}

/** Resolves with the text that the socket received, followed by how its connection ended. */
function fateOf(socket) {
  let text = ''
  return new Promise((resolve) => {
    socket.on('data', (bytes) => {
      text += bytes
    })
    socket.on('end', () => resolve(`${text}[end]`))
    socket.on('error', ({ code }) => resolve(`${text}[${code}]`))
  })
}

const echo = (socket) => socket.pipe(socket)
const digest = (bytes) => createHash('sha256').update(bytes).digest('hex')

describeWithEngine('with a real relay', () => {
  beforeAll(async () => {
    started = await relayOnHost()
    tunnel = await Tunnel.open(started.relay, '127.0.0.1', () => [NODE])
  })
  afterEach(() => {
    for (const server of servers.splice(0)) server.close()
  })
  afterAll(async () => {
    await tunnel?.close()
    await started?.container.remove({ force: true })
  })

  describe.each([
    ['a client in this process', async (target) => target],
    ['a client at a proxy', (target) => tunnel.entrance(target)],
  ])('%s', (_, addressOf) => {
    it('gets an answer that the server sends after the client’s half-close', async () => {
      const { target } = await serve(async (socket) => socket.end(`got ${await fateOf(socket)}`))
      const socket = connect(await addressOf(target)).end('all')
      expect(await fateOf(socket)).toBe('got all[end][end]')
    })

    it('is refused where the node refuses', async () => {
      const { server, target } = await serve(echo)
      server.close()
      const address = await addressOf(target)
      const [error] = await once(connect(address), 'error')
      expect(error).toMatchObject({
        code: 'ECONNREFUSED',
        syscall: 'connect',
        address: address.host,
        port: address.port,
      })
    })

    it('sees the node’s reset as a reset', async () => {
      const { target } = await serve((socket) => socket.once('data', () => socket.resetAndDestroy()))
      const socket = connect(await addressOf(target))
      socket.write('request')
      expect(await fateOf(socket)).toBe('[ECONNRESET]')
    })

    it('has its own reset passed on as a reset', async () => {
      const seen = Promise.withResolvers()
      const { target } = await serve((socket) => seen.resolve(fateOf(socket.on('data', () => socket.write('!')))))
      const socket = connect(await addressOf(target))
      socket.once('data', () => socket.resetAndDestroy()).write('request')
      expect(await seen.promise).toBe('request[ECONNRESET]')
    })

    it('moves megabytes unchanged while another connection is stalled, which gets backpressure', async () => {
      const stalled = connect(await addressOf((await serve((socket) => socket.pause())).target))
      const written = vi.fn()
      stalled.write(Buffer.alloc(64 << 20), written)
      const sent = randomBytes(8 << 20)
      const socket = connect(await addressOf((await serve(echo)).target)).end(sent)
      expect(digest(Buffer.concat(await socket.toArray()))).toBe(digest(sent))
      expect(written).not.toHaveBeenCalled()
      stalled.resetAndDestroy()
    })
  })

  describe('the client check', () => {
    const write = { f: 'write', effect: 'counted' }
    // The check's own proxy is on 127.0.0.1, so the tunnel lies between the client and the failures.
    const atEntrance = async (target, around) => `127.0.0.1:${(await around.entrance(serverAt(target))).port}`

    it.each([
      ['in this process', async (target) => target],
      ['at a proxy', atEntrance],
    ])('passes for a correct client %s, whose refused connection is still a failure', async (_, near) => {
      const server = await RespServer.start()
      const second = await relayOnHost()
      const around = await Tunnel.open(second.relay, '127.0.0.1', () => ['127.0.0.1'])
      try {
        const open = async (target) => respClient(await near(target, around), 'none')
        const subject = { server: server.target, functions: [write], open, view: server.view() }
        const { findings, observations } = await checkHonesty(subject, { deadlineMs: 500, slackMs: 5_000 })
        expect(findings).toEqual([])
        expect(Object.fromEntries(observations.map(({ mode, said }) => [mode, said]))).toMatchObject({
          pass: 'ok',
          'reply-lost': 'info',
          'black-hole': 'info',
          'refused-connect': 'fail',
        })
      } finally {
        await around.close()
        await second.container.remove({ force: true })
        await server.stop()
      }
    })
  })

  describe('the tunnel', () => {
    it('diverts each form of connect, and fetch, but no other address', async () => {
      const { target } = await serve((socket) => socket.once('data', () => socket.end('HTTP/1.0 200 OK\r\n\r\nhello')))
      const other = (await serve(echo, { host: '127.0.0.78' })).target
      const opens = vi.spyOn(started.relay, 'connect')
      for (const open of [
        (done) => connect(target, done),
        (done) => connect(target.port, target.host, done),
        (done) => new Socket().connect(`${target.port}`, target.host, done),
        (done) => connect(other, done),
      ]) {
        const { promise, resolve } = Promise.withResolvers()
        const socket = open(resolve)
        await promise
        socket.destroy()
      }
      expect(await (await fetch(`http://${target.host}:${target.port}/`)).text()).toBe('hello')
      expect(opens.mock.calls).toEqual([[target], [target], [target], [target]])
      opens.mockRestore()
    })

    it('closes a connection to its shared port that it did not announce', async () => {
      expect(await fateOf(connect(tunnel.port, '127.0.0.1'))).toBe('[end]')
    })

    it('lets a proxy follow its node, with probes that give the server no connection', async () => {
      const accepted = []
      const { server, target } = await serve((socket) => accepted.push(socket.end('hi')))
      const proxy = await tunnel.entrance(target)
      expect(proxy.host).toBe('127.0.0.1')
      for (let probes = 0; probes < 20; probes++) expect(await started.relay.probe(target).failure).toBeUndefined()
      expect(await fateOf(connect(proxy))).toBe('hi[end]')
      // A probe does get through if the relay is kept from running for 200 ms.
      expect(accepted.length).toBeLessThan(10)
      server.close()
      await vi.waitFor(async () => expect(await fateOf(connect(proxy))).toBe('[ECONNREFUSED]'), SOON)
      await serve((socket) => socket.end('back'), target)
      await vi.waitFor(async () => expect(await fateOf(connect(proxy))).toBe('back[end]'), SOON)
    })

    it('forwards a connection from the nodes’ side to the port of its sender, and resets other senders', async () => {
      const { target } = await serve((socket) => socket.end('for 79'), { host: '127.0.0.1' })
      const exposed = await tunnel.expose({ '127.0.0.79': target.port })
      expect(await fateOf(connect({ ...exposed, localAddress: '127.0.0.79' }))).toBe('for 79[end]')
      expect(await fateOf(connect({ ...exposed, localAddress: '127.0.0.80' }))).toBe('[ECONNRESET]')
    })

    it('reports the death of its relay before a client notices, and leaves net.Socket as it was', async () => {
      const { target } = await serve(echo)
      const socket = connect(target)
      socket.write('x')
      await once(socket, 'data')
      const reason = fateOf(socket).then(() => started.relay.lost.reason)
      await started.container.kill()
      expect(await reason).toMatchObject({ code: 'TUNNEL_BROKEN', exitCode: 3 })
      expect(await fateOf(connect(target))).toBe('[ECONNABORTED]')
      await tunnel.close()
      expect(Socket.prototype.connect).toBe(ORIGINAL_CONNECT)
    })
  })
})
