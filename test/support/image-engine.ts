/** A fake container engine that pulls from a made-up registry and builds images, without running anything. */
import { createHash } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, writeFileSync } from 'node:fs'
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http'
import { join, relative } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { onTestFinished, vi } from 'vitest'
import type { ImageRecipe } from '../../harness/contracts/container-system.ts'
import { packageRoot } from '../../harness/runtime/host/package-root.ts'
import { temporaryFolder } from './ordeal-command.ts'

type Image = { readonly Id: string; readonly RepoDigests: readonly string[] }

/** Returns the made-up digest of this content. */
export function digestOf(content: string): string {
  return `sha256:${createHash('sha256').update(content).digest('hex')}`
}

export class ImageEngine {
  /** The engine's images, by each name and id that it knows them by. */
  readonly images: Map<string, Image> = new Map()
  /** The content of each name that can be pulled. The content 'silent' never answers, 'broken' fails halfway, and 'error: ...' at once. */
  readonly registry: Map<string, string> = new Map()
  readonly pulls: { readonly name: string; readonly url: string; readonly credentials: unknown }[] = []
  /** The tag, the context and the options of each build. */
  readonly builds: { readonly tag: string; readonly archive: string; readonly query: URLSearchParams }[] = []
  /** A pull reports progress three times, with this pause before each. */
  pauseMs = 0

  /** Starts an engine for the current test, and makes it the engine of this process with these variables. */
  static async start(variables: { readonly [name: string]: string } = {}): Promise<ImageEngine> {
    const engine = new ImageEngine()
    const server = createServer((request, response) => engine.#answer(request, response))
    server.on('upgrade', (_, session) =>
      session
        .on('error', () => {})
        .resume()
        .end('HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n'),
    )
    const path = join(temporaryFolder(), 'engine.sock')
    await once(server.listen(path), 'listening')
    const all = { DOCKER_HOST: `unix://${path}`, ORDEAL_GET_IMAGES: 'auto', ...variables }
    for (const [name, value] of Object.entries(all)) vi.stubEnv(name, value)
    onTestFinished(() => {
      server.close()
      server.closeAllConnections()
      vi.unstubAllEnvs()
    })
    return engine
  }

  /** Adds an image, as a build or `docker load` does. */
  add(name: string, content: string = name, RepoDigests: readonly string[] = []): string {
    const image = { Id: digestOf(`id of ${content}`), RepoDigests }
    for (const key of [name, image.Id, ...RepoDigests]) this.images.set(key, image)
    return image.Id
  }

  async #answer(request: IncomingMessage, response: ServerResponse): Promise<unknown> {
    const { pathname, searchParams: query } = new URL(request.url ?? '', 'http://engine')
    const json = (body: unknown, status = 200) => response.writeHead(status).end(JSON.stringify(body))
    if (pathname === '/images/create') return this.#pull(query, request, response)
    if (pathname === '/build') {
      const [tag, archive] = [query.get('t') ?? '', await text(request)]
      this.builds.push({ tag, archive, query })
      if (archive.includes('\nRUN false\n')) return response.end('{"errorDetail":{"message":"false ended with 1"}}\n')
      return response.end(`{"stream":"Step 1/1"}\n{"aux":{"ID":"${this.add(tag, archive)}"}}\n`)
    }
    const [, name, verb] = /^\/images\/(.+)\/(json|tag)$/.exec(pathname) ?? []
    if (name === undefined) {
      const isList = /^\/(containers\/json|networks)$/.test(pathname)
      return json(
        isList
          ? []
          : { Version: '1', ApiVersion: '1.41', Arch: 'arm64', IndexServerAddress: 'index.test', Volumes: [] },
      )
    }
    const image = this.images.get(name) ?? this.images.get(`${name}:latest`)
    if (image === undefined) return json({ message: 'no such image' }, 404)
    if (verb === 'json') return json(image)
    this.images.set(`${query.get('repo')}:${query.get('tag')}`, image)
    return json({}, 201)
  }

  async #pull(query: URLSearchParams, { url = '', headers }: IncomingMessage, response: ServerResponse) {
    const [repository, tag] = [query.get('fromImage') ?? '', query.get('tag') ?? '']
    const name = `${repository}${tag.startsWith('sha256:') ? '@' : ':'}${tag}`
    const header = Buffer.from(String(headers['x-registry-auth'] ?? ''), 'base64').toString()
    this.pulls.push({ name, url, credentials: header === '' ? undefined : JSON.parse(header) })
    const content = this.registry.get(name)
    if (content === 'silent') return
    if (content?.startsWith('error: ')) return response.writeHead(500).end(JSON.stringify({ message: content }))
    if (content === undefined)
      return response
        .writeHead(404)
        .end(JSON.stringify({ message: `manifest for ${name} not found: manifest unknown` }))
    const send = (event: object) => response.write(`${JSON.stringify(event)}\r\n`)
    send({ status: `Pulling from ${repository}`, id: tag })
    for (const current of [1e6, 2e6, 3e6]) {
      await sleep(this.pauseMs, undefined, { ref: false })
      send({ status: 'Downloading', id: 'layer', progressDetail: { current } })
    }
    if (content === 'broken') send({ error: 'unexpected EOF' })
    else this.add(name, content, [`${repository}@${digestOf(content)}`])
    return response.end()
  }
}

/** Writes a recipe with this prepare script into a temporary folder. */
export function recipeWith(prepare = 'true', more: Partial<ImageRecipe> = {}): ImageRecipe {
  const folder = join(temporaryFolder(), 'recipe')
  mkdirSync(folder)
  writeFileSync(join(folder, 'Dockerfile'), 'FROM scratch\n')
  writeFileSync(join(folder, 'prepare'), prepare)
  const directory = relative(packageRoot(), folder)
  return { name: 'kv', version: '1.0', directory, prepare: { script: 'prepare', tools: [] }, ...more }
}
