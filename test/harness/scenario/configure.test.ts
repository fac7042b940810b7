import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { declaredBy } from '../../../harness/contracts/declared-by.ts'
import { replayCommand } from '../../../harness/core/replay-command.ts'
import { risksIn } from '../../../harness/core/results/risks.ts'
import { parseScenario } from '../../../harness/core/scenario.ts'
import { prepareAgain, prepareAttempts } from '../../../harness/execute/guarantees/prepare-attempts.ts'
import { readSettings } from '../../../harness/execute/read-settings.ts'
import { readConfigFiles, valuesOf } from '../../../harness/plugins/vendor-config.ts'
import { checkScenario } from '../../../harness/scenario/check-scenario.ts'
import { partsOfScenario } from '../../../harness/scenario/parts.ts'
import { scenarioFromOptions } from '../../../harness/scenario/scenario-options.ts'
import { cellRunner } from '../../../harness/suite/cell-runner.ts'
import { expandSuite } from '../../../harness/suite/cells.ts'
import { withPathsFromHere } from '../../../harness/suite/suite-file.ts'
import { ownSettings, vendorSettings } from '../../../reports/declared.ts'
import { safeSettingsStep } from '../../../reports/diagnosis/next-step.ts'
import { blamedRows, settingSentences } from '../../../reports/diagnosis/setting-sentences.ts'
import { javaSender } from '../../../systems/kafka/java.ts'
import { systemNamed } from '../../../systems/lookup.ts'
import { queueArguments } from '../../../systems/rabbitmq/declare.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

const EXAMPLES = 'docs/examples/configuration'
const PRODUCTION = {
  etcd: { serverConfig: `${EXAMPLES}/etcd.yaml` },
  rabbitmq: { serverConfig: `${EXAMPLES}/rabbitmq.conf`, queueConfig: `${EXAMPLES}/definitions.json` },
  kafka: { serverConfig: `${EXAMPLES}/server.properties`, clientConfig: `${EXAMPLES}/producer.properties` },
}
const NODES = [1, 2, 3].map((i) => ({ name: `n${i}`, address: `198.19.0.${i}` }))
const RUNNING = { attached: { containers: ['a', 'b', 'c'] } }

const planned = (system, options, running?) =>
  scenarioFromOptions({ system, nemesis: 'none', ...options }, 1, undefined, running)
const started = ({ system, settings, version }) =>
  systemNamed(system).container({ run: 'r', nodes: NODES, settings, version }, NODES[0])
const declared = (scenario, nodes?) =>
  declaredBy(partsOfScenario(scenario), { ...scenario, readBack: nodes && { nodes, ignored: [] } })
const why = (scenario, nodes?, anomaly = 'lost') => {
  const grounds = [scenario, { anomaly, faults: ['power'] }, declared(scenario, nodes)]
  return [...settingSentences(...grounds), safeSettingsStep(blamedRows(...grounds)) ?? []].flat().join(' ')
}

function file(text, name = 'settings') {
  const path = join(temporaryFolder(), name)
  writeFileSync(path, text)
  return path
}

