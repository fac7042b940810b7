/** These scripts let a write reach only a minority, and then decide its fate by who may take part in the next election. */
import { ANY_CLIENT, NotReached } from '../../../harness/contracts/script.ts'
import type { Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import { holdersOf } from '../../../harness/core/found-value.ts'
import { listed } from '../../../harness/core/listed.ts'
import { type BareMajority, cutAndSend, lead, likelyLeader, noLeader, opening } from './leader.ts'
import { DECOY, NEW, OLD, search } from './markers.ts'
import { type NodeNames, read, STEP_TIMEOUT_MS, type Store, write } from './store.ts'

/** Most isolated leaders fail a write within this time. That error is awaited, since a client may wrongly report it as a definite failure. */
const GIVE_UP_MS = 3_000
const PROBE_MS = 500
const TAIL_BURSTS = 15

type Stranding = {
  /** The number of nodes that the write reaches. */
  readonly holders?: number
  /** If set, the script continues while the write to the isolated leader is still pending, with a long timeout. */
  readonly isAwaited?: boolean
  /** If set, the isolated leader gets many more writes after the one under test, and cannot commit them either. */
  readonly hasTail?: boolean
  /** If set, a later read will prove that the leader stored the write, so the write need not be found in the leader's files. */
  readonly isReadLater?: boolean
}

/** Writes to a leader cut off in a minority, with all other nodes isolated. Returns the minority, or undefined on a violation. */
function* strand(store: Store, { leader, followers }: BareMajority, how: Stranding): Step<NodeNames | undefined> {
  const minority = [leader, ...followers].slice(0, how.holders ?? 1)
  const follower = followers.at(-1) as string
  const [written = 0, decoy = 0] = yield* cutAndSend(
    store,
    [minority],
    [
      { node: leader, request: write(NEW), deadlineMs: how.isAwaited ? STEP_TIMEOUT_MS : GIVE_UP_MS },
      // This write detects a leaderless store, which promises no rollback: only there would an isolated follower store it.
      { node: follower, request: write(DECOY, 'decoy'), deadlineMs: PROBE_MS },
    ],
  )
  yield* steps.sleep(50)
  const asked = yield* steps.begin(leader, read(), PROBE_MS, ANY_CLIENT)
  if (how.hasTail) yield* appendTail(store, leader)
  yield* steps.sleep(PROBE_MS)
  const [answer, decoyAnswer] = [yield* steps.finish(asked), yield* steps.finish(decoy)]
  const completion = yield* (how.isAwaited ? steps.peek : steps.finish)(written)
  store.mark(minority, undefined)
  const { found, blind } = yield* search(store, leader, followers)
  const holders = holdersOf(NEW, found)
  const isDecoyTaken = blind === undefined ? holdersOf(DECOY, found).includes(follower) : decoyAnswer.type === 'ok'
  if (isDecoyTaken) {
    const evidence = `${follower} took a write while it was isolated`
    throw holders.includes(leader) || completion?.type === 'ok' ? noLeader(evidence, false) : new NotReached(evidence)
  }
  const isViolated = completion?.type === 'ok' || (answer.type === 'ok' && steps.plainValue(answer.value) === NEW)
  if (!isViolated && blind !== undefined && !how.isReadLater)
    throw new NotReached(`nothing shows that the leader took the write, because ${blind}`, { triesMax: 1 })
  const isPlaced = blind === undefined && String(holders.toSorted()) === String(minority.toSorted())
  if (!isViolated && !isPlaced && !(how.isReadLater && holders.length === 0))
    throw new NotReached(`the write is in the files of ${listed(holders) || 'no node'}, instead of ${listed(minority)}`)
  if (minority[1] !== undefined) store.tell.role('F', minority[1])
  store.note('write', written, completion !== undefined)
  store.note('write-is-invisible', asked)
  store.leader = undefined
  yield* store.say(
    `${leader} is cut off from the majority, and gets a write that it can pass to ${minority[1] === undefined ? 'nobody' : `${minority[1]} alone`}. ` +
      'It neither acknowledges the write nor shows it to a reader.',
    [...(isPlaced ? (['only-minority-holds'] as const) : []), 'write-not-acknowledged', 'write-is-invisible'],
    isPlaced ? { found } : {},
  )
  return isViolated ? undefined : minority
}

/** Sends bursts of writes to an isolated leader until a whole burst times out. More would only load the host with a new client each. */
function* appendTail(store: Store, leader: string): Step<void> {
  for (let i = 0; i < TAIL_BURSTS; i++)
    if ((yield* store.burst(leader, store.filler, 20)).every(({ error }) => error?.code === 'deadline')) return
}

/** Kills all nodes and restarts only these, so that no client, queue or socket can resend the write. Only the logs still have it. */
function* restartOnly(store: Store, nodes: NodeNames): Step<void> {
  yield* store.stop('kill', store.members)
  yield* store.say('The client has given up, and all nodes are killed. So nothing can send the write again.')
  yield* store.link(store.members)
  yield* store.wake('start', nodes)
  yield* store.commit(nodes)
}

export function* rolledBack(store: Store, holders: number): Step<void> {
  const minority = yield* strand(store, yield* opening(store), { holders })
  if (minority === undefined) return
  const rest = store.without(...minority)
  yield* restartOnly(store, rest)
  const seen = yield* store.get('earlier-value-survives', rest)
  const sentence = `${listed(rest)} restart, elect a leader and commit. A read shows the first value.`
  yield* store.say(sentence, ['earlier-value-survives'])
  if (seen !== OLD) return
  yield* store.wake('start', minority)
  // A follower forwards reads to the leader, so a node shows its own state only while it leads.
  for (const node of minority) {
    const { followers } = yield* lead(store, node, rest)
    if ((yield* store.get('write-stays-rolled-back', [node, ...followers])) !== OLD) {
      store.mark(rest, undefined)
      break
    }
    store.mark([node], 'dropped')
  }
  const who = minority.length === 1 ? `${minority[0]} restarts, and is` : `${listed(minority)} restart, and each is`
  yield* store.say(`${who} made the leader. Even then, no read shows the write.`, ['write-stays-rolled-back'])
}

export function* committedLater(store: Store, holders: number): Step<void> {
  const minority = yield* strand(store, yield* opening(store), { holders, isReadLater: true })
  if (minority === undefined) return
  const [heir, rest] = [minority.at(-1) as string, store.without(...minority)]
  const voters = [heir, ...rest].slice(0, store.majority)
  yield* restartOnly(store, voters)
  if ((yield* store.get('write-committed-later', voters)) !== NEW)
    throw new NotReached('the next leader did not commit the write, which no client was promised', { triesMax: 2 })
  store.mark(voters, 'holds')
  const sentence = `${listed(voters)} restart. Among them only ${heir} has the write, so Raft elects it. It commits the write.`
  yield* store.say(sentence, ['write-committed-later'])
  yield* store.say('The client must not have reported the write as failed.', ['failure-is-final'])
  yield* store.stop('kill', [heir])
  yield* store.wake('start', store.without(...minority, ...voters))
  yield* store.commit(rest)
  yield* store.get('write-stays-committed', rest)
  store.mark(store.without(...minority, ...voters), undefined)
  yield* store.say(`${heir} is killed. The leader among ${listed(rest)} still has the write.`, [
    'write-stays-committed',
  ])
}

/** An isolated leader rejoins while its client still waits for a write. If it forwards that write, every node must then show it. */
export function* leaderReturns(store: Store, entries: number): Step<void> {
  const roles = yield* opening(store)
  const { leader, followers } = roles
  if ((yield* strand(store, roles, { isAwaited: true })) === undefined) return
  const rest = store.without(leader)
  yield* store.link(rest)
  const filled = yield* store.fill(rest, entries, entries === 0 ? 0 : 2_000)
  const more = filled === 0 ? '' : ` ${filled} more writes`
  yield* store.say(`${listed(rest)} elect a leader that lacks the write, and commit${more}.`)
  const { followers: next } = yield* lead(store, leader, followers)
  store.mark(rest, undefined)
  const isDropped = (yield* store.get('leaders-agree', [leader, ...next])) !== NEW
  if (isDropped) store.mark([leader], 'dropped')
  const fate = isDropped
    ? 'It has dropped the write.'
    : 'It shows the write, which is right only if that was sent again and committed.'
  yield* store.say(`${leader} returns without a restart, catches up, and is made the leader again. ${fate}`)
  store.show('write')
  yield* store.link(rest)
  yield* store.commit(rest)
  yield* store.get('leaders-agree', rest)
  const sentence = `${leader} is cut off again. The next leader agrees with it, and with what the waiting client was told.`
  yield* store.say(sentence, ['answer-is-true', 'leaders-agree'])
}

/** The log is long, so that a store may compact it while its tail is uncommitted. */
export function* rollbackThenRestart(store: Store): Step<void> {
  yield* store.fill(store.members, 300)
  const roles = yield* opening(store, yield* likelyLeader(store))
  const { leader: old, followers, others } = roles
  yield* store.burst(old, read)
  if ((yield* strand(store, roles, { hasTail: true })) === undefined) return
  yield* store.link(store.without(old))
  // Outgrow the old leader's log, because hashicorp/raft cannot repair a compacted follower whose log is longer than the leader's.
  yield* store.fill(store.without(old), 190)
  const holders = [...followers, old]
  yield* store.link(holders)
  store.note('later-write-acknowledged', yield* store.put(yield* store.commit(holders), write(1, 'later')))
  store.mark(store.members, undefined)
  const sentence = `The others elect a leader. ${old} returns, and must drop its uncommitted entries to commit a later write with ${listed(followers)}.`
  yield* store.say(sentence, ['later-write-acknowledged'])
  const next = [old, ...others, ...followers].slice(0, store.majority)
  yield* store.link(next)
  yield* store.stop('kill', holders)
  const returning = next.filter((node) => holders.includes(node))
  yield* store.wake('start', returning)
  yield* store.commit(next)
  yield* store.get('later-write-survives', next, 'later')
  yield* store.say(
    `${listed(holders)} are killed, and ${old} restarts. The leader among ${listed(next)} has the later write.`,
    ['later-write-survives'],
  )
}
