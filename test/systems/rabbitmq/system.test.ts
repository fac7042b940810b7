import { describe, expect, it } from 'vitest'
import { resolveSettings, type Settings } from '../../../harness/contracts/options.ts'
import { queueArguments } from '../../../systems/rabbitmq/declare.ts'
import type { QueueReport } from '../../../systems/rabbitmq/management.ts'
import { hostsFirst, withoutQuorum } from '../../../systems/rabbitmq/recover.ts'
import { leaderAmong, memberStatus, requireOneCluster } from '../../../systems/rabbitmq/status.ts'
import { rabbitmq } from '../../../systems/rabbitmq/system.ts'

const NAMES = ['n1', 'n2', 'n3']
const NODES = NAMES.map((name, i) => ({ name, address: `198.18.7.${11 + i}` }))

function environment(given: Settings = {}, run = 'run-42', version = '4.0.5') {
  const [, node = { name: 'n2', address: '198.18.7.12' }] = NODES
  const plan = { run, version, nodes: NODES, settings: resolveSettings(rabbitmq.options, given) }
  return rabbitmq.container(plan, node).environment
}

const configuration = (given?: Settings, version?: string) =>
  environment(given, undefined, version)['ORDEAL_CONFIGURATION']?.split('\n') ?? []

describe('a RabbitMQ node', () => {
  it('is configured with its name and all cluster members', () => {
    expect(environment()['RABBITMQ_NODENAME']).toBe('rabbit@n2')
    expect(configuration()).toEqual(
      expect.arrayContaining([
        'cluster_formation.peer_discovery_backend = classic_config',
        'cluster_formation.classic_config.nodes.1 = rabbit@n1',
        'cluster_formation.classic_config.nodes.3 = rabbit@n3',
        'cluster_partition_handling = pause_minority',
        'net_ticktime = 60',
      ]),
    )
  })

  it('has its configuration changed only by the settings that concern the server', () => {
    const added = (given: Settings) => configuration(given).filter((line) => !configuration().includes(line))
    expect(added({ 'partition-handling': 'autoheal' })).toEqual(['cluster_partition_handling = autoheal'])
    expect(added({ 'net-ticktime': '5' })).toEqual(['net_ticktime = 5'])
    expect(added({ 'queue-type': 'classic', confirms: 'off', ack: 'auto' })).toEqual([])
  })

  it('has an Erlang cookie that is unique to its run', () => {
    expect(environment()['ORDEAL_COOKIE']).not.toBe(environment({}, 'run-43')['ORDEAL_COOKIE'])
  })
})

describe('a new RabbitMQ cluster', () => {
  /** `views` lists the members that each node knows. A node without a view does not answer. */
  const examined = (...views: (readonly string[] | undefined)[]) =>
    requireOneCluster(NODES, 1_000, async (address) => {
      const view = views[NODES.findIndex((node) => node.address === address)]
      if (view === undefined) throw new Error('no answer')
      return view.map((name) => `rabbit@${name}`)
    })

  it('is refused if its nodes have formed two clusters', async () => {
    await expect(examined(undefined, ['n2', 'n3'], ['n2', 'n3'])).rejects.toMatchObject({
      code: 'NOT_READY',
      message: "RabbitMQ's node n2 formed a cluster without n1",
    })
  })

  it('is accepted if every node that answers knows all others', async () => {
    await expect(examined(NAMES, undefined, NAMES)).resolves.toBe(undefined)
  })
})

describe('the reported leader of a RabbitMQ queue', () => {
  const report = (node: string, name = 'k0'): readonly QueueReport[] => [{ name, node: `rabbit@${node}` }]

  it.each<[string, (readonly QueueReport[])[], string | undefined]>([
    [
      'is never a node that is reported as down',
      [report('n2'), [{ name: 'k0', node: 'rabbit@n1', state: 'down' }]],
      'n2',
    ],
    ['is the node that all replying nodes name', [report('n2'), [], report('n2')], 'n2'],
    ['is unknown if the nodes disagree', [report('n2'), report('n1')], undefined],
    ['is the leader of the first queue by name', [[...report('n3', 'k1'), ...report('n1')]], 'n1'],
    ['is never taken from a temporary queue', [report('n3', 'amq.gen-1')], undefined],
    ['is unknown if no node replies', [[], []], undefined],
    ['is unknown if it is not a node of the cluster', [report('n9')], undefined],
  ])('%s', (_, reports, expected) => {
    expect(leaderAmong(NAMES, reports)).toBe(expected)
  })
})

