/**
 * raft-kv is a simulated key-value store on Raft, with the features of a production implementation. raft/ has the
 * algorithm, machine/ the replicated state machine, and bugs/ the deliberate defects.
 */

import { type Settings, setting } from '../../harness/contracts/options.ts'
import type { SimSystem } from '../../harness/contracts/sim-system.ts'
import type { Json } from '../../harness/core/json.ts'
import { WATCH_STREAM } from '../../harness/core/watch.ts'
import type { Bug } from './bugs/bug.ts'
import { BUGS } from './bugs/index.ts'
import { RAFT_KV_INSIDE } from './inspect.ts'
import { MACHINE_FUNCTIONS } from './machine/request.ts'
import { raftKvMoments } from './moments.ts'
import { featuresOf, NO_BUG, raftKvOptions } from './options.ts'
import { RAFT_KV_OUTCOMES } from './outcomes.ts'
import { RAFT_KV_PROMISES } from './promises.ts'
import { isVoter } from './raft/configuration.ts'
import { MARKS } from './raft/marks.ts'
import { RAFT_RULES, type Rules } from './raft/rules.ts'
import { configurationOf, knownLeader, type RaftState } from './raft/state.ts'
import { emptyState, raftStep } from './raft/step.ts'
import type { Turn } from './raft/turn.ts'
import { WATCH_BUGS } from './watch/bugs.ts'

export const raftKv: SimSystem = createRaftKv(BUGS)

/** Creates raft-kv with these selectable bugs, so that tests can supply their own. */
export function createRaftKv(bugs: readonly Bug[]): SimSystem {
  const rulesOf = new Map<string, Rules>([[NO_BUG, RAFT_RULES]])
  for (const bug of bugs) rulesOf.set(bug.name, { ...RAFT_RULES, ...bug.rules })
  // Caches the rules and features for the latest settings. Every step needs them, and a run uses one settings object throughout.
  let last: (Pick<Turn, 'rules' | 'features'> & { readonly settings: Settings }) | undefined
  const variantOf = (settings: Settings) => {
    if (last?.settings !== settings)
      last = { settings, rules: rulesOf.get(setting(settings, 'bug')) ?? RAFT_RULES, features: featuresOf(settings) }
    return last
  }
  const stories = new Map([...bugs, ...WATCH_BUGS].map(({ name, story }) => [name, story]))
  const names = [...stories.keys()]
  return {
    name: 'raft-kv',
    summary: 'a simulated key-value store on Raft: registers, lists, transactions, locks, watches',
    runtime: 'sim',
    functions: [...MACHINE_FUNCTIONS, WATCH_STREAM, 'members', 'transfer'],
    options: raftKvOptions(names),
    hasOneLog: true,
    isolation: (settings) => (setting(settings, 'reads') === 'serializable' ? 'serializable' : 'strict-serializable'),
    promises: RAFT_KV_PROMISES,
    outcomes: RAFT_KV_OUTCOMES,
    nodes: { min: 1, max: 7 },
    bugs: names,
    describeBug: (name) => stories.get(name),
    marks: MARKS,
    moments: raftKvMoments,
    init: (context) => emptyState(context, variantOf(context.settings).features),
    step: (state, event, context) => raftStep(state as RaftState, event, context, variantOf(context.settings)),
    leader,
    ready,
    raft: RAFT_KV_INSIDE,
    describe: (state) => describe(state as RaftState),
  }
}

function leader(states: ReadonlyMap<string, unknown>): string | undefined {
  let found: string | undefined
  let highest = -1
  for (const [node, state] of states) {
    const { role, term } = state as RaftState
    if (role.type !== 'leader' || term <= highest) continue
    found = node
    highest = term
  }
  return found
}

/**
 * Returns whether every voter follows the leader of the highest term, and that leader has committed an entry of its
 * term and so serves reads.
 */
function ready(states: ReadonlyMap<string, unknown>): boolean {
  const name = leader(states)
  const leading = name === undefined ? undefined : (states.get(name) as RaftState)
  if (leading === undefined || leading.log.termAt(leading.commitIndex) !== leading.term) return false
  const configuration = configurationOf(leading)
  return [...states].every(([node, state]) => {
    const { term } = state as RaftState
    return !isVoter(configuration, node) || (term === leading.term && knownLeader(state as RaftState, node) === name)
  })
}

function describe(state: RaftState): Json {
  const { role, term, vote, log, commitIndex, appliedIndex, snapshot } = state
  return {
    role: role.type,
    term,
    vote: vote ?? null,
    leader: role.type === 'follower' ? (role.leader ?? null) : null,
    snapshotIndex: snapshot.index,
    lastIndex: log.lastIndex,
    lastTerm: log.lastTerm,
    commitIndex,
    appliedIndex,
  }
}