describe('a configuration file', () => {
  const read = (system, text) =>
    valuesOf(readConfigFiles([file(text)], { ...systemNamed(system).configuration.parts.server, known: undefined }))

  it.each([
    ['kafka', '\uFEFF! a\\\r\na : 1 \r\nb 2\r\nc=x\\\r\n  y\\u0041 # z\r\nb=3', { a: '1', b: '3', c: 'xyA # z' }],
    ['rabbitmq', "a.b = 1 # one\n c='x # y'\nd=2#two", { 'a.b': '1', c: 'x # y', d: '2' }],
    ['kafka', 'KAFKA_A_B="1"\nspring.kafka.producer.acks=1\nspec.config.c=2', { 'a.b': '1', acks: '1', c: '2' }],
    ['etcd', '#[Member]\nexport ETCD_PRE_VOTE="false"\nETCD_WAL_DIR=""', { 'pre-vote': 'false' }],
    ['etcd', '# a\npre-vote: no\ncorrupt-check-time: 5', { 'pre-vote': 'false', 'corrupt-check-time': '5ns' }],
  ])('of %s is read as its vendor reads it: %j', (system, text, settings) => {
    expect(read(system, text)).toEqual(settings)
  })

  it('is refused with the number of a wrong line, but not its text', () => {
    expect(() => read('rabbitmq', 'a = 1\ndefault_pass hunter22')).toThrow(/settings:2: the line is not KEY = VALUE$/)
    expect(() => read('kafka', '\n')).toThrow('is empty')
    expect(() => read('rabbitmq', 'include conf.d/*.conf')).toThrow('follows no include')
  })

  it.each(Object.entries(PRODUCTION))(
    'of %s gives no host name and no password to the nodes or the stored run',
    (system, files) => {
      const scenario = planned(system, files)
      expect(JSON.stringify([scenario, started(scenario)])).not.toMatch(/\.invalid|Pa55word|\/mnt/)
      expect(checkScenario(parseScenario(JSON.parse(JSON.stringify(scenario))), partsOfScenario(scenario))).toEqual(
        scenario,
      )
    },
  )

  it('is found beside a suite, whose matrix varies a single setting', async () => {
    const matrix = { settings: [{ 'topic.min.insync.replicas': 1 }, { 'topic.min.insync.replicas': 3 }] }
    const { cells } = expandSuite({ system: 'kafka', serverConfig: 'server.properties', matrix })
    const { configured } = await cellRunner(withPathsFromHere(cells[1].options, `${EXAMPLES}/suite.yaml`))
    expect(configured).toMatchObject({ 'topic.min.insync.replicas': '3', 'server.log.retention.hours': '72' })
  })
})

