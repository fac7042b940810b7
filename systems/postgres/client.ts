/** Implements the client of a PostgreSQL node. */

import type { AsyncClient } from '../../harness/contracts/client.ts'
import type { ClusterLayout, NodeAddress } from '../../harness/contracts/container-system.ts'
import { type Settings, setting } from '../../harness/contracts/options.ts'
import type { ServerAddress } from '../../harness/core/server-address.ts'
import { ask, type Perform, sqlClient } from '../sql/client.ts'
import { confirmIsolation } from '../sql/confirm-isolation.ts'
import type { Connect, SqlConnection } from '../sql/connection.ts'
import { pgConnection } from '../sql/pg-connection.ts'
import { CREATE_TABLES, READ_TABLES } from '../sql/tables.ts'
import { beginAt, transaction } from '../sql/transaction.ts'
import { accessNamed } from './access.ts'
import { CREATE_GATE, countHeld, holdSql, releaseAfter } from './holding.ts'
import { CLIENT_PORT, PRIMARY } from './server.ts'

/**
 * These options force index scans. The tables are so small that the planner would otherwise ignore the index that the
 * setting `access` selects.
 */
const BY_INDEX = '-c enable_seqscan=off -c enable_bitmapscan=off -c jit=off'

export function connect(endpoint: ServerAddress): SqlConnection {
  return pgConnection({ ...endpoint, user: 'ordeal', database: 'postgres', options: BY_INDEX })
}

export function perform(settings: Settings, node = PRIMARY): Perform {
  const usual = transaction({
    begin: beginAt(levelAt(node, settings)),
    access: accessNamed(setting(settings, 'access')),
    isBatch: setting(settings, 'batch') === 'on',
    hold: holdSql(setting(settings, 'hold')),
  })
  const directed: { readonly [f: string]: Perform } = { 'count-held': countHeld, 'release-after': releaseAfter }
  return (request, session) => (directed[request.f] ?? usual)(request, session)
}

export function open(node: NodeAddress, settings: Settings): AsyncClient {
  return sqlClient(connectTo(node), perform(settings, node.name))
}

/**
 * Resolves if the node is ready. On the primary it creates the tables, and a replica is ready once it has received
 * them.
 */
export async function ready(node: NodeAddress, deadlineMs: number): Promise<void> {
  const statements = node.name === PRIMARY ? [...CREATE_TABLES, ...CREATE_GATE] : READ_TABLES
  await ask(connectTo(node), [statements.join('; ')], deadlineMs)
}

/** PostgreSQL always grants the level that BEGIN names, but a user's image may hold a server that only speaks its protocol. */
export async function examine({ nodes, settings }: ClusterLayout, deadlineMs: number): Promise<void> {
  for (const node of nodes) await confirmIsolation(connectTo(node), { level: levelAt(node.name, settings) }, deadlineMs)
}

export async function features(node: NodeAddress, deadlineMs: number): Promise<{ readonly server: string }> {
  return { server: String(await ask(connectTo(node), [`SELECT current_setting('server_version') AS val`], deadlineMs)) }
}

function levelAt(node: string, settings: Settings): string {
  return setting(settings, node === PRIMARY ? 'isolation' : 'replica-reads')
}

function connectTo({ address, port = CLIENT_PORT }: NodeAddress): Connect {
  return () => connect({ host: address, port })
}
