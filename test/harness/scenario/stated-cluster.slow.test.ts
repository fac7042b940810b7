// biome-ignore-all lint/suspicious/noTemplateCurlyInString: These are the placeholders of configuration files.
import { execFileSync, spawn } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import fc from 'fast-check'
import { describe, expect, it, vi } from 'vitest'
import { printDryRun } from '../../../harness/cli/commands/dry-run.ts'
import { print, printMessage } from '../../../harness/cli/terminal/output.ts'
import { declaredBy } from '../../../harness/contracts/declared-by.ts'
import { safetyText } from '../../../harness/core/configuration.ts'
import { UsageError } from '../../../harness/core/errors.ts'
import { risksIn } from '../../../harness/core/results/risks.ts'
import { prepareAttempts } from '../../../harness/execute/guarantees/prepare-attempts.ts'
import { prepareCluster } from '../../../harness/execute/prepare-cluster.ts'
import { cluster } from '../../../harness/fixture/cluster.ts'
import { startTestServers } from '../../../harness/fixture/servers.ts'
import { imageTag } from '../../../harness/runtime/docker/images/image-tag.ts'
import { LINKS_IMAGE } from '../../../harness/runtime/docker/images/links-image.ts'
import { onAvailableVersion } from '../../../harness/scenario/choose-version.ts'
import { loadRunPreparer } from '../../../harness/scenario/prepare-run.ts'
import { cellRunner } from '../../../harness/suite/cell-runner.ts'
import { htmlReport } from '../../../reports/html/page.ts'
import { textReport } from '../../../reports/text/run.ts'
import { ImageEngine } from '../../support/image-engine.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'
import { emptyRun } from '../../support/sample-run.ts'

vi.mock('../../../harness/execute/prepare-cluster.ts', () => ({ prepareCluster: vi.fn() }))
vi.mock('../../../harness/cli/terminal/output.ts')

/** `what` is a system and a part. `files` is one text, or maps names to texts. */
function optionsOf(what, files, folder = temporaryFolder()) {
  const [system, part = 'server'] = what.split(' ')
  const paths = Object.entries(typeof files === 'string' ? { a: files } : files).map(([name, text]) => {
    writeFileSync(join(folder, name), text)
    return join(folder, name)
  })
  return { system, [`${part}Config`]: paths }
}

const prepared = async (options) => (await loadRunPreparer(options)).prepareOffline(1)
const planned = async (what, files, more) => (await prepared({ ...optionsOf(what, files), ...more })).scenario
const resource = (kind, name, body) => `---\nkind: ${kind}\nmetadata: {name: ${name}}\n${body}\n`
const workload = (name, replicas, containers) =>
  resource('StatefulSet', name, `spec: {replicas: ${replicas}, template: {spec: {containers: [${containers}]}}}`)
const pool = (name, replicas, roles) =>
  resource('KafkaNodePool', name, `spec: {replicas: ${replicas}, roles: [${roles}]}`)
const strimzi = (fields) => resource('Kafka', 'k', `spec: {kafka: {${fields}}}`)
const PEERS = 'cluster_formation.classic_config.nodes.1 = r@a\ncluster_formation.classic_config.nodes.2 = r@b\n'
const VOTERS = 'controller.quorum.voters=1@a:1,2@b:1\nprocess.roles='
const IN_SYNC = '{KAFKA_MIN_INSYNC_REPLICAS: 2}'

