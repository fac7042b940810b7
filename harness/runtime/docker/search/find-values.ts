/** Searches the files of nodes in containers, whether their servers run, are paused or are dead. */
import { posix } from 'node:path'
import { EnvironmentError, messageOf } from '../../../core/errors.ts'
import type { FoundValue } from '../../../core/found-value.ts'
import { type ContainerFile, filesOf } from '../container-files.ts'
import { statusOf } from '../engine/engine-errors.ts'
import type { DockerNode } from '../node.ts'
import { writtenExtents } from '../written-extents.ts'
import { changedPlaces, type FileChange, type Mount, mountedPlaces, type SearchPlace } from './places.ts'
import { type Scanner, scanFor } from './scan.ts'

type Node = Pick<DockerNode, 'name' | 'server' | 'helper'>

const MIB = 2 ** 20
/** One search reads at most this many bytes of each node's files. */
const BYTES_MAX = 1024 * MIB
/** A file below this size is read whole, which is faster than finding its preallocated space. */
const LARGE_BYTES = 32 * MIB
/** One more request to the container engine takes about as long as reading this many bytes. */
const REQUEST_BYTES = 4 * MIB
/** The engine's archive breaks off if a file shrinks while it is read, and its list of changes fails if a folder vanishes. */
const TRIES = 3

/** Throws EnvironmentError FILES_NOT_SEARCHED if a node's files cannot be read or are too large. */
export async function findValues(
  nodes: readonly Node[],
  values: readonly FoundValue['value'][],
  only?: readonly string[],
  bytesMax = BYTES_MAX,
): Promise<readonly FoundValue[]> {
  const scan = scanFor(values)
  const inspected = await Promise.all(nodes.map(async (node) => ({ ...(await node.server.inspect()), node })))
  // The other nodes are still inspected, because a folder that they share belongs to no node.
  const wanted = inspected.filter(({ node }) => only?.includes(node.name) ?? true)
  // The engine locks a container while it reads its files, so no search may outlast this call and delay a fault.
  const searches = await Promise.allSettled(
    wanted.map(async ({ node, Mounts, HostConfig }) => {
      const others = inspected.flatMap((other) => (other.node === node ? [] : other.Mounts))
      for (let tries = 1; ; tries++) {
        const search = new NodeSearch(node, scan, bytesMax)
        try {
          return await search.run(Mounts, others, HostConfig.ReadonlyRootfs !== true)
        } catch (cause) {
          if (tries === TRIES || search.isOverLimit) throw notSearched(node.name, cause, search.isOverLimit)
        }
      }
    }),
  )
  return searches.flatMap((search) => {
    if (search.status === 'rejected') throw search.reason
    return search.value
  })
}

function notSearched(node: string, cause: unknown, isOverLimit: boolean): EnvironmentError {
  const hint = isOverLimit
    ? 'Start the store with less data, and mount folders that it only reads as read-only.'
    : 'Check that `docker diff` and `docker cp` work on the container.'
  const message = `the files of ${node} could not be searched: ${messageOf(cause)}`
  return new EnvironmentError('FILES_NOT_SEARCHED', message, { hint, facts: { node }, cause })
}

class NodeSearch {
  readonly #node: Node
  readonly #scan: Scanner
  readonly #bytesMax: number
  readonly #found = new Map<string, readonly FoundValue[]>()
  #bytes = 0

  constructor(node: Node, scan: Scanner, bytesMax: number) {
    this.#node = node
    this.#scan = scan
    this.#bytesMax = bytesMax
  }

  get isOverLimit(): boolean {
    return this.#bytes > this.#bytesMax
  }

  async run(mounts: readonly Mount[], others: readonly Mount[], hasOwnLayer: boolean): Promise<readonly FoundValue[]> {
    // Without changes the engine answers `null`, which dockerode passes on as bytes.
    const answer: unknown = hasOwnLayer ? await this.#node.server.changes() : []
    const changes: readonly FileChange[] = Array.isArray(answer) ? answer : []
    for (const place of [...mountedPlaces(mounts, others), ...changedPlaces(changes, mounts)])
      await this.#searchPlace(place).catch((error) => this.#unlessVanished(error))
    return [...this.#found.values()].flat()
  }

  async #searchPlace(place: SearchPlace): Promise<void> {
    for await (const { name, content } of this.#filesAt(place)) {
      if (place.kind === 'modified' && name !== '') return
      const file = posix.join(place.path, name)
      if (this.#found.has(file) || !place.owns(file)) continue
      const matches = await this.#scan(this.#counted(content, file)).catch((error) => this.#unlessVanished(error))
      this.#found.set(file, matches?.map((match) => ({ ...match, node: this.#node.name, file })) ?? [])
    }
  }

  /** Yields the files at a path. On meeting a large file in a mount, it starts over and skips unwritten space if that is faster. */
  async *#filesAt({ path, kind }: SearchPlace): AsyncGenerator<ContainerFile> {
    const { server } = this.#node
    let hasLargeFile = false
    for await (const file of filesOf(server, path)) {
      hasLargeFile = kind === 'mount' && file.name !== '' && file.bytes >= LARGE_BYTES
      if (hasLargeFile) break
      yield file
    }
    if (!hasLargeFile) return
    const extents = (await writtenExtents(this.#node, path)) ?? []
    const saved = extents.reduce((sum, { bytes, writtenBytes }) => sum + bytes - writtenBytes - REQUEST_BYTES, 0)
    yield* filesOf(server, path, saved > 0 ? extents : undefined)
  }

  async *#counted(content: AsyncIterable<Buffer>, file: string): AsyncGenerator<Buffer> {
    for await (const chunk of content) {
      this.#bytes += chunk.length
      if (this.isOverLimit)
        throw new Error(`they exceed the limit of ${this.#bytesMax / MIB} MiB, which was reached in ${file}`)
      yield chunk
    }
  }

  /** The engine gives the same status for a missing container as for a missing file, and only a missing file is harmless. */
  async #unlessVanished(error: unknown): Promise<undefined> {
    if (statusOf(error) !== 404) throw error
    await this.#node.server.inspect()
  }
}
