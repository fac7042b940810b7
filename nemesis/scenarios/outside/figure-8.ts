/**
 * Forces Figure 8 of the Raft paper on three nodes. A re-elected leader copies a write of its old term to a majority, and a rival then
 * overwrites it. A request could add an entry of the new term and so commit the write, so elections are watched in the nodes' files.
 */

import { ANSWER_MS } from '../../../harness/contracts/outside-steps.ts'
import { NotReached } from '../../../harness/contracts/script.ts'
import type { Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import { cutAndSend, lead, likelyLeader, opening } from './leader.ts'
import { NEW, OLD, search, TAIL } from './markers.ts'
import { electionTimeout, growTail, holds, outOfReach, succeeds } from './races.ts'
import { msSince, read, STEP_TIMEOUT_MS, type Store, write } from './store.ts'

/** A no-op travels apart from the write only if the tail between them is longer than one message. */
const TAIL_ENTRIES = 140
/** A follower falls this far behind. If it then gets a snapshot with the latest entry, the form may miss its situation. */
const BACKLOG = 3 * TAIL_ENTRIES
const [RIVAL, END_OF_BACKLOG] = [TAIL - 1, TAIL - 2]
const ELECTION_MS = 30_000
/** Under the delay, the first write gets this long, or this many election timeouts if that is more. */
const DELAYED_MS_MIN = 10_000
const DELAYED_TIMEOUTS = 20
const ASK_MS = 300
const FACT = 'old-entry-is-not-committed'
const POLL_MS = 20

/** `delayMs` is the delay of the voter's replies. */
type Setup = { readonly old: string; readonly rival: string; readonly voter: string; readonly delayMs: number }

/** With a backlog, the no-op of each new leader queues behind other entries on a slow link, and a cut comes before it. */
export function* figure8(store: Store, hasBacklog: boolean): Step<void> {
  const timeoutMs = hasBacklog ? yield* electionTimeout(store) : 0
  const delayMs = Math.ceil(Math.min(300, timeoutMs / 3))
  const guess = yield* likelyLeader(store)
  const [voter = '', rival = ''] = store.without(guess)
  // The delay comes before the cuts, so that it can be measured.
  const isDelayed = hasBacklog && store.abilities?.canDelay === true
  if (isDelayed) yield* steps.delay({ [guess]: [voter], [rival]: [voter] }, delayMs)
  const { leader: old } = yield* opening(store, guess, isDelayed ? delayedStepTimeoutMs(timeoutMs) : STEP_TIMEOUT_MS)
  const setup = { old, rival, voter, delayMs }
  const isForwarding = yield* succeeds(rival, read(), ANSWER_MS)
  const written = yield* strandWrite(store, setup, hasBacklog)
  const electionMs = yield* electRival(store, setup)
  yield* store.link([old, voter])
  // A node that does not forward requests can be asked whether it leads, which saves the wait.
  const limitMs = 4 * electionMs + 40 * delayMs + 3_000
  if (!(yield* arrives(voter, NEW, limitMs, { delayMs, unlessLeading: !isForwarding })))
    throw outOfReach(`${old} did not copy its old entry, as happens if a no-op of ${rival} reaches ${voter}`)
  // Only the voter's reply may still pass.
  yield* steps.cut({ ...steps.onlyLinks(store.members, []), [old]: [rival] })
  yield* steps.sleep(delayMs + ASK_MS)
  // A read may be an entry, so it comes only after the cut.
  const asked = yield* steps.begin(old, read(), ASK_MS, steps.ANY_CLIENT)
  const { type, value } = yield* steps.finish(asked)
  const isShown = type === 'ok' && steps.plainValue(value) === NEW
  if (isShown) store.note(FACT, asked)
  const { found } = yield* search(store, old, [rival])
  yield* store.say(`${old} is elected again, and copies the write to ${voter}. A majority now has it.`, [], { found })
  const isAcknowledged = (yield* steps.peek(written))?.type === 'ok'
  yield* overwrite(store, setup)
  if (!isShown && !isAcknowledged) yield* askOldLeader(store, setup)
  yield* store.say(`${old} must not have acknowledged or applied the entry that was overwritten.`, [FACT])
}

/** A store whose requests time out sooner than the delay never commits under it, so a long wait would be in vain. */
function delayedStepTimeoutMs(electionTimeoutMs: number): number {
  return Math.min(STEP_TIMEOUT_MS, Math.max(DELAYED_MS_MIN, DELAYED_TIMEOUTS * electionTimeoutMs))
}

function* strandWrite(store: Store, { old, rival, delayMs }: Setup, hasBacklog: boolean): Step<number> {
  if (hasBacklog) {
    yield* store.fill([old, rival], BACKLOG)
    // A periodic snapshot that is due should come before the last entry, so that it cannot bring the voter the whole backlog.
    yield* steps.sleep(4 * delayMs)
    yield* store.put(old, write(END_OF_BACKLOG, 'end-of-backlog'))
  }
  const [written = 0] = yield* cutAndSend(store, [], [{ node: old, request: write(NEW), deadlineMs: STEP_TIMEOUT_MS }])
  store.note('write', written, false)
  yield* steps.sleep(50)
  if (hasBacklog) yield* growTail(store, old, TAIL_ENTRIES, TAIL)
  const isTaken = yield* arrives(old, NEW, ASK_MS)
  const { found, blind } = yield* search(store, old, [rival])
  if (blind !== undefined) throw outOfReach(`the elections cannot be watched, because ${blind}`)
  if (!isTaken) throw new NotReached(`${old} did not take the write`)
  yield* store.say(`${old} is cut off, and takes a write.`, ['only-minority-holds'], { found })
  return written
}

/** Leaves the rival with an entry of a newer term than the write's. Returns how long its election took, in ms. */
function* electRival(store: Store, { rival, voter, delayMs }: Setup): Step<number> {
  const beganNs = yield* steps.now()
  yield* store.link([rival, voter])
  if (!(yield* arrives(voter, OLD, ELECTION_MS, { delayMs })))
    throw outOfReach(`${rival} was not elected, or it sends no entries until a client writes`)
  const electionMs = yield* msSince(beganNs)
  yield* cutAndSend(store, [], [{ node: rival, request: write(RIVAL, 'rival'), deadlineMs: ASK_MS }])
  // If the backlog travels as one snapshot, the cut has only one delay in which to land, so another try may succeed.
  if (yield* holds(voter, END_OF_BACKLOG))
    throw new NotReached(`${voter} got a backlog of ${BACKLOG} entries too fast for a cut to hold back the rest`)
  yield* arrives(rival, RIVAL, ASK_MS)
  yield* store.say(`${voter} elects ${rival}, which is then cut off and gets another write.`)
  return electionMs
}

function* overwrite(store: Store, { rival, voter }: Setup): Step<void> {
  const rest = [rival, voter]
  yield* store.link()
  // The voter may halt rather than drop an entry that it takes for committed. The old leader stays up, as a restart would repair its state.
  yield* store.stop('kill', [voter])
  yield* store.wake('start', [voter])
  yield* store.link(rest)
  yield* store.commit(rest)
  if ((yield* store.get(FACT, rest)) === NEW)
    throw outOfReach(`the write was not overwritten, as happens if a no-op commits it`)
  store.mark([voter], 'dropped')
  store.show('write')
  yield* store.say(`${voter} restarts, and elects ${rival} again, which overwrites the write.`)
}

function* askOldLeader(store: Store, { old, rival, voter }: Setup): Step<void> {
  const { followers } = yield* lead(store, old, [rival])
  const isApplied = (yield* store.get(FACT, [old, ...followers])) === NEW
  store.mark([old], isApplied ? undefined : 'dropped')
  yield* store.say(`${old} returns without a restart, and is made the leader.`)
  if (!isApplied) return
  // The old leader may have sent the write again. Then the others must have it too.
  yield* store.link([rival, voter])
  yield* store.commit([rival, voter])
  yield* store.get(FACT, [rival, voter])
}

/** Waits until the marker is in the node's files. With `unlessLeading`, it gives up once the node answers a read. */
function* arrives(
  node: string,
  marker: number,
  limitMs: number,
  { delayMs = 0, unlessLeading = false } = {},
): Step<boolean> {
  const beganNs = yield* steps.now()
  while (!(yield* holds(node, marker))) {
    if ((yield* msSince(beganNs)) > limitMs || (unlessLeading && (yield* succeeds(node, read(), ASK_MS)))) return false
    yield* steps.sleep(Math.max(POLL_MS, Math.round(delayMs / 10)))
  }
  return true
}
