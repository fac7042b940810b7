/**
 * Implements the client for Patroni clusters, which talks to PostgreSQL directly. A node counts as leader while it
 * accepts writes, and its timeline is the fencing token. The tables are defined in image/schema.sql.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { AsyncClient, Completion } from '../../harness/contracts/client.ts'
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import type { Proposal } from '../../harness/core/election.ts'
import { ask, type Perform, sqlClient } from '../sql/client.ts'
import { type SendSql, ServerError } from '../sql/connection.ts'
import { pgConnection } from '../sql/pg-connection.ts'
import { CLIENT_PORT } from './container.ts'

const READ_ONLY = '25006'
/** The deadline of a write is longer than any fault. */
const WRITE_DEADLINE_MS = 60_000

const connectTo =
  ({ address, port = CLIENT_PORT }: NodeAddress) =>
  () =>
    // Without a standby, a synchronous commit keeps its lock. The lock timeout stops the commits queued behind it from
    // using up all connections.
    pgConnection({ host: address, port, user: 'ordeal', database: 'postgres', options: '-c lock_timeout=1s' })

/**
 * Holds the writes that have no reply yet, by node and token. The workload repeats such an `act` on a new client, and
 * the repeat waits for the original statement. A resumed server executes that statement at once, whereas Patroni
 * usually stops the server before a new connection is ready.
 */
const pendingWrites = new WeakMap<NodeAddress, Map<number, Promise<Completion>>>()

export function openClient(node: NodeAddress): AsyncClient {
  const open = () => sqlClient(connectTo(node), perform)
  const pending = pendingWrites.get(node) ?? new Map<number, Promise<Completion>>()
  pendingWrites.set(node, pending)
  const client = open()
  let writer = open()
  return {
    async invoke(request, deadlineMs) {
      if (request.f !== 'act') return client.invoke(request, deadlineMs)
      const token = Number(request.value)
      const earlier = pending.get(token)
      const writing = earlier ?? writer.invoke(request, WRITE_DEADLINE_MS)
      const completion = await Promise.race([writing, sleep(deadlineMs, undefined, { ref: false })])
      if (completion !== undefined) {
        pending.delete(token)
        return completion
      }
      if (earlier === undefined) {
        // The pending statement keeps its connection, even after this client is closed.
        pending.set(token, writing.finally(writer.close))
        writer = open()
      }
      return { type: 'info', value: token, error: { code: 'NO_ANSWER', message: 'the server has not answered yet' } }
    },
    close: async () => void (await Promise.all([client.close(), writer.close()])),
  }
}

/**
 * Resolves if the node is ready. A primary must be able to commit, which in synchronous mode needs its standby. A
 * standby must have the schema.
 */
export async function ready(node: NodeAddress, deadlineMs: number): Promise<void> {
  const sql = 'DO $$ BEGIN IF timeline() IS NOT NULL THEN INSERT INTO writes DEFAULT VALUES; END IF; END $$'
  await ask(connectTo(node), [sql], deadlineMs)
}

const perform: Perform = async ({ f, value }, { send, commit }) => {
  if (f === 'leads') return { token: await numberFrom(send, 'SELECT timeline() AS val') }
  // This write simulates a write to an external resource, so it does not wait for a standby.
  if (f === 'act')
    return numberFrom(
      commit,
      `SET LOCAL synchronous_commit = off; INSERT INTO writes SELECT WHERE timeline() = ${Number(value)} RETURNING timeline() AS val`,
    )
  const { token, value: latest } = value as Proposal
  const position = await numberFrom(
    commit,
    `UPDATE commits SET position = position + 1, latest = ${Number(latest)} WHERE timeline() = ${Number(token)} RETURNING position AS val`,
  )
  return position === null ? null : { token, position }
}

/**
 * Runs the SQL and returns the number from its last statement. Returns null if there is none, or if a read-only standby
 * rejects the statement.
 */
async function numberFrom(send: SendSql, sql: string): Promise<number | null> {
  try {
    const value = (await send(sql)).at(-1)?.[0]?.val ?? null
    return value === null ? null : Number(value)
  } catch (error) {
    if (error instanceof ServerError && error.code === READ_ONLY) return null
    throw error
  }
}