describe('the Raft status of a RabbitMQ node', () => {
  const member = (node: string, state: string, term: number) => ({
    'Node Name': `rabbit@${node}`,
    'Raft State': state,
    Term: term,
    'Last Log Index': 8,
    'Last Applied': 7,
  })
  const common = { node: 'n2', lastIndex: 8, appliedIndex: 7 }

  it('has the node’s own term and indexes, and the queue’s leader', () => {
    const reports = [member('n1', 'leader', 3), member('n2', 'follower', 3)]
    expect(memberStatus(NAMES, 'n2', reports)).toEqual([{ ...common, leader: 'n1', term: 3 }])
  })

  it('names the leader with the higher term if two members claim leadership', () => {
    const reports = [member('n1', 'leader', 3), member('n2', 'follower', 4), member('n3', 'leader', 4)]
    expect(memberStatus(NAMES, 'n2', reports)).toEqual([{ ...common, leader: 'n3', term: 4 }])
  })

  it('omits an unreachable leader, and is empty for a node that is itself unreachable', () => {
    const silent = { 'Node Name': 'rabbit@n1', 'Raft State': 'noconnection', Term: '' }
    expect(memberStatus(NAMES, 'n2', [silent, member('n2', 'follower', 3)])).toEqual([{ ...common, term: 3 }])
    expect(memberStatus(NAMES, 'n1', [silent, member('n2', 'follower', 3)])).toEqual([])
  })
})

describe('the configuration of a RabbitMQ node', () => {
  it('enables Khepri with feature flags, and sets the failure detector’s interval', () => {
    expect(environment()['RABBITMQ_FEATURE_FLAGS']).toBe(undefined)
    expect(environment({ metadata: 'khepri' })['RABBITMQ_FEATURE_FLAGS']).toMatch(/,khepri_db$/)
    expect(configuration({ 'failure-detector': '5' })).toContain('raft.adaptive_failure_detector.poll_interval = 5000')
  })

  it.each([
    ['4.1.6', 'khepri', '+khepri_db'],
    ['4.1.6', 'mnesia', undefined],
    ['4.2.1', 'khepri', undefined],
    ['4.2.1', 'mnesia', '-khepri_db'],
    ['4.2.1', 'by-version', undefined],
  ])('on version %s selects metadata=%s with the feature flags %s', (version, metadata, flags) => {
    expect(environment({ metadata }, 'run-42', version)['RABBITMQ_FEATURE_FLAGS']).toBe(flags)
  })

  it('has no Khepri flag and no partition handling from version 4.3 on', () => {
    expect(environment({ metadata: 'khepri' }, 'run-42', '4.3.6')['RABBITMQ_FEATURE_FLAGS']).toBe(undefined)
    const gone = configuration().filter((line) => !configuration({}, '4.3.6').includes(line))
    expect(gone).toEqual(['cluster_partition_handling = pause_minority'])
  })
})

describe('the validation of RabbitMQ versions and settings', () => {
  it('requires a full three-part version, and lists the known versions otherwise', () => {
    expect(rabbitmq.versions).toEqual(['4.2.5', '4.0.5', '4.3.6'])
    expect(() => rabbitmq.image('4.3')).toThrow(
      expect.objectContaining({ code: 'UNKNOWN_VERSION', hint: expect.stringContaining('4.2.5, 4.0.5, 4.3.6') }),
    )
  })

  const QUEUES = ['declare', 'publish', 'consume', 'drain']
  const LOGS = ['send', 'poll']

  it.each<[readonly string[], Settings, string | undefined]>([
    [QUEUES, { 'queue-type': 'stream' }, 'a stream is a log: to consume takes nothing from it, so it is no queue'],
    [LOGS, {}, 'RabbitMQ keeps a log in a stream; from a quorum queue what was read is gone'],
    [LOGS, { 'queue-type': 'classic' }, 'RabbitMQ keeps a log in a stream; from a classic queue what was read is gone'],
    [LOGS, { 'queue-type': 'stream', ack: 'auto' }, 'a stream has no ack=auto'],
    [LOGS, { 'queue-type': 'stream', 'delivery-limit': '2' }, 'a stream has no delivery-limit=2'],
    [LOGS, { 'queue-type': 'stream', 'dead-letter': 'on' }, 'a stream has no dead-letter=on'],
    [QUEUES, { 'queue-type': 'classic', 'dead-letter': 'on' }, 'a classic queue has no dead-letter=on'],
    [QUEUES, { 'queue-type': 'classic', 'delivery-limit': '5' }, 'a classic queue has no delivery-limit=5'],
    [
      QUEUES,
      { metadata: 'khepri', 'partition-handling': 'autoheal' },
      'partition-handling=autoheal is a setting of Mnesia: with metadata=khepri it has no effect',
    ],
    [LOGS, { 'queue-type': 'stream' }, undefined],
    [LOGS, { 'queue-type': 'stream', confirms: 'off' }, undefined],
    [QUEUES, { ack: 'auto' }, undefined],
  ])('for the functions %j and the settings %j gives the refusal: %s', (functions, given, message) => {
    expect(rabbitmq.refuses?.({ functions, settings: resolveSettings(rabbitmq.options, given) })?.message).toBe(message)
  })

  const refusal = (version: string | undefined, given: Settings) =>
    rabbitmq.refuses?.({ version, settings: resolveSettings(rabbitmq.options, given), functions: QUEUES })

  it.each<[string, Settings]>([
    ['4.3.6', { metadata: 'mnesia' }],
    ['4.3.0', { 'partition-handling': 'autoheal' }],
    ['5.0.0', { 'partition-handling': 'pause_minority' }],
  ])('on version %s refuses %j', (version, given) => {
    const [[name, value] = []] = Object.entries(given)
    expect(refusal(version, given)).toEqual({
      message: `RabbitMQ ${version} has no ${name}=${value}: Mnesia and its partition handling ended with 4.2`,
      hint: `Remove the setting ${name}, or take a version before 4.3, such as 4.0.5.`,
    })
  })

  it.each<[string, Settings, string]>([
    ['3.12.14', {}, 'ordeal cannot start RabbitMQ 3.12.14'],
    ['3.13.7', { metadata: 'khepri' }, 'Khepri is supported from 4.0 on'],
    ['4.2.1', { 'partition-handling': 'autoheal' }, 'RabbitMQ 4.2.1 uses Khepri by default'],
  ])('on version %s refuses %j with a reason', (version, given, reason) => {
    expect(refusal(version, given)?.message).toContain(reason)
  })

  it.each<[string | undefined, Settings]>([
    ['3.13.7', {}],
    ['4.1.6', { 'partition-handling': 'autoheal' }],
    ['4.2.1', { metadata: 'mnesia', 'partition-handling': 'autoheal' }],
    ['127.0.0.1:5000/rabbitmq:4.0.5', { metadata: 'mnesia' }],
    ['4.3.6', {}],
    ['4.3.6', { metadata: 'khepri' }],
    ['4.2.9', { metadata: 'mnesia' }],
    ['4.0.5', { metadata: 'mnesia', 'partition-handling': 'ignore' }],
    ['rabbitmq:4.3.6', { metadata: 'mnesia' }],
    [undefined, { metadata: 'mnesia' }],
  ])('on version %s accepts %j', (version, given) => {
    expect(refusal(version, given)).toBe(undefined)
  })
})

