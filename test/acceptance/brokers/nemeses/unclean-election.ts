/**
 * This fault family forces an unclean election in a log with two replicas. It kills the follower, waits until the
 * leader acknowledges writes alone, kills the leader, and restarts the follower. One of the three nodes is not a
 * replica, and killing that node has no effect. The victim therefore alternates with the fault's number, so that at
 * least one of three consecutive faults hits the follower.
 */
const SHRUNK_MS = 3_500
const ELECTED_MS = 6_000

const victimOf = ({ id, hit, nodes }) => nodes.filter((node) => !hit.includes(node))[id % 3 === 0 ? 0 : 1]

export default {
  type: 'unclean-election',
  summary: 'kills a follower and, when its leader acknowledges alone, the leader; then starts the follower',
  needs: ['process'],
  targets: ['leader'],
  minNodes: 3,
  plan: (_random, target) => ({ type: 'unclean-election', target, parameters: {} }),
  apply: (applied) => {
    const follower = [victimOf(applied)]
    return [
      { port: 'process', do: 'kill', nodes: follower },
      { do: 'measure', check: { port: 'process', nodes: follower, state: 'dead' } },
      { do: 'wait', ms: SHRUNK_MS },
      { port: 'process', do: 'kill', nodes: applied.hit },
      { port: 'process', do: 'start', nodes: follower },
      { do: 'wait', ms: ELECTED_MS },
    ]
  },
  verify: ({ hit }) => [{ port: 'process', nodes: hit, state: 'dead' }],
  heal: (applied) => [{ port: 'process', do: 'start', nodes: [...applied.hit, victimOf(applied)] }],
}
