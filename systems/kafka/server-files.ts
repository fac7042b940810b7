/** Finds the settings of brokers and topics in Kubernetes resources, Helm values and the output of `kafka-topics --describe`. */
import type { Unwrap } from '../../harness/contracts/configurable.ts'
import type { UsersCluster } from '../../harness/contracts/users-cluster.ts'
import { type ConfigEntry, dotted } from '../../harness/core/config-entry.ts'
import {
  asFile,
  asForeign,
  asSetting,
  type Candidate,
  type ConfigSlot,
  chosen,
  type Entries,
  itemsAt,
  resourcesOf,
  serverFiles,
  valueAt,
  wordsOf,
} from '../config-wrappers.ts'

/** A chart may be a dependency of another, whose values then have its own under its name. */
const inChart = (keys: string) => new RegExp(`^((cp-)?kafka\\.)?${keys}$`)
const textOrMapping = (keys: string): readonly ConfigSlot[] => [
  [inChart(keys), asFile],
  [inChart(`${keys}\\.(?<key>.+)`), asSetting],
]

const STARTS_BROKER = /kafka-server-start|docker\/(run|launch)|start-kafka|kafka\/run\.sh/
/** Kafka's images also serve as toolboxes, and run Connect or ZooKeeper. */
const RUNS_TOOL =
  /kafka-(topics|console)|connect-(distributed|standalone|mirror)|zookeeper-server-start|sleep\Winf|tail\W-f\W\/dev|^(\/bin\/)?(ba)?sh$/

export const isServer: UsersCluster['isServer'] = ({ image, commandLine }) =>
  (/^(cp-)?kafka(-native)?$/.test(image) ||
    /\bKAFKA_(CFG_)?(ADVERTISED_)?LISTENERS=|kafka-server-start/.test(commandLine)) &&
  !/PROCESS_ROLES=controller(?!,)/.test(commandLine) &&
  (STARTS_BROKER.test(commandLine) || !RUNS_TOOL.test(commandLine))

const brokerFiles = serverFiles('kafka', isServer, [
  // Bitnami's older charts have a value for each setting, and protect large numbers with an underscore.
  [
    inChart(
      '(?<key>(log(Flush|Retention|Segment)|num[A-Z]|socket[A-Z]|defaultRepl|minInsync|uncleanLeader|offsetsTopic|transactionState)\\w+)',
    ),
    (entry) => ({ ...entry, key: dotted(entry.key), value: entry.value.replace(/^_/, '') }),
  ],
  ...textOrMapping('config'),
  ...textOrMapping('(broker|controller)\\.config'),
  ...textOrMapping('(extraConfig|extraConfigYaml|overrideConfiguration|configurationOverrides)'),
  ...textOrMapping('(broker|controller)\\.(extraConfig|extraConfigYaml|overrideConfiguration)'),
  [/^spec\.kafka\.config\.(?<key>.+)/, asSetting],
  [/^(spec\.(configOverrides\.server|readOnlyConfig)|data\.(server|kafka)\.properties)$|\.environment$/, asFile],
  [/\.(?<key>KAFKA_\w+)$/, asSetting],
  [/(^|\.)(command|args)$/, (entry) => wordsOf(entry, /--override\s+(?<key>[\w.]+)=(?<value>\S*)/g)],
])

/** Bitnami's image reads only KAFKA_CFG_*, apart from some older names (libkafka.sh, `kafka_create_alias_environment_variables`). */
const NOT_OF_BITNAMI =
  /^KAFKA_(?!CFG_|DEFAULT_REPL|PROCESS_R|CONTROLLER_QUORUM_V|LOG_(FLUSH|RETENTION_[BH])|OFFSETS_TOPIC_R|TRANSACTION_STATE)/

/** Returns true if the broker does not read this variable. `signs` has its image, or a key that only Bitnami's chart has. */
export function isIgnoredBy(signs: string, variable: string): boolean {
  const isApache = /(apache\/|cp-)kafka/.test(signs)
  const isBitnami = /bitnami\w*\/kafka\b(?!-)/.test(signs) || (!isApache && signs.includes('extraEnvVars'))
  return isBitnami ? NOT_OF_BITNAMI.test(variable) : isApache && variable.includes('_CFG_')
}

export const unwrapServer: Unwrap = (written, tools) => {
  const listed = written.filter(({ key }) => /^(kafka\.)?(provisioning\.(topics|repl)|topics\.\d)/.test(key))
  const ofTopics = new Set([...resourcesOf(written, 'KafkaTopic').flat(), ...listed])
  const note = 'topics count only in --topic-config, which takes this file too'
  const named = [...ofTopics].filter(({ key }) => /\.name$/.test(key)).map((entry) => ({ ...entry, note }))
  const ofBrokers = written.filter((entry) => !ofTopics.has(entry))
  const entries = brokerFiles(ofBrokers, tools)
  const images = entries.flatMap(({ key, value }) => (/image(\.repository)?$/.test(key) ? value : [])).join()
  const isIgnored = ({ key, written }: ConfigEntry) => isIgnoredBy(`${images} ${written}`, key)
  return [...withBrokersCounted(entries.map((each) => (isIgnored(each) ? asForeign(each) : each))), ...named]
}

