/**
 * Describes how the nodes start. The store node runs etcd, and every other node runs Patroni, which starts PostgreSQL.
 */
import type { ClusterLayout, ContainerSpec, NodeAddress } from '../../harness/contracts/container-system.ts'
import { setting } from '../../harness/contracts/options.ts'
import { isStore } from '../coordination/cluster.ts'

export const CLIENT_PORT = 5432
export const REST_PORT = 8008
export const ETCD_PORT = 2379

export function container(layout: ClusterLayout, node: NodeAddress): ContainerSpec {
  const url = `http://${node.address}:${ETCD_PORT}`
  const etcd = ['etcd', '--data-dir=/data/etcd', `--listen-client-urls=${url}`, `--advertise-client-urls=${url}`]
  // The pid file is removed because a restarted container reuses process ids, so the old id may belong to another
  // process.
  const patroni = ['sh', '-c', 'rm -f /data/pg/postmaster.pid; exec patroni']
  return {
    command: isStore(node) ? etcd : patroni,
    environment: isStore(node) ? {} : { PATRONI_CONFIGURATION: JSON.stringify(configuration(layout, node)) },
    dataPaths: ['/data'],
    rights: { capabilities: {}, writableFolders: ['/tmp'] },
  }
}

function configuration({ nodes, settings }: ClusterLayout, { name, address }: NodeAddress): object {
  const isSync = setting(settings, 'replication') === 'sync'
  const at = (port: number) => ({ listen: `${address}:${port}`, connect_address: `${address}:${port}` })
  return {
    scope: 'ordeal',
    name,
    restapi: { ...at(REST_PORT), allowlist: nodes.map((peer) => peer.address) },
    etcd3: { hosts: `${nodes[0]?.address}:${ETCD_PORT}` },
    watchdog: { mode: 'off' },
    bootstrap: {
      dcs: {
        ttl: 20, // This is the shortest TTL that Patroni accepts.
        loop_wait: 1,
        retry_timeout: 5,
        synchronous_mode: isSync,
        synchronous_mode_strict: isSync,
        // A former primary rejoins with a new base backup. pg_rewind is avoided because the node never starts again if
        // the next fault interrupts it.
        postgresql: { remove_data_directory_on_diverged_timelines: true },
      },
      initdb: ['no-sync', { locale: 'C' }, { encoding: 'UTF8' }, { 'wal-segsize': '1' }],
      post_bootstrap: 'psql --set=ON_ERROR_STOP=1 --file=/opt/patroni/schema.sql',
    },
    postgresql: {
      ...at(CLIENT_PORT),
      data_dir: '/data/pg',
      pgpass: '/tmp/pgpass',
      basebackup: ['no-sync', { checkpoint: 'fast' }],
      authentication: { superuser: { username: 'postgres' }, replication: { username: 'replicator' } },
      // From outside the cluster only the role `ordeal` can log in, and it is not a superuser.
      pg_hba: [
        'host postgres ordeal all trust',
        ...nodes.map((peer) => `host all,replication all ${peer.address}/32 trust`),
      ],
      parameters: {
        unix_socket_directories: '/tmp',
        shared_buffers: '16MB',
        wal_retrieve_retry_interval: '500ms',
      },
    },
  }
}
