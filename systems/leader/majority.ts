/** Finds the leader of a user's system, whose definition only says how to ask one node. */
import type { ContainerSystem, NodeAddress } from '../../harness/contracts/container-system.ts'
import { leaderFinder } from './find-leader.ts'

/**
 * Returns a system's `leader`. Only nodes that clients call are asked. Without terms, a node's own claim looks the same
 * as that of a deposed leader, so there is no leader without a majority.
 */
export function leaderOfMajority(
  ask: (node: NodeAddress, deadlineMs: number) => Promise<string | undefined>,
): NonNullable<ContainerSystem['leader']> {
  const find = leaderFinder<string>({
    connect: (node) => ({ ask: async (deadlineMs) => (await ask(node, deadlineMs)) ?? undefined, close: () => {} }),
    votes: (answers) => answers,
    withoutMajority: () => undefined,
  })
  return (nodes, ...rest) =>
    find(
      nodes.filter(({ clients }) => clients !== false),
      ...rest,
    )
}
