/** Black-box scenarios that test two Raft guarantees on any store with a leader, using only its client, partitions, pauses and kills. */
import { type DirectedScenario, NotReached, type ScenarioForm, type Script } from '../../../harness/contracts/script.ts'
import type { GuaranteeCase } from '../../../harness/core/sequence.ts'
import { COLLECTION_SCHEMA } from '../../../harness/workloads/collection-schema.ts'
import { deposedLeaderReads, firstRead, forgottenTerm, holdersCrash } from './committed.ts'
import { outsideFacts } from './facts.ts'
import { figure8 } from './figure-8.ts'
import { lostAnswer } from './forwarded.ts'
import { awaitMembers } from './joined.ts'
import { lateReplies, longerOlderLog } from './replication.ts'
import { afterSnapshot } from './snapshot.ts'
import { leaderStepsDown } from './stepping-down.ts'
import { Store } from './store.ts'
import { committedLater, leaderReturns, rollbackThenRestart, rolledBack } from './uncommitted.ts'
import { raceVotes } from './votes.ts'

type Form = Pick<
  ScenarioForm,
  'summary' | 'uses' | 'asksFormerLeader' | 'isOptional' | 'hasFixedSize' | 'runsAlone'
> & {
  readonly nodes?: number
  script(store: Store): Script
}

/** On real servers these forms begin first, in this order, because they catch the most planted mistakes in the least time. */
const FIRST_FORMS = [
  'committed-write-survives:first-read',
  'committed-write-survives:holders-crash',
  'committed-write-survives:after-snapshot',
  'committed-write-not-overwritten:longer-older-log',
  'uncommitted-write-rolled-back:leader-returns',
  'committed-write-survives:deposed-leader-reads',
  'uncommitted-write-committed-later:leader-steps-down',
  'uncommitted-write-rolled-back:leader-alone',
  'committed-write-not-overwritten:late-replies',
  'committed-write-not-overwritten:lost-answer',
]

function rankOf(name: string): Pick<ScenarioForm, 'rank'> {
  return FIRST_FORMS.includes(name) ? { rank: FIRST_FORMS.indexOf(name) } : {}
}

function scenario(
  name: string,
  guarantee: GuaranteeCase,
  summary: string,
  forms: Record<string, Form>,
): DirectedScenario {
  return {
    name,
    summary,
    guarantee,
    forms: Object.entries(forms).map(([form, { script: _, ...rest }]) => ({
      name: form,
      nodes: 3,
      by: 'outside',
      ...rankOf(`${name}:${form}`),
      ...rest,
    })),
    workload: 'register',
    functions: ['read', 'write'],
    schema: COLLECTION_SCHEMA,
    *script(context) {
      const store = new Store(context)
      yield* awaitMembers(store)
      yield* (forms[context.form] as Form).script(store)
    },
    facts: outsideFacts,
  }
}

/** Declares a form whose situation some correct stores never reach, or never show. */
function optional(summary: string, script: Form['script']): Form {
  function* withFewTries(store: Store): Script {
    try {
      yield* script(store)
    } catch (error) {
      throw error instanceof NotReached ? new NotReached(error.message, { triesMax: 2, ...error.retrying }) : error
    }
  }
  return { summary, script: withFewTries, isOptional: true, hasFixedSize: true }
}

/** In this list, tests of basics, such as a durable log, precede those that rely on them, so that the first violation best indicates the cause. */
export const OUTSIDE_SCENARIOS: readonly DirectedScenario[] = [
  scenario('committed-write-survives', 'survives', 'every later leader has an acknowledged write (Raft paper, 5.4)', {
    'first-read': {
      summary: 'the leader is killed right after it acknowledged, and reads meet the new leader at its first moment',
      script: firstRead,
    },
    'holders-crash': {
      summary: 'all nodes that have the write are killed, and the leader does not return',
      script: (store) => holdersCrash(store, 'kill'),
    },
    'deposed-leader-reads': {
      summary: 'reads wait at a paused leader while the others elect another and write',
      asksFormerLeader: true,
      script: deposedLeaderReads,
    },
    'forgotten-term': {
      summary: 'all nodes restart, a majority commits the write, and a node that missed it returns',
      script: forgottenTerm,
    },
    'after-snapshot': {
      summary: 'a follower misses hundreds of entries, catches up, and is made the leader',
      script: afterSnapshot,
    },
    'power-loss': {
      summary: 'all nodes that have the write lose power, and the leader does not return',
      uses: ['power'],
      script: (store) => holdersCrash(store, 'powerOff'),
    },
  }),
  scenario(
    'uncommitted-write-rolled-back',
    'rolled-back',
    'a write that only a minority has is dropped if a node without it is elected (Raft paper, 5.3)',
    {
      'leader-alone': {
        summary: 'only the isolated leader has the write, the others elect, and later it leads again',
        script: (store) => rolledBack(store, 1),
      },
      'with-follower': {
        nodes: 5,
        summary: 'the leader and one follower have the write, the others elect, and later each of the two leads',
        script: (store) => rolledBack(store, 2),
      },
      'leader-returns': {
        summary: 'the deposed leader returns without a restart while its client still waits, and leads again',
        script: (store) => leaderReturns(store, 0),
      },
      'far-behind': {
        summary: 'the deposed leader returns hundreds of entries behind while its client still waits',
        script: (store) => leaderReturns(store, 300),
      },
      'then-restart': {
        summary: 'the deposed leader drops a long tail, helps to commit a later write, and restarts',
        script: rollbackThenRestart,
      },
    },
  ),
  scenario(
    'uncommitted-write-committed-later',
    'committed-later',
    'a write that only a minority has stays hidden until a leader that has it commits it (Raft paper, 5.4.2)',
    {
      'leader-alone': {
        summary: 'only the isolated leader has the write, and it wins the next election after a restart',
        script: (store) => committedLater(store, 1),
      },
      'with-follower': {
        nodes: 5,
        summary: 'the leader and one follower have the write, and that follower wins the next election',
        script: (store) => committedLater(store, 2),
      },
      'leader-steps-down': optional(
        'the leader is deposed while its client waits, and the next leader commits the write',
        leaderStepsDown,
      ),
    },
  ),
  scenario(
    'committed-write-not-overwritten',
    'survives',
    'no old log, message or vote undoes an acknowledged write (Raft paper, Figure 2)',
    {
      'longer-older-log': optional('a deposed leader with a longer but older log stands for election', longerOlderLog),
      'late-replies': optional(
        'replies to earlier entries reach a leader that cannot send its later ones',
        lateReplies,
      ),
      'double-vote': optional('a voter restarts, and a second candidate asks it in the same term', (store) =>
        raceVotes(store, 'double'),
      ),
      'double-vote-pre-vote': optional(
        'a voter grants two pre-votes, and restarts between the two requests for its vote',
        (store) => raceVotes(store, 'pre-vote'),
      ),
      'late-vote': optional('a vote reaches its candidate in a later term', (store) => raceVotes(store, 'late')),
      'lost-answer': optional('a follower forwards a write, loses the answer, and may send it again', lostAnswer),
    },
  ),
  scenario(
    'uncommitted-write-on-majority',
    'rolled-back',
    'an entry of an old term is not committed by counting its copies (Raft paper, Figure 8)',
    {
      'figure-8': optional(
        'a re-elected leader copies its old write to a majority, and a rival overwrites it',
        (store) => figure8(store, false),
      ),
      'figure-8-backlog': {
        ...optional(
          'an old write on a majority is overwritten, while a backlog holds back each leader’s no-op',
          (store) => figure8(store, true),
        ),
        runsAlone: true,
      },
    },
  ),
]
