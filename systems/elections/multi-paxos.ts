/**
 * Implements Multi-Paxos with a distinguished proposer, which runs phase 1 once for all open log positions and then
 * only phase 2. Its accept messages are also its heartbeats. As in the paper, it leads until it sees a higher ballot.
 * A random timeout picks the proposer.
 */
import {
  type Algorithm,
  answerCommit,
  type ElectionTurn,
  HEARTBEAT_US,
  isMajority,
  rankOf,
  restartTimeout,
  sender,
  setTimer,
} from './algorithm.ts'
import { appended, EMPTY_LOG, longer, type ValueLog, valuesBefore } from './value-log.ts'

/** A proposal whose value is null is a no-op. */
type Proposal = { readonly position: number; readonly ballot: number; readonly value: number | null }

/** The state of an acceptor. `accepted` holds at most one proposal for each log position after the `chosen` prefix. */
type Acceptor = { readonly promised: number; readonly chosen: ValueLog; readonly accepted: readonly Proposal[] }

type Accept = { readonly type: 'accept'; readonly chosen: ValueLog; readonly proposals: readonly Proposal[] }
type Message = { readonly ballot: number } & (
  | { readonly type: 'prepare' }
  | { readonly type: 'promise'; readonly acceptor: Acceptor }
  | Accept
  | { readonly type: 'accepted'; readonly upTo: number }
  | { readonly type: 'rejected' }
)

type Candidate = { readonly type: 'candidate'; readonly promises: { readonly [node: string]: Acceptor } }
type Leader = {
  readonly type: 'leader'
  readonly chosen: ValueLog
  /** The proposals that are not chosen yet. They follow the `chosen` prefix without a gap. */
  readonly open: readonly (Proposal & { readonly request?: number })[]
  readonly acceptedUpTo: { readonly [node: string]: number }
}

/** A proposer stores no ballot. Its ballot is the one that the acceptor on the same node has promised. */
type State = { readonly durable: Acceptor; readonly proposer?: Candidate | Leader }

const RULES = {
  keepsPromise: true,
  adopted: (reported: readonly Proposal[]) => reported,
  recovered: (saved: Acceptor) => saved,
}
type Rules = typeof RULES

const send = sender<Message>()

export const multiPaxos: Algorithm<State, Message, Rules> = {
  name: 'multi-paxos',
  summary: 'Multi-Paxos, simulated: the proposer whose ballot a majority has promised leads',
  source: 'Lamport 2001, "Paxos Made Simple"',
  facts: { token: 'ballot', hasUniqueTokens: true, guardsCommits: true },
  reasons: {
    tokens: 'section 2.5, proposers take their numbers from disjoint sets',
    commits: 'section 2.2, only a single value is chosen',
    overlap: 'section 3, several servers may think that they are leaders',
  },
  electionMessages: ['prepare', 'promise', 'rejected'],
  rules: RULES,
  defects: {
    'accepts-old-ballot': { mistake: 'an acceptor accepts a ballot below its promise', rules: { keepsPromise: false } },
    'ignores-accepted': {
      mistake: 'a new leader ignores the proposals that phase 1 reports',
      rules: { adopted: () => [] },
    },
    'erases-accepted': {
      mistake: 'a new leader proposes a no-op for each value that phase 1 reports',
      rules: { adopted: (reported) => reported.map((proposal) => ({ ...proposal, value: null })) },
    },
    'forgets-promise': {
      mistake: 'a restarted acceptor forgets its promise',
      rules: { recovered: (saved) => ({ ...saved, promised: 0 }) },
    },
  },
  start(saved, turn) {
    restartTimeout(turn)
    return { durable: turn.rules.recovered(saved ?? { promised: 0, chosen: EMPTY_LOG, accepted: [] }) }
  },
  step(state, event, turn) {
    const { durable, proposer } = state
    if (event.type === 'message') return onMessage(state, event.from, event.message, turn)
    if (proposer?.type !== 'leader')
      return event.type === 'timer' && event.timer === 'timeout' ? prepare(durable, turn) : state
    if (event.type !== 'commit') return propose(durable, proposer, turn)
    const position = proposer.chosen.length + proposer.open.length + 1
    const proposal = { position, ballot: durable.promised, value: event.value, request: event.request }
    return propose(durable, { ...proposer, open: [...proposer.open, proposal] }, turn)
  },
  claim: ({ durable, proposer }) => ({ token: proposer?.type === 'leader' ? durable.promised : null }),
}

