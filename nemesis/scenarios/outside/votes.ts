/**
 * These scripts try to elect two leaders in one term (Raft paper, 5.2). A paused voter's kernel accepts a request for a vote, and the voter
 * answers it later, behind a one-way cut. So the candidate wins, but its entries never arrive. A paused rival stays in the old term, and
 * campaigns when it resumes. Clients cannot see the votes themselves, so these forms can only fail, and never hold.
 */
import type { Step } from '../../../harness/contracts/steps.ts'
import * as steps from '../../../harness/contracts/steps.ts'
import type { TermSpan } from '../../../harness/core/raft/terms.ts'
import type { FactName } from './facts.ts'
import { likelyLeader } from './leader.ts'
import { NEW, OLD, TAIL } from './markers.ts'
import { electionTimeout, growTail, holds, keeps, outOfReach, warmClients } from './races.ts'
import { msSince, type Store, write } from './store.ts'

/** A form repeats its round for this long. So a store with short elections, whose races are harder to win, gets more rounds. */
const RACING_MS = 15_000
/** `min` and `minByChance` count the rounds that went as planned. A form gives up after `hopeless` rounds without one, or `tried` in all. */
const ROUNDS = { min: 2, minByChance: 7, max: 8, hopeless: 4, tried: 12 }
const TAIL_ENTRIES = 10
/** A node that resumes needs about this long to send or answer a request. The wait is short, since the sender may give up. */
const REACTION_MS = 30
/** A restart is assumed to take this long, until one has been timed. */
const START_MS = 600

/**
 * The rounds take turns in holding a vote back for this many election timeouts. It must outlast the candidate's timer, but not the
 * deadline of its request, and clients can see neither.
 */
const LATENESS = [1.5, 2.5, 1.1]

export type Race = 'double' | 'pre-vote' | 'late'

type Round = {
  readonly race: Race
  readonly timeoutMs: number
  /** If the voter would begin a new term before its restart is confirmed, the rival restarts too, and has an even chance to be first. */
  readonly restartsRival: boolean
  /** A timer that counts ticks stands still during a pause, so the candidate must run for a whole timeout. */
  readonly countsTicks: boolean
  /** If set, the voter hears from the winner and does not restart. That shows a vote that is cleared within its term. */
  readonly isHeard: boolean
  /** How long a late vote is held back. */
  readonly lateMs: number
  readonly voter: string
  readonly candidate: string
  readonly rival: string
}

type Played = Round & { readonly isAsPlanned: boolean }

export function* raceVotes(store: Store, race: Race): Step<void> {
  const timeoutMs = yield* electionTimeout(store)
  yield* store.put(yield* store.commit(store.members), write(OLD))
  const beganNs = yield* steps.now()
  const played: Played[] = []
  const timed = { startMs: START_MS }
  while (needsRound(store, played) || (played.length < ROUNDS.max && (yield* msSince(beganNs)) < RACING_MS)) {
    if (played.length > 0) yield* settle(store, timeoutMs)
    const leader = yield* likelyLeader(store)
    const [candidate = '', follower = ''] = store.without(leader)
    const [voter, rival] = race === 'pre-vote' ? [follower, leader] : [leader, follower]
    const lateMs = Math.round(timeoutMs * (LATENESS[played.length % LATENESS.length] as number))
    const restartsRival = race === 'double' && timeoutMs < timed.startMs
    const round = { race, timeoutMs, lateMs, restartsRival, ...variantOf(race, played), voter, candidate, rival }
    const marker = TAIL + TAIL_ENTRIES * played.length
    const known = (yield* reportedTerms(store))?.length ?? 0
    yield* electCandidate(store, round)
    yield* growTail(store, candidate, TAIL_ENTRIES, marker)
    // Only a leader stores writes. If the files hide even a committed value, the round assumes that the candidate won.
    const hasWon = (yield* holds(candidate, marker)) || !(yield* holds(candidate, OLD))
    if (!hasWon) yield* store.wake('resume', [voter, rival])
    else if (!(yield* survivesRival(store, round, `vote-${played.length + 1}`, timed))) return
    const terms = yield* reportedTerms(store)
    // A correct candidate does not win by a late vote.
    played.push({ ...round, isAsPlanned: terms ? fitsPlan(round, terms, known) : hasWon || race === 'late' })
  }
  const missed = played.filter(({ isAsPlanned }) => !isAsPlanned).length
  const misses =
    missed === 0 ? '' : `${missed} of them ${missed === 1 ? 'was' : 'were'} not seen to go as planned, and `
  throw outOfReach(`${played.length} rounds lost no write, but ${misses}clients cannot see how the votes fell`)
}

