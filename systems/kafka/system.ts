/** Kafka stores replicated logs of records. Each log of a workload is one topic with one partition. */

import type { ContainerSystem, ImageRecipe } from '../../harness/contracts/container-system.ts'
import { loadedClient } from '../../harness/contracts/loaded-client.ts'
import type { Combination, Refusal } from '../../harness/contracts/system-facts.ts'
import { assignmentsOf } from '../../harness/core/configuration.ts'
import { RECOVERY_MS } from '../../harness/core/defaults.ts'
import { unknownName } from '../../harness/core/nearest.ts'
import { PUT, PUT_ATOMICALLY, READ_TABLE, TAKE_LEAD } from '../../harness/core/tables.ts'
import { MAKE_OBJECT } from '../../harness/core/topology.ts'
import { JRE } from '../java/runtime.ts'
import { OBJECT_FUNCTIONS, refusalOfTopology } from '../topology.ts'
import { isBefore } from '../version-order.ts'
import { refusalOfCompaction } from './compaction.ts'
import { configuration } from './configuration.ts'
import { CLIENT_PORT, container, replicationRefusal } from './container.ts'
import { kafkaRaftLog } from './files/raft-log.ts'
import { knownBugs } from './known-bugs.ts'
import { kafkaMoments } from './moments.ts'
import { options } from './options.ts'
import { outcomes } from './outcomes.ts'
import { promises, unsafeSteps } from './promises.ts'
import { removals } from './retention.ts'
import { isServer } from './server-files.ts'
import { kafkaServices } from './service/support.ts'
import { VERSION_COMMAND } from './start.ts'
import { explore } from './variations.ts'

/**
 * The versions that ordeal builds, with the default first. An image has the release's jars from Maven Central on
 * Debian's Java runtime.
 */
const versions: readonly string[] = ['4.3.1', '4.4.0', '3.9.1']

/** Apache publishes an image for each release from this one on (KIP-975). */
const FIRST_IMAGE = '3.7'

function image(version: string): ImageRecipe {
  if (!versions.includes(version)) throw unknownName('UNKNOWN_VERSION', 'version of Kafka', version, versions)
  return {
    name: 'kafka',
    version,
    directory: 'systems/kafka/image/server',
    base: JRE,
    prepare: { script: 'prepare.sh', tools: ['mvn'] },
  }
}

const JAVA_CLIENT: ImageRecipe = {
  name: 'kafka-client',
  version: '1',
  directory: 'systems/kafka/image/client',
  base: JRE,
}

