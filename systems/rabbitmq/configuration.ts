/** Reads a user's rabbitmq.conf (rabbit.schema), the arguments or policy of a queue, and the settings of a client. */
import type { ConfigContext, ConfigRule, Configurable, SafetyContext } from '../../harness/contracts/configurable.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { MAKE_OBJECT } from '../../harness/core/topology.ts'
import { access, allBut, integers, keyPattern, MAY_MATTER, owned, rule, security } from '../config-rules.ts'
import { PROFILES } from '../spring.ts'
import { unwrapQueue } from './definitions.ts'
import { risks } from './promises.ts'
import { argumentName, LACKING_KEYS, queueType, typeInProject } from './queue-settings.ts'
import { impliesMnesia, safety } from './safety.ts'
import { unwrapClient, unwrapServer } from './wrapped-files.ts'

/** A node refuses to start with the key of a plugin that is not enabled. */
const OF_BROKER = `background_gc* channel_max* classic_queue.* cluster_* connection_max consumer_* default_limits.* default_policies.*
  default_queue_type default_worker_pool_size delegate_count deprecated_features.* frame_max handshake_timeout initial_frame_max
  max_message_size memory_monitor_interval message_* metadata_store* mirroring_* mnesia_* net_ticktime num_acceptors.tcp prevent_startup* queue_*
  quorum_queue.* raft.* ranch_* socket_writer.* sysmon_handler.* tcp_listen_options.* vhost_* vm_memory_*`
const OF_QUEUE = `durable auto_delete x-queue-type x-delivery-limit x-max-length x-max-length-bytes x-overflow x-message-ttl x-expires x-max-age
  x-dead-letter-strategy x-quorum-*-group-size x-initial-cluster-size x-queue-*-locator x-queue-version x-queue-mode x-max-priority
  x-max-in-memory-* x-single-active-consumer x-consumer-timeout x-stream-*-bytes`
/** These keys are not applied, but show that a file is rabbitmq.conf. */
const NOT_PASSED_ON =
  'listeners.* default_* loopback_users* management.* log.* ssl_options.* auth_* disk_free_limit.* load_definitions definitions.* heartbeat mqtt.*'

const OF_CLIENTS = 'publisher.?confirm(s|.?type)|(auto|no).?ack|(acknowledge|delivery).?mode|vhost|virtual.?host'
const OF_CONNECTIONS = 'username|password|uri|host|port|addresses|tls|ssl.*|(cacert|cert|key)file|prefetch.*|heartbeat'

