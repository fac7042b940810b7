/**
 * Implements ZAB. The nodes vote for a prospective leader, as in ZooKeeper's FastLeaderElection. That node then runs
 * the phases of the paper: discovery agrees on a new epoch, synchronization copies the newest history to a quorum, and
 * broadcast appends to the history. The node counts as leader only in the last phase. Unlike in the paper,
 * messages carry the whole history.
 */
import {
  type Algorithm,
  ANSWER_US,
  answerCommit,
  type ElectionTurn,
  HEARTBEAT_US,
  isMajority,
  peersOf,
  rankOf,
  restartTimeout,
  sender,
  setTimer,
} from './algorithm.ts'
import { appended, EMPTY_LOG, longer, type ValueLog, valuesBefore } from './value-log.ts'

/**
 * Histories with the same `currentEpoch` are prefixes of one another, so their lengths order them as their last zxids
 * would.
 */
type Progress = { readonly currentEpoch: number; readonly history: ValueLog }
type Durable = Progress & { readonly acceptedEpoch: number }
type Vote = Progress & { readonly leader: string }
type ByNode<Value> = { readonly [node: string]: Value }

type Ballot = { readonly type: 'vote'; readonly round: number; readonly vote: Vote }
type ToLeader =
  | { readonly type: 'follower-info'; readonly epoch: number }
  | { readonly type: 'ack-epoch'; readonly epoch: number; readonly progress: Progress }
  | { readonly type: 'ack-leader' | 'ack'; readonly epoch: number; readonly length: number }
type ToFollower =
  | { readonly type: 'new-epoch'; readonly epoch: number }
  | { readonly type: 'new-leader' | 'propose'; readonly epoch: number; readonly history: ValueLog }
type Message = Ballot | { readonly type: 'leading' } | ToLeader | ToFollower

type Looking = { readonly type: 'looking'; readonly vote: Vote; readonly votes: ByNode<string> }
type Leading = {
  readonly type: 'synchronizing' | 'broadcasting'
  readonly acked: ByNode<number>
  /** The time of each node's last reply. */
  readonly lastReplyUs: ByNode<number>
  readonly waiting: readonly { readonly request: number; readonly position: number }[]
}
type Role =
  | Looking
  | { readonly type: 'joining' | 'following'; readonly leader: string }
  | { readonly type: 'gathering'; readonly epochs: ByNode<number> }
  | { readonly type: 'discovering'; readonly acks: ByNode<Progress> }
  | Leading
type State = { readonly durable: Durable; readonly round: number; readonly role: Role }

/** A leader steps down after this long without replies from a quorum. No follower times out earlier. */
const SYNC_LIMIT_US = 1_000_000

const RULES = {
  compare: (a: Progress, b: Progress) => a.currentEpoch - b.currentEpoch || a.history.length - b.history.length,
  mayCommit: isMajority,
  recovered: (saved: Durable) => saved,
}
type Rules = typeof RULES

const send = sender<Message>()

export const zab: Algorithm<State, Message, Rules> = {
  name: 'zab',
  summary: 'ZooKeeper’s ZAB, simulated: a node leads when a majority has accepted its epoch and its history',
  source: 'Junqueira, Reed & Serafini 2011, "Zab: High-performance broadcast for primary-backup systems"',
  facts: { token: 'epoch', hasUniqueTokens: true, guardsCommits: true },
  reasons: {
    tokens: 'in discovery a follower acknowledges an epoch only once, and a leader needs a quorum',
    commits: 'a new epoch starts from the newest history of a quorum, which then ignores older epochs',
    overlap: 'a leader gives up only after a timeout without heartbeats from a quorum',
  },
  electionMessages: ['vote', 'leading', 'follower-info', 'new-epoch', 'ack-epoch', 'new-leader', 'ack-leader'],
  rules: RULES,
  defects: {
    'forgets-epoch': {
      mistake: 'a restarted node forgets the epoch that it accepted',
      rules: { recovered: (saved) => ({ ...saved, acceptedEpoch: 0 }) },
    },
    'ignores-history': { mistake: 'the election does not compare histories', rules: { compare: () => 0 } },
    'commits-without-quorum': {
      mistake: 'a leader commits after one follower has answered',
      rules: { mayCommit: (count) => count > 1 },
    },
  },
  start: (saved, turn) =>
    look(turn.rules.recovered(saved ?? { acceptedEpoch: 0, currentEpoch: 0, history: EMPTY_LOG }), 1, turn),
  step(state, event, turn) {
    const { durable, round, role } = state
    if (event.type === 'message') return onMessage(state, event.from, event.message, turn)
    if (event.type === 'timer') return onTimer(state, event.timer, turn)
    if (event.type !== 'commit' || role.type !== 'broadcasting') return state
    const history = appended(durable.history, event.value)
    const waiting = [...role.waiting, { request: event.request, position: history.length }]
    return heartbeat({ durable: { ...durable, history }, round, role: { ...role, waiting } }, turn)
  },
  claim: ({ durable, role }) => ({ token: role.type === 'broadcasting' ? durable.currentEpoch : null }),
}