export const kafka: ContainerSystem = {
  name: 'kafka',
  summary: 'Kafka, replicated logs of records (KRaft), in containers',
  functions: [
    'send',
    'poll',
    'leader',
    'create',
    'txn',
    'commit',
    'subscribe',
    'assign',
    'assign-from-beginning',
    'crash',
    'advance',
    PUT,
    PUT_ATOMICALLY,
    READ_TABLE,
    TAKE_LEAD,
    ...OBJECT_FUNCTIONS,
  ],
  options,
  configuration,
  promises,
  unsafeSteps,
  knownBugs,
  logNoun: 'topic',
  objectKinds: [{ kind: 'topic', keeps: 'message', mayUseFormerLife: true }],
  outcomes,
  nodes: { min: 1, max: 5 },
  usual: { workload: 'log' },
  refuses,
  runtime: 'containers',
  acceptsAnyQueue: true,
  sendsWindows: true,
  clientPort: CLIENT_PORT,
  versions,
  moments: kafkaMoments,
  explore,
  image,
  vendorImage: (version) => (isBefore(version, FIRST_IMAGE) ? undefined : `apache/kafka:${version}`),
  versionCommand: VERSION_COMMAND,
  container,
  raftLog: kafkaRaftLog,
  libraries: ['@platformatic/kafka', 'kafkajs'],
  ready: async ({ address }, deadlineMs) => (await import('./status.ts')).ready(address, deadlineMs),
  examinesAttached: true,
  examine: async (plan, deadlineMs) => (await import('./topics.ts')).examineTopics(plan, deadlineMs),
  inSync: async ({ address }, deadlineMs) => (await import('./status.ts')).inSync(address, deadlineMs),
  replicas: async (nodes, deadlineMs) => (await import('./status.ts')).replicas(nodes, deadlineMs),
  recover: {
    withinMs: RECOVERY_MS,
    stuck: async (...question) => (await import('./recover.ts')).stuck(...question),
  },
  leader: async (...question) => (await import('./status.ts')).leader(...question),
  removals,
  failsOver: ({ settings, nodes }) =>
    nodes >= 3 && (settings['leader'] === 'controller' || settings['replication'] !== '1'),
  features: async (node, deadlineMs) => (await import('./status.ts')).features(node, deadlineMs),
  membership: async ({ nodes }) => new (await import('./admin/membership.ts')).Reassignments(nodes),
  versioning: async (plan, exec) => (await import('./admin/versioning.ts')).versioning(plan, exec),
  usersCluster: {
    isServer,
    dataFolder: { setting: /log[._]dirs?/, usual: ['/var/lib/kafka/data', '/bitnami/kafka/data', '/tmp/kafka-logs'] },
    isController({ image, commandLine, files }) {
      const roles = commandLine.match(/process.roles=.{0,20}/gi) ?? files.join('\n').match(/^process\.roles.*/gm)
      if (roles !== null) return roles.every((setting) => /roles\W+controller(?!\s*,)/i.test(setting))
      const runsZooKeeper = /zookeeper-server-start|zkServer|\bZOO(KEEPER)?_(MY_ID|SERVER_ID|SERVERS)=/.test(
        commandLine,
      )
      return /zookeeper$/.test(image) || (runsZooKeeper && !commandLine.includes('kafka-server-start'))
    },
    discovery: async (client) => (await import('./discovery.ts')).discovery(client),
  },
  advertising: async (...addresses) => (await import('./advertising/translator.ts')).advertising(...addresses),
  producers: {
    clientSettings: ['acks', 'idempotent', 'retries', 'client'],
    prepare: async (address) => (await import('./producers.ts')).prepareForProducers(address),
  },
  services: kafkaServices,
  applicationSupport: async (...cluster) => (await import('./applications.ts')).applicationSupport(...cluster),
  checkedClient: async () => (await import('./checked-client.ts')).kafkaClient,
  clientImage: (settings) => (settings['client'] === 'java' ? JAVA_CLIENT : undefined),
  open: ({ address }, settings, cluster) =>
    loadedClient(async () =>
      (await import('./clients.ts')).openClients(`${address}:${CLIENT_PORT}`, settings, cluster),
    ),
}

function refuses(combination: Combination): Refusal | undefined {
  const { version, settings, nodes, attached } = combination
  const isCompose = attached?.compose !== undefined
  // A running cluster may have more brokers than the run has nodes, so `examine` counts them.
  const isRunning = attached?.containers !== undefined && !isCompose
  return (
    ofVersion(version) ??
    ofUpgrade(combination) ??
    ofProducer(settings) ??
    ofSteps(combination) ??
    ofIdempotence(combination) ??
    refusalOfCompaction(combination) ??
    refusalOfTopology(combination) ??
    ofObjects(combination) ??
    (nodes === undefined || isRunning ? undefined : replicationRefusal(settings, nodes, isCompose, version))
  )
}

/** KRaft was missing or a preview until 3.3 (KIP-833). */
function ofVersion(version: string | undefined): Refusal | undefined {
  if (!isBefore(version, '3.3')) return undefined
  return {
    message: `ordeal cannot start Kafka ${version}: it runs Kafka without ZooKeeper (KRaft), which is supported from 3.3 on`,
    hint: `Take ${FIRST_IMAGE}.0 or a later version, for which Apache publishes an image.`,
  }
}

