/** A node that forms a cluster by itself rightly commits alone. The forms would blame that on Raft, so they first rule it out. */
import { NotReached } from '../../contracts/script.ts'
import type { Step } from '../../contracts/steps.ts'
import * as steps from '../../contracts/steps.ts'
import { visibleCommit } from '../../contracts/visible-commit.ts'
import { EnvironmentError } from '../../core/errors.ts'
import { listed } from '../../core/listed.ts'
import { holdersOf, JOINED } from './markers.ts'
import { msSince, type Nodes, PATIENCE_MS, read, type Store, write } from './store.ts'

const JOINING_MS = 15_000
const ELECTION_MS = 30_000
const POLL_MS = 200
const KEY = 'joined'

/** Waits until a write has reached the files of every member. Throws EnvironmentError NOT_JOINED. */
export function* awaitMembers(store: Store): Step<void> {
  yield* steps.firstToServe([yield* store.commit(store.members), ...store.members], write(JOINED, KEY), PATIENCE_MS)
  const beganNs = yield* steps.now()
  let holders: Nodes
  do {
    holders = holdersOf(JOINED, (yield* steps.find([JOINED], store.members)).found ?? [])
    if (holders.length === 0 || holders.length === store.members.length) return
    yield* steps.sleep(POLL_MS)
  } while ((yield* msSince(beganNs)) < JOINING_MS)
  // The files may hide what a follower has. A member proves itself if a bare majority with it works.
  const missing = store.without(...holders)
  const majority = [...missing, ...holders].slice(0, store.majority)
  yield* store.link(majority)
  if (yield* showsWrite(majority)) return yield* store.link(store.members)
  throw new EnvironmentError(
    'NOT_JOINED',
    `${listed(missing)} probably never joined the cluster: without any fault, a write reached only the files of ${listed(holders)}, ` +
      `and ${listed(majority)} could not serve it by themselves`,
    {
      hint: 'Look for a refused join or a wrong peer address in nodes/*/server.log. A node must repeat its join until a leader accepts it.',
    },
  )
}

function* showsWrite(nodes: Nodes): Step<boolean> {
  try {
    const { completion } = yield* steps.firstToServe([yield* visibleCommit(nodes, ELECTION_MS)], read(KEY), ELECTION_MS)
    return steps.plainValue(completion.value) === JOINED
  } catch (error) {
    if (error instanceof NotReached) return false
    throw error
  }
}
