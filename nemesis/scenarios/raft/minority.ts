/**
 * The first half of both minority-write scenarios: a write reaches only the leader and one follower and is not
 * acknowledged, and then the leader dies.
 */

import type { ScriptContext } from '../../../harness/contracts/script.ts'
import { localReads, NEW, type Opening, opening, READ, write } from '../../../harness/contracts/script-opening.ts'
import { cut, invoke, kill, now, rules, type Step, sleep, succeed } from '../../../harness/contracts/script-steps.ts'
import type { Grudge } from '../../../harness/core/faults/fault.ts'
import type { MessageRule } from '../../../harness/core/faults/message-rule.ts'
import { keepFrom, upToTerm } from './kept-from.ts'

export type Minority = Opening & {
  /** The follower that received the entry. */
  readonly follower: string
  /** The three nodes that did not receive the entry. They form a majority. */
  readonly rest: readonly string[]
}

/**
 * This deadline exceeds etcd's own request timeout, which is 5 s plus two election timeouts (server/config,
 * ReqTimeout).
 */
const SERVER_ANSWERS_MS = 15_000
/** This deadline is shorter than etcd's request timeout, but long enough for a write without faults. */
export const CLIENT_DEADLINE_MS = 1_500
const REPLICATION_MS = 200

function* assignRoles(context: ScriptContext): Step<Minority> {
  const { tell } = context
  const opened = yield* opening(context)
  const [F = '', A = '', B = '', C = ''] = opened.others
  for (const [role, node] of Object.entries({ F, A, B, C })) tell.role(role, node)
  return { ...opened, follower: F, rest: [A, B, C] }
}

/**
 * Uses message rules to withhold the entry from three nodes. Heartbeats still flow, so the leader keeps its role and
 * serves reads. `givesUpFirst` selects whether the server or the client gives up on the write first.
 */
export function* minorityWrite(context: ScriptContext, givesUpFirst: 'server' | 'client'): Step<Minority> {
  const minority = yield* assignRoles(context)
  const { leader } = minority
  yield* rules(keptFromRest(minority))
  yield* refusedWrite(context, leader, givesUpFirst === 'server' ? SERVER_ANSWERS_MS : CLIENT_DEADLINE_MS)
  yield* localReads(context, rolesOf(minority), 'local-before')
  const { operation } = yield* succeed(leader, READ, 5_000)
  context.tell.operation('read-before', operation)
  context.tell.moment('killed L', yield* kill(leader))
  return minority
}

/** Returns the rule that withholds the entry from the three other nodes. */
export function keptFromRest({ leader, rest, term, index }: Minority): MessageRule {
  return upToTerm(term, keepFrom(leader, rest, index - 1))
}

/** Uses a partition to withhold the entry from three nodes, which are cut off as one group or each on its own. */
export function* minorityWriteByPackets(context: ScriptContext, cutOff: 'together' | 'each'): Step<Minority> {
  const minority = yield* assignRoles(context)
  const { leader, follower, rest } = minority
  const groups =
    cutOff === 'together' ? [[leader, follower], rest] : [[leader, follower], ...rest.map((node) => [node])]
  yield* cut(apart(groups))
  yield* refusedWrite(context, leader, CLIENT_DEADLINE_MS)
  context.tell.moment('killed L', yield* kill(leader))
  return minority
}

/**
 * Sends a write that should not be acknowledged. If it is, the attempt continues, and the facts report the violation.
 */
function* refusedWrite({ tell }: ScriptContext, leader: string, deadlineMs: number) {
  const { operation, completion } = yield* invoke(leader, write(NEW), deadlineMs)
  tell.operation('write', operation)
  tell.moment('write ended', yield* now())
  // A buggy leader may acknowledge before it replicates. Give the entry time to reach the follower before the leader is killed.
  if (completion.type === 'ok') yield* sleep(REPLICATION_MS)
}

/** Returns a partition in which every node drops the packets from all other groups. */
export function apart(groups: readonly (readonly string[])[]): Grudge {
  const all = groups.flat()
  return Object.fromEntries(
    groups.flatMap((group) => group.map((node) => [node, all.filter((n) => !group.includes(n))])),
  )
}

function rolesOf({ leader: L, follower: F, rest: [A = '', B = '', C = ''] }: Minority) {
  return { L, F, A, B, C }
}