/** Controllers count only if they are brokers too. Strimzi ignores the replicas of a `Kafka` that has node pools. */
function withBrokersCounted(entries: Entries): Entries {
  const roles = entries.filter(({ key }) => /(process|^spec)[._]roles$|controllerOnly$/i.test(key))
  const pure = roles.filter(({ value }) => /^\W*(controller|true)\W*$/.test(value))
  const areCombined = pure.length === 0 && roles.some(({ value }) => /broker/.test(value) && /controller/.test(value))
  const hasPools = roles.some(({ key }) => key === 'spec.roles')
  return entries.map((entry) => {
    const { key, value, pool, document } = entry
    if (areCombined && /quorum[._]voters$/i.test(key) && /^["']?(\d+@[^,@]+(,\s*|$))+$/.test(value))
      return { ...entry, servers: value.split('@').length - 1 }
    const isOwn = (role: ConfigEntry) => role.document === document && !role.key.endsWith('Only')
    const isController = pure.some((each) => isOwn(each) || (!hasPools && pool?.includes('controller')))
    return isController || (hasPools && pool === undefined) ? { ...entry, servers: 0 } : entry
  })
}

/** Retention counts only if a run could reach it, which is below 1,000 s or 100 MB. */
const DECISIVE = /replica|unclean|^flush|compact$|compact,|^retention\.(ms=\d{1,6}|bytes=\d{1,8})$/

export const unwrapTopic: Unwrap = (entries, { given }) => {
  const usual = entries.filter(({ key }) => key.endsWith('provisioning.replicationFactor'))
  const topics = [
    ...resourcesOf(entries, 'KafkaTopic').map((each) =>
      topicOf(itemsAt(each, /^spec\./).flat(), valueAt(each, 'metadata.name')),
    ),
    ...itemsAt(entries, /^(.*\.)?topics\.\d+\./).map((each) =>
      topicOf([...usual.map((entry) => ({ ...entry, key: 'replicas', rank: -1 })), ...each]),
    ),
    // Kafka's own topics begin with two underscores.
    ...entries.filter(({ key, value }) => key === 'Topic' && /^(?!__).*ReplicationFactor/.test(value)).map(described),
  ]
  const [start] = entries
  if (start === undefined || topics.length === 0) return topicOf(entries).settings
  const listing = new Set(
    entries.filter(({ key }) => /^(kind|Topic)$|(^|\.)topics\.\d/.test(key)).map(({ document }) => document.path),
  )
  const plain = entries.filter(({ document }) => !listing.has(document.path))
  // Brokers in the same file give a topic its defaults, which must not get lost.
  const settings = chosen('topic', topics, { name: given['topic.name'], start, decisive: DECISIVE })
  const ofBrokers = itemsAt(entries, /^spec\.kafka\.config\./)
    .flat()
    .map((entry) => ({ ...entry, part: 'server' as const }))
  const others = entries.filter(
    ({ key }) => /(^|\.)(defaults?|\w*[cC]onfig\w*)(\.|$)/.test(key) && !/topics\.\d|spec\./.test(key),
  )
  const foreign = others.filter(({ document }) => listing.has(document.path)).map(asForeign)
  return [...settings, ...topicOf(plain).settings, ...ofBrokers, ...foreign]
}

function topicOf(entries: Entries, resourceName?: string): Candidate {
  const settings = entries
    .filter(({ key }) => !/^(name|topicName|partitions|partitionCount)$/.test(key))
    .map((entry) => ({
      ...entry,
      key: entry.key.replace(/^configs?\./, '').replace(/^(replicas|replication[-_]?factor)$/i, 'replication.factor'),
    }))
    // The factor -1 stands for the broker's default.
    .filter(({ key, value }) => `${key}=${value}` !== 'replication.factor=-1')
  return { names: [valueAt(entries, 'topicName') ?? valueAt(entries, 'name') ?? resourceName, resourceName], settings }
}

function described(line: ConfigEntry): Candidate {
  // A value may have commas itself, as in cleanup.policy=compact,delete.
  const pairs = [...line.value.matchAll(/(ReplicationFactor|[\w.]+(?==))(?:=|:\s*)(\S*?)(?=,[\w.]+=|\s|$)/g)]
  const entries = pairs.map(([, key = '', value = '']) => ({ ...line, key, value, written: key }))
  return topicOf(entries, line.value.split(/\s/)[0])
}
