/** Finds the leaders of a user's own topics, and reads those topics to their end. */
import { type Connection, metadataV12 } from '@platformatic/kafka'
import type { ApplicationSupport } from '../../harness/contracts/application-support.ts'
import type { LiveCluster, NodeAddress } from '../../harness/contracts/container-system.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import type { FindLeader } from '../leader/find-leader.ts'
import { ACCESS } from './access.ts'
import { following, partitionOf, prepare } from './service/broker.ts'
import { Cluster } from './service/cluster.ts'
import { Traffic } from './service/traffic.ts'
import { topicView } from './service/view.ts'
import { controllerClaim, finderOf, type LeaderClaim, leader, READY_LOG } from './status.ts'

const LEADER_MS = 1_000

export function applicationSupport(
  nodes: () => readonly NodeAddress[],
  settings: Settings,
  cluster: LiveCluster,
): ApplicationSupport {
  const hosts = () => nodes().map(({ address }) => address)
  const finders = new Map<string, FindLeader>()
  const leaderOf = (topic: string | undefined, partition: number) => {
    const key = `${topic ?? ''} ${partition}`
    // The brokers keep naming a dead leader until its session expires, so the leader must confirm.
    const find = finders.get(key) ?? finderOf((at) => claimOf(at, topic, partition), { mustConfirm: true })
    finders.set(key, find)
    return find(nodes(), LEADER_MS, settings, cluster)
  }
  return {
    connectionString: (address) => ACCESS.addressOf(address),
    leaderOf,
    leader: (topic) =>
      settings['leader'] === 'controller' ? leader(nodes(), LEADER_MS, settings, cluster) : leaderOf(topic, 0),
    view: (topic) => topicView(hosts, topic),
    partitions: (topic, wanted) =>
      Cluster.use(hosts(), async (brokers) => {
        if (wanted === undefined && !(await brokers.partitions()).some((at) => at.topic === topic)) return 0
        return (await prepare(brokers, topic, wanted)).length
      }),
    partitioning: (topic) =>
      Cluster.use(hosts(), async (brokers) => {
        const partitions = (await brokers.partitions(topic)).toSorted((a, b) => a.partitionIndex - b.partitionIndex)
        const sizes = await Promise.all(
          partitions.map((each) => brokers.firstOffsetSince(each, Number.MAX_SAFE_INTEGER)),
        )
        return { sizes, partitionOf: (key) => partitionOf(key, sizes.length) }
      }),
    followApp: () => following(new Cluster(hosts()), new Traffic()),
  }
}

/** Without a topic, the alphabetically first one of the user counts, or else the controller. */
async function claimOf(at: Connection, topic: string | undefined, partition: number): Promise<LeaderClaim | undefined> {
  const { topics } = await metadataV12.api.async(at, topic === undefined ? null : [topic], false, false)
  const [first] = topics
    .filter(({ name, isInternal }) => name === topic || (!isInternal && name !== READY_LOG))
    .sort((a, b) => (String(a.name) < String(b.name) ? -1 : 1))
  if (first === undefined) return controllerClaim(at)
  const found = first.partitions.find(({ partitionIndex }) => partitionIndex === partition)
  return found && { leader: found.leaderId, epoch: found.leaderEpoch }
}
