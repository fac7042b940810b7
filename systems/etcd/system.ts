/**
 * etcd is a key-value store that is replicated by Raft. A workload's register is one key under r/, and a list is one
 * key under a/.
 */

import type { ContainerSystem } from '../../harness/contracts/container-system.ts'
import { loadedClient } from '../../harness/contracts/loaded-client.ts'
import { setting } from '../../harness/contracts/options.ts'
import { TRANSACTION } from '../../harness/core/history/op.ts'
import { CHANGE, WATCH_STREAM } from '../../harness/core/watch.ts'
import { configuration } from './configuration.ts'
import { CLIENT_PORT, container } from './container.ts'
import { image, vendorImage, versions } from './images.ts'
import { knownBugs } from './known-bugs.ts'
import { etcdMoments } from './moments.ts'
import { options } from './options.ts'
import { outcomes } from './outcomes.ts'
import { election, promises, unsafeSteps } from './promises.ts'
import { refuses } from './refusals.ts'
import { explore } from './variations.ts'
import { etcdRaftLog } from './wal/read-wal.ts'
import { isServer } from './wrapped-files.ts'

export const etcd: ContainerSystem = {
  name: 'etcd',
  summary: 'etcd, a replicated key-value store on Raft, in containers',
  functions: [
    'read',
    'write',
    'cas',
    'read-local',
    'write-after-range',
    'slow-write',
    'append',
    'read-list',
    'delete',
    CHANGE,
    WATCH_STREAM,
    'defragment',
    'compact',
    'start-compaction',
    'watch',
    TRANSACTION,
    ...['leads', 'act', 'commit'],
    ...['grant', 'keep-alive', 'exists'],
  ],
  hasOneLog: true,
  isolation: (settings) => (setting(settings, 'reads') === 'serializable' ? 'serializable' : 'strict-serializable'),
  election: () => election,
  options,
  configuration,
  promises,
  unsafeSteps,
  knownBugs,
  // A joining member gives up with a fatal line if it reaches no peer, or only one that lags. It is then started again.
  logs: { ignore: ['cannot fetch cluster info from peer urls', 'member count is unequal'] },
  outcomes,
  nodes: { min: 1, max: 9 },
  runtime: 'containers',
  clientPort: CLIENT_PORT,
  versions,
  moments: etcdMoments,
  explore,
  image,
  vendorImage,
  versionCommand: ['etcd', '--version'],
  container,
  ready: async ({ address }, deadlineMs) =>
    (await import('./status.ts')).ready(`${address}:${CLIENT_PORT}`, deadlineMs),
  leader: async (...question) => (await import('./status.ts')).leader(...question),
  status: async (nodes, deadlineMs) => (await import('./status.ts')).status(nodes, deadlineMs),
  stateHashes: async (nodes, deadlineMs) => (await import('./state-hashes.ts')).stateHashes(nodes, deadlineMs),
  startPeerProxy: async (plan) => (await import('./peer-proxy/start.ts')).startPeerProxy(plan),
  membership: async (plan) => (await import('./admin/membership.ts')).membership(plan),
  versioning: async (plan) => (await import('./admin/versioning.ts')).versioning(plan),
  refuses,
  raftLog: etcdRaftLog,
  bearsMonotonicSkew: true, // etcd is written in Go, whose runtime tolerates a skewed monotonic clock.
  usesPeerProxy: (settings) => setting(settings, 'peers') === 'proxied',
  usersCluster: {
    isServer,
    dataFolder: { setting: /data[-_]dir/, usual: ['/bitnami/etcd/data', '/default.etcd'] },
    discovery: async (client) => (await import('./discovery.ts')).discovery(client),
  },
  applicationSupport: async () => (await import('./applications.ts')).applicationSupport,
  checkedClient: async () => (await import('./checked-client.ts')).etcdClient,
  open: ({ address }, settings) =>
    loadedClient(async () => {
      const { openClient } = await import('./client.ts')
      const reads = setting(settings, 'reads') === 'serializable' ? 'serializable' : 'linearizable'
      const recipe = settings['recipe'] === 'election' ? 'election' : 'lock'
      return openClient(`${address}:${CLIENT_PORT}`, reads, recipe, settings['ballast'] === 'on')
    }),
}
