/** Finds a store's leader. The reported or inferred leader is only a guess, so partitions then confirm it or force its election. */
import { ANY_CLIENT, NotReached, type ScriptCall } from '../../../harness/contracts/script.ts'
import type { Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import { listed } from '../../../harness/core/listed.ts'
import { DECOY, OLD } from './markers.ts'
import { type NodeNames, STEP_TIMEOUT_MS, type Store, write } from './store.ts'

const GUESSES = 15
const GUESS_PAUSE_MS = 200
const ELECTIONS_MAX = 3

/** The leader reaches only `followers`, with which it has a bare majority. The `others` are isolated. */
export type BareMajority = { readonly leader: string; readonly followers: NodeNames; readonly others: NodeNames }

export function noLeader(evidence: string, isHopeless = true): NotReached {
  return new NotReached(
    `the store seems to have no single leader, because ${evidence}. If it has one, give its definition \`leaderSeenBy\`. ` +
      'Otherwise test it with `ordeal run`',
    { triesMax: 1, ...(isHopeless && { isHopeless }) },
  )
}

/** The first steps of a black-box scenario: confirm the leader, and commit the baseline value `OLD`. */
export function* opening(store: Store, guess?: string, timeoutMs: number = STEP_TIMEOUT_MS): Step<BareMajority> {
  const roles = yield* lead(store, guess ?? (yield* likelyLeader(store)), [], timeoutMs)
  const { leader, followers, others } = roles
  store.tell.role('L', leader)
  store.note('leader-confirmed', yield* store.put(leader, write(OLD)))
  store.mark(store.members, 'lacks')
  const sentence = `${leader} leads, and commits a first value with ${listed(followers)}. A cut isolates ${listed(others)}.`
  yield* store.say(sentence, ['leader-confirmed'])
  return roles
}

/** Forces the election of `leader` by partitions. Listing the current leader in `first` keeps it in the majority, saving an election. */
export function* lead(
  store: Store,
  leader: string,
  first: NodeNames = [],
  timeoutMs: number = STEP_TIMEOUT_MS,
): Step<BareMajority> {
  const members = [...new Set([...first, ...store.members])]
  for (let elections = 0; elections < ELECTIONS_MAX; elections++) {
    const { followers, links } = yield* steps.elect(leader, members, timeoutMs)
    // A follower may catch up and take over. Retry if the store names one as leader, but not on a mere guess from network traffic.
    const { leader: named = leader, isInferred } = yield* steps.knownLeader()
    if (named !== leader && isInferred !== true && followers.includes(named)) continue
    store.links = links.filter((group) => group.length > 1)
    store.leader = leader
    return { leader, followers, others: store.without(leader, ...followers) }
  }
  throw new NotReached(`${leader} did not stay the leader, although it had the longest log`)
}

export function* likelyLeader(store: Store): Step<string> {
  yield* store.commit(store.members)
  for (let guesses = 0; guesses < GUESSES; guesses++) {
    // Write through every node, because the leader is inferred from traffic, and a node that got all writes would look like it.
    yield* writeToEach(store)
    const { leader, isInferred } = yield* steps.knownLeader()
    if (leader !== undefined && store.members.includes(leader)) return leader
    if (leader !== undefined && isInferred !== true)
      throw new NotReached(
        `the leader ${leader} is not among the nodes at which clients are opened, and a form steers only those. Test this store with \`ordeal run\``,
        { triesMax: 1, isHopeless: true },
      )
    yield* steps.sleep(GUESS_PAUSE_MS)
  }
  return yield* onlyWriter(store)
}

/** Finds the leader as the only node that stores a write while all are isolated. This may cause an election, so it is the last resort. */
function* onlyWriter(store: Store): Step<string> {
  const served = yield* writeToEach(store)
  if (served.length === 1) return served[0] as string
  // The value of an earlier probe may have been replicated since, so each probe needs new ones.
  const values = store.members.map(() => DECOY + ++store.probes)
  const calls = store.members.map((node, i) => ({
    node,
    request: write(values[i] as number, `probe-${i}`),
    deadlineMs: 1_000,
  }))
  for (const operation of yield* cutAndSend(store, [], calls)) yield* steps.finish(operation)
  const { found, seen } = yield* steps.find(values)
  if (found === undefined) throw noLeader(`neither its traffic nor its answers single out a node, and ${seen}`)
  const [writer, ...more] = store.members.filter((member) => found.some(({ node }) => node === member))
  if (writer === undefined) throw noLeader('neither its traffic, its answers nor its files single out a node')
  if (more.length > 0) throw noLeader(`each of ${listed([writer, ...more])} stored a write while it was isolated`)
  yield* store.link(store.members)
  return writer
}

/** Sends a write to every node, and returns the nodes that acknowledged theirs. */
function* writeToEach(store: Store): Step<NodeNames> {
  const served: string[] = []
  for (const node of store.members) {
    const { type } = yield* steps.finish(yield* steps.begin(node, store.filler(), 2_000, ANY_CLIENT))
    if (type === 'ok') served.push(node)
  }
  return served
}

/** Partitions the network and sends the client requests at the same moment, because a leader without a majority soon steps down. */
export function* cutAndSend(
  store: Store,
  groups: readonly NodeNames[],
  calls: readonly ScriptCall[],
): Step<readonly number[]> {
  const operations = yield* steps.cutAndBegin(
    // Also cut off the nodes that clients never call, since they may be voters and give the leader a majority.
    steps.onlyLinks([...store.members, ...store.bystanders], [...groups, store.bystanders]),
    calls.map((call) => ({ ...call, client: ANY_CLIENT })),
  )
  store.links = groups
  return operations
}
