/** Reads a user's properties for Kafka's brokers, topics and clients. The keys are those of the ConfigDefs of Kafka 4.3. */

import type { ConfigContext, ConfigRule, Configurable } from '../../harness/contracts/configurable.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { NOT_READ, settingsOf } from '../../harness/core/configuration.ts'
import { PUT_ATOMICALLY, READ_TABLE } from '../../harness/core/tables.ts'
import { REMOVE_OBJECT } from '../../harness/core/topology.ts'
import { access, allBut, integers, keyPattern, MAY_MATTER, owned, rule, security } from '../config-rules.ts'
import { isOfSpring, PROFILES } from '../spring.ts'
import { unwrapClient } from './client-files.ts'
import { compactionRules, compactionSettings, untestedAbsence, workloadFor } from './compaction.ts'
import { FAILOVER_KEYS } from './container.ts'
import { risks } from './promises.ts'
import { OF_LIBRDKAFKA, safety } from './safety.ts'
import { unwrapServer, unwrapTopic } from './server-files.ts'
import { BROKER_KEY, keysOf } from './topic-settings.ts'

/** A key of another vendor or of a plugin may hold anything, so only Apache's families of keys are passed on and stored. */
const OF_BROKERS = `add.* auto.* background.* broker.* compression.* connection* controlled.* controller.* default.* delete.* fetch.* follower.*
  group.* initial.* leader.* log.* max.* message.* metadata.* min.* num.* offset* producer.* queued.* quota.* replica* request.* server.* share.*
  socket.* transaction* unclean.* unstable.*`

/** The Kafka client properties that work with every client library, because ordeal has an equivalent setting for each. */
const OF_ALL_CLIENTS = 'acks enable.idempotence retries isolation.level enable.auto.commit'
/** The Java client can reach outside networks, so it gets only keys that can name no address and no code. */
const OF_JAVA = `batch.size buffer.memory compression.type compression.*.level connections.max.idle.ms delivery.timeout.ms linger.ms max.block.ms
  max.in.flight.requests.per.connection max.request.size metadata.max.age.ms metadata.max.idle.ms receive.buffer.bytes send.buffer.bytes
  reconnect.backoff.*ms request.timeout.ms retry.backoff.*ms socket.connection.setup.timeout.*ms`
const OF_CONSUMERS = `check.crcs default.api.timeout.ms fetch.max.bytes fetch.max.wait.ms fetch.min.bytes group.protocol heartbeat.interval.ms
  max.partition.fetch.bytes max.poll.interval.ms max.poll.records session.timeout.ms`
const OF_STEPS = `${OF_CONSUMERS} transaction.timeout.ms`
const UNKNOWN_TO_CLIENTS = allBut('client', `${OF_ALL_CLIENTS} ${OF_JAVA} ${OF_STEPS}`)

const PLUGIN = 'ordeal loads no classes of yours'
const ONE_PARTITION = 'each log is a new topic with one partition'
const BY_WORKLOAD = 'the workload chooses its ids, offsets and commits'

const RULES: readonly ConfigRule[] = [
  owned(`process.roles node.id broker.id* broker.rack *listeners listener.security.* *.listener.name* controller.quorum.voters
    controller.quorum.bootstrap.servers controller.quorum.auto.join.enable *log.dir *log.dirs zookeeper.* max.connections.per.ip.overrides`),
  security(
    '*ssl.* *sasl.* security.* listener.name.* authorizer.* principal.* super.users allow.everyone.* delegation.*',
  ),
  rule('replaced', 'server', 'num.partitions auto.create.topics.enable', ONE_PARTITION),
  rule('replaced', 'topic', 'partitions', ONE_PARTITION),
  rule('replaced', 'server', 'log.cleaner.dedupe.buffer.size', 'a node has a small heap'),
  rule('not applied', 'server', '*.class *.class.name *.reporters *.assignors config.providers* remote.*', PLUGIN),
  rule('not applied', 'server', '*.min.insync.replicas *.default.replication.factor *.unclean.leader.*', NOT_READ),
  allBut('server', OF_BROKERS),
  allBut('topic', Object.keys(BROKER_KEY).join(' ')),
  access('bootstrap.servers security.* sasl.* ssl.*'),
  rule('not applied', 'client', '*serializer *.class *.classes *.reporters partition.assignment.strategy', PLUGIN),
  rule('replaced', 'client', '*.id auto.commit* auto.offset.reset allow.auto.create.topics', BY_WORKLOAD),
  UNKNOWN_TO_CLIENTS,
  integers('*.ms *.bytes *.size *.memory *.records *.connection *.retries *.replicas *.replication.factor'),
]

