/** Lists the settings that decide whether Kafka keeps a record, with the value that each has if the user's files omit it. */
import type { SafetyContext, SafetySetting } from '../../harness/contracts/configurable.ts'
import { dotted } from '../../harness/core/config-entry.ts'
import { partOf, type SafetyValue } from '../../harness/core/configuration.ts'
import { assumed, byDefault, inProject, mention } from '../config-rules.ts'
import { isIgnoredBy } from './server-files.ts'
import { BROKER_KEY, keysOf, OTHER_TOPICS } from './topic-settings.ts'

const JAVA = {
  name: 'the Java client',
  acks: 'all',
  idempotence: 'true',
  isolation: 'read_uncommitted',
  autoCommit: 'true',
}

const LIBRDKAFKA = { ...JAVA, name: 'librdkafka', idempotence: 'false', isolation: 'read_committed' }

/** The least safe value comes first. */
const BY_SAFETY = {
  acks: ['0', '1', 'all'],
  idempotence: ['false', 'true'],
  isolation: ['read_uncommitted', 'read_committed'],
  autoCommit: ['true', 'false'],
}

/** The last two words occur in the names of files. The client of .NET is built on librdkafka. */
export const OF_LIBRDKAFKA = `metadata.broker.list queue.buffering message.send.max message.timeout request.required sasl.mechanisms sasl.username
  ssl.ca.location partition.eof auto.offset.store api.version.request socket.keepalive statistics.interval batch.num.messages
  ssl.certificate.location ssl.key.location socket.timeout.ms fetch.wait.max broker.version.fallback queued.m rdkafka appsettings`
const OF_SCALA = /^(producer\.type|serializer\.class)=/
/** librdkafka rejects these keys. */
const ONLY_JAVA =
  /serializer|converter|jaas|(trust|key)store|buffer\.memory|max\.(block|request|poll\.records)|^spring\.|application\.id/

/** The programs whose defaults differ from Java's, with the keys that give them away. The least safe ones come first. */
const DIALECTS: readonly (Partial<typeof JAVA> & { readonly name: string; readonly sign: RegExp })[] = [
  { name: 'the Scala producer', sign: OF_SCALA, acks: '0', isolation: 'read_uncommitted' },
  { name: 'Spring Cloud Stream', sign: /(^|\.)spring\.cloud\.stream\./, acks: '1', autoCommit: 'false' },
  { name: 'Quarkus', sign: /mp\.messaging\./, acks: '1', autoCommit: 'false' },
  {
    name: 'Kafka Connect',
    sign: /(\w\.converter|connector\.class|offset\.storage\.topic)=|^kind=Kafka(Connect|MirrorMaker2)/,
    idempotence: 'false',
    autoCommit: 'false',
  },
  { ...LIBRDKAFKA, sign: new RegExp(`^(?!spring).*(${OF_LIBRDKAFKA.replace(/\s+/g, '|')})`) },
  { name: 'Kafka Streams', sign: /processing\.guarantee=exactly/, isolation: 'read_committed', autoCommit: 'false' },
  { name: 'Kafka Streams', sign: /application\.id=/, autoCommit: 'false' },
  { name: 'Spring', sign: /^spring\./, autoCommit: 'false' },
]

