/**
 * Describes how a RabbitMQ node starts. The cluster has fixed members (classic_config), and each node is named
 * rabbit@HOST.
 */
import type { ClusterPlan, ContainerSpec, NodeAddress } from '../../harness/contracts/container-system.ts'
import { setting } from '../../harness/contracts/options.ts'
import { hasKhepriAlone } from './metadata.ts'

export const CLIENT_PORT = 5672

/** The path of the data volume. It is also the home directory, where Erlang looks for its cookie. */
const HOME = '/var/lib/rabbitmq'

const ERLANG = [
  // Erlang's schedulers must not busy-wait while idle.
  '+S 2:2 +sbwt none +sbwtdcpu none +sbwtdio none',
  // The statistics of a quorum queue are refreshed every second instead of every 5 s.
  '-rabbit quorum_tick_interval 1000',
  // A booting node contacts its peers one by one. It waits 1 s for an unresponsive peer instead of the default 7 s.
  '-kernel net_setuptime 1',
]

/**
 * These feature flags enable Khepri on RabbitMQ 4.0. A list given at the first boot replaces the default list, so it
 * also names the stable flags of 4.0. Later versions need no list.
 */
const KHEPRI = [
  'detailed_queues_endpoint',
  'message_containers_deaths_v2',
  'quorum_queue_non_voters',
  'rabbit_exchange_type_local_random',
  'rabbitmq_4.0.0',
  'khepri_db',
]

/**
 * The script starts the server by its full path. Debian's `rabbitmq-server` on the PATH goes through su, so signals
 * would not reach the server.
 */
const START = [
  `mkdir -p ${HOME} && cd ${HOME}`,
  'printf "%s" "$ORDEAL_CONFIGURATION" > /tmp/rabbitmq.conf',
  '{ test -e .erlang.cookie || { printf "%s" "$ORDEAL_COOKIE" > .erlang.cookie; chmod 400 .erlang.cookie; }; }',
  'exec /usr/lib/rabbitmq/bin/rabbitmq-server',
].join(' && ')

export function container(plan: ClusterPlan, node: NodeAddress): ContainerSpec {
  return {
    command: ['sh', '-c', START],
    environment: {
      HOME,
      LANG: 'C.UTF-8',
      RABBITMQ_NODENAME: erlangName(node.name),
      RABBITMQ_CONFIG_FILE: '/tmp/rabbitmq.conf',
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: ERLANG.join(' '),
      ...(setting(plan.settings, 'metadata') === 'khepri' && !hasKhepriAlone(plan.version)
        ? { RABBITMQ_FEATURE_FLAGS: KHEPRI.join(',') }
        : {}),
      ORDEAL_CONFIGURATION: configuration(plan),
      // The cookie is unique to the run, so nodes of another run that reach this address are rejected.
      ORDEAL_COOKIE: `ordeal-${plan.run}`,
    },
    dataPaths: [HOME],
    memoryLimit: 2 ** 32, // RabbitMQ already blocks publishers at 512 MB (vm_memory_high_watermark below).
    rights: {
      capabilities: { DAC_OVERRIDE: 'writes to its data folder, which Debian’s package gives to a user of its own' },
      writableFolders: ['/tmp'],
    },
  }
}

export function erlangName(node: string): string {
  return `rabbit@${node}`
}

/** Returns the contents of rabbitmq.conf. */
function configuration({ nodes, settings, version }: ClusterPlan): string {
  const handling = setting(settings, 'partition-handling')
  return [
    'cluster_formation.peer_discovery_backend = classic_config',
    ...nodes.map(({ name }, i) => `cluster_formation.classic_config.nodes.${i + 1} = ${erlangName(name)}`),
    'cluster_formation.discovery_retry_limit = 30',
    'cluster_formation.discovery_retry_interval = 500',
    ...(hasKhepriAlone(version)
      ? []
      : [`cluster_partition_handling = ${handling === 'by-version' ? 'pause_minority' : handling}`]),
    `net_ticktime = ${setting(settings, 'net-ticktime')}`,
    `raft.adaptive_failure_detector.poll_interval = ${setting(settings, 'failure-detector')}000`,
    'loopback_users = none',
    'log.console = true',
    'log.console.level = info',
    'log.file = false',
    'vm_memory_high_watermark.absolute = 512MB',
    'disk_free_limit.absolute = 50MB',
    '',
  ].join('\n')
}
