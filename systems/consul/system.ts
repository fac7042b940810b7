/** Consul as a lock service. Its current releases are not open source, so the user brings the image. */
import type { ContainerSystem } from '../../harness/contracts/container-system.ts'
import { UsageError } from '../../harness/core/errors.ts'
import { ELECTION_OUTCOMES } from '../coordination/client.ts'
import { askOnce, httpConnection } from '../coordination/http.ts'
import { WRONG_WALL_CLOCK } from '../coordination/promises.ts'
import { CLIENT_PORT, container } from './container.ts'
import { openLock } from './lock.ts'
import { promises } from './promises.ts'

export const consul: ContainerSystem = {
  name: 'consul',
  summary: 'sessions and locks of Consul, from your --image',
  functions: ['leads', 'act', 'commit'],
  options: {},
  promises,
  outcomes: ELECTION_OUTCOMES,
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
  versions: [],
  image() {
    throw new UsageError('NO_IMAGE', 'ordeal builds no image of Consul', {
      hint: 'Pull one, and name it with --image.',
    })
  },
  container,
  // A server can create sessions only once Consul's catalog lists it, so readiness waits for that.
  ready: (node, deadlineMs) =>
    askOnce(httpConnection(node, CLIENT_PORT), deadlineMs, async (call) => {
      const self = await call<{ Config: { NodeName: string } }>('/v1/agent/self')
      const listed = await call<{ Node: string }[]>('/v1/catalog/nodes?consistent')
      if (!listed?.some(({ Node }) => Node === self?.Config.NodeName))
        throw new Error('the catalog does not list it yet')
    }),
  async leader(nodes, deadlineMs) {
    const claims = nodes.map((node) =>
      askOnce(httpConnection(node, CLIENT_PORT), deadlineMs, (call) => call<string>('/v1/status/leader')).then(
        (leader) => (leader?.startsWith(`${node.address}:`) ? [node.name] : []),
        () => [],
      ),
    )
    const leaders = (await Promise.all(claims)).flat()
    return leaders.length === 1 ? leaders[0] : undefined
  },
  open: openLock,
}
