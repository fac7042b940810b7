/** Consul as a store of registers and lists and as a lock service, in containers. */
import type { ContainerSystem } from '../../harness/contracts/container-system.ts'
import { explained, setting } from '../../harness/contracts/options.ts'
import { WRONG_WALL_CLOCK } from '../coordination/promises.ts'
import { openClient } from './client.ts'
import { CLIENT_PORT, container } from './container.ts'
import { image, vendorImage, versions } from './images.ts'
import { knownBugs } from './known-bugs.ts'
import type { ConsulReads } from './kv.ts'
import { outcomes } from './outcomes.ts'
import { promises } from './promises.ts'
import { leader, ready, status } from './status.ts'

export const consul: ContainerSystem = {
  name: 'consul',
  summary: 'Consul, a KV store with sessions and locks replicated by Raft, in containers',
  functions: ['read', 'write', 'cas', 'read-list', 'append', 'leads', 'act', 'commit'],
  options: {
    reads: {
      ...explained(
        ['consistent', 'the leader asks a quorum before it answers'],
        ['default', 'the leader answers without asking a quorum'],
        ['stale', 'any server answers from its own copy'],
      ),
      values: ['consistent', 'default', 'stale'],
      default: 'consistent',
    },
  },
  promises,
  knownBugs,
  outcomes,
  readsMayBeOld: ({ reads }) => reads === 'default' || reads === 'stale',
  nodes: { min: 1, max: 5 },
  usual: { workload: 'leadership', nemesis: 'pause:leader' },
  election: () => ({
    token: 'index',
    hasUniqueTokens: true,
    guardsCommits: true,
    hasHolders: true,
    leaseMayEndUnder: WRONG_WALL_CLOCK.faults,
    electsWithinMs: 30_000,
    // A fault must outlast an election among the servers and then twice the session's TTL, which Consul waits before it
    // frees the lock.
    faultMs: 12_000,
  }),
  runtime: 'containers',
  clientPort: CLIENT_PORT,
  versions,
  image,
  vendorImage,
  versionCommand: ['consul', 'version'],
  container,
  ready,
  leader,
  status,
  checkedClient: async () => (await import('./checked-client.ts')).consulClient,
  open: (node, settings) => openClient(node, setting(settings, 'reads') as ConsulReads),
}