/** Returns the default that the clients' files give to the setting `name`. */
function clientDefault(entries: SafetyContext['entries'], name: string, field: keyof typeof BY_SAFETY): SafetyValue {
  const files = Map.groupBy(entries, ({ document }) => document.path)
  const found = [...files].map(([path, own]) => {
    const texts = [
      path.replace(/.*\//, ''),
      ...own.map(({ written, value }) => `${dotted(written)}=${value.slice(0, 20)}`),
    ]
    // Cloud Stream's binder for Kafka Streams keeps Java's defaults.
    const isStreams =
      texts.some((text) => text.includes('stream.kafka.streams.')) &&
      !texts.some((text) => text.includes('stream.kafka.bind'))
    // The Scala producer has no bootstrap.servers, so its keys beside that one are leftovers.
    const isLeftover = (text: string) =>
      OF_SCALA.test(text) && texts.some((each) => each.startsWith('bootstrap.servers='))
    const telling = texts
      .filter((text) => !isLeftover(text))
      .map((text) => (isStreams ? text.replace('cloud.stream.', '') : text))
    const dialect = DIALECTS.find((each) => field in each && telling.some((text) => each.sign.test(text)))
    if (dialect !== undefined || texts.some((text) => ONLY_JAVA.test(text))) return dialect ?? JAVA
    // Both libraries have all of these keys. Java's programs keep them in .properties, and those on librdkafka in such files.
    return /\.(conf|config|cfg|ini)$/.test(path) ? LIBRDKAFKA : { ...JAVA, mayBeLibrdkafka: true }
  })
  // If the files are those of several programs, the less safe default counts.
  const dialect =
    found.toSorted((a, b) => BY_SAFETY[field].indexOf(a[field] ?? '') - BY_SAFETY[field].indexOf(b[field] ?? ''))[0] ??
    JAVA
  const usual = byDefault(name, dialect[field] ?? JAVA[field], dialect.name)
  const isOpen = 'mayBeLibrdkafka' in dialect && LIBRDKAFKA[field] !== usual.value
  return isOpen ? { ...usual, origin: `${usual.origin}, but librdkafka's is ${LIBRDKAFKA[field]}` } : usual
}

const OF_CONSUMERS =
  /^[^=]*(consumer|group(=|\.id)|deserializer|listener|incoming|\.in(put|\.\d)|isolation|offset|poll|commit|application\.id)/

function ofClients({ given, functions, entries }: SafetyContext, hasClient: boolean): readonly SafetySetting[] {
  const own = entries.filter(({ key }) => partOf(key) === 'client')
  const hasTransactions = functions.includes('txn')
  const usual = (key: string, field: keyof typeof BY_SAFETY) => clientDefault(own, `client.${key}`, field)
  const acks = usual('acks', 'acks')
  // Java's producer is idempotent unless another setting rules that out (ProducerConfig, postProcessAndValidateIdempotenceConfigs).
  const mayBeIdempotent =
    given['retries'] !== 'off' &&
    given['client.retries'] !== '0' &&
    Number(given['client.max.in.flight.requests.per.connection'] ?? 5) <= 5 &&
    /^(all|-1)$/i.test(given['acks'] ?? given['client.acks'] ?? acks.value)
  const idempotence = mayBeIdempotent
    ? usual('enable.idempotence', 'idempotence')
    : byDefault('client.enable.idempotence', 'false', JAVA.name)
  const mustBeIdempotent =
    hasTransactions || given['client.enable.idempotence'] === 'true' || given['idempotent'] === 'on'
  const needing = (value: string, found: typeof acks) =>
    mustBeIdempotent && found.value !== value
      ? assumed(found.name, value, `${found.origin}, ${found.value}, cannot be tested here`)
      : found
  const shows = (sign: RegExp) => own.some(({ written, value }) => sign.test(`${dotted(written)}=${value}`))
  const [hasConsumer, usesTransactions] = [shows(OF_CONSUMERS), shows(/transaction(al)?\.(id|timeout)|=exactly.once/i)]
  const row = (key: string, names: string, omitted?: typeof acks) => ({
    keys: [`client.${key}`],
    mention: mention('client', names),
    omitted: hasClient ? omitted : undefined,
  })
  return [
    {
      ...row('acks', 'acks required.acks ack.level'),
      omitted: hasClient ? needing('all', acks) : assumed('client.acks', 'all'),
    },
    row('enable.idempotence', 'enable.idempotence idempotence idempotent', needing('true', idempotence)),
    row('retries', 'producer.retries send.max.retries'),
    {
      ...row('isolation.level', 'isolation.level', usual('isolation.level', 'isolation')),
      isIdle: !hasTransactions,
      noRisk: hasTransactions || (hasConsumer && usesTransactions) ? undefined : 'isolation',
      remark: hasConsumer ? 'it matters only if your consumers read transactions' : undefined,
    },
    { ...row('enable.auto.commit', 'enable.auto.commit', usual('enable.auto.commit', 'autoCommit')), isIdle: true },
  ]
}

/** The broker's own key counts under any prefix, and so does every key of a topic's file. */
function topicMention(key: string, names: string, parts: string): RegExp {
  const ofTopic = key === 'replication.factor' ? `${key} (?<!sync.)replicas replication` : names
  const all = [
    mention(parts, names, OTHER_TOPICS),
    mention('server', BROKER_KEY[key] ?? key),
    mention('topic', ofTopic, 'local.retention throttled'),
  ]
  return new RegExp(all.map(({ source }) => source).join('|'))
}

/** Amazon MSK has its own defaults ("Default Amazon MSK configuration"). Its files are properties without addresses or paths. */
function hostOf(entries: SafetyContext['entries']): 'own' | 'MSK' | 'unknown' {
  const own = entries.filter(({ key }) => partOf(key) === 'server')
  const isOwn = own.some(
    ({ key, written }) => key !== `server.${written}` || /listeners$|\.(id|dirs?|connect|roles)$/.test(key),
  )
  const [first] = own
  if (isOwn || first === undefined || /\.(ya?ml|json)$/.test(first.document.path)) return 'own'
  return /(?<![a-z])msk(?![a-z])/i.test([first.document.path, ...first.document.lines].join()) ? 'MSK' : 'unknown'
}

function ofTopics({ files, isAttached, nodes = 3, entries, project }: SafetyContext): readonly SafetySetting[] {
  const hasFile = (files.server ?? files.topic) !== undefined
  const host = hostOf(entries)
  const usual = (key: string, value: string, ofMsk: string) => {
    const name = keysOf(key)[1] ?? ''
    if (host === 'MSK') return byDefault(name, ofMsk, 'MSK')
    const found = byDefault(name, value, 'Kafka')
    return host === 'unknown' && ofMsk === 'true' ? { ...found, origin: `${found.origin}, but MSK's is true` } : found
  }
  const heeded = (text: string) => text.replace(/\bKAFKA_\w+/g, (name) => (isIgnoredBy(text, name) ? '' : name))
  const texts = project?.map(([origin, text]) => [origin, heeded(text)] as const)
  const omitted = (key: string, values: [kafka: string, msk: string]) =>
    hasFile && !isAttached ? usual(key, ...values) : inProject(texts, BROKER_KEY[key] ?? key, `topic.${key}`)
  const row = (key: string, names: string, values?: [string, string]): SafetySetting => ({
    keys: keysOf(key),
    mention: topicMention(key, `${key} ${names}`, values ? parts : 'server|topic'),
    omitted: values && omitted(key, values),
  })
  // In the file of a Streams application, a topic's settings are those of its internal topics.
  const parts = entries.some(({ key }) => key === 'client.application.id') ? 'server|topic' : 'server|topic|client'
  const replication = row('replication.factor', 'topic.replicas topic.replication', ['1', nodes < 3 ? '2' : '3'])
  const inSync = row('min.insync.replicas', 'min.in.sync.replicas min.isr', ['1', nodes < 3 ? '1' : '2'])
  const assumption = assumed('topic.replication.factor', String(Math.min(3, nodes)), "Kafka's default is 1")
  const isDecided = files.topic !== undefined || isAttached || host === 'MSK' || (hasFile && nodes === 1)
  return [
    isDecided ? replication : { ...replication, omitted: assumption },
    hasFile || isAttached ? inSync : { ...inSync, omitted: assumed('min-insync-replicas', 'majority') },
    row('unclean.leader.election.enable', 'unclean.leader.election', ['false', 'true']),
    row('flush.messages', 'flush.interval.messages'),
    ...['retention.ms', 'retention.bytes', 'cleanup.policy'].map((key) => row(key, key)),
  ]
}

export function safety(context: SafetyContext, hasClient: boolean): readonly SafetySetting[] {
  return [...ofTopics(context), ...ofClients(context, hasClient)]
}
