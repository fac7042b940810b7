/**
 * Runs raft-kv's Raft, with pre-vote and check-quorum, as an election algorithm. A commit is a write, and the commit's
 * position is the revision of that write. A report does not show the events that led to a monitor's violation.
 */
import { resolveSettings } from '../../harness/contracts/options.ts'
import type { SimEvent } from '../../harness/contracts/sim-system.ts'
import { ackOnLeaderWrite } from '../raft-kv/bugs/ack-on-leader-write.ts'
import { voteWithoutLogCheck } from '../raft-kv/bugs/vote-without-log-check.ts'
import { detailsOf } from '../raft-kv/details.ts'
import { RAFT_KV_INSIDE } from '../raft-kv/inspect.ts'
import { featuresOf, raftKvOptions } from '../raft-kv/options.ts'
import type { KvMessage } from '../raft-kv/raft/messages.ts'
import { RAFT_RULES, type Rules } from '../raft-kv/raft/rules.ts'
import type { RaftState } from '../raft-kv/raft/state.ts'
import { emptyState, raftStep } from '../raft-kv/raft/step.ts'
import { type Algorithm, answerCommit, type ElectionTurn } from './algorithm.ts'
import type { ElectionNode } from './node.ts'

type State = {
  /** This field stays unused because raft-kv writes its own files. */
  readonly durable?: never
  readonly node: RaftState
  /** The pending commits, each with the term in which it was proposed. */
  readonly proposed: readonly { readonly request: number; readonly term: number }[]
}

/** Retries are off, because with them a deposed leader would forward its commit to its successor. */
const settings = resolveSettings(raftKvOptions([]), { retries: 'off', snapshots: '1000' })
const features = featuresOf(settings)

export const raft: Algorithm<State, KvMessage, Rules> = {
  name: 'raft-election',
  summary: 'the election of raft-kv, simulated: a majority votes once in each term',
  source: 'Ongaro & Ousterhout 2014, "In Search of an Understandable Consensus Algorithm"',
  facts: { token: 'term', hasUniqueTokens: true, guardsCommits: true },
  reasons: {
    tokens: 'Figure 3, Election Safety',
    commits: 'Figure 3, Leader Completeness and State Machine Safety',
    overlap: 'section 8, a leader may be superseded without knowing it',
  },
  electionMessages: ['pre-vote', 'pre-vote-reply', 'request-vote', 'vote'],
  rules: RAFT_RULES,
  defects: {
    'small-quorum': {
      mistake: 'half of the nodes, rounded down, count as a majority',
      rules: { isMajority: (count, size) => count >= Math.floor(size / 2) },
    },
    [voteWithoutLogCheck.name]: {
      mistake: 'a voter ignores the log of the candidate',
      rules: voteWithoutLogCheck.rules,
    },
    [ackOnLeaderWrite.name]: { mistake: 'a leader answers before it replicates', rules: ackOnLeaderWrite.rules },
  },
  start: (_saved, turn, disk) =>
    forward({ node: emptyState(turn.context, features), proposed: [] }, { type: 'start', disk }, turn),
  step(state, event, turn) {
    if (event.type !== 'commit') return forward(state, event, turn)
    const { request, value } = event
    const proposed = [...state.proposed, { request, term: state.node.term }]
    return forward(
      { node: state.node, proposed },
      { type: 'request', request, body: { f: 'write', key: 'k', value } },
      turn,
    )
  },
  claim: ({ node }) => ({ token: node.role.type === 'leader' ? node.term : null }),
  monitored: {
    ...RAFT_KV_INSIDE,
    view: (node) => RAFT_KV_INSIDE.view(((node as ElectionNode).state as State).node),
    details: () => ({ ...detailsOf(settings), isRead: () => false }),
  },
}

function forward(state: State, event: SimEvent, turn: ElectionTurn<Rules>): State {
  const { state: node, effects } = raftStep(state.node, event, turn.context, { rules: turn.rules, features })
  let { proposed } = state
  for (const effect of effects) {
    const answered = effect.type === 'reply' ? proposed.find(({ request }) => request === effect.request) : undefined
    if (answered !== undefined) proposed = proposed.filter((each) => each !== answered)
    if (answered !== undefined && effect.type === 'reply' && effect.completion.type === 'ok') {
      const [position] = effect.completion.value as readonly [revision: number]
      answerCommit(turn, answered.request, { token: answered.term, position })
    } else turn.effects.push(effect)
  }
  return { node, proposed }
}