describe('the cluster that a file states', () => {
  it.each([
    ['rabbitmq', PEERS, 2],
    ['rabbitmq', resource('RabbitmqCluster', 'a', ''), 1],
    ['rabbitmq', resource('RabbitmqCluster', 'a', 'spec.replicas: 2') + resource('RabbitmqCluster', 'a', ''), 2],
    ['rabbitmq', workload('a', 1, '{image: rabbitmq}') + workload('b', 1, '{image: rabbitmq, args: [sleep, 1d]}'), 1],
    ['kafka', workload('a', 2, '{image: kafka, command: [sh, -c, sleep 5; /start]}'), 2],
    ['rabbitmq', `${PEERS}cluster_formation.peer_discovery_backend = dns`, 3],
    ['kafka', `${VOTERS}broker,controller`, 2],
    ['kafka', `${VOTERS}broker`, 3],
    ['kafka', strimzi('replicas: 5') + pool('a', 3, 'controller') + pool('b', 1, 'broker') + pool('c', 1, 'broker'), 2],
    ['kafka', '{extraConfig: a=1, controller: {replicaCount: 3, controllerOnly: true}, broker: {replicaCount: 1}}', 1],
    ['kafka', '{replicaCount: 4, kafka: {controller: {replicaCount: 1}}}', 1],
    ['etcd', workload('a', 1, '{image: etcd}') + workload('b', 3, '{image: postgres}'), 1],
  ])('%s: %j has %i nodes', async (system, text, nodes) => {
    expect((await planned(system, text)).nodes).toBe(nodes)
  })

  it.each([
    ['etcd', workload('a', 3, '{image: "a.invalid:5000/etcd:3.5.16-0"}'), '3.5.16'],
    ['rabbitmq', '{image: {tag: 4.0-management}, auth: {username: a}}', '4.0.5'],
    ['rabbitmq queue', '{rabbit_version: 4.1.2, queues: [{name: a}]}', '4.1.2'],
    ['kafka', strimzi('version: 3.9.1'), '3.9.1'],
    ['kafka', { a: strimzi('version: 3.9.1'), b: strimzi('version: 4.0.0') }, '4.0.0'],
    ['kafka', workload('a', 3, '{image: "bitnami/kafka:3.7"}'), '3.7.0'],
    ['rabbitmq', workload('a', 3, '{image: "rabbitmq:3.13"}'), '3.13'],
    ['kafka', workload('a', 3, '{image: "cp-kafka:7.6.0"}'), '4.3.1'],
    ['kafka', '{version: 3.9.1, image: {tag: 3.9.1}, kafka: {replicaCount: 3}}', '4.3.1'],
    ['kafka', 'node.id=1\ninter.broker.protocol.version=3.9', '4.3.1'],
  ])('%s: %j runs on %s', async (what, text, version) => {
    expect((await planned(what, text)).version).toBe(version)
  })

  it.each([
    ['replicas: 1', { nodes: '2' }, 'nodes=2 (a:4 has 1, but --nodes is 2'],
    ['replicas: 1', { nemesis: 'partition' }, 'nodes=3 (a:4 has 1, but partition cannot'],
    ['replicas: 1', { keepsSize: true }, 'nodes=3 (a:4 has 1'],
    ['replicas: 1, config: {default.replication.factor: 3}', {}, 'nodes=3 (a:4 has 1'],
    ['replicas: 12', {}, 'nodes=3 (a:4 has 12'],
    ['version: 2.8.0', {}, 'version=4.3.1 (a:4 has 2.8.0'],
    ['version: 3.9.1', { version: '4.4.0' }, 'version=4.4.0 (a:4 has 3.9.1'],
  ])('is shown beside the tested one for %j with %j', async (fields, more, text) => {
    expect(safetyText((await planned('kafka', strimzi(fields), more)).configuration.safety)).toContain(text)
  })

  it.each([
    ['', {}, 'mnesia'],
    ['image.tag: 4.2.5', {}, 'by-version'],
    ['', { set: ['metadata=khepri'] }, 'khepri'],
    ['', { upgradeTo: '4.3.6', nemesis: 'upgrade' }, 'by-version'],
  ])('with partition handling, %j and %j has the store %s', async (line, more, metadata) => {
    const scenario = await planned('rabbitmq', `---\nclustering.partitionHandling: ignore\n${line}`, more)
    expect(scenario).toMatchObject({ version: '4.2.5', settings: { metadata } })
  })

  it('runs on the usual version if its image cannot be had, and names both', async () => {
    const engine = await ImageEngine.start({ ORDEAL_GET_IMAGES: 'pull' })
    engine.add(imageTag(LINKS_IMAGE))
    engine.registry.set('rabbitmq:4.2.5', '4.2.5')
    const run = await prepared(optionsOf('rabbitmq', workload('a', 2, '{image: "rabbitmq:4.1.99"}')))
    const { scenario, versionWarnings } = await onAvailableVersion(run, {})
    expect(safetyText(scenario.configuration.safety)).toContain('version=4.2.5 (a:4 has 4.1.99')
    expect([scenario.nodes, ...versionWarnings]).toEqual([2, expect.stringContaining('4.1.99 cannot be used')])
  })

  it('gives its size to the servers of `ordeal up`, but not to those of cluster()', async () => {
    prepareCluster.mockImplementation((_, { nodes }) => Promise.reject(new Error(`${nodes} nodes would start`)))
    const options = { ...optionsOf('rabbitmq', PEERS), version: '4.2.5' }
    await expect(startTestServers(options, { uses: [] }, {})).rejects.toThrow('2 nodes would start')
    await expect(cluster(options)).rejects.toThrow('3 nodes would start')
  })

  it('has the line of a pod without a volume', async () => {
    const { configuration } = await planned('etcd', workload('a', 3, '{image: etcd}'))
    expect(configuration.omitted.map(({ name }) => name)).toContain('1 pod spec at a:4')
  })

  it('gives a directed scenario its version, but not its size', () => {
    const [{ spec }] = prepareAttempts([], optionsOf('etcd', workload('a', 1, '{image: "etcd:v3.6.0"}')), 1)
    expect(spec.version).toBe('3.6.0')
    expect(spec.nodes).toBeGreaterThan(1)
  })

  it('gives a cell the identity of the cluster that it states', async () => {
    const identity = async (fields) => (await cellRunner(optionsOf('kafka', strimzi(fields)))).identity
    expect(await identity('replicas: 1, version: 3.9.1')).not.toEqual(await identity(''))
  })
})

