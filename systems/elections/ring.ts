/**
 * Implements the Ring election. Candidates' names travel around the ring, and each node drops the names that rank below
 * its own. The node that receives its own name becomes leader. The paper assumes an intact ring. Here each hop is
 * acknowledged, and a node skips a successor that does not answer.
 */
import { type Algorithm, ANSWER_US, type ElectionTurn, rankOf, restartTimeout, sender, setTimer } from './algorithm.ts'
import {
  type Coordinator,
  type CoordinatorMessage,
  heartbeat,
  IGNORES_RIVAL,
  lead,
  onCoordinatorMessage,
  PASSIVE_AFTER_RESTART,
  withNumber,
} from './coordinator.ts'

/** Messages identify a candidate by its rank. */
type Message =
  | CoordinatorMessage
  | { readonly type: 'candidate' | 'received'; readonly candidate: number; readonly number: number }

type State = Coordinator & {
  /** The candidate that this node forwarded last. It is absent if the node is not taking part in an election. */
  readonly candidate?: number
  /** The successor in the ring that has not yet acknowledged the forwarded candidate. */
  readonly awaited?: number | undefined
}

const RULES = { leaderYields: true, repeatsElection: true, electsAfterRestart: true }
type Rules = typeof RULES

const send = sender<Message>()

export const ring: Algorithm<State, Message, Rules> = {
  name: 'ring',
  summary: 'the Ring election, simulated: the highest name that travels around the ring leads',
  source:
    'Chang & Roberts 1979, "An Improved Algorithm for Decentralized Extrema-Finding in Circular Configurations of Processes"',
  facts: { token: 'election number', hasUniqueTokens: false, guardsCommits: false, exclusiveUnder: ['kill'] },
  reasons: {
    tokens: 'there is no quorum, so each side of a partition forms its own ring',
    commits: 'the algorithm replicates no data',
    overlap: 'the winner passes every node of an intact ring; to skip a silent node is safe only if it is dead',
  },
  electionMessages: ['candidate', 'received', 'outdated'],
  rules: RULES,
  defects: {
    'ignores-rival': IGNORES_RIVAL,
    'never-repeats': { mistake: 'a participant waits forever for a lost candidate', rules: { repeatsElection: false } },
    'passive-after-restart': PASSIVE_AFTER_RESTART,
  },
  start(saved, turn) {
    const state = { durable: saved ?? 0, token: null }
    return saved === undefined || turn.rules.electsAfterRestart ? passOn(state, rankOf(turn), turn) : state
  },
  step(state, event, turn) {
    if (event.type === 'message')
      return onMessage(withNumber(state, event.message.number), event.from, event.message, turn)
    if (event.type !== 'timer') return state
    if (event.timer === 'heartbeat') return heartbeat(state, turn)
    if (event.timer === 'hop') return skipSuccessor(state, turn)
    const elects = state.token === null && (state.candidate === undefined || turn.rules.repeatsElection)
    return elects ? passOn(state, rankOf(turn), turn) : state
  },
  claim: ({ token }) => ({ token }),
}

/** Forwards a candidate to the next node in the ring. A leader that does so stops leading. */
function passOn({ durable }: State, candidate: number, turn: ElectionTurn, after = rankOf(turn)): State {
  const { nodes } = turn.context
  const awaited = (after + 1) % nodes.length
  send(turn, nodes[awaited] as string, { type: 'candidate', candidate, number: durable })
  setTimer(turn, 'hop', ANSWER_US)
  restartTimeout(turn)
  return { durable, token: null, candidate, awaited }
}

function skipSuccessor(state: State, turn: ElectionTurn<Rules>): State {
  const { candidate, awaited } = state
  if (candidate === undefined || awaited === undefined) return state
  // Only a candidate removes its own name from the ring, so the name of an unresponsive candidate would circulate
  // forever.
  return passOn(state, candidate === awaited ? rankOf(turn) : candidate, turn, awaited)
}

function onMessage(state: State, from: string, message: Message, turn: ElectionTurn<Rules>): State {
  if (!('candidate' in message)) return onCoordinatorMessage(state, from, message, turn)
  const { type, candidate } = message
  if (type === 'received')
    return candidate === state.candidate && rankOf(turn, from) === state.awaited
      ? { ...state, awaited: undefined }
      : state
  send(turn, from, { type: 'received', candidate, number: state.durable })
  const own = rankOf(turn)
  if (candidate === own) return state.candidate === own ? lead(state, turn) : state
  if (candidate < own) return state.candidate === undefined ? passOn(state, own, turn) : state
  const isPassingHigher = state.awaited !== undefined && candidate <= (state.candidate ?? own)
  return isPassingHigher ? state : passOn(state, candidate, turn)
}