/** A client's properties file implies the Java client, except on a cluster that ordeal did not start, which that client cannot reach. */
function clientOf({ given, isAttached }: ConfigContext): string {
  return given['client'] ?? (isAttached ? 'platformatic' : 'java')
}

function rules(context: ConfigContext): readonly ConfigRule[] {
  const compressed: ConfigRule = {
    kind: 'not applied',
    matches: /compression\.type=(?!none|producer|uncompressed)/,
    reason: 'the scenario reads the records on disk',
  }
  const consumers = context.given['consumers'] ?? context.workloadOptions?.['consumers']?.default
  const hasGroups = context.functions.includes('subscribe') && consumers !== 'assign' && !context.isDirected
  const autoCommit: ConfigRule = {
    kind: hasGroups ? 'refused' : 'not applied',
    matches: /^client\.enable\.auto\.commit=(?!false$)/i,
    reason: 'the workload chooses its commits, so automatic ones stay untested',
    isNotable: true,
  }
  const unusedSteps = context.functions.includes(PUT_ATOMICALLY)
    ? rule('not applied', 'client', OF_CONSUMERS, "ordeal reads this workload's topic with its own requests")
    : rule('not applied', 'client', OF_STEPS, 'this workload has no groups or transactions')
  const keptTopics: ConfigRule = {
    kind: 'refused',
    matches: /^server\.delete\.topic\.enable=false/i,
    reason: 'this workload deletes topics',
  }
  return [
    autoCommit,
    ...RULES,
    ...compactionRules(context),
    ...(clientOf(context) === 'java' ? [] : [allBut('client', OF_ALL_CLIENTS, 'only client=java takes it')]),
    ...(context.functions.includes('txn') ? [] : [unusedSteps]),
    ...(context.functions.includes(REMOVE_OBJECT) ? [keptTopics] : []),
    ...(context.isDirected ? [compressed] : []),
  ]
}

/** On a user's cluster, a file with nothing but logins does not describe an application. */
function hasClient({ given, files, isAttached }: ConfigContext): boolean {
  const keys = Object.keys(settingsOf('client', given))
  return (
    keys.some((key) => key === 'group.id' || !UNKNOWN_TO_CLIENTS.matches.test(`client.${key}=`)) ||
    (files.client !== undefined && !isAttached)
  )
}

function defaults(context: ConfigContext): Settings {
  return {
    ...(context.files.server !== undefined && { failover: 'untuned' }),
    ...(hasClient(context) && { client: clientOf(context), retries: 'on' }),
  }
}

/** The values are those of container.ts and java.ts, which leave a group of timeouts alone if the user sets one of it. */
function shortened(settings: Settings, isAttached: boolean): readonly string[] {
  const isTuned = !isAttached && !FAILOVER_KEYS.some((key) => `server.${key}` in settings)
  const hasTimeouts = ['delivery.timeout', 'request.timeout', 'linger'].some((key) => `client.${key}.ms` in settings)
  return [
    isTuned &&
      settings['failover'] === 'fast' &&
      'broker.session.timeout.ms (9 s to 2 s), replica.lag.time.max.ms (30 s to 4 s)',
    isTuned && settings['failover'] === 'slow' && "the controllers' timeouts (failover=slow)",
    settings['client'] === 'java' && !hasTimeouts && "the client's request.timeout.ms (30 s to 1 s)",
  ].filter((text) => text !== false)
}

