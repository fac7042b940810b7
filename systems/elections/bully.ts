/**
 * Implements the Bully election. A node asks all higher-ranked nodes whether they are alive. If none answers, it halts
 * all lower-ranked nodes and becomes leader.
 */
import { type Algorithm, ANSWER_US, type ElectionTurn, rankOf, sender, setTimer } from './algorithm.ts'
import {
  type Coordinator,
  type CoordinatorMessage,
  follow,
  heartbeat,
  IGNORES_RIVAL,
  lead,
  onCoordinatorMessage,
  PASSIVE_AFTER_RESTART,
  withNumber,
} from './coordinator.ts'

type Message = CoordinatorMessage | { readonly type: 'election' | 'alive' | 'halt' | 'halted'; readonly number: number }
type State = Coordinator & { readonly stage?: 'asking' | 'halting'; readonly halted?: readonly string[] }

const RULES = { leaderYields: true, skipsSilentNodes: true, electsAfterRestart: true }
type Rules = typeof RULES

const send = sender<Message>()

export const bully: Algorithm<State, Message, Rules> = {
  name: 'bully',
  summary: 'the Bully election, simulated: the highest node that answers leads',
  source: 'Garcia-Molina 1982, "Elections in a Distributed Computing System"',
  facts: { token: 'election number', hasUniqueTokens: false, guardsCommits: false, exclusiveUnder: ['kill'] },
  reasons: {
    tokens: 'there is no quorum, so each side of a partition counts its own elections',
    commits: 'the algorithm replicates no data',
    overlap: 'assumptions 8 and 9 are that links do not fail and that nodes do not pause',
  },
  electionMessages: ['election', 'alive', 'halt', 'halted', 'outdated'],
  rules: RULES,
  defects: {
    'ignores-rival': IGNORES_RIVAL,
    'passive-after-restart': PASSIVE_AFTER_RESTART,
    'waits-for-all': {
      mistake: 'a node waits until every lower node has confirmed its halt',
      rules: { skipsSilentNodes: false },
    },
  },
  start(saved, turn) {
    const state = { durable: saved ?? 0, token: null }
    return saved === undefined || turn.rules.electsAfterRestart ? elect(state, turn) : state
  },
  step(state, event, turn) {
    if (event.type === 'message')
      return onMessage(withNumber(state, event.message.number), event.from, event.message, turn)
    if (event.type !== 'timer') return state
    if (event.timer === 'heartbeat') return heartbeat(state, turn)
    if (state.stage === 'asking') return halt(state, turn)
    if (state.stage === 'halting') return turn.rules.skipsSilentNodes ? lead(state, turn) : state
    return state.token === null ? elect(state, turn) : state
  },
  claim: ({ token }) => ({ token }),
}

function elect(state: State, turn: ElectionTurn<Rules>): State {
  const higher = turn.context.nodes.slice(rankOf(turn) + 1)
  if (higher.length === 0) return halt(state, turn)
  send(turn, higher, { type: 'election', number: state.durable })
  setTimer(turn, 'timeout', ANSWER_US)
  return { ...state, stage: 'asking' }
}

function halt(state: State, turn: ElectionTurn<Rules>): State {
  send(turn, turn.context.nodes.slice(0, rankOf(turn)), { type: 'halt', number: state.durable })
  setTimer(turn, 'timeout', ANSWER_US)
  return { ...state, stage: 'halting' }
}

function onMessage(state: State, from: string, message: Message, turn: ElectionTurn<Rules>): State {
  switch (message.type) {
    case 'election':
      send(turn, from, { type: 'alive', number: state.durable })
      return state.token === null && state.stage === undefined ? elect(state, turn) : state
    case 'alive':
      return state.stage === 'asking' ? follow(state, turn) : state
    case 'halt':
      send(turn, from, { type: 'halted', number: state.durable })
      return follow(state, turn)
    case 'halted': {
      if (state.stage !== 'halting') return state
      const halted = [...new Set(state.halted).add(from)]
      return halted.length === rankOf(turn) ? lead(state, turn) : { ...state, halted }
    }
    default:
      return onCoordinatorMessage(state, from, message, turn)
  }
}
