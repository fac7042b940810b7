/** CockroachDB, from an image of the user's. This project has never run it: only PostgreSQL has executed its SQL. */
import type { ContainerSystem, NodeAddress } from '../../harness/contracts/container-system.ts'
import { setting } from '../../harness/contracts/options.ts'
import { UsageError } from '../../harness/core/errors.ts'
import { type IsolationName, TRANSACTION } from '../../harness/core/isolation.ts'
import { ACCESS, byIndex } from '../sql/access.ts'
import type { SqlParts } from '../sql/checked-client.ts'
import { ask, sqlClient } from '../sql/client.ts'
import { sqlOutcomes } from '../sql/outcomes.ts'
import { pgConnection } from '../sql/pg-connection.ts'
import { CREATE_TABLES, ON_CONFLICT, READ_TABLES } from '../sql/tables.ts'
import { beginAt, transaction } from '../sql/transaction.ts'
import { CLIENT_PORT, container } from './container.ts'
import { promises } from './promises.ts'

export const cockroachdbParts: SqlParts = {
  connect: (endpoint) =>
    pgConnection({
      ...endpoint,
      user: 'root',
      database: 'defaultdb',
      options: '-c idle_in_transaction_session_timeout=10s',
    }),
  perform: (settings) =>
    transaction({
      begin: beginAt(setting(settings, 'isolation')),
      access: byIndex(setting(settings, 'access'), ON_CONFLICT),
    }),
}

const connectTo = (node: NodeAddress) => () => cockroachdbParts.connect({ host: node.address, port: CLIENT_PORT })

export const cockroachdb: ContainerSystem = {
  name: 'cockroachdb',
  summary: 'CockroachDB from your --image; never run by this project',
  functions: [TRANSACTION],
  options: {
    isolation: {
      summary: 'the SQL level of transactions',
      values: ['serializable', 'read-committed'],
      default: 'serializable',
    },
    access: ACCESS,
  },
  promises,
  isolation: (settings) => setting(settings, 'isolation') as IsolationName,
  outcomes: sqlOutcomes(
    'cockroachlabs.com/docs/v20.2/transaction-retry-error-reference: the transaction failed, and the client must retry it',
  ),
  nodes: { min: 1, max: 5 },
  usual: { workload: 'append' },
  runtime: 'containers',
  clientPort: CLIENT_PORT,
  versions: [],
  image() {
    throw new UsageError('NO_IMAGE', 'ordeal builds no image of CockroachDB', {
      hint: 'Pull one, and name it with --image.',
    })
  },
  container,
  libraries: ['pg'],
  ready: async (node, deadlineMs) =>
    void (await ask(connectTo(node), node.name === 'n1' ? CREATE_TABLES : READ_TABLES, deadlineMs)),
  checkedClient: async () =>
    (await import('../sql/checked-client.ts')).checkedSqlClient(cockroachdb.options, cockroachdbParts),
  open: (node, settings) => sqlClient(connectTo(node), cockroachdbParts.perform(settings)),
}
