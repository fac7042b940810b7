/** Patroni elects the primary of three PostgreSQL servers, using a lease in a single etcd node. */
import type { ContainerSystem } from '../../harness/contracts/container-system.ts'
import { explained } from '../../harness/contracts/options.ts'
import { unknownName } from '../../harness/core/nearest.ts'
import { highestClaimant, isStore, storeAndThree } from '../coordination/cluster.ts'
import { askOnce, type HttpCall, httpConnection } from '../coordination/http.ts'
import { DEBIAN_BASE } from '../debian-base.ts'
import { postgres } from '../postgres/system.ts'
import { openClient, ready } from './client.ts'
import { CLIENT_PORT, container, ETCD_PORT, REST_PORT } from './container.ts'
import { promises } from './promises.ts'

const versions = ['4.0.7']

export const patroni: ContainerSystem = {
  name: 'patroni',
  summary: 'PostgreSQL whose primary Patroni elects, in containers',
  ...storeAndThree('database'),
  options: {
    replication: {
      ...explained(
        ['async', 'a commit waits for no standby'],
        ['sync', 'a commit waits for one standby (synchronous_mode_strict)'],
      ),
      values: ['async', 'sync'],
      default: 'async',
    },
  },
  promises,
  outcomes: postgres.outcomes,
  election: ({ replication }) => ({
    token: 'timeline',
    hasUniqueTokens: false,
    guardsCommits: replication === 'sync',
    electsWithinMs: 90_000,
    faultMs: 32_000,
  }),
  runtime: 'containers',
  clientPort: CLIENT_PORT,
  versions,
  image(version) {
    if (!versions.includes(version)) throw unknownName('UNKNOWN_VERSION', 'version of Patroni', version, versions)
    return { name: 'patroni', version, directory: 'systems/patroni/image', base: DEBIAN_BASE }
  },
  container,
  libraries: ['pg'],
  async ready(node, deadlineMs) {
    if (isStore(node)) await askOnce(httpConnection(node, ETCD_PORT), deadlineMs, (call) => call('/health'))
    else {
      await ready(node, deadlineMs)
      await askOnce(httpConnection(node, REST_PORT), deadlineMs, requireSuccessor)
    }
  },
  leader: highestClaimant(openClient),
  open: openClient,
}

/** In synchronous mode only the standby that etcd names can take over. Patroni names it some seconds after the first commit. */
async function requireSuccessor(call: HttpCall): Promise<void> {
  if ((await call<{ synchronous_mode?: boolean }>('/config'))?.synchronous_mode !== true) return
  const cluster = await call<{ members: { role: string }[] }>('/cluster')
  if (!cluster?.members.some(({ role }) => role === 'sync_standby'))
    throw new Error('Patroni has not chosen a synchronous standby yet')
}
