/**
 * Implements the behaviour that Bully and Ring share between elections. It adds two things to the papers. First,
 * heartbeats announce the leader and detect its failure. Second, a new leader's token is one more than the highest
 * election number it has seen, which is the best token possible without a quorum.
 */
import { type ElectionTurn, HEARTBEAT_US, peersOf, rankOf, restartTimeout, sender, setTimer } from './algorithm.ts'

export type CoordinatorMessage = { readonly type: 'heartbeat' | 'outdated'; readonly number: number }

export type Coordinator = {
  /** The highest election number that the node has seen. */
  readonly durable: number
  /** The node's token as leader, or null if it is not the leader. */
  readonly token: number | null
}

export type CoordinatorRules = { readonly leaderYields: boolean }

export const IGNORES_RIVAL = {
  mistake: 'a leader ignores the heartbeats of a higher leader',
  rules: { leaderYields: false },
}

export const PASSIVE_AFTER_RESTART = {
  mistake: 'a restarted node only waits for a leader',
  rules: { electsAfterRestart: false },
}

const send = sender<CoordinatorMessage>()

export function lead({ durable }: Coordinator, turn: ElectionTurn): Coordinator {
  return heartbeat({ durable: durable + 1, token: durable + 1 }, turn)
}

export function follow({ durable }: Coordinator, turn: ElectionTurn): Coordinator {
  restartTimeout(turn)
  return { durable, token: null }
}

export function heartbeat<State extends Coordinator>(state: State, turn: ElectionTurn): State {
  if (state.token === null) return state
  send(turn, peersOf(turn), { type: 'heartbeat', number: state.token })
  setTimer(turn, 'heartbeat', HEARTBEAT_US)
  return state
}

export function withNumber<State extends Coordinator>(state: State, number: number): State {
  return number > state.durable ? { ...state, durable: number } : state
}

/**
 * Resolves a conflict between two leaders in favour of the higher-ranked node. That node takes a new election number if
 * its own is not the highest, because fencing would otherwise reject it permanently.
 */
export function onCoordinatorMessage(
  state: Coordinator,
  from: string,
  { type, number }: CoordinatorMessage,
  turn: ElectionTurn<CoordinatorRules>,
): Coordinator {
  if (type === 'outdated') return state.token !== null && number >= state.token ? lead(state, turn) : state
  if (rankOf(turn, from) < rankOf(turn) || (state.token !== null && !turn.rules.leaderYields)) return state
  if (number < state.durable || number === state.token) send(turn, from, { type: 'outdated', number: state.durable })
  return follow(state, turn)
}
