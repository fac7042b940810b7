/**
 * A leader commits an entry, acknowledges it, and dies before any other node learns of the commit. The entry must
 * survive (Leader Completeness, section 5.4 of the extended Raft paper).
 */

import {
  type DirectedScenario,
  NotReached,
  type Script,
  type ScriptContext,
} from '../../../harness/contracts/script.ts'
import { localReads, NEW, opening, READ, write } from '../../../harness/contracts/script-opening.ts'
import {
  begin,
  cut,
  finish,
  invoke,
  kill,
  leaderAmong,
  messages,
  now,
  pause,
  resume,
  rules,
  type Step,
  sleep,
  succeed,
} from '../../../harness/contracts/script-steps.ts'
import { type MessageRule, onlyMayCampaign } from '../../../harness/core/faults/message-rule.ts'
import { facts } from './leader-crash-after-commit-facts.ts'
import { leaderCrashSequence } from './sequences.ts'

export const leaderCrashAfterCommit: DirectedScenario = {
  name: 'leader-crash-after-commit',
  summary: 'an entry that a leader committed and acknowledged just before it crashed survives (Raft paper 5.4)',
  forms: [
    {
      name: 'small',
      nodes: 3,
      by: 'messages',
      summary: 'the leader crashes after its commit, of which no follower has heard',
    },
    {
      name: 'full',
      nodes: 5,
      by: 'messages',
      summary: 'the leader commits a write and crashes; a node that lacks it seeks election',
    },
    {
      name: 'packets',
      nodes: 3,
      by: 'packets',
      summary: 'the leader commits a write and crashes; a one-way partition hides the commit',
      settings: { elections: 'slow' },
    },
  ],
  functions: ['read', 'write', 'read-local'],
  script(context) {
    if (context.form === 'full') return full(context)
    return context.form === 'packets' ? byPackets(context) : small(context)
  },
  facts,
  guarantee: 'survives',
  sequence: leaderCrashSequence,
}

function* small(context: ScriptContext): Script {
  const { leader: L, others, term, index } = yield* opening(context)
  const survivors = followers(context, others)
  // Drop every message that would reveal the commit, of any type, since both appends and heartbeats carry the commit
  // index.
  yield* rules({ from: [L], when: { commitAtLeast: index }, action: { do: 'drop' } })
  yield* acknowledge(context, L)
  // The rule stays in force, because messages that the leader sent before it died may still be in flight.
  yield* localReads(context, survivors)
  yield* firstRead(context, others, term)
}

function* full(context: ScriptContext): Script {
  const { tell, nodes } = context
  const { leader: L, others, term, index } = yield* opening(context)
  const [A = '', B = '', C = '', D = ''] = others
  const roles = { A, B, C, D }
  for (const [role, node] of Object.entries(roles)) tell.role(role, node)
  const fromLeader: readonly MessageRule[] = [
    { from: [L], when: { commitAtLeast: index }, action: { do: 'drop' } },
    { from: [L], to: [C, D], types: ['append'], action: { do: 'cut', afterIndex: index - 1 } },
  ]
  yield* rules(...fromLeader)
  yield* acknowledge(context, L)
  yield* localReads(context, roles)
  // Keep the rules for the dead leader, because its last messages may still be in flight.
  yield* rules(...fromLeader, ...onlyMayCampaign([C], nodes))
  // Wait until both voters reject the lagging candidate. This may take a second campaign, because a voter that recently
  // had contact with a leader ignores candidates.
  const refusal = { type: 'pre-vote-reply', to: [C], termAtLeast: term, reject: true } as const
  const refusals = yield* orUndefined(
    messages(
      [A, B].map((from) => ({ ...refusal, from: [from] })),
      20_000,
    ),
  )
  if (refusals !== undefined) yield* rules(...fromLeader, ...onlyMayCampaign([A, B], nodes))
  // Read at the next leader. That is A or B if they rejected the lagging candidate C, and otherwise C may have won.
  yield* firstRead(context, refusals === undefined ? [C] : [A, B], term)
}

/**
 * Runs a part of a script and returns its result, or undefined if it throws NotReached, for example because a wait
 * timed out.
 */
function* orUndefined<Result>(step: Step<Result>): Step<Result | undefined> {
  try {
    return yield* step
  } catch (error) {
    if (error instanceof NotReached) return undefined
    throw error
  }
}

/**
 * Crashes the leader before its followers learn of the commit, using only pauses and a partition. The entry waits at
 * paused followers, which are then cut off from the leader's packets and resumed. They acknowledge the entry, but never
 * learn that it is committed.
 */
function* byPackets(context: ScriptContext): Script {
  const { tell } = context
  const { leader: L, others } = yield* opening(context)
  const survivors = followers(context, others)
  const [F1 = '', F2 = ''] = others
  yield* pause(F1, F2)
  const operation = yield* begin(L, write(NEW), 8_000)
  tell.operation('write', operation)
  yield* sleep(200)
  yield* cut({ [F1]: [L], [F2]: [L] })
  yield* resume(F1, F2)
  const { type } = yield* finish(operation)
  if (type !== 'ok') throw new NotReached(`the leader did not acknowledge the write: ${type}`)
  tell.moment('acknowledged', yield* now())
  tell.moment('killed L', yield* kill(L))
  yield* localReads(context, survivors)
  // The leader stays cut off, because its kernel keeps sending data that the server wrote before it died, including the
  // commit index.
  const { node: W } = yield* leaderAmong(others, 0, 30_000)
  yield* readAt(context, W)
}

function followers({ tell }: ScriptContext, [F1 = '', F2 = '']: readonly string[]) {
  tell.role('F1', F1)
  tell.role('F2', F2)
  return { F1, F2 }
}

/** Writes the new value, and kills the leader as soon as it has acknowledged the write. */
function* acknowledge({ tell }: ScriptContext, leader: string) {
  const { operation } = yield* succeed(leader, write(NEW), 8_000)
  tell.operation('write', operation)
  tell.moment('acknowledged', yield* now())
  tell.moment('killed L', yield* kill(leader))
}

/**
 * Sends a read to the new leader as soon as its first append identifies it, which is before it has committed anything.
 */
function* firstRead(context: ScriptContext, candidates: readonly string[], term: number) {
  const [record] = yield* messages([{ type: 'append', from: candidates, termAtLeast: term + 1 }], 20_000)
  if (record === undefined) throw new NotReached('no new leader')
  yield* readAt(context, record.message.from)
}

function* readAt({ tell }: ScriptContext, W: string) {
  tell.role('W', W)
  tell.moment('new leader', yield* now())
  const { operation } = yield* invoke(W, READ, 8_000)
  tell.operation('read', operation)
}