describe('the user’s settings', () => {
  it('take the place of ordeal’s tuning', () => {
    const { PROPERTIES } = started(planned('kafka', { set: ['server.broker.heartbeat.interval.ms=2000'] })).environment
    expect(PROPERTIES.match(/^broker\..*/gm)).toEqual(['broker.heartbeat.interval.ms=2000'])
    const { ORDEAL_CONFIGURATION } = started(planned('rabbitmq', PRODUCTION.rabbitmq)).environment
    expect(ORDEAL_CONFIGURATION.match(/(net_ticktime|poll_interval).*/g)).toEqual([
      'poll_interval = 5000',
      'net_ticktime = 20',
    ])
  })

  it('get Kafka’s unsafe default where a file is silent', () => {
    const scenario = planned('kafka', { serverConfig: file('num.io.threads=8') })
    expect(started(scenario).environment.PROPERTIES).toContain('\nmin.insync.replicas=1\n')
    expect(why(scenario)).toContain('With server.min.insync.replicas=1')
  })

  it('reach the Java client without timeouts that contradict them', () => {
    const asked = []
    const { settings } = planned('kafka', PRODUCTION.kafka)
    javaSender({ ask: async (request) => asked.push(request) }, '198.19.0.1:9092', { acks: -1, settings })
    expect(settings).toMatchObject({ client: 'java', idempotent: 'on' })
    expect(asked[0].config).toMatchObject({ 'compression.type': 'lz4', 'delivery.timeout.ms': '120000' })
    expect(asked[0].config).not.toHaveProperty(['request.timeout.ms'])
  })

  it('stop retrying with retries=off, although a client file implies idempotence', () => {
    const { settings } = planned('kafka', { clientConfig: file('linger.ms=5'), set: ['retries=off'] })
    expect(settings).toMatchObject({ retries: 'off', idempotent: 'off' })
  })

  it.each(['producer.acks=1', 'KAFKA_PRODUCER_ACKS=1'])('do not pass over %s, which affects safety', (line) => {
    expect(planned('kafka', { clientConfig: file(line) }).settings.acks).toBe('1')
  })

  it('give a queue its arguments under the policy of the highest priority', () => {
    const policy = (pattern, priority, length) => ({
      pattern,
      priority,
      definition: { 'max-length': length, 'message-ttl': 9 },
    })
    const queues = ['a', 'b'].map((name) => ({ name, arguments: { 'x-queue-type': 'quorum', 'x-message-ttl': 5 } }))
    const queueConfig = file(
      JSON.stringify({ queues, policies: [policy('.*', 0, 1), policy('^b', 1, 2), policy('^a', 2, 3)] }),
    )
    expect(() => planned('rabbitmq', { queueConfig })).toThrow('2 queues')
    const { settings } = planned('rabbitmq', { queueConfig, set: ['queue.name=b'] })
    expect(queueArguments(settings, 'q')).toEqual({
      'x-queue-type': 'quorum',
      'x-max-length': 2,
      'x-message-ttl': 5,
      'x-delivery-limit': 20,
    })
  })

  it.each([
    ['classic', { 'delivery-limit': 3, 'max-length': 1 }],
    ['quorum', { 'ha-mode': 'all', 'max-length': 1 }],
  ])('give a %s queue no policy with %j, which its broker would pass over', (type, definition) => {
    const policies = [{ priority: 1, definition }, { definition: { 'max-length': 2 } }]
    const { settings } = planned('rabbitmq', { queueConfig: file(JSON.stringify({ queues: [{ type }], policies })) })
    expect(queueArguments(settings, 'q')).toMatchObject({ 'x-queue-type': type, 'x-max-length': 2 })
  })

  it('do not lose a policy whose target is misspelled', () => {
    const queueConfig = file(JSON.stringify({ queues: [{}], policies: [{ 'apply-to': 'Queues' }] }))
    expect(() => planned('rabbitmq', { queueConfig })).toThrow("apply-to of a policy: 'Queues'")
  })

  it.each(['dead', ''])('switch dead letters on for the exchange %j', (exchange) => {
    const definition = { 'dead-letter-exchange': exchange, 'dead-letter-routing-key': 'orders.dead' }
    const queueConfig = file(JSON.stringify({ 'apply-to': 'quorum_queues', definition }))
    expect(planned('rabbitmq', { queueConfig }).settings['dead-letter']).toBe('on')
  })

  it('leave out the dead letters of a classic queue, unless it would drop messages', () => {
    const definition = { 'dead-letter-exchange': 'dead' }
    const queueConfig = file(JSON.stringify({ 'apply-to': 'classic_queues', definition }))
    expect(queueArguments(planned('rabbitmq', { queueConfig }).settings, 'q')).toEqual({ 'x-queue-type': 'classic' })
    expect(() => planned('rabbitmq', { queueConfig, set: ['queue.max-length=5'] })).toThrow('only of quorum queues')
  })

  it.each(['retries=0', 'enable.idempotence=false'])('cannot give a transactional producer %s', (line) => {
    const clientConfig = file(line)
    expect(planned('kafka', { clientConfig }).settings.idempotent).toBe('off')
    expect(() => planned('kafka', { clientConfig, workload: 'exactly-once' })).toThrow(`excludes client.${line}`)
  })

  it('name no version for a user’s cluster, and refuse one that was typed', () => {
    expect(replayCommand(planned('kafka', {}, RUNNING))).not.toContain('--version')
    expect(() => planned('kafka', { version: '3.9.1' }, RUNNING)).toThrow('--version does not apply')
  })

  it('yield to --set, which the replay command repeats without any default', () => {
    const scenario = planned('kafka', { ...PRODUCTION.kafka, set: ['acks=1'] })
    expect(scenario.settings).toMatchObject({ acks: '1', idempotent: 'off' })
    expect(scenario.configuration.omitted).toContainEqual({
      name: 'client.acks',
      kind: 'replaced',
      reason: '--set gives acks=1',
    })
    expect(replayCommand(scenario)).toContain('producer.properties --set acks=1 --workload')
  })

  it('lose only the tuning that a directed scenario needs, also when its attempt is repeated', () => {
    const { spec } = prepareAttempts([], PRODUCTION.etcd, 1).find((each) => each.spec.settings.elections === 'slow')
    expect(started(spec).environment).toMatchObject({ ETCD_SNAPSHOT_COUNT: '5000' })
    expect(started(spec).environment).not.toHaveProperty('ETCD_ELECTION_TIMEOUT')
    expect(prepareAgain(spec, []).spec).toEqual(spec)
  })

  it.each([
    ['kafka', ['server.log.dirs=/data'], 'ordeal chooses addresses'],
    ['kafka', ['client.value.serializer=X'], 'no classes'],
    ['kafka', ['client.linger.ms=5', 'client=kafkajs'], 'only client=java'],
    ['kafka', ['client.acks=2'], "cannot be '2'"],
    ['kafka', ['client.acks=1', 'acks=all'], '--set gives acks=all'],
    ['kafka', ['server.offsets.topic.replication.factor=4'], 'needs 4 nodes'],
    ['rabbitmq', ['server.channel_max=1\nlisteners.tcp = none'], 'line break'],
    ['rabbitmq', ['queue.max-length=5.0'], 'no integer'],
    ['rabbitmq', ['queue.delivery-limit=3', 'queue-type=classic'], 'type classic has no such setting'],
    ['kafka', ['client.max.in.flight.requests.per.connection=6', 'idempotent=on'], 'an idempotent producer cannot'],
    ['etcd', ['topic.a=1'], 'no topic settings'],
    ['raft-kv', ['server.a=1'], 'server.a'],
  ])('are refused on %s for %j', (system, set, message) => {
    expect(() => planned(system, { set })).toThrow(message)
  })

  it('are refused in a file if they affect safety, in an edited scenario, and for the servers of a running cluster', () => {
    expect(() => planned('kafka', { topicConfig: file('cleanup.policy=compact'), workload: 'log' })).toThrow(
      'keep every record',
    )
    const edited = {
      ...planned('kafka', {}),
      settings: { client: 'java', 'client.bootstrap.servers': 'a.invalid:9092' },
    }
    expect(() => checkScenario(edited, partsOfScenario(edited))).toThrow('cannot be applied')
    expect(() => planned('etcd', PRODUCTION.etcd, RUNNING)).toThrow('keep their configuration')
  })
})