describe('a setting counts only if its program reads it', () => {
  const from = 'envFrom: [{secretRef: {name: s}}]'
  const secret = resource('Secret', 's', `data: {KAFKA_MIN_INSYNC_REPLICAS: ${btoa('2')}}`)
  const exported =
    '{kind: Kafka, metadata: {annotations: {a: min.insync.replicas=3}}, spec.kafka.config.min.insync.replicas: 2}'
  const mount = 'volumeMounts: [{name: v}]'
  const withVolume = (containers) =>
    resource('ConfigMap', 'c', 'data: {kafka.properties: min.insync.replicas=2}') +
    resource('Pod', 'a', `spec: {containers: [${containers}], volumes: [{name: v, configMap: {name: c}}]}`)
  const acks = (value) => `spring.kafka.producer.acks: ${value}\n`
  const profiles = { 'application-test.yml': acks('all'), 'application-prod.yml': 'a: b' }

  it.each([
    [workload('a', 3, `{image: kafka, env: ${IN_SYNC}}`), '2'],
    [workload('a', 3, `{image: kafka}, {image: shop, env: ${IN_SYNC}}`), '1'],
    [secret + workload('a', 3, `{image: kafka, ${from}}`), '2'],
    [secret + workload('a', 3, '{image: kafka}') + workload('b', 1, `{image: shop, ${from}}`), '1'],
    [secret + strimzi('replicas: 3'), '1'],
    [{ a: 'node.id=1', b: secret + resource('Secret', 't', 'stringData: {server.properties: node.id=1}') }, '1'],
    [withVolume(`{image: kafka}, {image: shop, ${mount}}`), '1'],
    [withVolume(`{image: kafka, ${mount}}, {image: shop, ${mount}}`), '2'],
    [`{kind: List, items: [${exported}]}`, '2'],
  ])('%j needs %s replicas in sync', async (text, value) => {
    expect((await planned('kafka', text)).settings['server.min.insync.replicas']).toBe(value)
  })

  it.each([
    { ...profiles, 'application.yml': `spring.profiles.active: prod\n${acks(1)}` },
    `---\nspring.profiles: {active: a, group: {a: b, b: c}}\n---\nspring.profiles: c\n${acks(1)}`,
  ])('%j has acks=1', async (files) => {
    expect((await planned('kafka client', files)).settings.acks).toBe('1')
  })

  it.each(['host=a\nport=1\nprefetch=1', 'rabbitmq.username=a'])('%j is a file of a RabbitMQ client', async (text) => {
    expect(safetyText((await planned('rabbitmq client', text)).configuration.safety)).toContain('mode=2 (assumed')
  })

  it.each([
    ['kafka', '{kafka: {replicaCount: 3}, config: {min.insync.replicas: 2}}', 'may set'],
    ['kafka', `{extraConfig: a=1, extraEnvVars: ${IN_SYNC}}`, 'may set'],
    ['kafka client', { 'application-test.yml': acks('all'), 'application.yml': acks(1) }, 'cannot tell whether'],
    ['kafka client', '{bootstrap_servers: a, retries: 3}', 'knows no key'],
    ['kafka client', '{brokers: [a], sasl: {mechanism: plain, username: a}}', 'knows no key'],
    ['kafka client', '{kafka: {brokers: a, group: {id: b}}}', 'knows no key'],
    ['kafka client', 'spring.datasource.url=a', 'knows no key'],
    ['rabbitmq client', '{adapter: postgres, username: a}', 'knows no key'],
    ['etcd client', '{adapter: postgres, user: a}', 'knows no key'],
    ['kafka', workload('a', 3, `{image: bitnami/kafka, env: ${IN_SYNC}}`), 'may set'],
    ['kafka', '---\na: &a\n  b: *a', 'a:3: the alias'],
    ['kafka client', { ...profiles, 'application.yml': acks(1) }, 'cannot tell whether'],
    [
      'kafka client',
      `${acks(1)}#---\nspring.config.activate.on-cloud-platform=a\n${acks('all')}`,
      'cannot tell whether',
    ],
    ['kafka client', `${acks('${b:all}')}#---\nspring.config.activate.on-cloud-platform=a\nb=1`, 'placeholder'],
    ['kafka client', 'kafka.acks=1\nkafka.producers.audit.acks=all', 'may set'],
    ['kafka client', '{kafka: {brokers: a, group_id: b}}', 'knows no key'],
    ['rabbitmq client', 'mp.messaging.incoming.a.auto-acknowledgement=true', 'knows no key'],
    ['etcd client', '{"name": "shop"}', 'knows no key'],
  ])('%s: %j is refused', async (what, files, message) => {
    await expect(planned(what, files)).rejects.toThrow(message)
  })
})

