/** Finds rabbitmq.conf in Kubernetes resources and Helm values, and the settings of a client in the files of Spring. */
import type { Unwrap } from '../../harness/contracts/configurable.ts'
import type { UsersCluster } from '../../harness/contracts/users-cluster.ts'
import { dotted } from '../../harness/core/config-entry.ts'
import { asFile, asForeign, type ConfigSlot, REFERENCES, readAt, serverFiles, valueAt } from '../config-wrappers.ts'
import { relaxed, springEnvironment, withSharedBindings } from '../spring.ts'
import { EMBEDDED } from './definitions.ts'

// An application may have a host named rabbitmq-server in a variable or an address.
export const isServer: UsersCluster['isServer'] = ({ image, commandLine }) =>
  image === 'rabbitmq' ||
  /(?<![=@,]|\/\/)rabbitmq-server(?![:.\w-])|RABBITMQ_(ERLANG_COOKIE|NODENAME)=/.test(commandLine)

const wrappers = serverFiles('rabbitmq', isServer, [
  [
    /^spec\.rabbitmqClusterReference\.name$/,
    (entry) => ({ ...entry, note: 'its resource counts only in --queue-config' }),
  ],
  [EMBEDDED, (entry) => ({ ...entry, note: 'definitions count only in --queue-config, which takes this file too' })],
  [/(clustering\.p|^rabbitmqClusterP)artitionHandling$/, (entry) => ({ ...entry, key: 'cluster_partition_handling' })],
  // Bitnami's template of the file refers to the value above.
  [
    /^(rabbitmq\.)*configuration$/,
    (entry, { embedded }) => embedded(entry).filter(({ value }) => !value.includes('.partitionHandling')),
  ],
  [
    /^(rabbitmq\.)*(extraConfiguration|extraConfig|customConfig)$|rabbitmq\.additionalConfig$|^data\.(?!.*env).*\.conf$/,
    asFile,
  ],
  [
    /advanced\.?config(uration)?$|rabbitmq\.config$/i,
    (entry) => ({ ...asForeign(entry), note: 'ordeal does not read Erlang terms' }),
  ],
])

/** RabbitMQ reads rabbitmq.conf, and then the files of conf.d in alphabetical order. */
export const unwrapServer: Unwrap = (entries, tools) => {
  const ofFolder = [...new Set(entries.map(({ document }) => document.path))]
    .filter((path) => path.includes('conf.d/'))
    .sort()
  const all = wrappers(entries, tools)
  const backend = valueAt(all, 'cluster_formation.peer_discovery_backend') ?? 'classic_config'
  const peers = all.filter(({ key }) => /classic/.test(backend) && /^cluster_formation.classic_config/.test(key))
  const size = peers[0] ? [{ ...asForeign(peers[0]), servers: new Set(peers.map(({ value }) => value)).size }] : []
  // The operator starts a single node by default.
  const operated = all.find(({ key, value }) => key === 'kind' && value === 'RabbitmqCluster')
  const isAlone = operated && all.every(({ servers }) => servers === undefined)
  const alone = isAlone ? [{ ...operated, servers: 1, note: 'no spec.replicas' }] : []
  return [...all, ...alone, ...size].map((entry) =>
    entry.document.path.endsWith('.conf')
      ? { ...entry, program: 'rabbitmq', rank: ofFolder.indexOf(entry.document.path) }
      : entry,
  )
}

const BOUND = ['publisher-confirm-type', 'publisher-confirms', 'acknowledge-mode', 'delivery-mode', 'virtual-host']

const bound: ConfigSlot[1] = (entry) => ({
  ...entry,
  key: BOUND.find((key) => relaxed(key) === relaxed(entry.key)) ?? entry.key,
})

const TRANSACTED = "ordeal's client has no transactions; --set client.publisher-confirm-type=simple comes closest"

/** Cloud Stream declares the queue of a consumer with these properties (RabbitCommonProperties). */
const asArgument: ConfigSlot[1] = (entry) => {
  const name = entry.key.replace(/^quorum\.|\.behavior$/, '').replace('ttl', 'message.ttl')
  if (name !== 'enabled') return { ...entry, part: 'queue', key: `x-${name.replaceAll('.', '-')}` }
  return { ...entry, part: 'queue', key: 'x-queue-type', value: entry.value === 'true' ? 'quorum' : 'classic' }
}

export const unwrapClient: Unwrap = (written, tools) => {
  const entries = springEnvironment(written, tools)
  const listener = entries.find(({ key }) => dotted(key) === 'spring.rabbitmq.listener.type')?.value.toLowerCase()
  const [used, unused] = listener === 'direct' ? ['direct', 'simple'] : ['simple', 'direct']
  const places: readonly ConfigSlot[] = [
    REFERENCES,
    [/^spring\.rabbitmq\.(listener\.)?(?<key>.+)/, bound],
    [new RegExp(`^spring.rabbitmq.listener.${used}.(?<key>.+)`), bound],
    [
      new RegExp(`^spring.rabbitmq.listener.${unused}.ack`),
      (entry) => ({ ...entry, note: `the type of the listener is ${used}` }),
    ],
    [/^spring\.cloud\.stream\.rabbit\..*\.(?<key>(acknowledge|delivery)\.mode)$/, bound],
    [
      /^spring\.cloud\.stream\.rabbit\..*\.consumer\.(?<key>ttl|expires|max\.length(\.bytes)?|overflow\.behavior|quorum\.(enabled|delivery\.limit))$/,
      asArgument,
    ],
    [
      /\.(producer|template)\.(channel\.)?transacted$/,
      (entry) => (entry.value === 'true' ? { ...entry, note: TRANSACTED } : entry),
    ],
  ]
  const translated = entries.flatMap((entry) => {
    const key = dotted(entry.key).replace(/^.*\.(env|environment|data)\.(?=spring\.)/, '')
    return (entry.isForeign ? undefined : readAt(places, { ...entry, key, program: 'spring' }, tools)) ?? entry
  })
  return withSharedBindings(translated)
}