/** Translates keys from Docker images, Strimzi, Spring Boot and librdkafka to Kafka's own, so that no unsafe value goes unnoticed. */
function spell(key: string, value: string): readonly [string, string] {
  const variable = /^KAFKA_(?:CFG_)?(.*)/.exec(key)?.[1]?.toLowerCase().replaceAll('_', '.')
  if (variable !== undefined) return [variable, value.replace(/^(["'])(.*)\1$/, '$2')]
  const wrapper =
    /^spec\.(kafka\.)?config\.|^spring\.kafka\.(producer\.|consumer\.)?(properties\.)?|^request\.required\./
  const bare = wrapper.test(key) ? key.replace(wrapper, '').replaceAll('-', '.').replace(/[[\]]/g, '') : key
  return [bare.replace(/^spec\.replicas$/, 'replication.factor'), value]
}

const FORMAT = { syntax: 'properties', spell } as const
/** These families leave out the words that Kubernetes and Kafka's clients use too, such as `metadata.name` and `group.id`. */
const KNOWN_TO_BROKERS =
  keyPattern(`${OF_BROKERS.replace(/\b(metadata|group|replica|server|offset|auto)\.?\*/g, '')} metadata.log.* metadata.max.* group.*.ms group.*.size
  replica.* offsets.* auto.*.enable node.id process.roles *listeners zookeeper.connect Kafka defaultReplicationFactor extraConfig kafka.*replicaCount
  image:*kafka persisten*.enabled externalAccess.*`)
const KNOWN_TO_TOPICS = keyPattern(`${Object.keys(BROKER_KEY).join(' ')} *partitions Topic`)
/** An application may put a prefix before these keys. Other libraries spell them differently, and have other defaults. */
const OF_LIBRARIES =
  `${OF_JAVA} ${OF_STEPS} ${OF_LIBRDKAFKA.replace(/\S+/g, '$&*')} acks enable.idempotence isolation.level enable.auto.commit
  bootstrap.servers security.protocol sasl.jaas.config ssl.*store.* transactional.id auto.offset.reset key.*serializer value.*serializer
  key.converter value.converter connector.class processing.guarantee spring.kafka.* spring.cloud.stream.* mp.messaging.*
  BootstrapServers Acks EnableIdempotence`.replace(/batch\.size|compression\.type|sasl\.username\*/g, '')
const UNPREFIXED = 'group.id application.id producer.type KafkaConnect* KafkaMirrorMaker2'
const libraries = keyPattern(`${OF_LIBRARIES.replace(/\S+/g, '$& *.$&')} ${UNPREFIXED}`)
const common = keyPattern('retries client.id *.group.id *batch.size *compression.type sasl.* ssl.*')
const unsupported = [{ matches: / synonyms=\{/, name: 'the output of kafka-configs', instead: 'Keep only KEY=VALUE.' }]
const SWITCH = { false: 'off', true: 'on' }

const OF_SERVERS: Configurable['aliases'] = [
  {
    setting: 'replication',
    keys: keysOf('replication.factor'),
    values: { 1: '1', 2: '2', 3: '3', 5: '5' },
    otherwise: 'up-to-3',
  },
  {
    setting: 'min-insync-replicas',
    keys: keysOf('min.insync.replicas'),
    values: { 1: '1', 2: 'majority' },
    otherwise: 'majority',
  },
  { setting: 'unclean-election', keys: keysOf('unclean.leader.election.enable'), values: SWITCH },
  { setting: 'flush', keys: keysOf('flush.messages'), values: { 1: 'each-record' }, otherwise: 'never' },
  { setting: 'flush', keys: keysOf('flush.ms') },
  { setting: 'failover', keys: FAILOVER_KEYS.map((key) => `server.${key}`) },
  { setting: 'checkpoints', keys: ['server.replica.high.watermark.checkpoint.interval.ms'] },
]

export const configuration: Configurable = {
  parts: {
    server: { ...FORMAT, unwrap: unwrapServer, known: KNOWN_TO_BROKERS, unsupported },
    topic: { ...FORMAT, unwrap: unwrapTopic, selectors: ['name'], known: KNOWN_TO_TOPICS, unsupported },
    client: { ...FORMAT, unwrap: unwrapClient, selectors: [PROFILES], libraries, common },
  },
  rules,
  aliases: [
    ...OF_SERVERS,
    { setting: 'acks', keys: ['client.acks'], values: { all: 'all', '-1': 'all', 1: '1', 0: '0' } },
    { setting: 'idempotent', keys: ['client.enable.idempotence'], values: SWITCH },
    { setting: 'retries', keys: ['client.retries'], values: { 0: 'off' }, otherwise: 'on' },
    {
      setting: 'isolation',
      keys: ['client.isolation.level'],
      values: { read_committed: 'committed', read_uncommitted: 'uncommitted' },
    },
    {
      setting: 'group-protocol',
      keys: ['client.group.protocol'],
      values: { classic: 'classic', consumer: 'consumer' },
    },
  ],
  ofServers: [...new Set(OF_SERVERS.map(({ setting }) => setting)), 'eligible-leaders', 'heap', 'upgrade'],
  defaults,
  safety: (context) => [
    ...safety(context, hasClient(context) || context.entries.some(isOfSpring)),
    ...compactionSettings(context),
  ],
  functionsWithSettings: [READ_TABLE],
  workloadFor,
  untested: untestedAbsence,
  shortened,
  mayMatter: MAY_MATTER,
  risks,
  readBack: async (probe) => (await import('./read-back.ts')).readBack(probe),
}
