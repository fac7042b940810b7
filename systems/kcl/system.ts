/**
 * Three workers of the Kinesis Client Library compete for the lease of one shard. The library is real; Kinesis and DynamoDB are
 * stand-ins. Each worker answers the workload over HTTP (image/Worker.java).
 */
import type { AsyncClient } from '../../harness/contracts/client.ts'
import type { ContainerSystem, NodeAddress } from '../../harness/contracts/container-system.ts'
import type { Proposal } from '../../harness/core/election.ts'
import { unknownName } from '../../harness/core/nearest.ts'
import { ELECTION_OUTCOMES, electionClient } from '../coordination/client.ts'
import { highestClaimant, isStore, storeAndThree } from '../coordination/cluster.ts'
import { askOnce, httpConnection } from '../coordination/http.ts'
import { STAND_INS } from '../dynamodb/system.ts'
import { promises } from './promises.ts'

const CLIENT_PORT = 8080
/** The port on which the stand-in store answers once its tables exist. */
const STORE_PORT = 8081
const versions = ['3.2.1']

export const kcl: ContainerSystem = {
  name: 'kcl',
  summary: 'workers of the Kinesis Client Library, on stand-ins for AWS',
  ...storeAndThree('worker'),
  options: {},
  promises,
  outcomes: ELECTION_OUTCOMES,
  election: () => ({
    token: 'lease counter',
    hasUniqueTokens: true,
    guardsCommits: true,
    electsWithinMs: 60_000,
    // A fault must outlast two leases in a row, because the shard's owner may also be the worker that assigns the
    // leases.
    faultMs: 16_000,
  }),
  runtime: 'containers',
  clientPort: CLIENT_PORT,
  versions,
  image(version) {
    if (!versions.includes(version)) throw unknownName('UNKNOWN_VERSION', 'version of the KCL', version, versions)
    const prepare = { script: 'prepare.sh', tools: ['mvn', 'javac', 'jar'] }
    return { name: 'kcl', version, directory: 'systems/kcl/image', base: STAND_INS, prepare }
  },
  container: ({ nodes: [store] }, node) => ({
    command: isStore(node)
      ? ['node', '/opt/aws/store.mjs', '/data']
      : ['sh', '/opt/kcl/start.sh', node.name, `${store?.address}`],
    environment: {},
    dataPaths: isStore(node) ? ['/data'] : [],
    rights: { capabilities: {}, writableFolders: ['/tmp'] },
  }),
  async ready(node, deadlineMs) {
    await askOnce(httpConnection(node, isStore(node) ? STORE_PORT : CLIENT_PORT), deadlineMs, (call) => call('/ready'))
  },
  // Three JVMs start and assign the lease, which takes more than a minute on a busy machine.
  startsWithinMs: 240_000,
  leader: highestClaimant(open),
  open,
}

function open(node: NodeAddress): AsyncClient {
  const { within, close } = httpConnection(node, CLIENT_PORT)
  const confirms = (path: string, ms: number) => within(ms)<boolean>(path, { method: 'POST' })
  return electionClient(
    {
      leads: async (_, ms) => ({ token: (await within(ms)<number | null>('/leads')) ?? null }),
      act: async (token: number, ms) => ((await confirms(`/act?${token}`, ms)) ? token : null),
      commit: async ({ token }: Proposal, ms) => ((await confirms(`/commit?${token}`, ms)) ? { token } : null),
    },
    close,
  )
}
