/**
 * A loopback port that stands for one port of a server. The kernel accepts a connection before ordeal can try the server.
 * To keep a refusal a refusal, the proxy therefore does not listen while the server refuses. A connection that slips
 * in before that is known is reset, and none of its data is sent.
 */
import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Server, type Socket } from 'node:net'
import { LOOPBACK, type ServerAddress } from '../../core/server-address.ts'
import { SILENCE_MS, TargetWatch } from './target-watch.ts'

export type LoopbackProxy = {
  readonly target: ServerAddress
  readonly address: ServerAddress
  readonly listener: Server
  readonly watch: TargetWatch
}

export async function openProxy(target: ServerAddress, until: AbortSignal): Promise<LoopbackProxy> {
  const listener = createServer({ allowHalfOpen: true, noDelay: true }).unref()
  until.addEventListener('abort', () => listener.close())
  const port = await reservePort(listener, until)
  let listens = true
  listener.on('error', () => (listens = listener.listening)) // After the next probe, it tries to listen again.
  const follow = (refuses: boolean) => {
    if (refuses && listens) listener.close()
    if (!refuses && !listens) listener.listen(port, LOOPBACK)
    listens = !refuses
  }
  const watch = TargetWatch.follow(target, follow, until)
  await watch.check(SILENCE_MS)
  return { target, address: { host: LOOPBACK, port }, listener, watch }
}

/**
 * Takes a free port and keeps one connection to it open. The kernel then gives the port to no other socket even while
 * the proxy is not listening, so a client cannot end up at another server, or connected to itself.
 */
async function reservePort(listener: Server, until: AbortSignal): Promise<number> {
  await once(listener.listen(0, LOOPBACK), 'listening')
  const { port } = listener.address() as AddressInfo
  const own = connect(port, LOOPBACK)
  const [[accepted]] = await Promise.all([once(listener, 'connection'), once(own, 'connect')])
  for (const socket of [own, accepted as Socket]) {
    socket.unref().on('error', () => {}) // These sockets only reserve the port.
    until.addEventListener('abort', () => socket.destroy())
  }
  return port
}
