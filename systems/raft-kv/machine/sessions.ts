/**
 * Implements client sessions, which make a command take effect only once however often it is proposed (Raft
 * dissertation, section 6.3). A session has an id and numbers its commands, and the machine keeps the results that the
 * client may still ask for. Several commands may be in flight and reach the log in any order.
 *
 * In the dissertation, a client opens its session with a separate log entry, so an unknown session must have been
 * dropped. Here a session begins with whichever of its commands comes first, and `openedAt` serves the same purpose.
 * All entries of a session come after its `openedAt`, and no dropped session has an entry after `forgottenAt`. An
 * unknown session with `openedAt` >= `forgottenAt` is therefore definitely new. Any other unknown session may have been
 * dropped, so its commands are not applied and its client must open a new session.
 */
import { shortList } from '../../../harness/core/short-list.ts'
import type { CommandIdentity } from './command.ts'
import { hashOf, hashOfText, hashReplaced, KIND } from './hash.ts'
import { PersistentMap } from './persistent-map.ts'
import type { Result } from './result.ts'
import type { MachineRules } from './rules.ts'

type SessionRecord = {
  /** The log index of the session's last entry. */
  readonly lastIndex: number
  readonly ackedBelow: number
  readonly kept: readonly Kept[]
  /** The hash of the session, excluding its stored results. */
  readonly hash: number
}

/**
 * A stored result of a command. Its hash covers the entry's index instead of the result, because machines with equal
 * digests before that entry computed the same result.
 */
type Kept = { readonly serial: number; readonly result: Result; readonly hash: number }

export type SessionTable = {
  readonly byId: PersistentMap<SessionRecord>
  readonly count: number
  readonly max: number
  /** The highest log index of any entry of a dropped session, or 0 if no session has been dropped. */
  readonly forgottenAt: number
  readonly hash: number
  readonly bytes: number
}

/**
 * The history of a command that is about to be applied. It is `none` for a new command, `gone` if its result was
 * acknowledged and discarded, `expired` if its session may have been dropped, or else its stored result.
 */
export type Past = 'none' | 'gone' | 'expired' | Result

const SESSION_BYTES = 32
const KEPT_BYTES = 40
const FRESH: SessionRecord = { lastIndex: 0, ackedBelow: 0, kept: [], hash: 0 }

export function emptySessions(max: number): SessionTable {
  return { byId: PersistentMap.empty(), count: 0, max, forgottenAt: 0, hash: 0, bytes: 0 }
}

/** Looks up whether a command was applied before. The cost is linear in the session's stored results. */
export function pastOf(
  sessions: SessionTable,
  { id, serial, openedAt = 0 }: CommandIdentity,
  rules: MachineRules,
): Past {
  const session = sessions.byId.get(id)
  if (session === undefined) return rules.isExpired(openedAt, sessions.forgottenAt) ? 'expired' : 'none'
  if (rules.isAcknowledged(serial, session.ackedBelow)) return 'gone'
  for (const kept of session.kept) if (rules.isResultOf(kept.serial, serial)) return kept.result
  return 'none'
}

/**
 * Updates a session after its entry at `index`: stores the result if it is new, and discards the results that the
 * client has acknowledged. The cost is linear in the session's stored results, or in the number of sessions if one must
 * be evicted.
 */
export function withEntry(
  sessions: SessionTable,
  index: number,
  { id, serial, ackedBelow }: CommandIdentity,
  result: Result | undefined,
): SessionTable {
  const known = sessions.byId.get(id)
  const { byId, count, max, forgottenAt, hash, bytes } =
    known === undefined && sessions.count >= sessions.max ? withoutOldest(sessions) : sessions
  const old = known ?? FRESH
  const name = hashOfText(id)
  const acked = Math.max(old.ackedBelow, ackedBelow)
  const kept = shortList<Kept>()
  let sum = hash
  for (const one of old.kept) {
    if (one.serial >= acked) kept.push(one)
    else sum = hashReplaced(sum, one.hash, 0)
  }
  if (result !== undefined && serial >= acked) {
    const keptHash = hashOf(KIND.result, name, serial, index)
    kept.push({ serial, result, hash: keptHash })
    sum = hashReplaced(sum, 0, keptHash)
  }
  const session = { lastIndex: index, ackedBelow: acked, kept, hash: hashOf(KIND.session, name, index, acked) }
  return {
    byId: byId.set(id, session),
    count: known === undefined ? count + 1 : count,
    max,
    forgottenAt,
    hash: hashReplaced(sum, old.hash, session.hash),
    bytes: bytes + bytesOfSession(id, session) - (known === undefined ? 0 : bytesOfSession(id, known)),
  }
}

/** Evicts the least recently used session. Recency follows the log order, so every node evicts the same session. */
function withoutOldest(sessions: SessionTable): SessionTable {
  let oldest: readonly [string, SessionRecord] | undefined
  for (const entry of sessions.byId.entries())
    if (oldest === undefined || entry[1].lastIndex < oldest[1].lastIndex) oldest = entry
  if (oldest === undefined) return sessions
  const [id, session] = oldest
  let hash = hashReplaced(sessions.hash, session.hash, 0)
  for (const kept of session.kept) hash = hashReplaced(hash, kept.hash, 0)
  const forgottenAt = session.lastIndex
  return {
    byId: sessions.byId.delete(id),
    count: sessions.count - 1,
    max: sessions.max,
    forgottenAt,
    hash: hashReplaced(hash, hashOfForgotten(sessions.forgottenAt), hashOfForgotten(forgottenAt)),
    bytes: sessions.bytes - bytesOfSession(id, session),
  }
}

function hashOfForgotten(index: number): number {
  return index === 0 ? 0 : hashOf(KIND.forgotten, index, 0, 0)
}

function bytesOfSession(id: string, { kept }: SessionRecord): number {
  return SESSION_BYTES + id.length + kept.length * KEPT_BYTES
}
