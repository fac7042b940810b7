/**
 * Loses the answer to a write that a follower has forwarded (Raft paper, section 8). The write commits, and a later one replaces it. If
 * the follower or its client sends it again without a serial number, the replaced value returns.
 */

import { ANSWER_MS } from '../../../harness/contracts/outside-steps.ts'
import { ANY_CLIENT, NotReached } from '../../../harness/contracts/script.ts'
import type { Served, Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import { visibleCommit } from '../../../harness/contracts/visible-commit.ts'
import { listed } from '../../../harness/core/listed.ts'
import { opening } from './leader.ts'
import { LATER, NEW } from './markers.ts'
import { outOfReach, succeeds } from './races.ts'
import { type NodeNames, read, STEP_TIMEOUT_MS, type Store, write } from './store.ts'

/** The write needs about this long to reach the leader's kernel. The pause must end before a follower campaigns. */
const FORWARDING_MS = 40
const ASK_MS = 1_000

export function* lostAnswer(store: Store): Step<void> {
  const { leader, followers, others } = yield* opening(store)
  const follower = followers[0] as string
  if (!(yield* succeeds(follower, store.filler(), ASK_MS)))
    throw outOfReach(`the follower ${follower} does not forward writes`)
  yield* store.stop('pause', [leader])
  const written = yield* steps.begin(follower, write(NEW), ANSWER_MS, ANY_CLIENT)
  store.note('write', written, false)
  yield* steps.sleep(FORWARDING_MS)
  const pair = [leader, ...others]
  yield* store.link(pair)
  yield* store.wake('resume', [leader])
  const { node: reader, operation, completion } = yield* readAfterCommit(pair)
  if (steps.plainValue(completion.value) !== NEW) throw new NotReached(`${leader} did not commit the forwarded write`)
  store.note('write-committed-later', operation)
  store.note('later-write-acknowledged', yield* store.put(reader, write(LATER)))
  if ((yield* steps.peek(written)) !== undefined)
    throw outOfReach(`the client of ${follower} had its answer before a later write could replace the value`)
  yield* store.say(
    `${follower} forwards the write, and is cut off before the answer. ${listed(pair)} commit it, and then a later value.`,
    ['write-committed-later', 'later-write-acknowledged'],
  )
  const rest = store.without(leader)
  yield* store.link(rest)
  yield* steps.finish(written)
  store.show('write')
  store.note('write-applies-once', (yield* readAfterCommit(rest)).operation)
  yield* store.say(`${listed(rest)} elect a leader while the client still waits. The later value stays.`, [
    'write-applies-once',
  ])
}

/** A stale read would look like a value that has returned, so this reads at a node that shows a newer commit. */
function* readAfterCommit(among: NodeNames): Step<Served> {
  return yield* steps.firstToServe([yield* visibleCommit(among, STEP_TIMEOUT_MS)], read(), ANSWER_MS)
}
