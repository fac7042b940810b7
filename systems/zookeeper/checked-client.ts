/** Describes ZooKeeper's client to the client check. The version of a znode counts its changes. */
import type { CheckedClient, ServerView } from '../../harness/contracts/checked-client.ts'
import { messageOf } from '../../harness/core/errors.ts'
import type { Json } from '../../harness/core/json.ts'
import { serverLost } from '../server-lost.ts'
import { openClient, pathOf } from './client.ts'
import { ZooKeeperSession } from './session.ts'
import { create, getData, sync } from './znodes.ts'

const DEADLINE_MS = 10_000

export const zookeeperClient: CheckedClient = {
  functions: [
    { f: 'read', effect: 'none' },
    { f: 'write', effect: 'counted' },
    // A compare-and-set sends getData and then setData.
    { f: 'cas', effect: 'counted', requests: 2 },
    { f: 'read-list', effect: 'none' },
    { f: 'append', effect: 'counted', requests: 2 },
  ],
  open: (target) => openClient(target, 'quorum'),
  view: (target) => viewOf(target, pathOf, (seen) => (Array.isArray(seen) ? seen[1] : null)),
  plainView: (target) =>
    viewOf(
      target,
      (key) => `/${key}`,
      (seen) => seen,
    ),
}

function viewOf(target: string, path: (key: string) => string, valueIn: (read: Json) => Json): ServerView {
  const session = new ZooKeeperSession(target)
  const ask = <Result>(question: () => Promise<Result>) =>
    session.within(DEADLINE_MS, question).catch((error: unknown) => {
      throw serverLost(`the server does not answer past the proxy: ${messageOf(error)}`)
    })
  let written = 0
  return {
    async prepare(f, key) {
      const [old, next] = [++written, ++written]
      await ask(() => create(session, path(key), JSON.stringify(f === 'append' || f === 'read-list' ? [old] : old)))
      if (f.startsWith('read')) return { value: null, isRight: (seen) => String(valueIn(seen)) === String(old) }
      return { value: f === 'cas' ? [old, next] : next, isRight: () => true }
    },
    effects: (key) =>
      ask(async () => {
        await sync(session)
        return (await getData(session, path(key)))?.version ?? 0
      }),
    close: () => void session.close(),
  }
}