describe('a declared RabbitMQ queue', () => {
  const declared = (given: Settings) => queueArguments(resolveSettings(rabbitmq.options, given), 'k0')

  it('turns the delivery limit off with -1 unless one is set, because the default of 4.x is 20', () => {
    expect(declared({})).toEqual({ 'x-queue-type': 'quorum', 'x-delivery-limit': -1 })
    expect(declared({ 'delivery-limit': '2' })).toEqual({ 'x-queue-type': 'quorum', 'x-delivery-limit': 2 })
  })

  it('with dead-letter=on uses at-least-once dead-lettering, which needs overflow=reject-publish', () => {
    expect(declared({ 'delivery-limit': '2', 'dead-letter': 'on' })).toEqual({
      'x-queue-type': 'quorum',
      'x-delivery-limit': 2,
      'x-dead-letter-exchange': 'ordeal-dead-letters',
      'x-dead-letter-routing-key': 'k0',
      'x-dead-letter-strategy': 'at-least-once',
      'x-overflow': 'reject-publish',
    })
  })

  it('has neither a delivery limit nor dead-lettering if it is a classic queue', () => {
    expect(declared({ 'queue-type': 'classic', 'dead-letter': 'on' })).toEqual({ 'x-queue-type': 'classic' })
  })
})

describe('the search for stuck RabbitMQ nodes', () => {
  const members = NAMES.map((name) => `rabbit@${name}`)
  const queue = (online: readonly string[]) => ({ name: 'k0', members, online: online.map((name) => `rabbit@${name}`) })

  it.each<[string, QueueReport, readonly string[]]>([
    ['no node while a majority of the members is online', queue(['n1', 'n3']), []],
    ['the offline members if no majority is online', queue(['n1']), ['n2', 'n3']],
    ['no node for a classic queue, which has no members', { name: 'k0' }, []],
  ])('finds %s', (_, report, nodes) => {
    const reason = 'queue k0 has no quorum: 1 of 3 members are online'
    expect(withoutQuorum(NODES, [report, report])).toEqual(nodes.map((node) => ({ node, reason })))
  })
})

describe('a queue that does not answer', () => {
  const classic = { name: 'k1', node: 'rabbit@n2' }

  it.each([
    ['has its own node restarted first if it is classic', classic, ['n1', 'n2', 'n3'], ['n2', 'n1', 'n3']],
    ['blames only the others if it answers on its own node', classic, ['n1', 'n3'], ['n1', 'n3']],
    ['prefers no node if it is replicated', { ...classic, members: ['rabbit@n2'] }, ['n1', 'n2'], ['n1', 'n2']],
  ])('%s', (_, queue, nodes, blamed) => {
    const failing = nodes.map((node) => ({ node, reason: 'queue k1 does not answer' }))
    expect(hostsFirst(failing, [queue]).map(({ node }) => node)).toEqual(blamed)
  })
})
