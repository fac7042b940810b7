/**
 * The opening that all Raft scripts share: it waits for a leader, commits a first value on all nodes, and finds the
 * index that the next log entry will get.
 */
import type { ClientRequest } from './client.ts'
import { NotReached, type ScriptContext } from './script.ts'
import { caughtUp, leaderAmong, ready, SCRIPT_KEY, type Step, sleep, statusOf, succeed } from './script-steps.ts'

/** A script first writes the value OLD to its register. It then writes NEW, and examines what becomes of that write. */
const OLD = 1
export const NEW = 2
/** The value that a script writes through a second, competing leader. */
export const RIVAL = 3

export const READ: ClientRequest = { f: 'read', key: SCRIPT_KEY, value: null }
const READ_LOCAL: ClientRequest = { f: 'read-local', key: SCRIPT_KEY, value: null }

/**
 * Returns a request that writes the value to the script's register.
 * @example
 * yield* succeed('n1', write(NEW), 5_000)
 */
export function write(value: number): ClientRequest {
  return { f: 'write', key: SCRIPT_KEY, value }
}

export type Opening = {
  readonly leader: string
  /** All nodes except the leader, in order. */
  readonly others: readonly string[]
  readonly term: number
  /** The index that the next proposal will get, unless the system appends an entry of its own first. */
  readonly index: number
}

/**
 * A new cluster appends entries of its own, such as its version and members. The log must stop growing for this long
 * before its index is read.
 */
const QUIET_MS = 300
const QUIET_TRIES = 20

/**
 * Waits for a leader, writes the initial value OLD, and waits until all nodes have applied it. For the scenario's later
 * checks, it records the leader under the name `leaderRole`, the term as 'T' and the next log index as 'i'.
 * @example
 * const { leader, others, index } = yield* opening(context)
 */
export function* opening({ nodes, tell }: ScriptContext, leaderRole = 'L'): Step<Opening> {
  yield* ready(nodes, 30_000)
  const { node: leader } = yield* leaderAmong(nodes, 0, 15_000)
  const before = yield* succeed(leader, write(OLD), 5_000)
  tell.operation('before', before.operation)
  const { term, lastIndex } = yield* quiet(nodes, leader)
  tell.role(leaderRole, leader)
  tell.number('T', term)
  tell.number('i', lastIndex + 1)
  return { leader, others: nodes.filter((node) => node !== leader), term, index: lastIndex + 1 }
}

/** Waits until the leader's log has stopped growing and every node has applied all of it. */
function* quiet(nodes: readonly string[], leader: string) {
  for (let tries = 0; tries < QUIET_TRIES; tries++) {
    const earlier = yield* statusOf(leader)
    yield* sleep(QUIET_MS)
    const status = yield* statusOf(leader)
    if (status.leader !== leader) throw new NotReached(`${leader} lost the lead before the script began`)
    if (status.lastIndex !== earlier.lastIndex || status.term !== earlier.term) continue
    yield* caughtUp(nodes, status.lastIndex, 5_000)
    return status
  }
  throw new NotReached('the log did not come to rest')
}

/**
 * Reads the register from each node's local state in turn. It records each read for the scenario's later checks, under
 * a name made of `label` and the node's key in `roles`.
 * @example
 * yield* localReads(context, { L: 'n1', F: 'n2' }) // This records local-L and local-F.
 */
export function* localReads(
  { tell }: ScriptContext,
  roles: { readonly [role: string]: string },
  label = 'local',
): Step<void> {
  for (const [role, node] of Object.entries(roles)) {
    const { operation } = yield* succeed(node, READ_LOCAL, 2_000)
    tell.operation(`${label}-${role}`, operation)
  }
}
