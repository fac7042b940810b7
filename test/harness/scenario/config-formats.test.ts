// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are the placeholders of configuration files.
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { declaredBy } from '../../../harness/contracts/declared-by.ts'
import { omissionSummary, only, partOf, safetyText } from '../../../harness/core/configuration.ts'
import { replayCommand } from '../../../harness/core/replay-command.ts'
import { clientFileOf } from '../../../harness/plugins/vendor-config.ts'
import { partsOfScenario } from '../../../harness/scenario/parts.ts'
import { combined } from '../../../harness/suite/cell-options.ts'
import { settingSentences } from '../../../reports/diagnosis/setting-sentences.ts'
import { outageNotes } from '../../../reports/outage-sentences.ts'
import { safetyRows } from '../../../reports/safety-sentences.ts'
import { systemNamed } from '../../../systems/lookup.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { planned } from './planned.ts'

const settingsIn = (text) => Object.fromEntries(text.split(' ').map((each) => each.split('=')))
const declared = (scenario) => declaredBy(partsOfScenario(scenario), scenario)
const ACKS = 'spring.kafka.producer.acks'
const STRIMZI = 'kind: KafkaNodePool\n---\nkind: Kafka\nspec: {kafka: {config: {default.replication.factor: 2}}}'
const topic = (name, replicas) => `---\nkind: KafkaTopic\nmetadata: {name: ${name}}\nspec: {replicas: ${replicas}}\n`
const STREAM = 'spring.cloud.stream'
const bindings = (other) =>
  `${STREAM}.kafka.bindings.a-out-0.producer.configuration.acks=all\n${STREAM}.bindings.${other}.destination=b`
const described = (name, configs) => `Topic: ${name}\tReplicationFactor: 2\tConfigs: ${configs}\n`
const configMap = (name, text) => `kind: ConfigMap\ndata:\n  ${name}: |\n    ${text}\n`
const pod = (image, more = '') => `kind: Pod\nspec: {containers: [{image: 'a/${image}'}], ${more}}`
const profile = (name, acks) => `\n#---\nspring.config.activate.on-profile=${name}\n${ACKS}=${acks}`