describe('the settings in force', () => {
  it.each([
    ['20', ['delivery-limit=20']],
    ['3', ['delivery-limit=20', 'queue.x-delivery-limit=3']],
  ])('name a risk once if the servers report the limit %s', (limit, names) => {
    const scenario = planned('rabbitmq', { set: ['delivery-limit=20', 'server.net_ticktime=60'] })
    const risks = risksIn(declared(scenario, { n1: { 'queue.x-delivery-limit': limit } }))
    expect(risks.map(({ settings }) => settings[0])).toEqual(names)
  })

  it.each([
    ['kafka', 'acks=1', 'acks=all'],
    ['kafka', 'client.acks=1', 'client.acks=all'],
    ['kafka', 'topic.retention.ms=1000', 'topic.retention.ms=-1'],
    ['etcd', 'server.unsafe-no-fsync=true', 'server.unsafe-no-fsync=false'],
    ['rabbitmq', 'client.acknowledge-mode=none', 'client.acknowledge-mode=manual'],
    ['rabbitmq', 'queue.x-max-length=5', 'queue.x-overflow=reject-publish'],
  ])('explain a loss on %s by %s, and name %s', (system, unsafe, safe) => {
    expect(why(planned(system, { set: [unsafe] }))).toMatch(new RegExp(`^With ${unsafe}.* Set ${safe}, and run`))
  })

  it('explain a duplicate by the retries, and blame nothing in a safe file', () => {
    expect(why(planned('kafka', { set: ['client.acks=1'] }), undefined, 'duplicate')).toContain(
      'Set client.enable.idempotence=true',
    )
    for (const [system, files] of Object.entries(PRODUCTION)) expect(why(planned(system, files))).toBe('')
  })

  it('are those that a user’s brokers report, even if only one of them is unsafe', () => {
    const scenario = planned('kafka', {}, RUNNING)
    const name = 'server.unclean.leader.election.enable'
    const nodes = { a: { [name]: 'false' }, b: { [name]: 'true' }, c: { [name]: 'false' } }
    expect(ownSettings(scenario, declared(scenario, nodes)).join()).not.toMatch(/unclean|failover|insync/)
    expect(vendorSettings(declared(scenario, nodes))).toEqual([
      { name, value: 'false on a, c; true on b', isReported: true },
    ])
    expect(why(scenario, nodes)).toContain(`With ${name}=true`)
  })

  it('include those of a topic on a user’s cluster, but not those of its servers', async () => {
    const lines = []
    const scenario = planned('kafka', { set: ['topic.replication.factor=2', 'unclean-election=on'] }, RUNNING)
    await readSettings({}, systemNamed('kafka'), scenario, { onMessage: (line) => lines.push(line) })
    expect(lines[0]).toMatch(/keep their configuration: unclean-election$/)
  })

  it('promise nothing that depends on a setting which could not be read', () => {
    const isDurable = (nodes) =>
      declared(planned('etcd', {}, RUNNING), nodes).promises.some(
        ({ guarantee, promised }) => /^durability/.test(guarantee) && promised === 'promised',
      )
    expect([isDurable({}), isDurable({ a: { 'server.unsafe-no-fsync': 'false' } })]).toEqual([false, true])
  })

  it('allow for late bindings if a user’s RabbitMQ reports Khepri', () => {
    const lags = (store) =>
      declared(planned('rabbitmq', {}, RUNNING), { a: { 'server.metadata_store': store } }).bindingsMayLag
    expect([lags('mnesia'), lags('khepri')]).toEqual([undefined, true])
  })
})

