/** A scripted Consul server on loopback. */
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'

export type Reply = readonly [status: number, body: unknown]

/** Starts a server that gives these replies in order, and then resets each connection. It records the requests. */
export async function scripted(name: string, ...replies: Reply[]) {
  const requests: { url: string | undefined; body: unknown }[] = []
  const server = createServer(async (request, response) => {
    requests.push({ url: request.url, body: JSON.parse((await text(request)) || 'null') })
    const [status, body] = replies.shift() ?? []
    if (status === undefined) response.destroy()
    else response.writeHead(status).end(typeof body === 'string' ? body : JSON.stringify(body))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close())
  return { node: { name, address: '127.0.0.1', port: (server.address() as AddressInfo).port }, requests }
}
