/** Implements registers and lists on Consul's KV store. Each is one key that holds JSON, and its revision is the key's ModifyIndex. */
import type { AsyncClient, ClientRequest } from '../../harness/contracts/client.ts'
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import { messageOf } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import { CodedError } from '../coded-error.ts'
import { type HttpCall, httpConnection } from '../coordination/http.ts'
import { CLIENT_PORT } from './container.ts'
import { type ConsulReads, get, transact } from './kv.ts'
import { openLock } from './lock.ts'
import { provesNoChange } from './outcomes.ts'

export function pathOf(key: string): string {
  return `ordeal/keys/${key}`
}

export function openClient(node: NodeAddress, reads: ConsulReads): AsyncClient {
  const { within, close } = httpConnection(node, CLIENT_PORT)
  const lock = openLock(node)
  return {
    async invoke(request, deadlineMs) {
      if (['campaign', 'renew', 'commit'].includes(request.f)) return lock.invoke(request, deadlineMs)
      const key = new Key(within(deadlineMs), pathOf(request.key ?? ''))
      try {
        return { type: 'ok', value: await perform(request, key, reads) }
      } catch (cause) {
        const error = { code: (cause as { code?: string }).code ?? 'BAD_REPLY', message: messageOf(cause) }
        return { type: key.mayHaveChanged && !provesNoChange(error) ? 'info' : 'fail', value: request.value, error }
      }
    },
    async close() {
      close()
      await lock.close()
    },
  }
}

async function perform({ f, value }: ClientRequest, key: Key, reads: ConsulReads): Promise<Json> {
  switch (f) {
    case 'read':
      return key.read(reads)
    case 'write':
      return [(await key.put(value)) ?? rolledBack(), value]
    case 'cas':
      return compareAndSet(key, value as readonly [Json, Json])
    case 'read-list': {
      const [revision, elements] = await key.read(reads)
      return [revision, elements ?? []]
    }
    case 'append': {
      // This read needs no quorum, because Consul refuses the change if the list was stale.
      const [revision, elements] = await key.read('default')
      return [(await key.put([...((elements ?? []) as Json[]), value], revision)) ?? rolledBack(), value]
    }
    default:
      throw new CodedError('UNKNOWN_FUNCTION', `Consul's client has no function '${f}'`)
  }
}

/**
 * Consul compares indexes, not values, so the client reads first. A refused cas reports the value that it saw, so that
 * read is always consistent, regardless of the setting `reads`.
 */
async function compareAndSet(key: Key, [from, to]: readonly [Json, Json]): Promise<Json> {
  let seen = await key.read('consistent')
  while (seen[1] === from) {
    const revision = await key.put(to, seen[0])
    if (revision !== undefined) return { applied: true, revision }
    seen = await key.read('consistent')
  }
  return { applied: false, seen }
}

function rolledBack(): never {
  throw new CodedError(
    'ROLLED_BACK',
    'Consul rolled the transaction back, as it does if another client changed the key first',
  )
}

/** Gives one operation access to its key, and tracks whether the operation may have changed it. */
export class Key {
  /** This is true if a transaction was sent and Consul has not rolled it back. */
  mayHaveChanged = false
  readonly #call: HttpCall
  readonly #path: string

  constructor(call: HttpCall, path: string) {
    this.#call = call
    this.#path = path
  }

  async read(reads: ConsulReads): Promise<[revision: number, value: Json]> {
    const entry = await get(this.#call, this.#path, reads)
    return entry === undefined ? [0, null] : [entry.ModifyIndex, JSON.parse(atob(entry.Value ?? ''))]
  }

  /**
   * Writes the key, if it has the given revision or none is given. The revision 0 requires that the key does not exist.
   * Returns the new revision, or undefined if the write was refused.
   */
  async put(value: Json, revision?: number): Promise<number | undefined> {
    const how = revision === undefined ? { Verb: 'set' } : { Verb: 'cas', Index: revision }
    const change = { ...how, Key: this.#path, Value: btoa(JSON.stringify(value)) }
    this.mayHaveChanged = true
    // Consul skips a write of the value that the key has, but 1.7 still reports a new index for it. `get` has the real one.
    const entry = await transact(this.#call, change, { Verb: 'get', Key: this.#path })
    this.mayHaveChanged = entry !== undefined
    return entry?.ModifyIndex
  }
}
