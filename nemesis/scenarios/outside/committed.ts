/** These scripts let a bare majority commit a write, and then ask a later leader for it. */
import type { ClientRequest } from '../../../harness/contracts/client.ts'
import { ANY_CLIENT, NotReached } from '../../../harness/contracts/script.ts'
import type { Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import { listed } from '../../../harness/core/listed.ts'
import type { FactName } from './facts.ts'
import { type BareMajority, lead, likelyLeader, opening } from './leader.ts'
import { NEW, search } from './markers.ts'
import { type NodeNames, read, STEP_TIMEOUT_MS, type Store, write } from './store.ts'

/** This delay stretches the time from an election to the new leader's first commit. Elections of 150 ms still tolerate it. */
const DELAY_MS = 30
const READ_EVERY_MS = 15
const OPEN_READS_MAX = 3
const PAUSES = 5
/** The time budget for pausing the leader repeatedly. A store that reconnects slowly gets fewer pauses, but at least two. */
const PAUSING_MS = 20_000

export function* firstRead(store: Store): Step<void> {
  const guess = yield* likelyLeader(store)
  yield* store.delay(store.without(guess), DELAY_MS)
  const roles = yield* opening(store, guess)
  const { leader } = roles
  const rest = store.without(leader)
  store.note('write', yield* store.put(leader, write(NEW)))
  yield* store.link()
  yield* store.stop('kill', [leader])
  yield* sayCommitted(store, roles, `${leader} acknowledges the write, and is cut off and killed at once.`)
  yield* store.link(store.members)
  yield* askNextLeader(store, rest, 'write-survives-leader')
}

export function* holdersCrash(store: Store, how: 'kill' | 'powerOff'): Step<void> {
  const roles = yield* opening(store)
  const { leader, followers, others } = roles
  const next = [...others, ...followers].slice(0, store.majority)
  const returning = next.filter((node) => followers.includes(node))
  yield* store.delay(others, DELAY_MS)
  store.note('write', yield* store.put(leader, write(NEW)))
  yield* store.link(next)
  yield* store.stop(how, [leader, ...followers])
  const fate = how === 'kill' ? 'are killed' : 'lose power'
  yield* sayCommitted(store, roles, `${leader} acknowledges the write. Then ${listed([leader, ...followers])} ${fate}.`)
  yield* store.wake('start', returning)
  yield* store.say(`Only ${listed(returning)} may restart, and can now reach ${listed(others)}.`)
  yield* askNextLeader(store, next, how === 'kill' ? 'write-survives-restart' : 'write-survives-power-loss')
}

/** Tests that terms survive a restart. If not, a write commits in a low term, and a stale log can win the next election (Raft, 5.4.1). */
export function* forgottenTerm(store: Store): Step<void> {
  let roles = yield* opening(store)
  for (let elections = 0; elections < 3; elections++)
    roles = yield* lead(store, roles.followers[0] as string, [roles.leader, ...roles.followers])
  const { leader, followers, others } = roles
  const late = [leader, ...followers].slice(0, store.members.length - store.majority)
  const early = [...new Set([...others, ...store.without(...late)])]
  yield* store.stop('kill', store.members)
  yield* store.link(store.members)
  yield* store.say('Three elections raise the term. Then all nodes are killed.')
  yield* store.wake('start', early)
  store.note('write', yield* store.put(yield* store.commit(early), write(NEW)))
  store.mark(early, 'holds')
  yield* store.say(`Only ${listed(early)} restart, and commit the write.`, ['write-acknowledged'])
  yield* store.stop('kill', early)
  const next = [...late, ...early].slice(0, store.majority)
  yield* store.wake('start', next)
  yield* store.commit(next)
  store.mark(next, (yield* store.get('write-survives-older-log', next)) === NEW ? 'holds' : undefined)
  const sentence = `They are killed again, and ${listed(next)} restart. Their leader has the write, although ${leader} missed it.`
  yield* store.say(sentence, ['write-survives-older-log'])
}

/** Tests for stale reads: a paused leader is replaced, then resumes to find client reads and its followers' old replies waiting. */
export function* deposedLeaderReads(store: Store): Step<void> {
  let roles = yield* opening(store)
  const endNs = (yield* steps.now()) + PAUSING_MS * 1e6
  let electionMs = Number.POSITIVE_INFINITY
  for (let round = 0; round < PAUSES; round++) {
    // The packet delay must stay well below the leader's lease, which is a fraction of the election timeout.
    const delayMs = round === 0 ? DELAY_MS : Math.min(150, Math.round(electionMs / 10))
    if (round > 0) roles = yield* lead(store, roles.followers[0] as string, roles.others)
    const { leader } = roles
    const rest = store.without(leader)
    yield* store.burst(leader, read)
    yield* store.delay([leader], delayMs)
    // Send the leader both reads and writes before pausing it: each draws replies from the followers, often on different connections.
    const before = yield* beginAll(leader, [store.filler(), read(), store.filler()], Math.ceil(delayMs / 10))
    yield* store.stop('pause', [leader])
    const pausedNs = yield* steps.now()
    yield* steps.sleep(delayMs + 20)
    yield* store.link(rest)
    store.note('write', yield* store.put(yield* store.commit(rest), write(NEW + round)), false)
    electionMs = Math.min(electionMs, ((yield* steps.now()) - pausedNs) / 1e6)
    const reads = yield* beginAll(leader, Array(7).fill(read()), 3)
    yield* store.wake('resume', [leader])
    let isStale = false
    for (const operation of reads) if ((yield* seenBy(operation, NEW + round)) !== NEW + round) isStale = true
    for (const operation of before) yield* steps.finish(operation)
    yield* store.delay([], 0)
    if (!isStale && round < PAUSES - 1 && (round === 0 || (yield* steps.now()) < endNs)) continue
    store.show('write')
    const earlier = round === 0 ? '' : `This is a race, and this is its round ${round + 1}; the earlier rounds held. `
    store.mark(rest, rest.length === store.majority ? 'holds' : undefined)
    yield* store.say(
      `${earlier}The leader ${leader} is paused and cut off, and ${listed(rest)} commit a write.`,
      ['write-acknowledged'],
      { states: { [leader]: 'paused' } },
    )
    if (store.abilities?.hasWeakReads) return yield* askNextLeader(store, rest, 'write-survives-leader')
    for (const operation of reads) store.note('deposed-leader-is-silent', operation)
    const sentence = `${leader} resumes with reads waiting, and answers none of them with the old value.`
    return yield* store.say(sentence, ['deposed-leader-is-silent'])
  }
}

function* seenBy(operation: number, otherwise: number): Step<unknown> {
  const { type, value } = yield* steps.finish(operation)
  return type === 'ok' ? steps.plainValue(value) : otherwise
}

function* beginAll(node: string, requests: readonly ClientRequest[], pauseMs: number): Step<readonly number[]> {
  const operations: number[] = []
  for (const request of requests) {
    operations.push(yield* steps.begin(node, request, 1_000, ANY_CLIENT))
    yield* steps.sleep(pauseMs)
  }
  return operations
}

function* sayCommitted(store: Store, { leader, followers }: BareMajority, sentence: string): Step<void> {
  store.mark([leader, ...followers], undefined)
  const { found, blind } = yield* search(store, leader, followers)
  yield* store.say(sentence, ['write-acknowledged'], blind === undefined ? { found } : {})
}

/** Reads right after the election, and again after the new leader's first commit. That distinguishes a missing read barrier from a lost write. */
function* askNextLeader(store: Store, among: NodeNames, fact: FactName): Step<void> {
  const first = yield* earliestRead(store, among)
  // The delay is no longer needed after the first read, and it can stall a store that sends one message at a time.
  yield* store.delay([], 0)
  yield* store.commit(among)
  const hasSurvived = (yield* store.get(fact, among)) === NEW
  store.mark(among, hasSurvived && among.length === store.majority ? 'holds' : undefined)
  yield* store.say(`${listed(among)} elect a leader, and it has the write.`, [fact])
  if (!hasSurvived || store.abilities?.hasWeakReads) return
  store.note('first-read-has-write', first)
  yield* store.say('Even the first read that the new leader answered must show the write.', ['first-read-has-write'])
}

/** Keeps sending concurrent reads to all these nodes, and returns the first read that succeeds. */
function* earliestRead(store: Store, among: NodeNames): Step<number> {
  const open = new Map<number, string>()
  const beganNs = yield* steps.now()
  const { readMs = Infinity, commitMs = Infinity } = yield { do: 'patience' }
  const limitMs = Math.min(STEP_TIMEOUT_MS, readMs + commitMs)
  let writeAtMs = readMs
  for (let waitedMs = 0; waitedMs < limitMs; waitedMs = ((yield* steps.now()) - beganNs) / 1e6) {
    // A leader without a no-op serves no read until a client writes. Reads still come first, since a write would hide a stale one.
    if (waitedMs > writeAtMs) {
      for (const node of among) yield* steps.begin(node, store.filler(), readMs, ANY_CLIENT)
      writeAtMs += readMs
    }
    for (const node of among)
      if ([...open.values()].filter((each) => each === node).length < OPEN_READS_MAX)
        open.set(yield* steps.begin(node, read(), 700 + Math.round(waitedMs / 4), ANY_CLIENT), node)
    yield* steps.sleep(READ_EVERY_MS)
    for (const operation of open.keys()) {
      const completion = yield* steps.peek(operation)
      if (completion?.type === 'ok') return operation
      if (completion !== undefined) open.delete(operation)
    }
  }
  throw new NotReached(`${listed(among)} answered no read within ${Math.round(limitMs / 1000)} s`, { triesMax: 2 })
}
