/**
 * Tests that a connection through the tunnel ends as a direct one would. The real relay runs in the engine's host
 * network, so the "node" can be a server of this test on a loopback address.
 */
import { createHash, randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { connect, createServer, Socket } from 'node:net'
import { afterAll, afterEach, beforeAll, describe, expect, it, vi } from 'vitest'
import { connectEngine } from '../../../harness/runtime/docker/engine/engine.ts'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { clusterLabels } from '../../../harness/runtime/docker/labels.ts'
import { startRelay } from '../../../harness/runtime/docker/tunnel/relay-container.ts'
import { Tunnel } from '../../../harness/runtime/docker/tunnel/tunnel.ts'

const NODE = '127.0.0.77'
const ORIGINAL_CONNECT = Socket.prototype.connect
const SOON = { timeout: 10_000, interval: 10 }

let started
let tunnel
const servers = []

beforeAll(async () => {
  const { docker } = await connectEngine()
  const labels = clusterLabels(`tunnel-${process.pid}`)
  started = await startRelay(docker, { image: imageTag(LINKS_IMAGE), labels, network: 'host' })
  tunnel = await Tunnel.open(started.relay, '127.0.0.1', () => [NODE])
})
afterEach(() => {
  for (const server of servers.splice(0)) server.close()
})
afterAll(async () => {
  await tunnel?.close()
  await started?.container.remove({ force: true })
})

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

describe.each([
  ['a client in this process', async (target) => target],
  ['a client at an entrance', (target) => tunnel.entrance(target)],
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
    expect(error).toMatchObject({ code: 'ECONNREFUSED', syscall: 'connect', address: address.host, port: address.port })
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

  it('lets an entrance follow its node, with probes that the server never sees', async () => {
    const accepted = []
    const { server, target } = await serve((socket) => accepted.push(socket.end('hi')))
    const entrance = await tunnel.entrance(target)
    expect(entrance.host).toBe('127.0.0.1')
    expect(await fateOf(connect(entrance))).toBe('hi[end]')
    expect(accepted).toHaveLength(1)
    server.close()
    await vi.waitFor(async () => expect(await fateOf(connect(entrance))).toBe('[ECONNREFUSED]'), SOON)
    await serve((socket) => socket.end('back'), target)
    await vi.waitFor(async () => expect(await fateOf(connect(entrance))).toBe('back[end]'), SOON)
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
