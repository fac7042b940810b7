/**
 * A proxy socket in front of the container engine. A test can observe the requests, and make the engine seem to hang or
 * disappear.
 */
import { once } from 'node:events'
import { rmSync } from 'node:fs'
import { connect, createServer, type Socket } from 'node:net'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { temporaryFolder } from './ordeal-command.ts'

/**
 * The path of the real engine's socket. The proxy does not work if DOCKER_HOST names anything other than a Unix socket.
 */
const ENGINE = (process.env['DOCKER_HOST'] ?? 'unix:///var/run/docker.sock').replace(/^unix:\/\//, '')

export type EngineGateway = {
  /** The address of the proxy, as a value for DOCKER_HOST. */
  readonly address: string
  /** Resolves when the next request that matches is sent, for example 'DELETE /containers'. */
  asked(request: string | RegExp): Promise<void>
  /** Stops forwarding data. New connections are still accepted. */
  hang(): void
  /** Removes the socket and breaks every open connection. */
  vanish(): void
}

/** A request's path begins with the API version that ordeal agreed with this engine, which a test cannot know. */
const withoutVersion = (request: Buffer | string) => String(request).replace(/^(\w+ )\/v[\d.]+/, '$1')

export async function openGateway(): Promise<EngineGateway> {
  const path = join(temporaryFolder(), 'engine.sock')
  const sockets = new Set<Socket>()
  const waiting = new Set<{ readonly isMet: (text: string) => boolean; readonly resolve: () => void }>()
  let hangs = false
  const server = createServer((client) => {
    const engine = connect(ENGINE)
    for (const [from, to] of [
      [client, engine],
      [engine, client],
    ] as const) {
      sockets.add(from)
      from.on('error', () => {})
      from.on('close', () => {
        sockets.delete(from)
        to.destroy() // The close is passed on even while the proxy forwards no data.
      })
      from.on('data', (bytes) => {
        if (from === client) for (const each of waiting) if (each.isMet(withoutVersion(bytes))) each.resolve()
        if (!hangs) to.write(bytes)
      })
      from.on('end', () => to.end())
    }
  })
  await once(server.listen(path), 'listening')
  const vanish = () => {
    server.close()
    for (const socket of sockets) socket.destroy()
    rmSync(path, { force: true })
  }
  onTestFinished(vanish)
  return {
    address: `unix://${path}`,
    asked: (request) =>
      new Promise((resolve) => {
        const isMet = (text: string) => (typeof request === 'string' ? text.includes(request) : request.test(text))
        waiting.add({ isMet, resolve })
      }),
    hang: () => {
      hangs = true
    },
    vanish,
  }
}