it.each([
  ['transactional.id=a', false, false],
  ['group.id=a', true, false],
  ['isolation.level=read_uncommitted', true, false],
  ['group.id=a\ntransactional.id=a', true, true],
])('the isolation level of %j is shown (%s), and is a risk (%s)', async (text, isShown, isRisk) => {
  const run = await prepared(optionsOf('kafka client', text))
  expect(safetyText(run.scenario.configuration.safety).includes('isolation')).toBe(isShown)
  expect(risksIn(declaredBy(run, run.scenario)).length > 0).toBe(isRisk)
})

it('a list of topics may come through a pipe, and be larger than 1 MiB', async () => {
  const text = `Topic: a\tReplicationFactor: 2\n${`\tTopic: a\tIsr: ${'1,'.repeat(600)}\n`.repeat(1_000)}`
  const [file] = optionsOf('kafka topic', text).topicConfig
  execFileSync('mkfifo', [`${file}.pipe`])
  spawn('cp', [file, `${file}.pipe`])
  expect((await prepared({ system: 'kafka', topicConfig: `${file}.pipe` })).scenario.settings.replication).toBe('2')
})

/** Returns what a dry run prints, and the record, the result and the report of a run without operations. */
async function outputsOf(run, folder) {
  const { record: empty, history } = emptyRun()
  const record = { ...empty, scenario: run.scenario, declared: declaredBy(run, run.scenario) }
  vi.clearAllMocks()
  await printDryRun({ kind: 'run', prepared: run }, folder, false)
  const texts = [print.mock.calls.join(), textReport(record, history, {}), htmlReport(record, history)]
  for (const text of texts) expect(text).toContain(run.scenario.configuration.safety[0].name)
  return [record, printMessage.mock.calls, texts]
}

