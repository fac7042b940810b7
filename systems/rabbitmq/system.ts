/**
 * RabbitMQ is a message broker whose quorum queues are replicated by Raft, and whose streams are replicated logs. Each
 * key of a workload is one durable queue or one stream.
 */

import type { ContainerSystem } from '../../harness/contracts/container-system.ts'
import { loadedClient } from '../../harness/contracts/loaded-client.ts'
import { RECOVERY_MS } from '../../harness/core/defaults.ts'
import { RELEASE_OBJECT } from '../../harness/core/topology.ts'
import { OBJECT_FUNCTIONS } from '../topology.ts'
import { configuration } from './configuration.ts'
import { CLIENT_PORT, container, STORES_QUEUES_WITHIN_MS, VERSION_COMMAND } from './container.ts'
import { image, versions } from './images.ts'
import { isCrashOfObservation, knownBugs } from './known-bugs.ts'
import { bindingsMayLag } from './metadata.ts'
import { rabbitmqMoments } from './moments.ts'
import { options } from './options.ts'
import { outcomes } from './outcomes.ts'
import { promises, unsafeSteps } from './promises.ts'
import { raLog } from './ra/read-log.ts'
import { refuses } from './refusals.ts'
import { rabbitmqServices } from './service/support.ts'
import { objectKinds } from './topology/kinds.ts'
import { explore } from './variations.ts'
import { isServer } from './wrapped-files.ts'

export const rabbitmq: ContainerSystem = {
  name: 'rabbitmq',
  summary: 'RabbitMQ, a message broker with queues on Raft and streams, in containers',
  functions: [
    'declare',
    'publish',
    'subscribe',
    'emit',
    'consume',
    'drain',
    'send',
    'poll',
    ...OBJECT_FUNCTIONS,
    RELEASE_OBJECT,
  ],
  options,
  configuration,
  promises,
  unsafeSteps,
  logNoun: 'stream',
  objectKinds,
  knownBugs,
  isCrashOfObservation,
  // The worker that moves dead letters stops on purpose if its queue has no leader, and its supervisor starts another.
  logs: { ignore: ['exception exit: {error,ra_command_failed}', '** {error,ra_command_failed}'] },
  givesUpWith: /^(segment_writer_segment_write_failure|mnesia_not_running|Cannot create table)/,
  outcomes,
  nodes: { min: 1, max: 5 },
  usual: { workload: 'queue' },
  bindingsMayLag,
  refuses,
  runtime: 'containers',
  acceptsAnyQueue: true,
  sendsWindows: true,
  clientPort: CLIENT_PORT,
  versions,
  moments: rabbitmqMoments,
  explore,
  image,
  vendorImage: (version) => `rabbitmq:${version}`,
  versionCommand: VERSION_COMMAND,
  container,
  libraries: ['amqplib'],
  ready: async (node, deadlineMs) => (await import('./status.ts')).ready(node, deadlineMs),
  examine: async ({ nodes }, deadlineMs) => (await import('./status.ts')).requireOneCluster(nodes, deadlineMs),
  storesQueuesWithinMs: STORES_QUEUES_WITHIN_MS,
  recover: {
    withinMs: RECOVERY_MS,
    stuck: async (...question) => (await import('./recover.ts')).stuck(...question),
  },
  leader: async (...question) => (await import('./status.ts')).leader(...question),
  failsOver: ({ settings, nodes }) => nodes >= 3 && settings['queue-type'] !== 'classic',
  replicas: async (nodes, deadlineMs) => (await import('./replicas.ts')).replicas(nodes, deadlineMs),
  status: async (nodes, deadlineMs) => (await import('./status.ts')).status(nodes, deadlineMs),
  membership: async ({ nodes }, exec) => (await import('./membership.ts')).membership(nodes, exec),
  hasMembership: (settings) => (settings['queue-type'] ?? options['queue-type'].default) === 'quorum',
  versioning: async ({ nodes }) => (await import('./versioning.ts')).versioning(nodes),
  raftLog: raLog,
  usersCluster: {
    isServer,
    dataFolder: { setting: /MNESIA_(?:BASE|DIR)/, usual: ['/var/lib/rabbitmq/mnesia', '/bitnami/rabbitmq/mnesia'] },
    discovery: async (client) => (await import('./discovery.ts')).discovery(client),
  },
  producers: {
    clientSettings: ['confirms', 'messages', 'ack'],
    prepare: async (address) => ({ port: (await import('./access.ts')).ACCESS.at(address)?.port ?? CLIENT_PORT }),
  },
  services: rabbitmqServices,
  applicationSupport: async (nodes, _, cluster) =>
    (await import('./applications.ts')).applicationSupport(nodes, cluster, STORES_QUEUES_WITHIN_MS),
  checkedClient: async () => (await import('./checked-client.ts')).rabbitmqClient,
  open: ({ address }, settings, cluster) =>
    loadedClient(async () => (await import('./clients.ts')).openClients(address, settings, cluster)),
}
