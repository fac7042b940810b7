import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { PassThrough } from 'node:stream'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { LoopbackProxies } from '../../../../harness/runtime/proxies/loopback-proxies.ts'

const SOON = { timeout: 10_000, interval: 10 }
const echo = (socket) => socket.pipe(socket)

async function serve(onConnection, port = 0) {
  const sockets = []
  const server = createServer({ allowHalfOpen: true }, (socket) => {
    sockets.push(socket.on('error', () => {}))
    onConnection(socket)
  })
  const kill = () => {
    server.close()
    for (const socket of sockets) socket.destroy()
  }
  onTestFinished(kill)
  await once(server.listen(port, '127.0.0.1'), 'listening')
  return { kill, sockets, target: { host: '127.0.0.1', port: server.address().port } }
}

async function enter({ target }, options) {
  const proxies = await LoopbackProxies.open([target], options)
  onTestFinished(() => proxies.close())
  return { proxies, dial: () => connect(proxies.addresses[0]).on('error', () => {}) }
}

/** Resolves with the text that the socket received, followed by how its connection ended. */
function fateOf(socket) {
  let text = ''
  return new Promise((resolve) => {
    socket.on('data', (bytes) => (text += bytes))
    socket.on('end', () => resolve(`${text}[end]`)).on('error', ({ code }) => resolve(`${text}[${code}]`))
  })
}

async function answered(socket) {
  socket.write('x')
  await once(socket, 'data')
  return socket
}

describe('proxies', () => {
  it('deliver an answer that follows the client’s half-close', async () => {
    const { dial } = await enter(await serve(async (socket) => socket.end(`got ${await fateOf(socket)}`)))
    expect(await fateOf(dial().end('all'))).toBe('got all[end][end]')
  })

  it('pass on the server’s reset', async () => {
    const { dial } = await enter(await serve((socket) => socket.once('data', () => socket.resetAndDestroy())))
    const socket = dial()
    socket.write('x')
    expect(await fateOf(socket)).toBe('[ECONNRESET]')
  })

  it('all refuse once any client has seen the server die, and accept when it is back', async () => {
    const server = await serve(echo)
    const [used, idle] = [await enter(server), await enter(server)]
    const ended = fateOf(await answered(used.dial()))
    server.kill()
    await ended
    expect(await Promise.all([used.dial(), idle.dial()].map(fateOf))).toEqual(['[ECONNREFUSED]', '[ECONNREFUSED]'])
    await serve((socket) => socket.end('back'), server.target.port)
    await vi.waitFor(async () => expect(await fateOf(idle.dial())).toBe('back[end]'), SOON)
  })

  it('probe a healthy server only when they open', async () => {
    const server = await serve(echo)
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
    onTestFinished(() => vi.useRealTimers())
    const { dial } = await enter(server)
    await vi.advanceTimersByTimeAsync(60_000)
    for (const text of ['a', 'b']) await fateOf(dial().end(text))
    expect(server.sockets).toHaveLength(3)
  })

  it('count connections, and reset both sides and the stream of requests', async () => {
    const [server, requests] = [await serve(echo), new PassThrough()]
    const { dial, proxies } = await enter(server, { requests: () => requests })
    const fates = [await answered(dial()), server.sockets.at(-1)].map(fateOf)
    expect([proxies.connections, proxies.reset(), proxies.connections]).toEqual([1, 1, 0])
    expect(await Promise.all(fates)).toEqual(['[ECONNRESET]', '[ECONNRESET]'])
    expect(requests.destroyed).toBe(true)
  })

  it('do not count a connection whose client has ended while its requests are held', async () => {
    const requests = () => new PassThrough({ transform() {} })
    const { dial, proxies } = await enter(await serve(echo), { requests })
    const socket = dial()
    await vi.waitFor(() => expect(proxies.connections).toBe(1), SOON)
    socket.end('held')
    await vi.waitFor(() => expect(proxies.connections).toBe(0), SOON)
  })

  it('let the system translate replies with the addresses of the same set', async () => {
    const advertising =
      async (_, [{ port }]) =>
      () => {
        let asked = ''
        return { request: (bytes) => (asked += bytes), reply: () => [Buffer.from(`${asked} ${port}`)] }
      }
    const server = await serve(echo)
    for (const { dial, proxies } of [await enter(server, { advertising }), await enter(server, { advertising })])
      expect(await fateOf(dial().end('where'))).toBe(`where ${proxies.addresses[0].port}[end]`)
  })

  it('hold back a server whose client does not read', async () => {
    const [bytes, written] = [Buffer.alloc(32 << 20), vi.fn()]
    const { dial } = await enter(
      await serve((socket) => socket.once('data', (name) => socket.end(bytes, () => written(`${name}`)))),
    )
    dial().write('stalled')
    for (const name of ['a', 'b']) await once(dial().end(name).resume(), 'end')
    expect(written.mock.calls).toEqual([['a'], ['b']])
  })
})
