/** ZooKeeper as a store of registers and lists and as a lock service, in containers. */
import type { ContainerSystem } from '../../harness/contracts/container-system.ts'
import { explained, setting } from '../../harness/contracts/options.ts'
import { WRONG_WALL_CLOCK } from '../coordination/promises.ts'
import { openClient, type Reads } from './client.ts'
import { CLIENT_PORT, container, VERSION_COMMAND } from './container.ts'
import { image, refuses, versions } from './images.ts'
import { knownBugs } from './known-bugs.ts'
import { outcomes } from './outcomes.ts'
import { promises } from './promises.ts'
import { leader, ready, status, targetOf } from './status.ts'

export const zookeeper: ContainerSystem = {
  name: 'zookeeper',
  summary: 'ZooKeeper, versioned znodes replicated by ZAB, in containers',
  functions: ['read', 'write', 'cas', 'read-list', 'append', 'leads', 'act', 'commit'],
  options: {
    reads: {
      ...explained(
        ['quorum', 'each read follows a write that changes nothing'],
        ['sync', 'each read follows a sync'],
        ['local', 'the node answers from its own copy'],
      ),
      values: ['quorum', 'sync', 'local'],
      default: 'quorum',
    },
    'force-sync': {
      ...explained(
        ['no', 'a server never syncs its transaction log (forceSync)'],
        'harmless to a killed process, not to a power loss',
      ),
      values: ['yes', 'no'],
      default: 'yes',
    },
  },
  promises,
  knownBugs,
  outcomes,
  nodes: { min: 1, max: 7 },
  refuses,
  readsMayBeOld: ({ reads }) => reads === 'sync' || reads === 'local',
  election: () => ({
    token: 'sequence number',
    hasUniqueTokens: true,
    guardsCommits: true,
    hasHolders: true,
    leaseMayEndUnder: WRONG_WALL_CLOCK.faults,
    electsWithinMs: 30_000,
    // A fault must outlast an election among the servers and then a session timeout, which the new leader restarts in
    // full.
    faultMs: 12_000,
  }),
  runtime: 'containers',
  clientPort: CLIENT_PORT,
  versions,
  image,
  vendorImage: (version) => `zookeeper:${version}`,
  versionCommand: VERSION_COMMAND,
  container,
  ready,
  leader,
  status,
  checkedClient: async () => (await import('./checked-client.ts')).zookeeperClient,
  open: (node, settings) => openClient(targetOf(node), setting(settings, 'reads') as Reads),
}
