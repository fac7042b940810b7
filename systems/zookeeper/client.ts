/**
 * Implements registers and lists on ZooKeeper. Each is one znode that holds JSON, and its revision is the znode's
 * version plus one.
 */
import type { AsyncClient, ClientRequest } from '../../harness/contracts/client.ts'
import { messageOf } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import { openLock } from './lock.ts'
import { ZooKeeperError, ZooKeeperSession } from './session.ts'
import { ANY_VERSION, checkByQuorum, create, getData, setData, sync } from './znodes.ts'

export type Reads = 'quorum' | 'sync' | 'local'

export function pathOf(key: string): string {
  return `/ordeal-${encodeURIComponent(key)}`
}

/**
 * Opens a client for the server at `target` (host:port). If the session has ended, the next operation opens a new one
 * with the same server.
 */
export function openClient(target: string, reads: Reads): AsyncClient {
  let session: ZooKeeperSession | undefined
  const lock = openLock(target)
  return {
    async invoke(request, deadlineMs) {
      if (['campaign', 'renew', 'commit'].includes(request.f)) return lock.invoke(request, deadlineMs)
      if (session === undefined || session.isEnded) session = new ZooKeeperSession(target, session?.zxid)
      const key = new Key(session, pathOf(request.key ?? ''))
      try {
        return { type: 'ok', value: await session.within(deadlineMs, () => perform(request, key, reads)) }
      } catch (error) {
        const { code = 'BAD_REPLY' } = error as { code?: string }
        const type = key.mayHaveChanged ? 'info' : 'fail'
        return { type, value: request.value, error: { code, message: messageOf(error) } }
      }
    },
    close: async () => void (await Promise.all([lock.close(), session?.close()])),
  }
}

async function perform({ f, value }: ClientRequest, key: Key, reads: Reads): Promise<Json> {
  switch (f) {
    case 'read':
      return key.read(reads)
    case 'write':
      // The first write must create the znode. If another client creates it first, the write is tried as an update
      // again.
      return [(await key.put(value)) ?? (await key.put(value, 0)) ?? (await key.put(value)) ?? conflict(), value]
    case 'cas':
      return compareAndSet(key, value as readonly [Json, Json])
    case 'read-list': {
      const [revision, elements] = await key.read(reads)
      return [revision, elements ?? []]
    }
    case 'append': {
      const [revision, elements] = await key.read('local')
      return [(await key.put([...((elements ?? []) as Json[]), value], revision)) ?? conflict(), value]
    }
    default:
      throw new ZooKeeperError('UNKNOWN_FUNCTION', `ZooKeeper's client has no function '${f}'`)
  }
}

/**
 * Implements compare-and-set. A failed cas reports the value that it saw, so it always reads through a quorum,
 * regardless of the setting `reads`.
 */
async function compareAndSet(key: Key, [from, to]: readonly [Json, Json]): Promise<Json> {
  let seen = await key.read('quorum')
  while (seen[1] === from) {
    const revision = await key.put(to, seen[0])
    if (revision !== undefined) return { applied: true, revision }
    seen = await key.read('quorum')
  }
  return { applied: false, seen }
}

function conflict(): never {
  throw new ZooKeeperError('CONFLICT', 'another client changed the znode first')
}

/** Gives one operation access to its znode, and tracks whether the operation may have changed it. */
class Key {
  /** This is true if a write was sent and the server has not refused it. */
  mayHaveChanged = false
  readonly #session: ZooKeeperSession
  readonly #path: string

  constructor(session: ZooKeeperSession, path: string) {
    this.#session = session
    this.#path = path
  }

  async read(reads: Reads): Promise<[revision: number, value: Json]> {
    if (reads === 'quorum') await checkByQuorum(this.#session, '/')
    if (reads === 'sync') await sync(this.#session)
    const znode = await getData(this.#session, this.#path)
    return znode === undefined ? [0, null] : [znode.version + 1, JSON.parse(znode.data)]
  }

  /**
   * Writes the znode if it has the given revision or, without a revision, if it exists. Returns the new revision, or
   * undefined if the write was refused.
   */
  async put(value: Json, revision?: number): Promise<number | undefined> {
    const data = JSON.stringify(value)
    this.mayHaveChanged = true
    const version = await (revision === 0
      ? create(this.#session, this.#path, data)
      : setData(this.#session, this.#path, { data, version: revision === undefined ? ANY_VERSION : revision - 1 }))
    this.mayHaveChanged = version !== undefined
    return version === undefined ? undefined : version + 1
  }
}