function onTimer(state: State, timer: string, turn: ElectionTurn): State {
  const { durable, round, role } = state
  if (role.type === 'broadcasting') {
    const recent = Object.values(role.lastReplyUs).filter((timeUs) => turn.context.nowUs - timeUs < SYNC_LIMIT_US)
    return isMajority(recent.length, turn) ? heartbeat(state, turn) : look(durable, round + 1, turn)
  }
  if (timer === 'heartbeat') return heartbeat(state, turn)
  if (timer === 'decide')
    return role.type === 'looking' && isAgreed(role, turn) ? join(state, role.vote.leader, turn) : state
  return look(durable, round + 1, turn)
}

function onMessage(state: State, from: string, message: Message, turn: ElectionTurn<Rules>): State {
  const { role } = state
  switch (message.type) {
    case 'vote':
      if (role.type === 'looking') return onVote(state, role, from, message, turn)
      if (!('leader' in role)) send(turn, from, { type: 'leading' })
      return state
    case 'leading':
      return role.type === 'looking' ? join(state, from, turn) : state
    case 'new-epoch':
    case 'new-leader':
    case 'propose':
      return 'leader' in role && role.leader === from ? asFollower(state, from, message, turn) : state
    default:
      return asLeader(state, from, message, turn)
  }
}

function look(durable: Durable, round: number, turn: ElectionTurn): State & { readonly role: Looking } {
  const vote = { currentEpoch: durable.currentEpoch, history: durable.history, leader: turn.context.node }
  restartTimeout(turn)
  return { durable, round, role: announce(round, vote, {}, turn) }
}

function announce(round: number, vote: Vote, votes: Looking['votes'], turn: ElectionTurn): Looking {
  send(turn, peersOf(turn), { type: 'vote', round, vote })
  setTimer(turn, 'decide', ANSWER_US)
  return { type: 'looking', vote, votes }
}

/**
 * Handles a vote. A node adopts a vote for a newer history, or for a higher-ranked node with an equally new history. It
 * decides once no vote has arrived for a while.
 */
function onVote(state: State, role: Looking, from: string, ballot: Ballot, turn: ElectionTurn<Rules>): State {
  const { durable, round } = state
  if (ballot.round > round) {
    const later = look(durable, ballot.round, turn)
    return onVote(later, later.role, from, ballot, turn)
  }
  const { vote } = ballot
  const votes = ballot.round < round ? role.votes : { ...role.votes, [from]: vote.leader }
  const order = turn.rules.compare(vote, role.vote) || rankOf(turn, vote.leader) - rankOf(turn, role.vote.leader)
  if (ballot.round === round && order > 0) return { durable, round, role: announce(round, vote, votes, turn) }
  // This node repeats its vote, because the sender ignored votes while it was still following a leader.
  if (ballot.round < round || !(from in role.votes)) send(turn, from, { type: 'vote', round, vote: role.vote })
  setTimer(turn, 'decide', ANSWER_US)
  return { durable, round, role: { ...role, votes } }
}

function isAgreed({ vote, votes }: Looking, turn: ElectionTurn): boolean {
  return isMajority(1 + Object.values(votes).filter((leader) => leader === vote.leader).length, turn)
}

function join(state: State, leader: string, turn: ElectionTurn): State {
  restartTimeout(turn)
  if (leader !== turn.context.node) return heartbeat({ ...state, role: { type: 'joining', leader } }, turn)
  send(turn, leader, { type: 'follower-info', epoch: state.durable.acceptedEpoch })
  return { ...state, role: { type: 'gathering', epochs: {} } }
}

/** Sends the messages that a node in this role must repeat periodically, since messages may be lost. */
function heartbeat(state: State, turn: ElectionTurn): State {
  const { role } = state
  const { acceptedEpoch: epoch, history } = state.durable
  if (role.type === 'joining') send(turn, role.leader, { type: 'follower-info', epoch })
  else if ('acked' in role) {
    send(turn, peersOf(turn), { type: role.type === 'broadcasting' ? 'propose' : 'new-leader', epoch, history })
    send(turn, turn.context.node, { type: 'ack', epoch, length: history.length })
  } else return state
  setTimer(turn, 'heartbeat', HEARTBEAT_US)
  return state
}

