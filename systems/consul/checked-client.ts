/** Describes Consul's client for the test that a client reports ok, fail and info correctly. */

import type { CheckedClient, ServerView } from '../../harness/contracts/checked-client.ts'
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import { messageOf } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import { serverAt } from '../../harness/core/server-address.ts'
import { httpConnection } from '../coordination/http.ts'
import { serverLost } from '../server-lost.ts'
import { Key, openClient, pathOf } from './client.ts'
import { CLIENT_PORT } from './container.ts'

const DEADLINE_MS = 10_000

export const consulClient: CheckedClient = {
  functions: [
    { f: 'read', effect: 'none' },
    { f: 'write', effect: 'counted' },
    // A compare-and-set sends a read and then a transaction.
    { f: 'cas', effect: 'counted', requests: 2 },
    { f: 'read-list', effect: 'none' },
    { f: 'append', effect: 'counted', requests: 2 },
  ],
  open: (target) => openClient(nodeAt(target), 'consistent'),
  view: (target) => viewOf(target, pathOf, (seen) => (Array.isArray(seen) ? seen[1] : null)),
  plainView: (target) =>
    viewOf(
      target,
      (key) => key,
      (seen) => seen,
    ),
}

function nodeAt(target: string): NodeAddress {
  const { host, port } = serverAt(target)
  return { name: target, address: host, port }
}

function viewOf(target: string, path: (key: string) => string, valueIn: (read: Json) => Json): ServerView {
  const { within, close } = httpConnection(nodeAt(target), CLIENT_PORT)
  const ask = <Result>(key: string, question: (key: Key) => Promise<Result>) =>
    question(new Key(within(DEADLINE_MS), path(key))).catch((error: unknown) => {
      throw serverLost(`the server does not answer past the proxy: ${messageOf(error)}`)
    })
  const prepared = new Map<string, number | undefined>()
  let written = 0
  return {
    async prepare(f, key) {
      const [old, next] = [++written, ++written]
      prepared.set(key, await ask(key, (it) => it.put(f === 'append' || f === 'read-list' ? [old] : old)))
      if (f.startsWith('read')) return { value: null, isRight: (seen) => String(valueIn(seen)) === String(old) }
      return { value: f === 'cas' ? [old, next] : next, isRight: () => true }
    },
    // Counts how often the test operation took effect. A list grows with every append. A register shows at most one
    // change, because Consul keeps no count of a key's changes, and skips a write of the same value.
    async effects(key) {
      const [revision, value] = await ask(key, (it) => it.read('consistent'))
      return Array.isArray(value) ? value.length - 1 : Number(revision !== prepared.get(key))
    },
    close,
  }
}