const ERLANG_TERMS = {
  matches: /^(%|\[\s*(%|\{\s*[a-z']|\]\.))/,
  name: 'the Erlang terms of advanced.config or rabbitmq.config',
  instead: 'Give rabbitmq.conf, or single settings such as --set server.net_ticktime=25.',
}

const RULES: readonly ConfigRule[] = [
  rule('refused', 'server', 'metadata_store', 'rabbitmq.conf has no such key; --set metadata=khepri chooses the store'),
  owned('listeners.* cluster_formation.* cluster_name distribution.* *.data_dir default_vhost proxy_protocol'),
  security(
    'ssl_* auth_* anonymous_* default_user* default_pass default_permissions.* loopback_users* password_* credential*',
  ),
  {
    ...rule('not applied', 'server', '*load_definitions definitions.*', 'queues and policies come from --queue-config'),
    isNotable: true,
  },
  rule('replaced', 'server', 'log.* management* collect_statistics*', 'ordeal reads the logs and the management API'),
  rule(
    'replaced',
    'server',
    'disk_free_limit.* vm_memory_high_watermark.relative total_memory_*',
    'it depends on the size of a machine',
  ),
  {
    kind: 'refused',
    matches: /^server\.cluster_partition_handling=pause_if/,
    reason: 'it names nodes of your cluster',
  },
  owned('cluster_partition_handling.*'),
  rule('replaced', 'server', 'heartbeat', "ordeal's clients ask for their own"),
  allBut('server', OF_BROKER),
  {
    kind: 'refused',
    matches: /^queue\.(durable=false|auto_delete=true)/i,
    reason: 'the workloads need a queue that lasts',
  },
  rule(
    'replaced',
    'queue',
    'x-dead-letter-exchange x-dead-letter-routing-key',
    "dead-letter=on uses an exchange of ordeal's",
  ),
  rule('refused', 'queue', '*.*', 'the arguments of a queue are not nested'),
  allBut('queue', OF_QUEUE),
  integers('queue.*limit queue.*length queue.*bytes queue.*ttl queue.*expires queue.*size server.net_ticktime'),
  access('username password vhost virtual-host tls ssl.* uri host port addresses certfile keyfile cacertfile'),
  rule('replaced', 'client', 'prefetch*', 'the workload varies it'),
  allBut('client', 'publisher-confirms publisher-confirm-type auto-ack acknowledge-mode delivery-mode'),
]

const UNLIMITED_QUEUES = rule(
  'not applied',
  'queue',
  'x-expires x-message-ttl x-max-length* x-delivery-limit x-single-active-consumer',
  'the queues of this workload lie idle, and must keep their messages until ordeal fetches them',
)

function rules(context: ConfigContext): readonly ConfigRule[] {
  const { given } = context
  const type = queueType(context)
  // A message that the user's queue would dead-letter must not count as lost.
  const kind = risks(given).length > 0 ? 'refused' : 'not applied'
  return [
    rule(
      'refused',
      'queue',
      'x-ha-mode',
      'ordeal does not mirror classic queues, which RabbitMQ 4 cannot do; quorum queues are their successor',
    ),
    rule('not applied', 'queue', LACKING_KEYS[type] ?? '', `a queue of the type ${type} has no such setting`),
    ...(type === 'classic'
      ? [rule(kind, 'queue', 'x-dead-letter-*', 'ordeal drains the dead letters only of quorum queues')]
      : []),
    ...(context.functions.includes(MAKE_OBJECT) ? [UNLIMITED_QUEUES] : []),
    ...RULES,
  ]
}

function defaults(context: SafetyContext): Settings {
  const { given, files } = context
  const type = given['server.default_queue_type'] ?? typeInProject(context)?.value
  return {
    ...(files.server !== undefined && { 'failure-detector': '5' }),
    ...(impliesMnesia(context) && { metadata: 'mnesia' }),
    ...(type !== undefined && { 'queue-type': type }),
    ...(files.queue !== undefined && { 'delivery-limit': 'default' }),
    // The default exchange has an empty name, and an empty value is no setting. Its routing key shows it.
    ...(('queue.x-dead-letter-exchange' in given || 'queue.x-dead-letter-routing-key' in given) &&
      queueType(context) === 'quorum' && {
        'dead-letter': 'on',
        'queue.x-dead-letter-strategy': 'at-most-once',
        'queue.x-overflow': 'drop-head',
      }),
  }
}

/** RabbitMQ has no file for clients. This accepts the names of its libraries, such as autoAck or auto_ack, and those of Spring Boot. */
function clientKey(key: string): string {
  const bare = key.replace(/^(spring\.)?rabbitmq\.(listener\.(simple|direct)\.)?/, '')
  return bare
    .replace(/_|(?<=[a-z])(?=[A-Z])/g, '-')
    .toLowerCase()
    .replace(/^no-ack$/, 'auto-ack')
}

const same = (...values: string[]) => Object.fromEntries(values.map((value) => [value, value]))

const POLL_INTERVAL = 'server.raft.adaptive_failure_detector.poll_interval'

const OF_SERVERS: Configurable['aliases'] = [
  { setting: 'metadata', keys: ['server.metadata_store'], values: same('mnesia', 'khepri') },
  { setting: 'partition-handling', keys: ['server.cluster_partition_handling'] },
  { setting: 'net-ticktime', keys: ['server.net_ticktime'] },
  { setting: 'failure-detector', keys: [POLL_INTERVAL] },
  { setting: 'wal-bytes', keys: ['server.quorum_queue.wal_max_size_bytes', 'server.raft.wal_max_size_bytes'] },
]

export const configuration: Configurable = {
  parts: {
    server: {
      syntax: 'assignments',
      // In rabbitmq.conf a comment needs no space before it.
      spell: (key, value) => [key, value.replace(/^(\w+)#.*/, '$1')],
      unwrap: unwrapServer,
      known: keyPattern(
        `${OF_BROKER} ${NOT_PASSED_ON} RabbitmqCluster *clustering.* *auth.username *auth.erlangCookie image:rabbitmq persisten*.enabled`,
      ),
      unsupported: [ERLANG_TERMS],
    },
    queue: {
      syntax: 'assignments',
      spell: (key, value) => [argumentName(key), value],
      unwrap: unwrapQueue,
      selectors: ['name'],
      known: keyPattern(
        `${OF_QUEUE} x-dead-letter-* x-ha-* *definition.* *definition*.json queues.*.name vhosts.*.name spec.rabbitmqClusterReference.*`,
      ),
    },
    client: {
      syntax: 'properties',
      spell: (key, value) => [clientKey(key), value],
      unwrap: unwrapClient,
      selectors: [PROFILES],
      libraries: new RegExp(String.raw`(^|\.)spring\.(rabbitmq|cloud\.stream)\.|^(rabbitmq\.)?(${OF_CLIENTS})$`, 'i'),
      common: new RegExp(String.raw`^(rabbitmq\.)?(${OF_CONNECTIONS})$`, 'i'),
    },
  },
  rules,
  aliases: [
    ...OF_SERVERS,
    { setting: 'queue-type', keys: ['queue.x-queue-type'], values: same('quorum', 'classic', 'stream') },
    { setting: 'delivery-limit', keys: ['queue.x-delivery-limit'], values: { '-1': 'none' }, otherwise: 'default' },
    { setting: 'confirms', keys: ['client.publisher-confirms'], values: { true: 'on', false: 'off' } },
    {
      setting: 'confirms',
      keys: ['client.publisher-confirm-type'],
      values: { correlated: 'on', simple: 'on', none: 'off' },
    },
    { setting: 'ack', keys: ['client.auto-ack'], values: { false: 'manual', true: 'auto' } },
    // Spring's `auto` acknowledges after the listener has returned.
    { setting: 'ack', keys: ['client.acknowledge-mode'], values: { manual: 'manual', auto: 'manual', none: 'auto' } },
    {
      setting: 'messages',
      keys: ['client.delivery-mode'],
      values: { 2: 'persistent', 1: 'transient', persistent: 'persistent', non_persistent: 'transient' },
    },
  ],
  ofServers: [...OF_SERVERS.map(({ setting }) => setting), 'raft-log'],
  defaults,
  safety,
  shortened: (settings, isAttached) =>
    !isAttached &&
    settings['failure-detector'] === '1' &&
    settings['queue-type'] === 'quorum' &&
    !(POLL_INTERVAL in settings)
      ? ["the failure detector's poll_interval (5 s to 1 s)"]
      : [],
  mayMatter: MAY_MATTER,
  hasSeriesTags: true,
  risks,
  readBack: async (probe) => (await import('./read-back.ts')).readBack(probe),
}
