/**
 * A fake container engine on a real socket. It serves the requests of `ordeal clean` and the reaper from objects that a
 * test provides.
 */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import type { Labels } from '../../harness/runtime/docker/labels.ts'
import { temporaryFolder } from './ordeal-command.ts'

export type FakeContainer = {
  readonly name: string
  readonly labels: Labels
  readonly state: 'created' | 'running' | 'exited'
  readonly image?: string
  readonly volume?: string
  readonly network?: string
  readonly createdAtMs?: number
}
type Named = { readonly name: string; readonly labels: Labels }
/** An image lists its `layers` with those of its base image first. */
export type FakeImage = {
  readonly id: string
  readonly tag?: string
  readonly labels?: Labels
  readonly layers: readonly string[]
}

type Reply = { readonly status: number; readonly body: unknown }
/** The engine delays its answer to a create request by this long, although the container exists at once. */
const CREATE_MS = 300
const refused = (status: number, message: string): Reply => ({ status, body: { message } })

export class FakeEngine {
  containers: FakeContainer[] = []
  networks: Named[] = []
  volumes: Named[] = []
  images: FakeImage[] = []
  /** This is called before each answer, with the request's method and path. */
  onRequest: (request: string) => void = () => {}
  readonly #server: Server = createServer((request, response) => this.#answer(request, response))

  /** Listens on a Unix socket, or on TCP like a remote engine. Returns the value for DOCKER_HOST. */
  async listen(how: 'unix' | 'tcp' = 'unix'): Promise<string> {
    const path = join(temporaryFolder(), 'engine.sock')
    await new Promise<void>((resolve) =>
      how === 'unix' ? this.#server.listen(path, resolve) : this.#server.listen(0, '127.0.0.1', resolve),
    )
    return how === 'unix' ? `unix://${path}` : `tcp://127.0.0.1:${(this.#server.address() as AddressInfo).port}`
  }

  close(): void {
    this.#server.close()
    this.#server.closeAllConnections()
  }

  #answer({ method = '', url = '' }: IncomingMessage, response: ServerResponse): void {
    const { pathname, searchParams } = new URL(url, 'http://engine')
    this.onRequest(`${method} ${pathname}`)
    if (method === 'POST' && pathname === '/containers/create') {
      const name = searchParams.get('name') ?? 'a_name_of_the_engine'
      this.containers.push({ name, labels: {}, state: 'created' })
      setTimeout(() => response.writeHead(201).end(JSON.stringify({ Id: name })), CREATE_MS)
      return
    }
    const { status, body } =
      method === 'DELETE' ? this.#remove(pathname, searchParams) : this.#read(pathname, searchParams)
    response
      .writeHead(status, { 'Content-Type': 'application/json' })
      .end(body === undefined ? '' : JSON.stringify(body))
  }

  #read(path: string, query: URLSearchParams): Reply {
    const { label = [], dangling } = JSON.parse(query.get('filters') ?? '{}') as {
      label?: string[]
      dangling?: string[]
    }
    const fits = ({ labels = {} }: { readonly labels?: Labels }): boolean =>
      label.every((wanted) => {
        const [name = '', value] = wanted.split('=')
        return labels[name] !== undefined && (value === undefined || labels[name] === value)
      })
    const ok = (body: unknown): Reply => ({ status: 200, body })
    if (path === '/version') return ok({ Version: '1', ApiVersion: '1.41', KernelVersion: 'k', Arch: 'a' })
    if (path === '/info') return ok({ SystemTime: new Date().toISOString() })
    if (path === '/containers/json') return ok(this.containers.filter(fits).map(containerInfo))
    if (path === '/networks')
      return ok(
        this.networks
          .filter(fits)
          .map(({ name, labels }) => ({ Id: name, Name: name, Labels: labels, Created: '2026-01-01T00:00:00Z' })),
      )
    if (path === '/volumes')
      return ok({ Volumes: this.volumes.filter(fits).map(({ name, labels }) => ({ Name: name, Labels: labels })) })
    if (path === '/images/json')
      return ok(
        this.images
          .filter((image) => fits(image) && (dangling === undefined || image.tag === undefined))
          .map(({ id, tag }) => ({ Id: id, RepoTags: tag === undefined ? null : [tag], Size: 5e6 })),
      )
    const image = this.images.find(
      ({ id, tag = '' }) => path === `/images/${id}/json` || path === `/images/${tag}/json`,
    )
    return image === undefined
      ? refused(404, `nothing at ${path}`)
      : ok({ Id: image.id, RootFS: { Layers: image.layers } })
  }

  #remove(path: string, query: URLSearchParams): Reply {
    const [, kind, ...rest] = path.split('/')
    const name = rest.join('/')
    const done = { status: 204, body: undefined }
    if (kind === 'containers') {
      const container = this.containers.find((each) => each.name === name)
      if (container === undefined) return refused(404, `No such container: ${name}`)
      if (container.state === 'running' && query.get('force') !== 'true')
        return refused(409, 'You cannot remove a running container')
      this.containers = this.containers.filter((each) => each !== container)
    } else if (kind === 'networks') {
      if (this.containers.some(({ network }) => network === name))
        return refused(403, `network ${name} has active endpoints`)
      this.networks = this.networks.filter((each) => each.name !== name)
    } else if (kind === 'volumes') {
      if (this.containers.some(({ volume }) => volume === name))
        return refused(409, `remove ${name}: volume is in use - [c1]`)
      this.volumes = this.volumes.filter((each) => each.name !== name)
    } else {
      this.images = this.images.filter(({ id, tag }) => id !== name && tag !== name)
      return { status: 200, body: [] }
    }
    return done
  }
}

function containerInfo({ name, labels, state, image = 'i', createdAtMs = 0 }: FakeContainer) {
  return { Id: name, Names: [`/${name}`], Labels: labels, State: state, ImageID: image, Created: createdAtMs / 1000 }
}