describe('a file means what it means to its own program', () => {
  it.each([
    ['kafka server', 'log.retention.hours=1', 'replication=up-to-3 min-insync-replicas=1'],
    ['kafka server', 'export KAFKA_UNCLEAN_LEADER_ELECTION_ENABLE=true', 'unclean-election=on'],
    ['kafka server', 'default.replication.factor=1\nmin.insync.replicas=2', 'replication=1'],
    ['kafka server a.yaml', STRIMZI, 'replication=2 min-insync-replicas=1'],
    [
      'kafka server a.yaml',
      'controller: {persistence: {size: 8Gi}}\nextraConfig: default.replication.factor=2',
      'replication=2',
    ],
    ['kafka server a.yaml b.yaml', 'defaultReplicationFactor: 3\n====\ndefaultReplicationFactor: 1', 'replication=1'],
    [
      'kafka topic',
      'Topic: a\tReplicationFactor: 2\tConfigs: flush.messages=1,min.insync.replicas=1',
      'replication=2 flush=each-record',
    ],
    ['kafka topic', 'segment.ms=60000', 'replication=1'],
    ['kafka topic a.yaml', topic('a', 2) + topic('b', 2), 'replication=2'],
    [
      'kafka topic',
      described('a', 'retention.ms=86400000') +
        described('b', 'segment.ms=9') +
        described('__c', 'cleanup.policy=compact'),
      'replication=2',
    ],
    ['kafka client', 'acks=1\n\u200b\n// Be quick.', 'acks=1'],
    ['kafka client', 'producer.type=async\nbootstrap.servers=a', 'acks=all'],
    ['kafka client a.conf', 'acks=all', 'idempotent=off'],
    ['kafka client a.conf', 'acks=all\nbuffer.memory=9', 'idempotent=on'],
    ['kafka client', bindings('b-in-0'), 'acks=all'],
    ['kafka client', 'acks=1\nkafka.topic.a.replicas=1\noffset.topic.replication.factor=2', 'replication=1'],
    ['kafka client a.json', '{"Kafka": {"Producer": {"Acks": "Leader"}}}', 'acks=1'],
    ['kafka client a.yaml', configMap('application.yml', 'spring: {kafka: {producer: {acks: 0}}}'), 'acks=0'],
    ['kafka client a.yaml', configMap('application.properties', `${STREAM}.kafka.binder.brokers=a`), 'acks=1'],
    ['rabbitmq client', `${STREAM}.rabbit.bindings.a.consumer.ttl=7`, 'queue.x-message-ttl=7'],
    [
      'rabbitmq queue a.yaml',
      configMap('definitions.json', '{"queues": [{"name": "q", "arguments": {"x-expires": 7}}]}'),
      'queue.x-expires=7',
    ],
    [
      'rabbitmq queue',
      '{queues: [{name: a, durable: true}, {name: b, arguments: {x-queue-type: classic}}]}',
      'queue-type=classic',
    ],
    ['kafka client', 'acks=1\n====\ngroup.id=a', 'acks=1 isolation=uncommitted'],
    ['kafka client', 'acks=all\n====\nacks=-1', 'acks=all'],
    ['kafka client', 'producer.acks=0\nacks=all', 'acks=0'],
    ['kafka client', 'max.in.flight.requests.per.connection=9', 'idempotent=off'],
    ['kafka client', 'linger.ms=${LINGER}\nshop.acks=all', 'acks=all'],
    ['kafka client', `${ACKS}=1${profile('test', 'all')}`, 'acks=1'],
    ['kafka client', `spring.profiles.active=eu\n${ACKS}=1${profile('eu & !test', 0)}`, 'acks=0'],
    [
      'kafka client application-eu.yml application.yml',
      `${ACKS}: 0\n====\n${ACKS}: 1\nspring.profiles.active: eu`,
      'acks=0',
    ],
    ['kafka client', 'spring.kafka.producer.properties[acks]=1\nspring.kafka.properties.acks=all', 'acks=1'],
    ['kafka client', `level=0\n${ACKS}=\${ACKS:\${level}}`, 'acks=0'],
    ['kafka client a.yml', 'version: @project.version@\nshop.kafka.acks: 1', 'acks=1'],
    ['kafka client a.yaml', 'kind: KafkaConnect', 'idempotent=off'],
    ['kafka client', 'SPRING_KAFKA_PRODUCER_ACKS=1', 'acks=1'],
    ['kafka client', 'spring.kafka.consumer.isolationLevel=read-committed', 'isolation=committed'],
    ['kafka client', 'spring.kafka.producer.batch-size=2KB', 'client.batch.size=2048'],
    ['kafka client', 'spring.cloud.stream.kafka.binder.requiredAcks=0', 'acks=0'],
    [
      'rabbitmq server a.yaml',
      'kind: RabbitmqCluster\nspec.rabbitmq.additionalConfig: default_queue_type = classic',
      'queue-type=classic',
    ],
    [
      'rabbitmq server conf.d/2.conf conf.d/1.conf',
      'default_queue_type=classic\n====\ndefault_queue_type=quorum',
      'queue-type=classic',
    ],
    [
      'rabbitmq queue',
      '{vhosts: [{name: a, default_queue_type: quorum}], queues: [{name: q, vhost: a}]}',
      'queue-type=quorum',
    ],
    [
      'rabbitmq queue',
      '{queues: [{name: Q}], policies: [{pattern: (?i)^q, definition: {expires: 7}}]}',
      'queue.x-expires=7',
    ],
    [
      'rabbitmq queue',
      '{queues: [{name: q}], parameters: [{component: operator_policy, value: {definition: {expires: 7}}}]}',
      'queue.x-expires=7',
    ],
    ['rabbitmq queue', 'kind: Queue\nspec: {name: q, type: quorum}', 'queue-type=quorum'],
    ['etcd server', 'ETCD_UNSAFE_NO_FSYNC=1', 'fsync=off'],
    ['etcd server', 'DAEMON_ARGS="--name a\n  --unsafe-no-fsync"', 'fsync=off'],
    ['etcd server', '[Service]\nExecStart=etcd \\\n# slow\n --election-timeout 900', 'server.election-timeout=900'],
    ['etcd server a.yaml', 'kind: Pod\nspec: {containers: [{command: [etcd, --unsafe-no-fsync]}]}', 'fsync=off'],
    ['etcd server a.yaml', 'extraEnvVars: [{name: ETCD_UNSAFE_NO_FSYNC, value: true}]', 'fsync=off'],
    ['etcd server', 'experimental-snapshot-catch-up-entries: 9', 'server.experimental-snapshot-catchup-entries=9'],
  ])('%s: %j gives %s', (what, text, expected) => {
    expect(planned(what, text).settings).toMatchObject(settingsIn(expected))
  })

  it.each([
    ['kafka server', 'node.id=1', 'min.insync.replicas=1 unclean.leader.election.enable=false'],
    [
      'kafka server msk.properties',
      'num.io.threads=1',
      'default.replication.factor=3 min.insync.replicas=2 unclean.leader.election.enable=true',
    ],
    ['kafka topic', 'segment.ms=9', 'replication.factor=1 min.insync.replicas=1 unclean.leader.election.enable=false'],
    [
      'kafka client',
      'group.id=a',
      'acks=all retries=2147483647 enable.idempotence=true isolation.level=read_uncommitted enable.auto.commit=true',
    ],
    [
      'kafka client',
      'queue.buffering.max.ms=1',
      'request.required.acks=-1 enable.idempotence=false isolation.level=read_committed',
    ],
    ['kafka client', 'producer.type=sync', 'request.required.acks=0'],
    [
      'kafka client',
      'key.converter=A',
      'producer.acks=all producer.enable.idempotence=false consumer.isolation.level=read_uncommitted',
    ],
    [
      'kafka client',
      'application.id=a',
      'producer.acks=all producer.enable.idempotence=true consumer.isolation.level=read_uncommitted',
    ],
    ['kafka client', 'processing.guarantee=exactly_once_v2', 'consumer.isolation.level=read_committed'],
    [
      'kafka client',
      'mp.messaging.outgoing.a.topic=a',
      'mp.messaging.outgoing.a.acks=1 kafka.enable.idempotence=false',
    ],
    ['kafka client', 'spring.kafka.client-id=a', `${ACKS}=all spring.kafka.consumer.isolation-level=read-uncommitted`],
    [
      'kafka client',
      'spring.cloud.stream.kafka.binder.brokers=a',
      'spring.cloud.stream.kafka.binder.required-acks=1 spring.kafka.properties.enable.idempotence=false',
    ],
    [
      'rabbitmq client',
      'spring.rabbitmq.host=a',
      'spring.rabbitmq.publisher-confirm-type=none spring.rabbitmq.listener.simple.acknowledge-mode=auto',
    ],
    ['rabbitmq queue', 'durable=true', 'x-queue-type=classic'],
    ['rabbitmq queue', 'x-queue-type=quorum', 'x-delivery-limit=20'],
    ['rabbitmq server', 'channel_max=9', 'cluster_partition_handling=ignore'],
    [
      'rabbitmq server a.yaml',
      'kind: RabbitmqCluster\nspec.rabbitmq.additionalConfig: |',
      'cluster_partition_handling=pause_minority',
    ],
    ['rabbitmq server a.yaml', 'auth.username: a\nextraConfiguration: |', 'cluster_partition_handling=autoheal'],
    ['etcd server', 'ETCD_NAME=a', 'ETCD_UNSAFE_NO_FSYNC=false'],
    ['etcd client', 'dial-timeout=1s', 'consistency=l'],
  ])('%s: %j is tested alike with any subset of the defaults %s written out', (what, text, defaults) => {
    const ofMnesia = defaults.includes('handling') ? { version: '4.0.5' } : {}
    const tested = (lines) =>
      only(
        planned(what, [text, ...lines].join('\n  '), ofMnesia).settings,
        (name) => !partOf(name) || /handling|x-/.test(name),
      )
    const subsets = defaults.split(' ').reduce((all, line) => all.flatMap((each) => [each, [...each, line]]), [[]])
    const omitted = tested([])
    for (const lines of subsets.slice(1)) expect(tested(lines), lines.join()).toEqual(omitted)
  })

  it('gives etcd as many nodes as its file lists, unless --nodes is given', () => {
    const nodes = (options) => planned('etcd server', 'ETCD_INITIAL_CLUSTER=a=http://a.invalid', options).nodes
    expect([nodes({}), nodes({ nodes: 3 })]).toEqual([1, 3])
  })

  it.each([
    ['ETCD_LISTEN_CLIENT_URLS=a', 'nodes=1 (file1:1 has no initial-cluster)'],
    ['ETCD_LISTEN_CLIENT_URLS=a\nETCD_INITIAL_CLUSTER=${PEERS}', 'nodes=3 (assumed'],
    ['ETCD_LISTEN_CLIENT_URLS=a\nETCD_DISCOVERY_SRV=a.invalid', 'nodes=3 (assumed'],
    ['ETCD_UNSAFE_NO_FSYNC=true', 'nodes=3 (assumed'],
  ])('runs etcd alone only if the file %j describes a member without peers', (text, expected) => {
    expect(safetyText(planned('etcd server', text).configuration.safety)).toContain(expected)
  })

  it('reads properties that are not in UTF-8, as Java does', () => {
    const clientConfig = join(temporaryFolder(), 'a.properties')
    writeFileSync(clientConfig, '# caf\xe9\nacks=1', 'latin1')
    expect(planned('kafka client', '', { clientConfig }).settings.acks).toBe('1')
  })

  it('finds the keystore of a Spring application in the second of two files', () => {
    const scenario = planned('kafka client', 'acks=1\n====\nspring.kafka.ssl.key-store-location=file:a.p12')
    expect(clientFileOf(systemNamed('kafka'), { ...scenario, attached: {} })).toEqual({
      path: expect.stringMatching(/file2$/),
      values: { acks: '1', 'ssl.keystore.location': 'a.p12' },
    })
  })
})