function needsRound(store: Store, played: readonly Played[]): boolean {
  const isByChance = played.at(-1)?.restartsRival && !store.abilities?.reportsStatus
  const wanted = isByChance ? ROUNDS.minByChance : ROUNDS.min
  const planned = played.filter(({ isAsPlanned }) => isAsPlanned)
  const lacksVariant = played.some((round) => planned.every(({ isHeard }) => isHeard !== round.isHeard))
  return (
    (planned.length < wanted || lacksVariant) && played.length < (planned.length > 0 ? ROUNDS.tried : ROUNDS.hopeless)
  )
}

function variantOf(race: Race, played: readonly Played[]): Pick<Round, 'isHeard' | 'countsTicks'> {
  const planned = played.filter(({ isAsPlanned }) => isAsPlanned)
  const isHeard = race === 'double' && played.length % 2 === 0
  if (race === 'late') return { isHeard, countsTicks: played.length % 2 === 1 }
  // One success without waiting shows that the store's timer follows the clock.
  return { isHeard, countsTicks: planned.every(({ countsTicks }) => countsTicks) && played.length % 3 > 0 }
}

function* reportedTerms({ abilities }: Store): Step<readonly TermSpan[] | undefined> {
  return abilities?.reportsStatus && (yield { do: 'status' }).terms
}

/**
 * A late vote needs a candidate that ran twice. A second vote needs a rival that ran in a term which the candidate won. The first
 * `known` spans are those of earlier rounds.
 */
function fitsPlan({ race, candidate, rival }: Round, spans: readonly TermSpan[], known: number): boolean {
  const recent = spans.slice(known)
  // A node may call itself a candidate during a pre-vote. It has run only if it began the term.
  const isRun = (span: TermSpan) =>
    span.role !== 'follower' && span === spans.find(({ node, term }) => node === span.node && term === span.term)
  const runsOf = (node: string) => recent.filter((span) => span.node === node && isRun(span))
  if (race === 'late') return runsOf(candidate).length > 1
  const wins = recent.filter(({ node, role }) => node === candidate && role === 'leader')
  return wins.some(({ term }) => runsOf(rival).some((run) => run.term === term))
}

/** Lets all logs and terms become equal. */
function* settle(store: Store, timeoutMs: number): Step<void> {
  yield* store.link(store.members)
  yield* store.commit(store.members)
  yield* steps.sleep(Math.max(timeoutMs, START_MS))
}

/** In the end, the candidate is isolated, and the voter and the rival may be paused. */
function* electCandidate(store: Store, round: Round): Step<void> {
  const { race, timeoutMs, isHeard, voter, candidate, rival } = round
  yield* warmClients(store, candidate)
  yield* steps.sleep(Math.round(timeoutMs / 4))
  yield* race === 'pre-vote' ? campaignAfterPreVotes(store, round) : campaign(store, round)
  if (isHeard) return yield* hearOnce(store, round)
  yield* steps.cut({ [voter]: [candidate], [candidate]: [rival], [rival]: [candidate] })
  if (race === 'late') yield* steps.sleep(round.lateMs)
  yield* runBriefly(store, voter)
  yield* store.link([rival, voter])
}

/**
 * The voter and the candidate run in turns, so the voter gets the winner's first heartbeat, but no entry that follows its reply. The
 * rival then campaigns at once, before the voter's own timer ends.
 */
