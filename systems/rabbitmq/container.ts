/**
 * Describes how a RabbitMQ node starts. The cluster has fixed members (classic_config), and each node is named
 * rabbit@HOST. The image may be ordeal's own or any variant of the official one (docker-library/rabbitmq).
 */
import type { ClusterLayout, ContainerSpec, NodeAddress } from '../../harness/contracts/container-system.ts'
import { setting } from '../../harness/contracts/options.ts'
import { only, settingsOf } from '../../harness/core/configuration.ts'
import { isBefore } from '../version-order.ts'
import { featureFlags, hasKhepriAlone } from './metadata.ts'

export const CLIENT_PORT = 5672

/**
 * Ra's names.dets is written within 3 s (dets, `delayed_write`), and Mnesia's log within 2 s (disk_log_1.erl). The rest is
 * a margin for a busy machine.
 */
export const STORES_QUEUES_WITHIN_MS = 4_000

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
 * Debian's `rabbitmq-server` on the PATH goes through su, so signals would not reach the server. The real script is in
 * this folder. The official image has the real script on its PATH.
 */
const SCRIPTS = '/usr/lib/rabbitmq/bin'
export const FIND_SERVER = `PATH=${SCRIPTS}:$PATH`

/**
 * The official image's entry point is not used, because it changes the user, which a node has no right to do. The
 * plugins and the configuration are all given here, so that every variant of that image behaves alike.
 */
const START = [
  `mkdir -p ${HOME} /tmp/conf.d && cd ${HOME}`,
  'printf "%s" "$ORDEAL_CONFIGURATION" > /tmp/rabbitmq.conf',
  'echo "[rabbitmq_management]." > /tmp/enabled_plugins',
  '{ test -e .erlang.cookie || { printf "%s" "$ORDEAL_COOKIE" > .erlang.cookie; chmod 400 .erlang.cookie; }; }',
  FIND_SERVER,
  'exec rabbitmq-server',
].join(' && ')

/** Reads the version from the name of plugins/rabbit-VERSION, because `rabbitmqctl version` would start an Erlang VM. */
export const VERSION_COMMAND: readonly string[] = [
  'sh',
  '-c',
  `${FIND_SERVER} && server=$(readlink -f "$(command -v rabbitmq-server)") && cd "\${server%/*}/../plugins" && ls -d rabbit-*`,
]

/**
 * A node that has used up its attempts to find its peers starts a cluster of its own, and serves clients. So it gets
 * more attempts than any start takes, even on a busy machine: these last for over a day.
 */
const DISCOVERY_ATTEMPTS = 200_000

export function container(layout: ClusterLayout, node: NodeAddress): ContainerSpec {
  const flags = featureFlags(layout)
  return {
    command: ['sh', '-c', START],
    environment: {
      HOME,
      LANG: 'C.UTF-8',
      // With this variable the script replaces itself by the Erlang VM, which so becomes the container's first process.
      RUNNING_UNDER_SYSTEMD: 'true',
      RABBITMQ_NODENAME: erlangName(node.name),
      RABBITMQ_CONFIG_FILE: '/tmp/rabbitmq.conf',
      // The official image's conf.d would override ordeal's configuration, and switches off the metrics that management.ts reads.
      RABBITMQ_CONFIG_FILES: '/tmp/conf.d',
      RABBITMQ_ENABLED_PLUGINS_FILE: '/tmp/enabled_plugins',
      RABBITMQ_SERVER_ADDITIONAL_ERL_ARGS: ERLANG.join(' '),
      ...(flags !== undefined && { RABBITMQ_FEATURE_FLAGS: flags }),
      // Debian's `rabbitmqctl` also goes through su, which a node has no right to use.
      ORDEAL_EXEC_PATH: SCRIPTS,
      ORDEAL_CONFIGURATION: configuration(layout),
      // The cookie is unique to the run, so nodes of another run that reach this address are rejected.
      ORDEAL_COOKIE: `ordeal-${layout.run}`,
    },
    dataPaths: [HOME],
    memoryLimit: 2 ** 32, // RabbitMQ already blocks publishers at 512 MB (vm_memory_high_watermark below).
    rights: {
      capabilities: { DAC_OVERRIDE: 'writes to its data folder, which the image gives to a user of its own' },
      writableFolders: ['/tmp'],
    },
  }
}

export function evalCommand(expression: string): readonly string[] {
  const script = `${FIND_SERVER} RABBITMQ_CTL_ERL_ARGS='+S 1:1 +sbwt none' exec timeout -s KILL 15 rabbitmqctl eval "$0"`
  return ['sh', '-c', script, expression]
}

export function erlangName(node: string): string {
  return `rabbit@${node}`
}

/** Returns the folder in which a node keeps its quorum queues. Its name has `mnesia` in it whatever the metadata store is. */
export function quorumFolder(node: string): string {
  return `${HOME}/mnesia/${erlangName(node)}/quorum/${erlangName(node)}`
}

/** Each category of lines has the console's level unless it has its own. */
const RAFT_DEBUG = [
  'log.console.level = debug',
  'log.ra.level = debug',
  ...['default', 'connection', 'channel', 'queue'].map((category) => `log.${category}.level = info`),
]

/** From 4.3 on, rabbit_ra_systems.erl overwrites the old key with the default of a new one, which older releases refuse. */
function walSize(bytes: string | undefined, version: string | undefined): readonly string[] {
  return bytes === undefined
    ? []
    : [`${isBefore(version, '4.3') ? 'raft' : 'quorum_queue'}.wal_max_size_bytes = ${bytes}`]
}

/** Returns the contents of rabbitmq.conf. */
function configuration({ nodes, settings, version }: ClusterLayout): string {
  const handling = setting(settings, 'partition-handling')
  const own = only(
    settingsOf('server', settings),
    (key) => key !== 'cluster_partition_handling' || !hasKhepriAlone(version),
  )
  const usual = [
    'cluster_formation.peer_discovery_backend = classic_config',
    ...nodes.map(({ name }, i) => `cluster_formation.classic_config.nodes.${i + 1} = ${erlangName(name)}`),
    `cluster_formation.discovery_retry_limit = ${DISCOVERY_ATTEMPTS}`,
    'cluster_formation.discovery_retry_interval = 500',
    ...(hasKhepriAlone(version)
      ? []
      : [`cluster_partition_handling = ${handling === 'by-version' ? 'pause_minority' : handling}`]),
    `net_ticktime = ${setting(settings, 'net-ticktime')}`,
    `raft.adaptive_failure_detector.poll_interval = ${setting(settings, 'failure-detector')}000`,
    ...walSize(settings['wal-bytes'], version),
    'loopback_users = none',
    'log.console = true',
    ...(settings['raft-log'] === 'debug' ? RAFT_DEBUG : ['log.console.level = info']),
    'log.console.use_colors = off',
    'log.file = false',
    'vm_memory_high_watermark.absolute = 512MB',
    'disk_free_limit.absolute = 50MB',
  ].filter((line) => !(line.replace(/ = .*/, '') in own))
  return [...usual, ...Object.entries(own).map((pair) => pair.join(' = ')), ''].join('\n')
}
