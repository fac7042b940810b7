/** The forms that depend on timing share these steps. */
import type { ClientRequest } from '../../../harness/contracts/client.ts'
import { ANY_CLIENT, NotReached } from '../../../harness/contracts/script.ts'
import type { Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import { holdersOf } from '../../../harness/core/found-value.ts'
import { ELECTION_MS } from '../../../harness/core/results/script-record.ts'
import type { FactName } from './facts.ts'
import { likelyLeader } from './leader.ts'
import { msSince, type NodeNames, read, STEP_TIMEOUT_MS, type Store, write } from './store.ts'

const SAMPLES_MAX = 4
/** Another election is measured only while those so far took less than this. */
const SAMPLING_MS = 1_200
const POLL_MS = 60
/** Timeouts are drawn from a range, and the shortest one is typically this share of a measured election. */
const TIMEOUT_SHARE = 0.75
const TAIL_DEADLINE_MS = { first: 60, last: 2_000 }

/** Ends the form without another try, which would go the same way. */
export function outOfReach(reason: string): NotReached {
  return new NotReached(reason, { triesMax: 1 })
}

export function* succeeds(node: string, request: ClientRequest, deadlineMs: number): Step<boolean> {
  return (yield* steps.finish(yield* steps.begin(node, request, Math.round(deadlineMs), ANY_CLIENT))).type === 'ok'
}

export function* holds(node: string, marker: number): Step<boolean> {
  return holdersOf(marker, (yield* steps.find([marker], [node])).found ?? []).includes(node)
}

/** The read comes first, because each write that times out needs a new client. */
function* serves(store: Store, node: string, deadlineMs: number, readsFirst: boolean): Step<boolean> {
  const { writtenKey, writesFirst } = yield { do: 'patience' }
  if (readsFirst && !writesFirst && !(yield* succeeds(node, read(writtenKey), deadlineMs))) return false
  return yield* succeeds(node, store.filler(), deadlineMs)
}

/** Returns the shortest election timeout in ms. On real servers, later forms take it from this one's notes. */
export function* electionTimeout(store: Store): Step<number> {
  const timeoutMs = store.abilities?.electionMs ?? (yield* measureTimeout(store))
  store.tell.number(ELECTION_MS, timeoutMs)
  return timeoutMs
}

/** Times a few elections. It pauses the leader, because TCP needs long to recover from a cut. */
function* measureTimeout(store: Store): Step<number> {
  const samples: number[] = []
  const { readMs = Infinity, commitMs = Infinity } = yield { do: 'patience' }
  let readsFirst = true
  for (let i = 0; i < SAMPLES_MAX && samples.reduce((sum, ms) => sum + ms, 0) < SAMPLING_MS; i++) {
    const leader = yield* likelyLeader(store)
    const [rest, pausedNs] = [store.without(leader), yield* steps.pause(leader)]
    let [polls, waitedMs] = [0, 0]
    while (
      !(yield* serves(
        store,
        rest[polls++ % rest.length] as string,
        POLL_MS + waitedMs / 6,
        readsFirst && waitedMs < readMs,
      ))
    ) {
      yield* steps.sleep(POLL_MS / 4)
      waitedMs = yield* msSince(pausedNs)
      if (waitedMs > Math.min(STEP_TIMEOUT_MS, readMs + commitMs))
        throw outOfReach(`no node took over from the paused leader ${leader}`)
    }
    // A leader without a no-op may have been waiting for the first write, so the next election is timed with writes alone.
    if (readsFirst && waitedMs >= readMs) readsFirst = false
    // If the others served at once, the paused node did not lead.
    else if (polls > rest.length) samples.push(yield* msSince(pausedNs))
    yield* steps.resume(leader)
    yield* steps.sleep(4 * POLL_MS)
  }
  if (samples.length === 0) throw outOfReach('no election could be timed, since the leader was not found')
  return Math.round(TIMEOUT_SHARE * Math.min(...samples))
}

/**
 * Gives an isolated leader `entries` writes, or as many as it takes. Their values count up from `marker`. The deadline is short, since the
 * leader may soon step down. It grows if writes do not arrive, since each timeout costs a new client that needs time to start.
 */
export function* growTail(store: Store, leader: string, entries: number, marker: number): Step<void> {
  let [sent, stored, deadlineMs] = [0, 0, TAIL_DEADLINE_MS.first]
  const next = () => write(marker + sent, `tail-${marker + sent++}`)
  while (deadlineMs <= TAIL_DEADLINE_MS.last) {
    const outcomes = yield* store.burst(leader, next, deadlineMs)
    if (stored + outcomes.length >= entries || outcomes.every(({ type }) => type === 'fail')) return
    if (yield* holds(leader, marker + sent - 1)) stored += outcomes.length
    else deadlineMs *= 3
  }
}

/** Starts enough clients for a burst, so that none has to start in the middle of a race. */
export function* warmClients(store: Store, node: string): Step<void> {
  const { writtenKey } = yield { do: 'patience' }
  yield* store.burst(node, () => read(writtenKey))
}

/** Waits until these nodes commit, and returns true if they have the value under each key. */
export function* keeps(
  store: Store,
  fact: FactName,
  among: NodeNames,
  keys: readonly string[],
  value: number,
): Step<boolean> {
  yield* store.commit(among)
  for (const key of keys) if ((yield* store.get(fact, among, key)) !== value) return false
  return true
}
