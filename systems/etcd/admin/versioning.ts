/**
 * Prepares an etcd cluster for a rolling upgrade or downgrade (etcd.io/docs/v3.7/downgrades/downgrade_3_7). An older
 * server panics unless the cluster version was lowered first (etcdserver/version/downgrade.go, MustDetectDowngrade).
 */
import { get, type IncomingMessage } from 'node:http'
import { json } from 'node:stream/consumers'
import type { Versioning } from '../../../harness/contracts/administration.ts'
import type { ClusterLayout, NodeAddress } from '../../../harness/contracts/container-system.ts'
import { invariant, messageOf } from '../../../harness/core/errors.ts'
import { PEER_PORT } from '../container.ts'
import { call, DEADLINE_MS, DOWNGRADE, refused } from './methods.ts'
import { minorOf } from './minor-version.ts'

/** The versions that an etcd server reports. `storage` exists since etcd 3.6. */
type Versions = { readonly etcdserver: string; readonly etcdcluster: string; readonly storage?: string }

/** The calls to etcd that are needed to prepare an upgrade or downgrade. */
export type VersionCalls = {
  versions(node: NodeAddress): Promise<Versions>
  downgrade(node: NodeAddress, action: 'VALIDATE' | 'ENABLE', version: string): Promise<unknown>
}

const CALLS: VersionCalls = {
  // The peer port is used because it answers without a quorum. The client port of a restarted server does not.
  async versions({ address }) {
    const request = { host: address, port: PEER_PORT, path: '/version', agent: false }
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      get({ ...request, signal: AbortSignal.timeout(DEADLINE_MS) }, resolve).on('error', reject)
    })
    return (await json(response)) as Versions
  },
  downgrade: (node, action, version) => call(node, DOWNGRADE, { action, version }),
}

export function versioning({ nodes }: Pick<ClusterLayout, 'nodes'>, calls: VersionCalls = CALLS): Versioning {
  const [first] = nodes
  invariant(first !== undefined, 'a cluster has a node')

  /** etcd validates a downgrade only to the minor version below the cluster's, and only while no other is in progress. */
  const validateBelow = (minor: number) => calls.downgrade(first, 'VALIDATE', `3.${minor - 1}`)

  async function requireAllAt(minor: number): Promise<void> {
    for (const node of nodes) {
      const { etcdcluster, storage = etcdcluster } = await calls.versions(node)
      if (minorOf(etcdcluster) === minor && minorOf(storage) === minor) continue
      throw refused(
        `${node.name} has cluster version ${etcdcluster} and storage version ${storage}, not yet 3.${minor}`,
      )
    }
  }

  /**
   * The cluster version alone does not show that a downgrade is in progress, because it also stays at the old version
   * for some seconds after an upgrade.
   */
  const isDowngrading = async (): Promise<boolean> => {
    const { etcdcluster } = await calls.versions(first)
    try {
      await validateBelow(minorOf(etcdcluster))
      return false
    } catch (error) {
      if (messageOf(error).includes('downgrade job in progress')) return true
      throw error
    }
  }

  return {
    async versionOf(name) {
      const node = nodes.find((each) => each.name === name)
      invariant(node !== undefined, 'a fault names nodes of its cluster', { name })
      return (await calls.versions(node)).etcdserver
    },
    async prepare(from, to) {
      const [now, next] = [minorOf(from), minorOf(to)]
      // etcd ends a downgrade by itself when it sees all members on the old version.
      if (next > now && (await isDowngrading())) throw refused('the last downgrade has not ended yet')
      if (next < now && !(await isDowngrading())) {
        await requireAllAt(now)
        await calls.downgrade(first, 'ENABLE', `3.${next}`)
      }
      await requireAllAt(Math.min(now, next))
    },
  }
}
