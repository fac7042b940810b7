/** A node that forms a cluster by itself rightly commits alone. The forms would blame that on Raft, so they first rule it out. */

import { ANSWER_MS } from '../../../harness/contracts/outside-steps.ts'
import { ANY_CLIENT, NotReached } from '../../../harness/contracts/script.ts'
import type { Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import { visibleCommit } from '../../../harness/contracts/visible-commit.ts'
import { EnvironmentError, UsageError } from '../../../harness/core/errors.ts'
import { holdersOf } from '../../../harness/core/found-value.ts'
import { listed } from '../../../harness/core/listed.ts'
import { JOINED } from './markers.ts'
import { msSince, type NodeNames, read, STEP_TIMEOUT_MS, type Store, write } from './store.ts'

const JOINING_MS = 15_000
/** If the files do not show the write, reads must. A follower may refuse them all, so that wait is short. */
const READING_MS = 2_000
const ELECTION_MS = 30_000
const POLL_MS = 200
const KEY = 'joined'

/** Waits until a write has reached every member. Throws NOT_JOINED or CLIENT_DOES_NOT_WORK. */
export function* awaitMembers(store: Store): Step<void> {
  const writers = [yield* store.commit(store.members), ...store.members]
  const { node } = yield* steps.firstToServe(writers, write(JOINED, KEY), STEP_TIMEOUT_MS)
  const isBlind = (yield* inFiles(store)).length === 0
  const holders = yield* isBlind ? soleHolders(store, inReads, READING_MS) : soleHolders(store, inFiles, JOINING_MS)
  yield* readBack(store, node)
  if (holders.length === 0) return
  // Files and reads may hide what a follower has. A member proves itself if a bare majority with it works.
  const missing = store.without(...holders)
  const majority = [...missing, ...holders].slice(0, store.majority)
  yield* store.link(majority)
  const isProved = yield* showsWrite(majority)
  yield* store.link(store.members)
  if (isProved) return
  // If the files show no write, a node that has not joined looks like a stall. So the form gives it more time, and then begins.
  if (isBlind) {
    yield* soleHolders(store, inReads, JOINING_MS)
    return
  }
  // The cut may have kept a late node from joining, so that node gets as long as a stalled majority would.
  const { commitMs = Infinity } = yield { do: 'patience' }
  if ((yield* soleHolders(store, inFiles, commitMs < Infinity ? commitMs : JOINING_MS)).length === 0) return
  const seen =
    `${listed(missing)} probably never joined the cluster: without any fault, a write reached only the files of ${listed(holders)}, ` +
    `and ${listed(majority)} could not serve it by themselves`
  throw new EnvironmentError('NOT_JOINED', seen, {
    hint: 'Look for a refused join or a wrong peer address in nodes/*/server.log. A node must repeat its join until a leader accepts it.',
  })
}

/** Returns the members that are seen to have the write, if others still lack it after `ms`. */
function* soleHolders(store: Store, look: (store: Store) => Step<NodeNames>, ms: number): Step<NodeNames> {
  for (const beganNs = yield* steps.now(); ; yield* steps.sleep(POLL_MS)) {
    const holders = yield* look(store)
    if (holders.length === store.members.length) return []
    if ((yield* msSince(beganNs)) >= ms) return holders
  }
}

function* inFiles({ members }: Store): Step<NodeNames> {
  return holdersOf(JOINED, (yield* steps.find([JOINED], members)).found ?? [])
}

function* inReads({ members }: Store): Step<NodeNames> {
  const holders: string[] = []
  for (const node of members) {
    const { type, value } = yield* steps.finish(yield* steps.begin(node, read(KEY), READING_MS, ANY_CLIENT))
    if (type === 'ok' && steps.plainValue(value) === JOINED) holders.push(node)
  }
  return holders
}

/** With a wrong read request, every write would seem lost, or every wait would be in vain. */
function* readBack(store: Store, writer: string): Step<void> {
  let refusal: string | undefined
  for (const beganNs = yield* steps.now(); (yield* msSince(beganNs)) < JOINING_MS; yield* steps.sleep(POLL_MS)) {
    refusal = undefined
    for (const node of [writer, ...store.without(writer)]) {
      const { type, value, error } = yield* steps.finish(yield* steps.begin(node, read(KEY), ANSWER_MS, ANY_CLIENT))
      if (type !== 'ok' && node === writer) refusal = error?.message || type
      // Only the writer must have the value by now, since the others may lag.
      const mayLag = refusal !== undefined || store.abilities?.hasWeakReads
      if (type === 'ok' && (mayLag || steps.plainValue(value) === JOINED)) return
    }
    // A new leader may have been elected, which serves no read until a client writes.
    if (refusal !== undefined) yield* steps.firstToServe(store.members, store.filler, STEP_TIMEOUT_MS)
  }
  const within = `for ${JOINING_MS / 1000} s`
  const reads =
    refusal === undefined
      ? `reads succeeded ${within}, but no node returned that value`
      : `no read returned it ${within}, and the last one failed (${writer}: ${refusal})`
  const seen = `before any fault, ${writer} acknowledged a write of ${JOINED} to the key '${KEY}', and ${reads}`
  const hint = "Check your client's read request, and which answers to a write it counts as acknowledged."
  throw new UsageError('CLIENT_DOES_NOT_WORK', seen, { hint })
}

function* showsWrite(nodes: NodeNames): Step<boolean> {
  try {
    const { completion } = yield* steps.firstToServe([yield* visibleCommit(nodes, ELECTION_MS)], read(KEY), ELECTION_MS)
    return steps.plainValue(completion.value) === JOINED
  } catch (error) {
    if (error instanceof NotReached) return false
    throw error
  }
}
