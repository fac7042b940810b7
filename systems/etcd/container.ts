/**
 * Describes how an etcd node starts. The heartbeat interval and election timeout keep etcd's defaults (100 ms and 1000
 * ms) unless a setting changes them, because shorter ones cause elections on a busy machine.
 */

import type { ClusterLayout, ContainerSpec, NodeAddress } from '../../harness/contracts/container-system.ts'
import { isBefore } from '../version-order.ts'
import { spelledFlags, usersVariables } from './flags.ts'

export const CLIENT_PORT = 2379
export const PEER_PORT = 2380

/** The path of the data volume. etcd creates its data directory inside it, with the permissions that it wants. */
const VOLUME = '/var/lib/etcd'

export function peerUrl({ peerAddresses }: ClusterLayout, { name, address }: NodeAddress): string {
  return `http://${peerAddresses?.[name] ?? `${address}:${PEER_PORT}`}`
}

export function container(layout: ClusterLayout, node: NodeAddress): ContainerSpec {
  const members = layout.nodes
    .filter(({ name }) => layout.joins?.includes(name) ?? true)
    .map((member) => `${member.name}=${peerUrl(layout, member)}`)
  return {
    command: [
      'etcd',
      `--name=${node.name}`,
      `--data-dir=${VOLUME}/data`,
      `--listen-client-urls=http://0.0.0.0:${CLIENT_PORT}`,
      `--advertise-client-urls=http://${node.address}:${CLIENT_PORT}`,
      `--listen-peer-urls=http://0.0.0.0:${PEER_PORT}`,
      `--initial-advertise-peer-urls=${peerUrl(layout, node)}`,
      `--initial-cluster=${members.join(',')}`,
      `--initial-cluster-state=${layout.joins === undefined ? 'new' : 'existing'}`,
      // The token gives the cluster a unique id, so it rejects members of another run's cluster that reach this
      // address.
      `--initial-cluster-token=${layout.run}`,
      // A limit of 0 makes etcd keep all files, because the whole log is needed as evidence.
      '--max-wals=0',
      '--log-level=info',
      ...spelledFlags(layout.settings, layout.version),
      // etcd exits if a flag and a variable give the same setting.
    ].filter((word) => !(`server.${/^--([^=]*)/.exec(word)?.[1]}` in layout.settings)),
    environment: {
      ...usersVariables(layout.settings),
      // An environment variable is used because etcd ignores unknown ones. The flag was removed between two builds of 3.8.0-alpha.0.
      ETCD_MAX_SNAPSHOTS: '0',
      // Before 3.5, etcd exits on arm64 unless this variable is set. It has no effect on x86-64.
      ...(isBefore(layout.version, '3.5') && { ETCD_UNSUPPORTED_ARCH: 'arm64' }),
    },
    dataPaths: [VOLUME],
    memoryLimit: 2 ** 32, // etcd keeps about 10 000 log entries in memory, and each may hold a long list.
    rights: {
      capabilities: { DAC_OVERRIDE: 'writes to its data folder, which Debian’s package gives to a user of its own' },
      writableFolders: [],
    },
  }
}