/** Runs Paxos phase 1a: picks a higher ballot and sends prepare to all nodes. */
function prepare(durable: Acceptor, turn: ElectionTurn): State {
  const { nodes } = turn.context
  const ballot = (Math.floor(durable.promised / nodes.length) + 1) * nodes.length + rankOf(turn)
  send(turn, nodes, { type: 'prepare', ballot })
  return { durable: { ...durable, promised: ballot }, proposer: { type: 'candidate', promises: {} } }
}

/** Runs Paxos phase 2a: sends accept messages for all open log positions. */
function propose(durable: Acceptor, proposer: Leader, turn: ElectionTurn): State {
  send(turn, turn.context.nodes, {
    type: 'accept',
    ballot: durable.promised,
    chosen: proposer.chosen,
    proposals: proposer.open,
  })
  setTimer(turn, 'heartbeat', HEARTBEAT_US)
  return { durable, proposer }
}

function onMessage(before: State, from: string, message: Message, turn: ElectionTurn<Rules>): State {
  const { type, ballot } = message
  const state: State = ballot > before.durable.promised ? { durable: { ...before.durable, promised: ballot } } : before
  const { durable, proposer } = state
  if (ballot < durable.promised && (type !== 'accept' || turn.rules.keepsPromise)) {
    if (type === 'prepare' || type === 'accept') send(turn, from, { type: 'rejected', ballot: durable.promised })
    return state
  }
  if (type === 'promise')
    return proposer?.type === 'candidate'
      ? onPromises(durable, { ...proposer.promises, [from]: message.acceptor }, turn)
      : state
  if (type === 'accepted')
    return proposer?.type === 'leader' ? { durable, proposer: learn(proposer, from, message.upTo, turn) } : state
  restartTimeout(turn)
  if (type === 'prepare') send(turn, from, { type: 'promise', ballot, acceptor: durable })
  if (type !== 'accept') return state
  const upTo = message.proposals.at(-1)?.position
  if (upTo !== undefined) send(turn, from, { type: 'accepted', ballot, upTo })
  return { ...state, durable: accept(durable, message) }
}

/** Runs Paxos phase 2b: the acceptor stores the leader's proposals. */
function accept(acceptor: Acceptor, message: Accept): Acceptor {
  const chosen = longer(acceptor.chosen, message.chosen)
  const upTo = message.proposals.at(-1)?.position ?? 0
  if (chosen === acceptor.chosen && upTo === 0) return acceptor
  const all = [...message.proposals, ...acceptor.accepted.filter(({ position }) => position > upTo)]
  return { promised: acceptor.promised, chosen, accepted: all.filter(({ position }) => position > chosen.length) }
}

/**
 * Makes the candidate leader once a majority has promised. As in section 3 of the paper, each open log position gets
 * the reported value with the highest ballot, and a gap gets a no-op.
 */
function onPromises(durable: Acceptor, promises: Candidate['promises'], turn: ElectionTurn<Rules>): State {
  const acceptors = Object.values(promises)
  if (!isMajority(acceptors.length, turn)) return { durable, proposer: { type: 'candidate', promises } }
  const chosen = acceptors.map((acceptor) => acceptor.chosen).reduce(longer)
  const reported = turn.rules.adopted(acceptors.flatMap(({ accepted }) => accepted))
  const values = new Map(
    reported.toSorted((a, b) => a.ballot - b.ballot).map(({ position, value }) => [position, value]),
  )
  const open = Array.from({ length: Math.max(chosen.length, ...values.keys()) - chosen.length }, (_, i) => {
    const position = chosen.length + 1 + i
    return { position, ballot: durable.promised, value: values.get(position) ?? null }
  })
  return propose(durable, { type: 'leader', chosen, open, acceptedUpTo: {} }, turn)
}

/** A value is chosen when a majority has accepted it. */
function learn(leader: Leader, from: string, upTo: number, turn: ElectionTurn): Leader {
  if (upTo <= (leader.acceptedUpTo[from] ?? 0)) return leader
  const acceptedUpTo = { ...leader.acceptedUpTo, [from]: upTo }
  let { chosen } = leader
  for (const { position, ballot, value, request } of leader.open) {
    if (!isMajority(Object.values(acceptedUpTo).filter((each) => each >= position).length, turn)) break
    chosen = appended(chosen, value)
    if (request !== undefined)
      answerCommit(turn, request, { token: ballot, position, preceding: valuesBefore(chosen, position) })
  }
  return { type: 'leader', chosen, open: leader.open.slice(chosen.length - leader.chosen.length), acceptedUpTo }
}
