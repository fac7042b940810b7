/**
 * Implements a lease in one row of a store with conditional writes. The first node is the store. The holder keeps
 * incrementing the row's version. A contender takes the lease once it has seen the same version for a whole lease term
 * by its own clock, as Kubernetes' client-go does. Clocks may therefore have any offset, but they must run at the same
 * rate.
 */
import { QUORUM_FAULTS, WALL_CLOCK_FAULTS } from '../fault-groups.ts'
import { type Algorithm, answerCommit, type ElectionTurn, HEARTBEAT_US, rankOf, sender, setTimer } from './algorithm.ts'

/** The lease term equals the mean election timeout of the other algorithms. */
const TERM_US = 1_500_000

type Row = { readonly token: number; readonly version: number; readonly commits: number }
/**
 * A message records which incarnation of the node sent it, because times and request numbers are meaningless after a
 * restart.
 */
type Stamp = { readonly life: number; readonly sentUs: number }

type Message = { readonly stamp: Stamp } & (
  | { readonly type: 'read' }
  | { readonly type: 'take' | 'row' | 'refused'; readonly version: number }
  | { readonly type: 'renew' | 'taken' | 'renewed'; readonly token: number }
  | { readonly type: 'write' | 'written'; readonly token: number; readonly request: number; readonly position?: number }
)

type State = {
  /** The row that holds the lease. Only the store node has it. */
  readonly durable?: Row
  readonly seen?: { readonly version: number; readonly sinceUs: number }
  readonly lease?: { readonly token: number; readonly untilUs: number }
}

const RULES = { comparesVersion: true, keepsRow: true, waitUs: TERM_US }
type Rules = typeof RULES

const send = sender<Message>()

export const storeLease: Algorithm<State, Message, Rules> = {
  name: 'store-lease',
  summary: 'a lease in a store, simulated: the node that keeps renewing one row leads',
  source:
    'Gray & Cheriton 1989, "Leases: An Efficient Fault-Tolerant Mechanism for Distributed File Cache Consistency"',
  facts: {
    token: 'token',
    hasUniqueTokens: true,
    guardsCommits: true,
    exclusiveUnder: [...QUORUM_FAULTS, ...WALL_CLOCK_FAULTS, 'power', 'disk'],
  },
  reasons: {
    tokens: 'one server grants all leases; here it also numbers them',
    commits: 'writes go through the server; here it compares their token with the row',
    overlap: 'section 5, "Leases depend on well-behaved clocks"',
  },
  roles: [{ role: 'store', clients: false }, ...Array.from({ length: 4 }, () => ({ role: 'contender' }))],
  // As with a real lock service, only the contenders' requests count as election messages.
  electionMessages: ['take'],
  rules: RULES,
  defects: {
    'unconditional-write': { mistake: 'a takeover does not compare the version', rules: { comparesVersion: false } },
    'volatile-row': { mistake: 'a restarted store has lost the row', rules: { keepsRow: false } },
    'short-wait': {
      mistake: 'a contender waits 200 ms less than the term of the holder',
      rules: { waitUs: TERM_US - 200_000 },
    },
  },
  start(saved, turn) {
    if (rankOf(turn) === 0) return { durable: (turn.rules.keepsRow && saved) || { token: 0, version: 0, commits: 0 } }
    setTimer(turn, 'poll', turn.context.random.integer(1, HEARTBEAT_US))
    return {}
  },
  step(state, event, turn) {
    const { nowUs, life, nodes } = turn.context
    if (event.type === 'message') {
      if (state.durable !== undefined) return { durable: atStore(state.durable, event.from, event.message, turn) }
      return event.message.stamp.life === life ? atContender(state, event.from, event.message, turn) : state
    }
    const [store = ''] = nodes
    const stamp = { life, sentUs: nowUs }
    const { token } = claim(state, nowUs)
    if (token === null) send(turn, store, { type: 'read', stamp })
    else if (event.type === 'commit') send(turn, store, { type: 'write', stamp, token, request: event.request })
    else send(turn, store, { type: 'renew', stamp, token })
    if (event.type === 'timer') setTimer(turn, 'poll', HEARTBEAT_US)
    return state
  },
  claim,
}

function claim({ lease }: State, nowUs: number) {
  if (lease === undefined || lease.untilUs <= nowUs) return { token: null }
  return { token: lease.token, validMs: Math.floor((lease.untilUs - nowUs) / 1000) }
}

function atStore(row: Row, from: string, message: Message, turn: ElectionTurn<Rules>): Row {
  const { type, stamp } = message
  const { token, version, commits } = row
  if (type === 'write') {
    const isHolder = message.token === token
    send(turn, from, { ...message, type: 'written', ...(isHolder && { position: commits + 1 }) })
    return isHolder ? { token, version, commits: commits + 1 } : row
  }
  if (type === 'take' && (message.version === version || !turn.rules.comparesVersion)) {
    send(turn, from, { type: 'taken', stamp, token: token + 1 })
    return { token: token + 1, version: version + 1, commits }
  }
  if (type === 'renew' && message.token === token) {
    send(turn, from, { type: 'renewed', stamp, token })
    return { token, version: version + 1, commits }
  }
  send(turn, from, { type: type === 'read' ? 'row' : 'refused', stamp, version })
  return row
}

function atContender(state: State, store: string, message: Message, turn: ElectionTurn<Rules>): State {
  const { nowUs, life } = turn.context
  if ('request' in message) {
    const { request, token, position } = message
    answerCommit(turn, request, position === undefined ? null : { token, position })
  } else if ('token' in message) {
    // The lease term starts when the request was sent, because the reply may have been delayed for any length of time.
    const untilUs = message.stamp.sentUs + TERM_US
    if (untilUs > (state.lease?.untilUs ?? 0)) return { lease: { token: message.token, untilUs } }
  } else if (message.type === 'refused') return {}
  else if (message.type === 'row') {
    const { version } = message
    if (state.seen?.version !== version) return { ...state, seen: { version, sinceUs: nowUs } }
    if (nowUs - state.seen.sinceUs < turn.rules.waitUs) return state
    send(turn, store, { type: 'take', stamp: { life, sentUs: nowUs }, version })
    return {}
  }
  return state
}
