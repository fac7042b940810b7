/** PostgreSQL runs with one primary, and with streaming replicas that are never promoted. */
import type { ContainerSystem } from '../../harness/contracts/container-system.ts'
import { INSTALLED } from '../../harness/contracts/system.ts'
import { TRANSACTION } from '../../harness/core/history/op.ts'
import { sqlOutcomes } from '../sql/outcomes.ts'
import { connect, examine, features, open, perform, ready } from './client.ts'
import { image, vendorImage, versions } from './images.ts'
import { knownBugs } from './known-bugs.ts'
import { options } from './options.ts'
import { ISOLATION_PAGE, isolation, promises } from './promises.ts'
import { refuses } from './refusals.ts'
import { CLIENT_PORT, container, localProcess, PRIMARY } from './server.ts'

/** The parts of the system's definition that are the same for containers and for local processes. */
const common: ContainerSystem = {
  name: 'postgres',
  summary: 'PostgreSQL, alone or with streaming replicas, in containers',
  functions: [TRANSACTION, 'count-held', 'release-after'],
  options,
  promises,
  knownBugs,
  isolation,
  outcomes: sqlOutcomes(`${ISOLATION_PAGE}: the transaction is rolled back, and the application must retry it`),
  nodes: { min: 1, max: 5 },
  usual: {
    workload: 'append',
    nemesis: 'none',
    nodes: 1,
    settings: (nodes) => ({ 'replica-reads': nodes > 1 ? 'repeatable-read' : 'none' }),
  },
  onlyReads: (node) => node !== PRIMARY,
  refuses,
  runtime: 'containers',
  clientPort: CLIENT_PORT,
  versions,
  image,
  container,
  libraries: ['pg'],
  ready,
  examine,
  examinesAttached: true,
  features,
  applicationSupport: async () => ({ connectionUrl: (endpoint) => `postgresql://ordeal@${endpoint}/postgres` }),
  checkedClient: async () =>
    (await import('../sql/checked-client.ts')).checkedSqlClient(options, { connect, perform }, [
      { f: 'count-held', effect: 'none' },
      { f: 'release-after', effect: 'uncounted' },
    ]),
  open,
}

export const postgres: ContainerSystem = { ...common, vendorImage, versionCommand: ['postgres', '--version'] }

export const postgresLocal: ContainerSystem = {
  ...common,
  name: 'postgres-local',
  summary: 'PostgreSQL as local processes, without a container engine',
  versions: [...versions, INSTALLED],
  localProcess,
  ports: ['process'],
}