describe('no safety setting is dropped', () => {
  it.each([
    ['kafka client', 'acks=1\n====\n\nacks=all', /file2:2: acks disagrees with acks at .*file1:1/],
    [
      'kafka client a.yaml',
      'group.id: a\n---\nshop:\n  requiredAcks: 1',
      'a.yaml:4: shop.requiredAcks may set client.acks',
    ],
    ['kafka client', 'spring.kafka.producer.enable-idempotence=false', 'may set client.enable.idempotence'],
    ['kafka client', `${ACKS}=\${ACKS}`, 'file1:1: client.acks cannot be applied, because its value is a placeholder'],
    ['kafka client', `spring.profiles.active=@build@${profile('eu', 1)}`, 'file1:4: '],
    ['kafka server a.yaml', 'numIoThreads: 2\nmore: |\n  a=1\n  min.insync.replicas=2', 'a.yaml:4: more may set'],
    ['kafka server a.yaml', 'kind: Service\nmetadata: {name: a}', 'knows no key'],
    ['kafka server a.yaml', '{{- if .Values.a }}', 'does not read a template'],
    ['kafka topic a.yaml', topic('a', 1) + topic('b', 2), '2 topics'],
    ['kafka topic', described('a', 'retention.ms=9000') + described('b', ''), '2 topics'],
    ['kafka client', bindings('b-out-0'), 'only some bindings have it, and b-out-0 does not'],
    ['kafka client', 'group.id=a\n"acks": 1', 'file1:2: line-2 may set client.acks'],
    ['rabbitmq client', 'auto-ack=true\nacknowledge-mode=manual', 'disagrees'],
    ['rabbitmq server', '% Tuning\n[{rabbit, []}].', 'advanced.config'],
    ['rabbitmq server', 'metadata_store = khepri', '--set metadata=khepri'],
    ['rabbitmq queue', '{policies: [{definition: {ha-mode: all}}]}', 'does not mirror'],
    ['rabbitmq queue', '{queues: [{name: a, args: {x-max-length: 1}}]}', 'may set queue.x-max-length'],
    ['kafka server a.yaml', 'broker: {extra: {min.insync.replicas: 2}}', 'may set'],
    ['rabbitmq server a.yaml', pod('nginx'), 'knows no key'],
    ['rabbitmq queue', 'colour=red', 'knows no key'],
    ['etcd server', 'ETCD_NAME=a\nETCD_MORE="--unsafe-no-fsync"', 'file1:2: ETCD_MORE may set'],
  ])('%s: %j is refused with %s', (what, text, message) => {
    expect(() => planned(what, text)).toThrow(message)
  })

  it('lets --set decide what the files leave open', () => {
    const settings = { 'client.acks': '0' }
    expect(planned('kafka client', 'acks=1\nshop.acks=1\n====\nacks=all', { settings }).settings.acks).toBe('0')
    expect(
      planned('kafka topic a.yaml', topic('a', 1) + topic('b', 2), { settings: { 'topic.name': 'b' } }).settings
        .replication,
    ).toBe('2')
  })

  it('refuses automatic commits only if they are written out and the workload has a group', () => {
    const lines = (text, workload) =>
      omissionSummary(planned('kafka client', text, { workload }).configuration.omitted).join()
    expect(lines('enable.auto.commit=true', 'log-transactions')).toContain('untested: client.enable.auto.commit')
    expect(lines('queue.buffering.max.ms=1', 'exactly-once')).toContain('untested: client.enable.auto.commit')
    expect(() => lines('enable.auto.commit=true', 'exactly-once')).toThrow('file1:1')
  })

  it('repeats all files in the replay command, and lets those of a cell replace those of its suite', () => {
    expect(replayCommand(planned('kafka client', 'acks=1\n====\ngroup.id=a'))).toMatch(/file1 --client-config \S+file2/)
    expect(combined({ clientConfig: ['a', 'b'] }, { clientConfig: 'c' })).toEqual({ clientConfig: 'c' })
  })
})