describe('reading etcd’s settings back', () => {
  const RUNS = {
    msg: 'Running: ',
    args: ['etcd', '--unsafe-no-fsync', '--max-txn-ops', '9', '--discovery-password=hunter22'],
  }
  const readFrom = (lines, scenario = planned('etcd', {}, RUNNING)) => {
    const log = async () => lines.map((line) => JSON.stringify(line)).join('\n')
    const probe = { nodes: NODES.slice(0, 1), log, file: async () => '# unsafe-no-fsync: true\n' }
    return readSettings({ probe }, systemNamed('etcd'), scenario, {})
  }

  it('takes the flags without their secrets, unless a file overrules them', async () => {
    expect((await readFrom([RUNS])).readBack.nodes.n1).toEqual({
      'server.unsafe-no-fsync': 'true',
      'server.max-txn-ops': '9',
    })
    const loaded = [
      { msg: 'loaded server configuration', path: '/a' },
      RUNS,
      { msg: 'starting an etcd server', 'pre-vote': false },
    ]
    expect((await readFrom(loaded)).readBack.nodes.n1).toEqual({
      'server.unsafe-no-fsync': 'false',
      'server.pre-vote': 'false',
    })
  })

  it('says why it found none', async () => {
    expect((await readFrom([])).readBack.problem).toContain('has not logged them')
  })

  it('rejects if etcd ignores a single setting', async () => {
    const lines = [RUNS, { msg: 'unrecognized environment variable', 'environment-variable': 'ETCD_PREVOTE=false' }]
    const reading = readFrom(lines, planned('etcd', { set: ['server.prevote=false'] }))
    await expect(reading).rejects.toThrow('server.prevote cannot be applied, because these servers ignore it')
  })
})

describe('the hint of a refused setting', () => {
  it.each([
    ['kafka', 'log.cleanup.policy=compact,delete', /override it with --set server.log.cleanup.policy=/],
    ['rabbitmq', 'net_ticktime = 5\nmetadata_store = khepri', /remove it from a copy of the file\.$/],
  ])('offers --set only if another value would be accepted: %s', (system, text, hint) => {
    expect(() => planned(system, { serverConfig: file(text) })).toThrow(
      expect.objectContaining({ hint: expect.stringMatching(hint) }),
    )
  })
})
