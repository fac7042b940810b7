/**
 * Describes how an etcd node starts. The heartbeat interval and election timeout keep etcd's defaults (100 ms and 1000
 * ms) unless a setting changes them, because shorter ones cause elections on a busy machine.
 */

import type { ClusterPlan, ContainerSpec, NodeAddress } from '../../harness/contracts/container-system.ts'
import { setting } from '../../harness/contracts/options.ts'

export const CLIENT_PORT = 2379
export const PEER_PORT = 2380

/** The path of the data volume. etcd creates its data directory inside it, with the permissions that it wants. */
const VOLUME = '/var/lib/etcd'

/**
 * For each value of the setting `snapshots`, `count` is the number of log entries between two snapshots, and `catchUp`
 * is the number of entries kept for lagging followers.
 */
const SNAPSHOTS: { readonly [setting: string]: { readonly count: number; readonly catchUp: number } } = {
  often: { count: 100, catchUp: 10 },
  constantly: { count: 10, catchUp: 5 },
}

/** The etcd flags for each value of the setting `elections`. */
const ELECTIONS: { readonly [setting: string]: readonly string[] } = {
  slow: ['--election-timeout=3000'],
  fast: ['--election-timeout=300', '--heartbeat-interval=30'],
}

export function peerUrl({ peerAddresses }: ClusterPlan, { name, address }: NodeAddress): string {
  return `http://${peerAddresses?.[name] ?? `${address}:${PEER_PORT}`}`
}

export function container(plan: ClusterPlan, node: NodeAddress): ContainerSpec {
  const snapshots = SNAPSHOTS[setting(plan.settings, 'snapshots')]
  const members = plan.nodes
    .filter(({ name }) => plan.joins?.includes(name) ?? true)
    .map((member) => `${member.name}=${peerUrl(plan, member)}`)
  return {
    command: [
      'etcd',
      `--name=${node.name}`,
      `--data-dir=${VOLUME}/data`,
      `--listen-client-urls=http://0.0.0.0:${CLIENT_PORT}`,
      `--advertise-client-urls=http://${node.address}:${CLIENT_PORT}`,
      `--listen-peer-urls=http://0.0.0.0:${PEER_PORT}`,
      `--initial-advertise-peer-urls=${peerUrl(plan, node)}`,
      `--initial-cluster=${members.join(',')}`,
      `--initial-cluster-state=${plan.joins === undefined ? 'new' : 'existing'}`,
      // The token gives the cluster a unique id, so it rejects members of another run's cluster that reach this
      // address.
      `--initial-cluster-token=${plan.run}`,
      // A limit of 0 makes etcd keep all files, because the whole log is needed as evidence.
      '--max-wals=0',
      '--max-snapshots=0',
      '--log-level=info',
      ...(setting(plan.settings, 'backend-commits') === 'rare' ? ['--backend-batch-interval=1m'] : []),
      ...(setting(plan.settings, 'fsync') === 'off' ? ['--unsafe-no-fsync'] : []),
      ...(ELECTIONS[setting(plan.settings, 'elections')] ?? []),
      ...(snapshots === undefined ? [] : [`--snapshot-count=${snapshots.count}`]),
    ],
    // These are environment variables because etcd exits on an unknown flag but only warns about an unknown variable.
    // etcd 3.5 knows the names with EXPERIMENTAL, and 3.6 and later know the others.
    environment: {
      ...(snapshots !== undefined && {
        ETCD_EXPERIMENTAL_SNAPSHOT_CATCHUP_ENTRIES: String(snapshots.catchUp),
        ETCD_SNAPSHOT_CATCHUP_ENTRIES: String(snapshots.catchUp),
      }),
      ...(setting(plan.settings, 'watch-progress') === 'often' && {
        ETCD_EXPERIMENTAL_WATCH_PROGRESS_NOTIFY_INTERVAL: '100ms',
        ETCD_WATCH_PROGRESS_NOTIFY_INTERVAL: '100ms',
      }),
      ...(setting(plan.settings, 'compaction') === 'slow' && {
        ETCD_EXPERIMENTAL_COMPACTION_BATCH_LIMIT: '1',
        ETCD_COMPACTION_BATCH_LIMIT: '1',
      }),
    },
    dataPaths: [VOLUME],
    memoryLimit: 2 ** 32, // etcd keeps about 10 000 log entries in memory, and each may hold a long list.
    rights: {
      capabilities: { DAC_OVERRIDE: 'writes to its data folder, which Debian’s package gives to a user of its own' },
      writableFolders: [],
    },
  }
}
