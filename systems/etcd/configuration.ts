/** Reads a user's etcd configuration, from YAML or environment variables, and names each setting by its flag (server/embed/config.go). */

import type { ConfigFormat, ConfigRule, Configurable } from '../../harness/contracts/configurable.ts'
import {
  access,
  allBut,
  assumed,
  byDefault,
  inProject,
  keyPattern,
  MAY_MATTER,
  mention,
  owned,
  rule,
  security,
  spelledBoolean,
} from '../config-rules.ts'
import { flagName } from './flags.ts'
import { readBack } from './read-back.ts'
import { FLAGS, unwrapServer } from './wrapped-files.ts'

/** Matches the duration settings, which etcd's YAML file gives in nanoseconds, while a flag needs a unit. */
const DURATION = /^grpc-keepalive-|-(batch|sleep|notify)-interval$|-check-time$|-duration$/

function spell(key: string, value: string): readonly [string, string] {
  // A server's file of variables often has those of etcdctl too, which are no settings of the server.
  if (key.startsWith('ETCDCTL_')) return [key, value]
  const name = flagName(key)
    .replace(/^socket-options\./, 'socket-')
    .replace('catch-up', 'catchup')
  if (name === 'unsafe-no-fsync' && /^[01]$/.test(value)) return [name, String(value === '1')]
  if (DURATION.test(name) && /^\d+$/.test(value)) return [name, `${value}ns`]
  return [name, spelledBoolean(value)]
}

const RULES: readonly ConfigRule[] = [
  rule('refused', 'server', 'config-file', 'etcd would then read only that file, so give that one to --server-config'),
  owned('name *-dir *-urls discovery* proxy* cors host-whitelist'),
  rule(
    'replaced',
    'server',
    'max-wals max-snapshots log* enable-log-rotation debug',
    'ordeal keeps all logs as evidence',
  ),
  security('*-transport-security* *cert* *-file *tls* cipher-suites auth-token* bcrypt-cost *-san-*'),
  rule(
    'not applied',
    'server',
    '*distributed-tracing* *memory-mlock',
    'it needs a service or a right that these nodes lack',
  ),
  rule('not applied', 'server', '*.* *_*', 'etcd has no such setting'),
  access('user password cacert cert key endpoints insecure-* discovery-*'),
  allBut('client', 'consistency'),
]

/** An operator may give these to one server for one start. */
const OF_BOOTSTRAP = owned('initial-cluster* force-new-cluster')

const NO_FSYNC = 'unsafe-no-fsync'
const OF_ETCDCTL = /^etcdctl\.|^-*(consistency|cacert|endpoints|insecure-.*|(dial|command)-timeout)$/
const client: ConfigFormat = {
  syntax: 'assignments',
  spell: (key, value) => [flagName(key), value],
  libraries: OF_ETCDCTL,
  common: /^-*(user|password|cert|key|\w+-timeout)$/,
}

/** Up to 3.6 some flags have the prefix `experimental-`. */
const either = (...flags: string[]) => flags.flatMap((flag) => [`server.${flag}`, `server.experimental-${flag}`])

const OF_SERVERS: Configurable['aliases'] = [
  { setting: 'fsync', keys: ['server.unsafe-no-fsync'], values: { false: 'on', true: 'off' } },
  { setting: 'snapshots', keys: either('snapshot-count', 'snapshot-catchup-entries') },
  { setting: 'backend-commits', keys: ['server.backend-batch-interval'] },
  { setting: 'elections', keys: ['server.election-timeout', 'server.heartbeat-interval'] },
  { setting: 'watch-progress', keys: either('watch-progress-notify-interval') },
  { setting: 'compaction', keys: either('compaction-batch-limit') },
]

export const configuration: Configurable = {
  parts: {
    server: {
      syntax: 'assignments',
      spell,
      unwrap: unwrapServer,
      known: keyPattern(`${FLAGS} *auth.rbac.* image:etcd* persisten*.enabled`),
    },
    client,
  },
  rules: ({ isRestart }) => (isRestart ? RULES : [OF_BOOTSTRAP, ...RULES]),
  aliases: [
    ...OF_SERVERS,
    { setting: 'reads', keys: ['client.consistency'], values: { l: 'linearizable', s: 'serializable' } },
  ],
  ofServers: [...OF_SERVERS.map(({ setting }) => setting), 'peers'],
  safety: ({ files, project }) => {
    const fsync = files.server ? byDefault(`server.${NO_FSYNC}`, 'false', 'etcd') : inProject(project, NO_FSYNC)
    const reads = files.client
      ? byDefault('client.consistency', 'l', 'etcdctl')
      : assumed('client.consistency', 'l', 'l means linearizable reads')
    return [
      { keys: [`server.${NO_FSYNC}`], mention: mention('server', 'no.fsync'), omitted: fsync },
      { keys: ['client.consistency'], mention: mention('client', 'consistency serializable'), omitted: reads },
    ]
  },
  mayMatter: MAY_MATTER,
  isSizedByFile: true,
  readBack,
}
