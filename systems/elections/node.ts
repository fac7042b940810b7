/**
 * Runs an election algorithm on a simulated node. The node answers the workload's requests, counts election messages
 * and keeps the durable state on disk.
 */
import type { SimEffect, SimEvent } from '../../harness/contracts/sim-system.ts'
import type { Proposal } from '../../harness/core/election.ts'
import type { Json } from '../../harness/core/json.ts'
import type { Algorithm, ElectionEvent, ElectionTurn, NodeState } from './algorithm.ts'

const FILE = 'durable'
const RECORD_BYTES = 64

type Message = { readonly type: string }

/** The simulator never uses a node's state twice, so steps change it in place. */
export type ElectionNode = {
  /** The algorithm's state. It is undefined before the start event. */
  state: NodeState | undefined
  nowUs: number
  messages: number
  /**
   * The tokens that the node has claimed since it last started. Work begun under earlier tokens ended with the crash.
   */
  readonly tokens: Set<Json>
  /**
   * The requests that have no reply yet. They are tracked because a duplicated message can make an algorithm reply
   * twice.
   */
  readonly requests: Set<number>
  /** The messages and replies that are held back until a disk sync finishes, with one list for each pending sync. */
  readonly held: SimEffect[][]
}

export function newNode(): ElectionNode {
  return { state: undefined, nowUs: 0, messages: 0, tokens: new Set(), requests: new Set(), held: [] }
}

export function stepNode(
  algorithm: Algorithm,
  node: ElectionNode,
  event: SimEvent,
  turn: ElectionTurn<object>,
): SimEffect[] {
  const saved = node.state?.durable
  if (saved !== undefined && event.type === 'synced') return node.held.shift() ?? []
  if (saved !== undefined && event.type === 'sync-failed') return [{ type: 'exit', reason: 'sync failed' }]
  node.nowUs = turn.context.nowUs
  let state = handleEvent(algorithm, node, event, turn)
  const effects: SimEffect[] = []
  const outputs: SimEffect[] = []
  // The list of effects grows during this loop, as the node handles the messages that it sent to itself.
  for (const effect of turn.effects) {
    if (effect.type === 'reply') {
      if (node.requests.delete(effect.request)) outputs.push(effect)
    } else if (effect.type !== 'send') effects.push(effect)
    else if (effect.to === turn.context.node)
      state = algorithm.step(state, { type: 'message', from: effect.to, message: effect.message as Message }, turn)
    else {
      if (algorithm.electionMessages.includes((effect.message as Message).type)) node.messages++
      outputs.push(effect)
    }
  }
  node.state = state
  if (state.durable !== saved) {
    effects.push({ type: 'append', file: FILE, records: [{ value: state.durable, bytes: RECORD_BYTES }] })
    effects.push({ type: 'sync', files: [FILE], names: saved === undefined, ticket: 0 })
    node.held.push([])
  }
  const queue = node.held.at(-1) ?? effects
  queue.push(...outputs)
  return effects
}

function handleEvent(algorithm: Algorithm, node: ElectionNode, event: SimEvent, turn: ElectionTurn<object>): NodeState {
  if (event.type === 'start')
    return algorithm.start(event.disk.get(FILE)?.findLast(({ whole }) => whole)?.value, turn, event.disk)
  const state = node.state as NodeState
  if (event.type !== 'request') return algorithm.step(state, event as ElectionEvent<Message>, turn)
  const { request, body } = event
  node.requests.add(request)
  const claim = algorithm.claim(state, node.nowUs)
  let value: Json = null
  if (body.f === 'leads') {
    node.tokens.add(claim.token)
    value = { messages: node.messages, ...claim }
  } else if (body.f === 'act') value = node.tokens.has(body.value) ? body.value : null
  else if ((body.value as Proposal).token === claim.token)
    return algorithm.step(state, { type: 'commit', request, value: (body.value as Proposal).value }, turn)
  turn.effects.push({ type: 'reply', request, completion: { type: 'ok', value } })
  return state
}
