/** MariaDB runs as a single server with InnoDB tables. */
import type { ContainerSystem, NodeAddress } from '../../harness/contracts/container-system.ts'
import { explained, setting } from '../../harness/contracts/options.ts'
import { TRANSACTION } from '../../harness/core/history/op.ts'
import { ACCESS, byIndex } from '../sql/access.ts'
import type { SqlParts } from '../sql/checked-client.ts'
import { ask, sqlClient } from '../sql/client.ts'
import { confirmIsolation } from '../sql/confirm-isolation.ts'
import { sqlOutcomes } from '../sql/outcomes.ts'
import { CREATE_TABLES } from '../sql/tables.ts'
import { transaction } from '../sql/transaction.ts'
import { mariadbConnection } from './connection.ts'
import { isolation, promises } from './promises.ts'
import { CLIENT_PORT, container, image, refuses, versions } from './server.ts'

export const mariadbParts: SqlParts = {
  connect: mariadbConnection,
  // BEGIN names no isolation level, because the server's command line sets it.
  perform: (settings) =>
    transaction({ begin: 'BEGIN', access: byIndex(setting(settings, 'access'), 'ON DUPLICATE KEY UPDATE') }),
}

const connectTo = (node: NodeAddress) => () => mariadbConnection({ host: node.address, port: CLIENT_PORT })

export const mariadb: ContainerSystem = {
  name: 'mariadb',
  summary: 'MariaDB, one server with InnoDB tables, in a container',
  functions: [TRANSACTION],
  options: {
    isolation: {
      summary: 'the SQL level of transactions',
      values: ['serializable', 'repeatable-read', 'read-committed', 'read-uncommitted'],
      default: 'serializable',
    },
    access: ACCESS,
    'snapshot-isolation': { summary: 'innodb_snapshot_isolation of the server', values: ['off', 'on'], default: 'off' },
    'flush-at-commit': {
      ...explained(
        'innodb_flush_log_at_trx_commit',
        ['1', 'each commit syncs the log'],
        ['2', 'each commit writes the log, which is synced once a second'],
        ['0', 'the log is written and synced once a second'],
      ),
      values: ['1', '2', '0'],
      default: '1',
    },
  },
  promises,
  isolation,
  outcomes: sqlOutcomes('the message of error 1213, which has SQLSTATE 40001, asks to restart the transaction'),
  nodes: { min: 1, max: 1 },
  refuses,
  usual: { workload: 'append', nemesis: 'none' },
  runtime: 'containers',
  clientPort: CLIENT_PORT,
  versions,
  image,
  vendorImage: (version) => `mariadb:${version}`,
  versionCommand: ['sh', '-c', 'mariadbd --version 2>/dev/null || mysqld --version'],
  container,
  libraries: ['mysql2'],
  ready: async (node, deadlineMs) => void (await ask(connectTo(node), CREATE_TABLES, deadlineMs)),
  examinesAttached: true,
  async examine({ nodes, settings }, deadlineMs) {
    // The pattern fits both names of the variable, tx_isolation and the newer transaction_isolation.
    const statement =
      "SELECT MAX(variable_value) AS val FROM information_schema.session_variables WHERE variable_name LIKE 't%\\_isolation'"
    const question = { level: setting(settings, 'isolation'), statements: [statement] }
    for (const node of nodes) await confirmIsolation(connectTo(node), question, deadlineMs)
  },
  features: async (node, deadlineMs) => ({
    server: String(await ask(connectTo(node), ['SELECT version() AS val'], deadlineMs)),
  }),
  checkedClient: async () => (await import('../sql/checked-client.ts')).checkedSqlClient(mariadb.options, mariadbParts),
  open: (node, settings) => sqlClient(connectTo(node), mariadbParts.perform(settings)),
}