function* hearOnce(store: Store, { timeoutMs, voter, candidate, rival }: Round): Step<void> {
  yield* store.stop('pause', [candidate])
  yield* runBriefly(store, voter)
  yield* runBriefly(store, candidate, Math.round(timeoutMs / 2))
  yield* store.wake('resume', [voter])
  yield* steps.sleep(REACTION_MS)
  yield* store.wake('resume', [rival])
  yield* store.link([rival, voter])
  yield* store.wake('resume', [candidate])
}

/** The voter leads. It is paused first, since a heartbeat that waited at a paused follower would reset its timer. */
function* campaign(store: Store, round: Round): Step<void> {
  const { timeoutMs, countsTicks, voter, candidate, rival } = round
  yield* store.stop('pause', [voter])
  yield* steps.sleep(REACTION_MS / 3)
  yield* store.stop('pause', [candidate, rival])
  yield* store.link([candidate, voter], [rival, voter])
  if (!countsTicks) yield* expireTimers(round)
  yield* store.wake('resume', [candidate])
  yield* steps.sleep(countsTicks ? 2 * timeoutMs : REACTION_MS)
}

/** The rival leads, and a restart deposes it without a new term. The voter misses an entry, so that it cannot win a pre-vote itself. */
function* campaignAfterPreVotes(store: Store, round: Round): Step<void> {
  const { voter, candidate, rival } = round
  yield* store.link([candidate, rival])
  yield* store.commit([rival, candidate])
  yield* store.link()
  yield* store.stop('kill', [rival])
  yield* store.wake('start', [rival])
  yield* store.stop('pause', [voter])
  yield* store.link([candidate, voter], [rival, voter])
  yield* expireTimers(round)
  // The voter grants both pre-votes, and its replies wait.
  yield* store.stop('pause', [candidate, rival])
  yield* runBriefly(store, voter)
  yield* store.wake('resume', [candidate])
  yield* steps.sleep(REACTION_MS)
}

function expireTimers({ timeoutMs }: Round): Step<void> {
  return steps.sleep(Math.round(2.5 * timeoutMs))
}

function* runBriefly(store: Store, node: string, ms: number = 2 * REACTION_MS): Step<void> {
  yield* store.wake('resume', [node])
  yield* steps.sleep(ms)
  yield* store.stop('pause', [node])
}

/** Commits a write without the candidate. If that happens in the candidate's own term, its longer log then replaces the write. */
function* survivesRival(store: Store, round: Round, key: string, timed: { startMs: number }): Step<boolean> {
  const { race, timeoutMs, isHeard, voter, candidate, rival } = round
  const restarts = race !== 'late' && !isHeard
  if (restarts) {
    const nodes = round.restartsRival ? [voter, rival] : [voter]
    yield* store.stop('kill', nodes)
    const killedNs = yield* steps.now()
    yield* store.wake('start', nodes)
    timed.startMs = yield* msSince(killedNs)
  }
  // A node that has just started may refuse all votes for one timeout.
  if (race === 'pre-vote') yield* steps.sleep(2 * timeoutMs)
  yield* store.wake('resume', [rival])
  yield* store.wake('resume', [voter])
  const written = yield* store.put(yield* store.commit([rival, voter]), write(NEW, key))
  const writtenNs = yield* steps.now()
  const [fact, vote]: readonly [FactName, string] = restarts
    ? ['write-survives-voter-restart', 'and then restarts']
    : isHeard
      ? ['write-survives-second-candidate', 'and may hear from it']
      : ['write-survives-late-vote', 'but can answer only after another election timeout']
  yield* store.link([candidate, voter])
  if (yield* keeps(store, fact, [candidate, voter], [key], NEW)) return true
  store.note('write', written)
  yield* store.say(
    `${voter} is asked to vote for ${candidate}, ${vote}. ${rival} and ${voter} elect a leader, and commit the write.`,
    ['write-acknowledged'],
    { links: [[rival, voter]], operations: ['write'] },
    writtenNs,
  )
  yield* store.say(`${candidate} meets ${voter} again. Their leader has the write.`, [fact])
  return false
}
