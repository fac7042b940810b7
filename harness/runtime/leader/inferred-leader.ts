/** Infers the leader of a system that cannot report it, by watching traffic and sending nothing to the servers. */
import type { AsyncClient } from '../../contracts/client.ts'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { ContainerSystem } from '../../contracts/container-system.ts'
import { until } from '../../contracts/until.ts'
import { STATUS } from '../../core/raft/terms.ts'
import { LeaderGuess } from './leader-guess.ts'

/** The interval for reading packet counters. Plans ask for the leader every 25 ms, but a reading costs a few ms in each node. */
const READ_EVERY_MS = 200
/** The packet counters are polled only for this long after a query for the leader, so they cost nothing if nobody asks. */
const WATCH_MS = 10_000

/** `members` are the nodes that may lead. After a long time without leader queries, the first few queries return undefined. */
export function withInferredLeader(
  cluster: AsyncCluster,
  members: readonly string[],
  { clientPort, followsLeader }: Pick<ContainerSystem, 'clientPort' | 'followsLeader'>,
): AsyncCluster {
  const guess = new LeaderGuess(members, clientPort)
  let untilMs = 0
  let isWatching = false
  let isStopped = false
  const watch = async (): Promise<void> => {
    isWatching = true
    await until({ withinMs: Infinity, everyMs: READ_EVERY_MS }, async () => {
      if (isStopped || performance.now() >= untilMs) return true
      guess.noteTraffic((await cluster.traffic?.()) ?? [], performance.now())
      return false
    })
    guess.forget()
    isWatching = false
  }
  const watched = (node: string, client: AsyncClient): AsyncClient => ({
    async invoke(request, deadlineMs) {
      // A node reports its status without any leader, so that success says nothing.
      const ended = isWatching && request.f !== STATUS ? guess.noteCall(node) : undefined
      const completion = await client.invoke(request, deadlineMs)
      ended?.(completion?.type) // A user's client may resolve with anything, and the caller reports that.
      return completion
    },
    close: () => client.close(),
  })
  return {
    ...cluster,
    isLeaderInferred: true,
    async leader() {
      untilMs = performance.now() + WATCH_MS
      if (!isWatching) void watch()
      return guess.leader
    },
    open: (node) => (followsLeader ? cluster.open(node) : watched(node, cluster.open(node))),
    ports: {
      ...cluster.ports,
      async perform(step) {
        await cluster.ports.perform(step)
        guess.noteStep(step)
      },
    },
    stop() {
      isStopped = true
      return cluster.stop()
    },
  }
}
