/** Translates the files of Kafka's clients to the keys of the Java client. */
import type { Unwrap } from '../../harness/contracts/configurable.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { type ConfigEntry, dotted } from '../../harness/core/config-entry.ts'
import { parseDurationMs } from '../../harness/core/duration.ts'
import { parseBytes } from '../../harness/core/node-limits.ts'
import { mention } from '../config-rules.ts'
import { asForeign, asSetting, type ConfigSlot, REFERENCES, readAt } from '../config-wrappers.ts'
import { relaxed, springEnvironment, withSharedBindings } from '../spring.ts'
import { OTHER_TOPICS } from './topic-settings.ts'

/** Java's keys for those of librdkafka (CONFIGURATION.md) and Spring Boot (KafkaProperties). */
const SYNONYMS: Settings = {
  'request.required.acks': 'acks',
  'required.acks': 'acks',
  'message.send.max.retries': 'retries',
  'queue.buffering.max.ms': 'linger.ms',
  'fetch.max.wait': 'fetch.max.wait.ms',
  'fetch.min.size': 'fetch.min.bytes',
  'heartbeat.interval': 'heartbeat.interval.ms',
  'max.poll.interval': 'max.poll.interval.ms',
}

/** Spring Boot binds only these of the keys that ordeal applies. Any other must stand below `properties`. */
const BOUND =
  `acks retries batch.size buffer.memory compression.type isolation.level enable.auto.commit max.poll.records
  fetch.max.wait fetch.min.size heartbeat.interval max.poll.interval`.split(/\s+/)

function bound(entry: ConfigEntry): ConfigEntry {
  const key = BOUND.find((each) => relaxed(each) === relaxed(entry.key))
  return key === undefined ? asForeign(entry) : { ...entry, key }
}

/** Spring hands the keys of a map to Kafka as they are, and Kafka knows none with a dash or a capital. */
function verbatim(entry: ConfigEntry): ConfigEntry {
  return entry.written.includes(entry.key) || /[A-Z]_[A-Z]/.test(entry.written) ? entry : asForeign(entry)
}

const BINDER = 'spring.cloud.stream.kafka(.streams)?.binder'
const below = (prefix: string, key = '.+') => new RegExp(`^${prefix.replaceAll('.', '\\.')}\\.(?<key>${key})$`)

/** The order is that of Boot's KafkaProperties and of Cloud Stream's KafkaMessageChannelBinder. */
const OF_SPRING: readonly ConfigSlot[] = [
  REFERENCES,
  [below(BINDER, 'replication.factor'), (entry) => (entry.value === '-1' ? [] : { ...entry, part: 'topic' })],
  [below(BINDER, 'required.acks'), asSetting],
  [below('spring.kafka.properties'), verbatim],
  [below('spring.kafka.(producer|consumer)'), bound],
  [
    below('spring.kafka(.producer|.consumer)?', '(ssl|security)\\..+'),
    (entry) => ({
      ...entry,
      key: entry.key.replace('.store', 'store'),
      value: entry.value.replace(/^(file:(\/\/)?|classpath:\/?)/, ''),
    }),
  ],
  [below('spring.kafka.(producer|consumer|streams).properties(.producer|.consumer)?'), verbatim],
  [below(`${BINDER}.configuration`), verbatim],
  [below(`${BINDER}.(producer|consumer).properties`), verbatim],
  [below('spring.cloud.stream.kafka.default.(producer|consumer).configuration'), verbatim],
  [below('spring.cloud.stream.kafka.bindings.\\S+.(producer|consumer).configuration'), verbatim],
  [below(`${BINDER}.transaction.producer.configuration`), verbatim],
]

/** Kafka Streams, Connect, Micronaut, Quarkus and many applications put a prefix before the client's keys. */
const PREFIXES: readonly ConfigSlot[] = [
  [below('(kafka(.cfg|.properties)?|spec.config|connect)'), asSetting],
  [below('(\\w+.)*(?<!(restore|global).)(producer|consumer)(s.default)?(.properties|.config)?'), asSetting],
  [below('(\\w+.)*((producer|consumer).override|main.consumer)'), asSetting],
  [
    below(
      '(mp.messaging.(outgoing|incoming).\\S+?|(\\w+.)+kafka)',
      'acks|retries|enable.idempotence|isolation.level|enable.auto.commit',
    ),
    asSetting,
  ],
]

/** A consumer ignores the keys of a producer, and the other way round. */
const MISPLACED = /consumer\.(?!.*producer).*(acks|retries|idempotence)$|producer\.(?!.*consumer).*isolation\.level$/

/** Applications that create their topics keep the number of replicas under a key of their own, such as `kafka.topic.orders.replicas`. */
const REPLICAS = mention('client', String.raw`topics?\W(\w+\W)*(replication.factor|(?<!sync\W)replicas)`, OTHER_TOPICS)

export const unwrapClient: Unwrap = (entries, tools) => {
  const translated = springEnvironment(entries, tools).flatMap((entry) => {
    const key = dotted(entry.key).replace(/^.*\.(env|environment|data)\.(?=spring\.|kafka\.)/, '')
    if (entry.isForeign || MISPLACED.test(key)) return asForeign(entry)
    if (REPLICAS.test(`client.${key}.`) && /^\d$/.test(entry.value))
      return { ...entry, part: 'topic' as const, key: 'replication.factor' }
    const found = key.startsWith('spring.')
      ? (readAt(OF_SPRING, { ...entry, key, program: 'spring' }, tools) ?? [asForeign(entry)])
      : (readAt(PREFIXES, { ...entry, key }, tools) ?? [entry])
    return found.map((each) => (each.isForeign ? each : inJavasWords(each)))
  })
  return withSharedBindings(translated)
}

function inJavasWords(entry: ConfigEntry): ConfigEntry {
  const key = Object.hasOwn(SYNONYMS, entry.key) ? (SYNONYMS[entry.key] as string) : entry.key
  const value = /^[A-Z_]+$/.test(entry.written) ? entry.value.replace(/^(["'])(.*)\1$/, '$2') : entry.value
  // These are the names of .NET's client.
  if (key === 'acks') return { ...entry, key, value: value.replace(/^leader$/i, '1').replace(/^none$/i, '0') }
  if (key === 'isolation.level') return { ...entry, key, value: value.replace(/^read[-_]?/i, 'read_').toLowerCase() }
  if (!/^\d+[a-z]+$/i.test(value) || !/\.(ms|size|bytes|memory)$/.test(key)) return { ...entry, key, value }
  const number = key.endsWith('.ms') ? parseDurationMs(value) : parseBytes(value.toLowerCase().replace(/b$/, ''))
  return { ...entry, key, value: String(number ?? value) }
}