function asFollower(state: State, leader: string, message: ToFollower, turn: ElectionTurn): State {
  const { durable, round } = state
  const { epoch } = message
  if (epoch < durable.acceptedEpoch) return state
  if (message.type === 'new-epoch') {
    // A follower acknowledges each epoch only once, or the epoch could get two leaders.
    if (epoch > durable.acceptedEpoch) send(turn, leader, { type: 'ack-epoch', epoch, progress: durable })
    return { durable: { ...durable, acceptedEpoch: epoch }, round, role: { type: 'following', leader } }
  }
  if (epoch > durable.acceptedEpoch) return state
  restartTimeout(turn)
  const isSynchronized = epoch === durable.currentEpoch
  const history = isSynchronized ? longer(durable.history, message.history) : message.history
  send(turn, leader, { type: isSynchronized ? 'ack' : 'ack-leader', epoch, length: history.length })
  if (isSynchronized && history === durable.history) return state
  return { durable: { acceptedEpoch: epoch, currentEpoch: epoch, history }, round, role: state.role }
}

function asLeader(state: State, from: string, message: ToLeader, turn: ElectionTurn<Rules>): State {
  const { durable, round, role } = state
  const epoch = durable.acceptedEpoch
  if (message.type === 'follower-info') {
    if (role.type === 'gathering') return gather(state, { ...role.epochs, [from]: message.epoch }, turn)
    if (role.type === 'looking' || 'leader' in role) return state
    // The follower has accepted a higher epoch and could never follow this leader, so a new election starts.
    if (message.epoch > epoch) return look(durable, round + 1, turn)
    send(turn, from, { type: 'new-epoch', epoch })
    return state
  }
  if (message.epoch !== epoch) return state
  if (message.type === 'ack-epoch')
    return role.type === 'discovering' ? discover(state, { ...role.acks, [from]: message.progress }, turn) : state
  return 'acked' in role ? { durable, round, role: onAck(role, from, message.length, durable, turn) } : state
}

/** Picks the new epoch once a quorum has reported. It is higher than every epoch that this quorum has accepted. */
function gather(state: State, epochs: ByNode<number>, turn: ElectionTurn<Rules>): State {
  if (!isMajority(Object.keys(epochs).length, turn)) return { ...state, role: { type: 'gathering', epochs } }
  const epoch = Math.max(...Object.values(epochs)) + 1
  send(turn, Object.keys(epochs), { type: 'new-epoch', epoch })
  const durable = { ...state.durable, acceptedEpoch: epoch }
  return discover({ ...state, durable }, { [turn.context.node]: durable }, turn)
}

/** Starts the epoch with the newest history among a quorum, once that quorum has acknowledged the epoch. */
function discover(state: State, acks: ByNode<Progress>, turn: ElectionTurn<Rules>): State {
  if (!isMajority(Object.keys(acks).length, turn)) return { ...state, role: { type: 'discovering', acks } }
  const { history } = Object.values(acks).reduce((a, b) => (turn.rules.compare(b, a) > 0 ? b : a))
  const { acceptedEpoch } = state.durable
  const role = { type: 'synchronizing', acked: {}, lastReplyUs: {}, waiting: [] } as const
  return heartbeat({ ...state, durable: { acceptedEpoch, currentEpoch: acceptedEpoch, history }, role }, turn)
}

function onAck(role: Leading, from: string, length: number, durable: Durable, turn: ElectionTurn<Rules>): Leading {
  const { acceptedEpoch: token, history } = durable
  const lastReplyUs = { ...role.lastReplyUs, [from]: turn.context.nowUs }
  if (length <= (role.acked[from] ?? -1)) return { ...role, lastReplyUs }
  const acked = { ...role.acked, [from]: length }
  const lengths = Object.values(acked)
  const done = role.waiting.filter(({ position }) =>
    turn.rules.mayCommit(lengths.filter((each) => each >= position).length, turn),
  )
  for (const { request, position } of done)
    answerCommit(turn, request, { token, position, preceding: valuesBefore(history, position) })
  const type = isMajority(lengths.length, turn) ? 'broadcasting' : 'synchronizing'
  return { type, acked, lastReplyUs, waiting: role.waiting.slice(done.length) }
}
