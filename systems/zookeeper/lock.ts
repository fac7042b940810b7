/**
 * Implements ZooKeeper's "Leader Election" recipe. Each candidate creates an ephemeral sequential znode, and the one
 * with the lowest number leads. That number is the fencing token. Unlike in the recipe, candidates poll instead of
 * setting a watch.
 */
import type { AsyncClient } from '../../harness/contracts/client.ts'
import type { LockAnswer } from '../../harness/contracts/lock-client.ts'
import type { Commit, Proposal } from '../../harness/core/election.ts'
import { electionClient } from '../coordination/client.ts'
import { newSession, ZooKeeperSession } from './session.ts'
import { checkByQuorum, create, createEphemeralSequential, getChildren, setDataWhile } from './znodes.ts'

const ELECTION = '/ordeal.election'
const SESSION_TIMEOUT_MS = 4_000
const DIGITS = 10

const entryOf = (token: number) => `${ELECTION}/n-${String(token).padStart(DIGITS, '0')}`
const tokenOf = (entry: string) => Number(entry.slice(-DIGITS))

export function openLock(target: string): AsyncClient {
  let current: ZooKeeperSession | undefined
  /** The sequence number of this session's znode. It is 'unknown' if the request to create the znode got no reply. */
  let own: number | 'unknown' | undefined

  /**
   * Returns a connection that resumes the session, as ZooKeeper's own client does. A session that may own an unknown
   * znode is left to expire, because that znode would block all other candidates.
   */
  function connected(): ZooKeeperSession {
    if (current !== undefined && !current.isEnded) return current
    const grant = own === 'unknown' ? undefined : current?.grant
    if (grant === undefined) own = undefined
    current = new ZooKeeperSession(target, current?.zxid, grant ?? newSession(SESSION_TIMEOUT_MS))
    return current
  }

  async function campaign(session: ZooKeeperSession, name: string): Promise<LockAnswer> {
    if (typeof own !== 'number') {
      own = 'unknown'
      const entry = await createEphemeralSequential(session, `${ELECTION}/n-`, name)
      own = entry === undefined ? undefined : tokenOf(entry)
      if (entry === undefined) await create(session, ELECTION, '')
      return { token: null, messages: 1 }
    }
    const token = own
    if ((await getChildren(session, ELECTION)).some((entry) => tokenOf(entry) < token)) return { token: null }
    return { ...(await renew(session, token)), messages: 2 }
  }

  async function renew(session: ZooKeeperSession, token: number): Promise<LockAnswer> {
    if (own !== token) return { token: null }
    // The holder relies on only half of the session timeout. The leader expires sessions, and a follower reports their
    // activity only when the leader pings it (Learner.ping), so the leader may know only of the previous renewal.
    if (await checkByQuorum(session, entryOf(token))) return { token, ttlMs: (session.grant?.timeoutMs ?? 0) / 2 }
    own = undefined
    return { token: null }
  }

  return electionClient(
    {
      campaign: (name: string, ms) => connected().within(ms, (session) => campaign(session, name)),
      renew: (token: number, ms) => connected().within(ms, (session) => renew(session, token)),
      commit: (proposal: Proposal, ms) => connected().within(ms, (session) => commit(session, proposal)),
    },
    () => current?.disconnect(),
  )
}

async function commit(session: ZooKeeperSession, { token, value }: Proposal): Promise<Commit | null> {
  const position = await setDataWhile(session, entryOf(token), ELECTION, String(value))
  return position === undefined ? null : { token, position }
}
