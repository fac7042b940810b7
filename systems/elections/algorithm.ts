/**
 * Defines the interface of the simulated election algorithms. index.ts lists them, and system.ts turns each into a
 * system under test.
 */
import type {
  DiskImage,
  MonitoredRaft,
  SimEffect,
  SimEvent,
  SimNodeContext,
} from '../../harness/contracts/sim-system.ts'
import type { Claim, Commit, ElectionFacts } from '../../harness/core/election.ts'
import type { Roles } from '../../harness/core/roles.ts'
import { ELECTION_TIMEOUT_US_MIN } from '../raft-kv/timing.ts'

export { HEARTBEAT_US } from '../raft-kv/timing.ts'

/** A node waits this long for the reply to a message. */
export const ANSWER_US = 200_000

export type ElectionEvent<Message> =
  | { readonly type: 'message'; readonly from: string; readonly message: Message }
  /** Only a node that claims to lead receives a commit event. It replies with `answerCommit` or not at all. */
  | { readonly type: 'commit'; readonly request: number; readonly value: number }
  | Extract<SimEvent, { type: 'timer' | 'synced' | 'sync-failed' }>

/** The inputs of one step of an algorithm, and the list that collects the step's effects. */
export type ElectionTurn<Rules = unknown> = {
  readonly context: SimNodeContext
  readonly rules: Rules
  readonly effects: SimEffect[]
}

/**
 * The field `durable` survives a restart. When a step replaces it, the node sends nothing until the new value is synced
 * to disk.
 */
export type NodeState = { readonly durable?: unknown }

export type Algorithm<State extends NodeState = NodeState, Message = { readonly type: string }, Rules = object> = {
  readonly name: string
  readonly summary: string
  /** The paper that describes the algorithm, with its year. */
  readonly source: string
  /** The properties that the algorithm claims. It receives commit events only if `guardsCommits` is set. */
  readonly facts: Pick<ElectionFacts, 'token' | 'hasUniqueTokens' | 'guardsCommits' | 'exclusiveUnder'>
  /**
   * The reasons why each of the algorithm's properties holds or does not hold. They appear in the table of guarantees.
   */
  readonly reasons: { readonly tokens: string; readonly commits: string; readonly overlap: string }
  /** The roles of the nodes. If this is absent, every node can become leader. */
  readonly roles?: Roles
  /** The types of the messages that count as the cost of an election. */
  readonly electionMessages: readonly string[]
  /** The algorithm's replaceable decisions. A planted defect overrides some of them. */
  readonly rules: Rules
  readonly defects: { readonly [name: string]: { readonly mistake: string; readonly rules: Partial<Rules> } }
  /**
   * Returns a node's state when it starts. `saved` is undefined on the first start, and `disk` is for an algorithm that
   * writes its own files.
   */
  start(saved: State['durable'] | undefined, turn: ElectionTurn<Rules>, disk: DiskImage): State
  /** Returns the node's next state and must be deterministic. A message that a node sends to itself arrives at once. */
  step(state: State, event: ElectionEvent<Message>, turn: ElectionTurn<Rules>): State
  claim(state: State, nowUs: number): Claim
  /** Enables the Raft monitors. Their function `view` receives the whole `ElectionNode`. */
  readonly monitored?: MonitoredRaft
}

/** Returns a `send` function that is typed for one algorithm's messages. */
export function sender<Message>() {
  return (turn: ElectionTurn, to: string | readonly string[], message: Message): void => {
    for (const node of typeof to === 'string' ? [to] : to) turn.effects.push({ type: 'send', to: node, message })
  }
}

export function setTimer(turn: ElectionTurn, timer: string, delayUs: number): void {
  turn.effects.push({ type: 'set-timer', timer, delayUs })
}

/** Restarts the timer 'timeout'. All algorithms suspect a leader after 1 to 2 s, as raft-kv does, so their times can be compared. */
export function restartTimeout(turn: ElectionTurn): void {
  setTimer(turn, 'timeout', turn.context.random.integer(ELECTION_TIMEOUT_US_MIN, 2 * ELECTION_TIMEOUT_US_MIN - 1))
}

export function answerCommit(turn: ElectionTurn, request: number, value: Commit | null): void {
  turn.effects.push({ type: 'reply', request, completion: { type: 'ok', value } })
}

export function rankOf({ context }: ElectionTurn, node: string = context.node): number {
  return context.nodes.indexOf(node)
}

export function peersOf({ context }: ElectionTurn): readonly string[] {
  return context.nodes.filter((node) => node !== context.node)
}

export function isMajority(count: number, { context }: ElectionTurn): boolean {
  return 2 * count > context.nodes.length
}