describe('a result', () => {
  it('gives the origin of each safety setting, and the lines of the other keys', () => {
    const { configuration } = planned('kafka server', 'node.id=1\nmin.insync.replicas=2\na=1\nssl.b=1\nc=1')
    expect(safetyText(configuration.safety).split('); ')).toEqual(
      expect.arrayContaining([
        "topic.replication.factor=3 (assumed; Kafka's default is 1",
        'server.min.insync.replicas=2 (file1:2',
      ]),
    )
    expect(omissionSummary(configuration.omitted)).toEqual([
      expect.stringMatching(/^replaced.*: 1 key at file1:1$/),
      'not read: 2 keys at file1:3,5',
      expect.stringMatching(/no TLS.*: 1 key at file1:4$/),
    ])
  })

  it.each([
    ['kafka server a.yaml', 'kind: Kafka\nspec.kafka.storage.type: ephemeral', 'your pods lose it'],
    ['etcd server a.yaml', 'auth.rbac.create: false\npersistence.enabled: false', 'your pods lose it'],
    ['rabbitmq server a.yaml', 'auth.username: a\npersistentVolume.enabled: False', 'your pods lose it'],
    ['rabbitmq server a.yaml', 'kind: RabbitmqCluster', 'nodes=1 (a.yaml:1 has no spec.replicas)'],
    [
      'kafka server a.yaml',
      'kind: KafkaNodePool\nspec.replicas: 1\n---\nkind: Kafka\nspec.kafka.replicas: 3',
      'a.yaml:2 has 1, a.yaml:5 has 3',
    ],
    [
      'kafka server a.yaml',
      'kind: Deployment\nspec: {replicas: 1, containers: [{image: a/cp-kafka, env: {KAFKA_NODE_ID: 1}}]}',
      'a.yaml:2 has 1',
    ],
    ['kafka client', 'max.poll.records=9', "read_uncommitted (the Java client's default; it matters only if"],
    ['rabbitmq server a.yaml', pod('rabbitmq:4', 'volumes: [{name: a, emptyDir: {}}]'), 'your pods lose it'],
    ['kafka server a.yaml', pod('cp-kafka', 'volumes: [{configMap: {name: a}}]'), 'follows no reference'],
    ['etcd server a.yaml', 'persistence.enabled: false', 'your pods lose it'],
    ['etcd server', 'ETCD_INITIAL_CLUSTER=a=${A}', 'nodes=1'],
    ['etcd server a.yaml', pod('etcd', 'volumes: [{hostPath: {path: /etc/localtime}}]'), 'your pods lose it'],
    ['rabbitmq server a.yaml', 'auth.username: a\nreplicas: 1', 'a.yaml:2 has 1'],
    ['kafka server a.yaml', 'externalAccess.enabled: true\nminInsyncReplicas: 2', 'min.insync.replicas=2 (a.yaml:2'],
    ['kafka client', 'acks=all', "but librdkafka's is false"],
    ['kafka server', 'num.io.threads=1', "but MSK's is true"],
    ['kafka topic', described('a', '') + described('b', 'segment.ms=9'), 'chooses one: 1 key at file1:2'],
    ['rabbitmq server', 'channel_max=9', "x-delivery-limit=-1 (assumed; RabbitMQ's default is 20)"],
    ['rabbitmq server', 'default_queue_type=quorum', 'x-delivery-limit=20'],
    [
      'rabbitmq server a.yaml',
      `${configMap('definitions.json', '{}')}  a.conf: channel_max=9`,
      'only in --queue-config',
    ],
    ['rabbitmq client', `${STREAM}.rabbit.bindings.a.producer.transacted=true`, 'has no transactions'],
  ])('%s: %j says %s', (what, text, expected) => {
    const { safety, omitted } = planned(what, text).configuration
    expect(safetyText(safety) + omissionSummary(omitted)).toContain(expected)
  })

  it.each([
    ['kafka server', 'node.id=1\nlog.dirs=/tmp/kafka-logs', 'log.dirs'],
    ['kafka server', 'controller.quorum.voters=1@a:1', 'quorum.voters'],
    ['kafka server a.yaml', 'kind: Kafka\nspec.zookeeper.replicas: 1', 'zookeeper.replicas'],
    ['kafka server', 'zookeeper.connect=a', 'zookeeper.connect'],
    ['kafka server', 'node.id=1\nKAFKA_CREATE_TOPICS=a:2:1', 'create.topics'],
    ['kafka client', 'auto.offset.reset=latest', 'auto.offset.reset'],
    ['kafka client', 'spring.kafka.listener.ack-mode=time', 'ack.mode'],
    ['kafka client', 'transactional.id=a', 'transactional.id'],
    ['rabbitmq server a.yaml', 'clustering.forceBoot: true', 'force.boot'],
    ['rabbitmq server a.yaml', 'kind: RabbitmqCluster\nv: [{name: a, emptyDir: {}}]', 'empty.dir'],
    ['rabbitmq client', 'spring.rabbitmq.host=a\nshop.queue.durable=false', 'durable'],
    ['rabbitmq queue', '{queues: [{name: a}], exchanges: [{durable: false}]}', 'durable'],
    ['etcd server', 'ETCD_NAME=a\nETCD_FORCE_NEW_CLUSTER=true', 'force.new.cluster'],
  ])('%s: %j warns of %s', (what, text, name) => {
    expect(omissionSummary(planned(what, text).configuration.omitted).join()).toContain(`affect safety: ${name}`)
  })

  it('does not warn of the safe values of such keys', () => {
    const { omitted } = planned('kafka server', 'log.dirs=/a\ncontroller.quorum.voters=1@a,2@b,3@c').configuration
    expect(omissionSummary(omitted)).toEqual([expect.stringMatching(/^replaced/)])
  })

  it('does not say that a pod with a lasting volume loses its data', () => {
    const { omitted } = planned('etcd server a.yaml', pod('etcd', 'volumes: [{hostPath: {path: /a}}]')).configuration
    expect(omissionSummary(omitted)).toEqual([expect.stringMatching(/^not read/)])
  })

  it('does not call a command left out if its flags were applied', () => {
    expect(planned('etcd server', 'DAEMON_ARGS=--unsafe-no-fsync').configuration.omitted).toEqual([])
  })

  it('says that a failure rests on an omitted key only if it does', () => {
    const advice = /omits client.publisher-confirm-type.*--set client.publisher-confirm-type=correlated/
    const [omitted, written] = ['host=a', 'publisher-confirm-type=none'].map((line) =>
      planned('rabbitmq client', `spring.rabbitmq.${line}`),
    )
    const why = (scenario) => settingSentences(scenario, { anomaly: 'lost', faults: [] }, declared(scenario)).join()
    expect(why(omitted)).toMatch(advice)
    expect(why(written)).not.toMatch(advice)
    expect(safetyRows({ verdict: 'unknown', declared: declared(omitted) }).at(-1).text).toMatch(advice)
  })

  it('names a shortened timeout beside an outage', () => {
    const notes = (scenario) =>
      outageNotes({ scenario, declared: declared(scenario), results: [], service: { outages: [{}] } }).join()
    expect(notes(planned('kafka topic', 'segment.ms=9'))).toContain('shortened broker.session.timeout.ms (9 s to 2 s)')
    expect(notes(planned('kafka server', 'node.id=1'))).toBe('')
  })
})