describe('a secret in a place that ordeal does not apply', () => {
  const LINES = ['§', '§=1', 'x.§=1', 'x=§', '# §', 'ssl.§=§', 'x.§.durable=false', 'x.password=§', 'listeners.§=1']
  const YAML = ['§: 1', 'x: §', 'y: {§: [§]}', 'z: {§: {emptyDir: {}}}', 'w: {§: {existingConfigmap: §}}', 'v: *§']
  const KEYS = ['§', 'a.conf', 'server.properties', 'etcd.conf', 'KAFKA_CONNECTION_STRING', 'ETCD_MAX_X']
  const RESOURCES = ['data', 'stringData']
    .flatMap((field) => KEYS.map((key) => `${field}: {${key}: §}`))
    .flatMap((body) => [resource('Secret', '§', body), resource('ConfigMap', 'a', body)])
    .concat(workload('§', 1, '{image: "§:§", args: [--§], env: [{name: §, value: §}]}'))

  it.each([
    ['kafka', 'node.id=1', LINES],
    ['kafka', 'KAFKA_NODE_ID=1', ['KAFKA_§=1', 'KAFKA_OPTS=§', ...LINES]],
    ['kafka', 'numIoThreads: 1', ['extraConfig: §', 'image: {tag: §}', ...YAML]],
    ['kafka', strimzi('replicas: 3'), RESOURCES],
    ['kafka topic', 'Topic: a\tReplicationFactor: 2', ['Topic: §\tReplicationFactor: 2\tConfigs: §=§', ...LINES]],
    ['kafka topic', 'segment.ms=9', LINES],
    ['kafka client', 'acks=1', LINES],
    [
      'kafka client',
      'spring.kafka.client-id: a',
      ['spring.profiles.active: §', 'spring.kafka.properties.§: §', ...YAML],
    ],
    ['rabbitmq', 'channel_max=9', LINES],
    ['rabbitmq', 'auth.erlangCookie: a', ['extraConfiguration: §', ...YAML]],
    ['rabbitmq', resource('RabbitmqCluster', 'a', ''), RESOURCES],
    ['rabbitmq queue', 'queues: [{name: a}]', ['users: [{name: §, password_hash: §}]', ...YAML]],
    ['rabbitmq client', 'spring.rabbitmq.host=a', LINES],
    ['etcd', 'ETCD_NAME=a', ['ETCD_§=§', 'DAEMON_ARGS=--§ §', ...LINES]],
    ['etcd', 'name: a', YAML],
    ['etcd', workload('a', 3, '{image: etcd}'), RESOURCES],
    ['etcd client', 'consistency=l', LINES],
  ])('appears in no output: %s, %j', async (what, base, places) => {
    const [folder, name] = [temporaryFolder(), places.includes('§') ? 'a' : 'a.yaml']
    const spellings = [(text) => text, btoa, (text) => btoa(`default_pass = ${text}\n`)]
    const someLines = fc.shuffledSubarray(places, { minLength: 1, maxLength: 3 })
    let accepted = 0
    const property = fc.asyncProperty(fc.nat(), fc.constantFrom(...spellings), someLines, async (n, spell, lines) => {
      const secret = `tulip${n}`
      const text = [base, ...lines].join('\n').replaceAll('§', spell(secret))
      const output = await prepared({ ...optionsOf(what, { [name]: text }, folder), nemesis: 'none' }).then(
        // Rendering is slow, so most cases check only the scenario, from which all outputs are made.
        (run) => (accepted++ < 2 ? outputsOf(run, folder) : run.scenario),
        (error) => (error instanceof UsageError ? [error.message, error.hint, error.facts] : Promise.reject(error)),
      )
      const letters = (value) => JSON.stringify(value).toLowerCase().replace(/\W/g, '')
      expect(letters(output)).not.toMatch(new RegExp(`${secret}|${letters(spell(secret))}`))
    })
    await fc.assert(property, { seed: 1, numRuns: 30 })
    expect(accepted).toBeGreaterThan(5)
  })
})
