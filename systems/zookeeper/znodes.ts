/**
 * Implements the ZooKeeper requests that ordeal uses. The opcodes come from ZooDefs.OpCode, and the fields from
 * zookeeper.jute.
 */
import type { Field, Reader } from './jute.ts'
import { serverError, ZooKeeperError, type ZooKeeperSession } from './session.ts'

const [CREATE, GET_DATA, SET_DATA, GET_CHILDREN, SYNC, CHECK, MULTI, END] = [1, 4, 5, 8, 9, 13, 14, -1]
/** This access control list has one entry, which gives everyone all permissions. */
const OPEN_ACL = [1, 31, 'world', 'anyone']
const [PERSISTENT, EPHEMERAL_SEQUENTIAL] = [0, 3]
export const ANY_VERSION = -1

export type Znode = { readonly data: string; readonly version: number }

/** Reads a znode from the server's own, possibly stale, copy. Returns undefined if the znode does not exist. */
export async function getData(session: ZooKeeperSession, path: string): Promise<Znode | undefined> {
  const reply = await unless(['NONODE'], session.call(GET_DATA, path, false))
  return reply && { data: reply.text(), version: versionIn(reply) }
}

/** Creates a znode and returns its version, 0. Returns undefined if it already exists. */
export async function create(session: ZooKeeperSession, path: string, data: string): Promise<number | undefined> {
  return (await unless(['NODEEXISTS'], session.call(CREATE, path, data, ...OPEN_ACL, PERSISTENT))) && 0
}

/** Writes a znode and returns its new version. Returns undefined if the znode is missing or has a different version. */
export async function setData(
  session: ZooKeeperSession,
  path: string,
  { data, version }: Znode,
): Promise<number | undefined> {
  const reply = await unless(['NONODE', 'BADVERSION'], session.call(SET_DATA, path, data, version))
  return reply && versionIn(reply)
}

/**
 * Makes the server catch up with the node that it believes to be the leader. No quorum is involved (ZOOKEEPER-1675).
 */
export async function sync(session: ZooKeeperSession): Promise<void> {
  await session.call(SYNC, '/')
}

/**
 * Creates an ephemeral sequential znode and returns its path, which ends in the parent's next sequence number. Returns
 * undefined if the parent is missing.
 */
export async function createEphemeralSequential(
  session: ZooKeeperSession,
  prefix: string,
  data: string,
): Promise<string | undefined> {
  return (await unless(['NONODE'], session.call(CREATE, prefix, data, ...OPEN_ACL, EPHEMERAL_SEQUENTIAL)))?.text()
}

export async function getChildren(session: ZooKeeperSession, path: string): Promise<string[]> {
  const reply = await session.call(GET_CHILDREN, path, false)
  return Array.from({ length: reply.int() }, () => reply.text())
}

/**
 * Returns true if the znode exists. It uses a transaction that changes nothing, so that a quorum is involved as in a
 * write.
 */
export async function checkByQuorum(session: ZooKeeperSession, path: string): Promise<boolean> {
  return (await unless(['NONODE'], guarded(session, path, []))) !== undefined
}

/** Writes a znode only if the znode `guard` exists. Returns the new version, or undefined if the write was refused. */
export async function setDataWhile(
  session: ZooKeeperSession,
  guard: string,
  path: string,
  data: string,
): Promise<number | undefined> {
  const reply = await unless(['NONODE'], guarded(session, guard, [...header(SET_DATA), path, data, ANY_VERSION]))
  reply?.take(HEADER_BYTES)
  return reply && versionIn(reply)
}

/** Builds a MultiHeader, whose fields are the opcode, an end-of-list flag and an error code. */
const header = (opcode: number) => [opcode, opcode === END, -1]
const HEADER_BYTES = 9

/**
 * Sends a multi request that first checks that the znode `guard` exists. Returns a reader for the remaining results.
 */
async function guarded(session: ZooKeeperSession, guard: string, then: readonly Field[]): Promise<Reader> {
  const reply = await session.call(MULTI, ...header(CHECK), guard, ANY_VERSION, ...then, ...header(END))
  if (reply.take(HEADER_BYTES).readInt32BE() !== CHECK) throw serverError(reply.int())
  return reply
}

/** Reads the version from a znode's Stat, skipping the four longs czxid, mzxid, ctime and mtime. */
function versionIn(stat: Reader): number {
  stat.take(4 * 8)
  return stat.int()
}

async function unless(codes: readonly string[], reply: Promise<Reader>): Promise<Reader | undefined> {
  try {
    return await reply
  } catch (error) {
    if (error instanceof ZooKeeperError && codes.includes(error.code)) return undefined
    throw error
  }
}