/** A new cluster has the metadata version of its own minor release, which no earlier one can read. */
function ofUpgrade({ version = '', upgradeTo }: Combination): Refusal | undefined {
  if (!isBefore(upgradeTo, version.split('.').slice(0, 2).join('.'))) return undefined
  return {
    message: `Kafka ${upgradeTo} cannot read the metadata of a cluster that began on ${version}`,
    hint: `To test the way back, begin on the older version: --version ${upgradeTo} --upgrade-to ${version} --set upgrade=roll-back`,
  }
}

/**
 * Refuses settings that are valid individually but conflict, because the client library would reject them or ignore one
 * of them. Sources: kafkajs 2.2.4 (src/producer/index.js, messageProducer.js) and @platformatic/kafka 2.15.0
 * (clients/producer/producer.js).
 */
function ofProducer({ acks, idempotent, retries, client }: Combination['settings']): Refusal | undefined {
  if (idempotent !== 'on') return undefined
  if (acks !== 'all')
    return {
      message: `an idempotent producer waits for all replicas in sync: idempotent=on excludes acks=${acks}`,
      hint: 'Give --set acks=all or --set idempotent=off.',
    }
  if (client === 'kafkajs' && retries !== 'on')
    return {
      message: 'kafkajs makes no idempotent producer that may not send again: idempotent=on needs retries=on',
      hint: 'Add --set retries=on, or choose another library with --set client.',
    }
  return undefined
}

function ofObjects({ functions, settings: { acks } }: Combination): Refusal | undefined {
  if (!functions.includes(MAKE_OBJECT) || acks === 'all') return undefined
  return {
    message: `this workload always sends its records with acks=all, so it cannot test acks=${acks}`,
    hint: 'Give --set acks=all, or choose the workload log.',
  }
}

/** Java's ProducerConfig rejects these values for an idempotent producer, and the other libraries would not heed them. */
const NOT_IDEMPOTENT = /^client\.(retries=0|enable\.idempotence=false|max\.in\.flight\..*=([6-9]|\d\d+))$/i

function ofIdempotence({ settings, functions }: Combination): Refusal | undefined {
  const excluded = assignmentsOf(settings).find((each) => NOT_IDEMPOTENT.test(each))
  if (excluded === undefined) return undefined
  if (functions.includes('txn'))
    return {
      message: `the producers of transactions and groups are idempotent, which excludes ${excluded}`,
      hint: 'Leave out that setting, or test it with --workload log.',
    }
  // Here enable.idempotence applies only to the single records.
  const ofAll = assignmentsOf(settings).find((each) => NOT_IDEMPOTENT.test(each) && !each.includes('idempotence'))
  if (ofAll !== undefined && functions.includes(PUT_ATOMICALLY) && settings['transactions'] !== 'off')
    return {
      message: `the producers of transactions are idempotent, which excludes ${ofAll}`,
      hint: 'Add --set transactions=off.',
    }
  if (settings['idempotent'] !== 'on') return undefined
  return {
    message: `an idempotent producer cannot have ${excluded}`,
    hint: 'Leave out that setting, or add --set client.enable.idempotence=false.',
  }
}

/** Refuses the versions and settings with which clients cannot use transactions or consumer groups. */
function ofSteps({ version, settings, functions }: Combination): Refusal | undefined {
  if (!functions.includes('txn')) return undefined
  const { acks, client, consumers } = settings
  if (acks !== 'all')
    return {
      message: `the producers of transactions and groups are idempotent, which excludes acks=${acks}`,
      hint: 'Give --set acks=all.',
    }
  if (!functions.includes('subscribe') || consumers === 'assign') return undefined
  if (client !== 'java')
    return {
      message: `ordeal subscribes only with the Java client, not with ${client}`,
      hint: 'Add --set client=java.',
    }
  if (settings['group-protocol'] !== 'consumer' || !isBefore(version, '4.0')) return undefined
  return {
    message: `Kafka ${version} has group-protocol=consumer only as a preview, which ordeal does not switch on`,
    hint: 'Take Kafka 4.0 or later, or give --set group-protocol=classic.',
  }
}
