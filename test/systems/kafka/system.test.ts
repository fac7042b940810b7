import { existsSync, readFileSync } from 'node:fs'
import { Kafka } from 'kafkajs'
import { describe, expect, it, onTestFinished, vi } from 'vitest'
import { resolveSettings, type Settings } from '../../../harness/contracts/options.ts'
import { UNREADABLE } from '../../../harness/core/unreadable.ts'
import { ACCESS } from '../../../systems/kafka/access.ts'
import { inSyncNeeded, properties } from '../../../systems/kafka/container.ts'
import { polled } from '../../../systems/kafka/records.ts'
import { notInSync } from '../../../systems/kafka/recover.ts'
import type { PartitionReport } from '../../../systems/kafka/status.ts'
import { leaderAmong } from '../../../systems/kafka/status.ts'
import { kafka } from '../../../systems/kafka/system.ts'

const NODES = ['n1', 'n2', 'n3'].map((name, i) => ({ name, address: `198.18.7.${11 + i}` }))
const [FIRST = { name: '', address: '' }, SECOND = FIRST] = NODES

function plan(given: Settings = {}, nodes = NODES) {
  return { run: 'run-42', nodes, settings: resolveSettings(kafka.options, given) }
}

describe('a Kafka node', () => {
  it('is configured with its id, its address and the controller quorum', () => {
    expect(properties(plan(), SECOND)).toMatchObject({
      'node.id': 2,
      'controller.quorum.voters': '1@198.18.7.11:9093,2@198.18.7.12:9093,3@198.18.7.13:9093',
      listeners: 'PLAINTEXT://0.0.0.0:9092,CONTROLLER://198.18.7.12:9093',
      'advertised.listeners': 'PLAINTEXT://198.18.7.12:9092',
    })
  })

  it('keeps its logs on a path that survives a kill and restart, and replaces the volume that the vendor’s image declares', () => {
    const { command, dataPaths } = kafka.container(plan(), FIRST)
    expect([...dataPaths, command.at(-1), properties(plan(), FIRST)['log.dirs']]).toEqual(
      Array(3).fill('/var/lib/kafka/data'),
    )
  })

  it('has its properties changed only by the settings that concern the broker', () => {
    const changed = (given: Settings) => {
      const usual = properties(plan(), FIRST)
      return Object.entries(properties(plan(given), FIRST)).filter(([name, value]) => usual[name] !== value)
    }
    expect(changed({ acks: '1', client: 'kafkajs' })).toEqual([])
    expect(changed({ 'unclean-election': 'on' })).toEqual([['unclean.leader.election.enable', 'true']])
    expect(changed({ 'min-insync-replicas': '1' })).toEqual([['min.insync.replicas', '1']])
    expect(changed({ replication: '2' })).toEqual([['default.replication.factor', 2]])
  })

  it('that runs alone uses a replication factor of 1', () => {
    expect(properties(plan({}, [FIRST]), FIRST)).toMatchObject({
      'default.replication.factor': 1,
      'min.insync.replicas': '1',
      'offsets.topic.replication.factor': 1,
    })
  })

  it('is not started with more replicas than nodes, or with min.insync.replicas above the replicas', () => {
    expect(() => properties(plan({ replication: '5' }), FIRST)).toThrow(
      'the setting replication=5 needs 5 nodes, and there are 3',
    )
    expect(() => properties(plan({ replication: '2', 'min-insync-replicas': '3' }), FIRST)).toThrow('more than the 2')
  })
})

describe('a run on one of the user’s brokers', () => {
  const settingsWith = (replicas, inSync) => ({
    ...plan().settings,
    'topic.replication.factor': replicas,
    'topic.min.insync.replicas': inSync,
  })

  it('may have more replicas than nodes', () => {
    const settings = settingsWith('3', '2')
    expect(kafka.refuses?.({ settings, nodes: 1, functions: [], attached: { containers: ['a'] } })).toBeUndefined()
    expect(inSyncNeeded(settings, 1)).toBe(2)
  })

  it('is refused before the start if that broker is the only one of a compose file', () => {
    const attached = { containers: ['a'], compose: 'compose.yaml' }
    const refusal = kafka.refuses?.({ settings: settingsWith('3', '2'), nodes: 1, functions: [], attached })
    expect(refusal?.message).toContain('needs 3 nodes')
    expect(refusal?.hint).toMatch(/^Define a total of 3 brokers in the compose file, or /)
  })

  it('is refused if the whole cluster has too few replicas', async () => {
    const advertised = new Map([1, 2, 3].map((id) => [`broker-${id}:9092`, id]))
    const known = vi.spyOn(ACCESS, 'at').mockReturnValue({ advertised, cluster: { keyPrefix: 'run-' } } as never)
    onTestFinished(() => known.mockRestore())
    const examined = (settings) => kafka.examine?.({ run: 'run', nodes: [FIRST], settings }, 1_000)
    await examined(settingsWith('3', '3'))
    await expect(examined(settingsWith('4', '2'))).rejects.toThrow('needs 4 brokers, and the cluster has 3')
    await expect(examined(settingsWith('2', '3'))).rejects.toThrow('a topic can have only 2')
  })
})

describe('the image recipe of Kafka', () => {
  it.each(kafka.versions)('for version %s has the files that it refers to', (version) => {
    const { directory, prepare } = kafka.image(version)
    for (const file of ['Dockerfile', 'start.sh', 'pom.xml', prepare?.script ?? ''])
      expect(existsSync(`${directory}/${file}`)).toBe(true)
    expect(readFileSync(`${directory}/Dockerfile`, 'utf8')).toContain('ARG BASE')
  })

  it('is refused for an unknown version', () => {
    expect(() => kafka.image('4.2.0')).toThrow("unknown version of Kafka '4.2.0'")
  })
})

describe('the reported leader of Kafka', () => {
  it.each([
    [
      'the leader of the newest epoch',
      [
        [1, 4],
        [2, 5],
        [2, 5],
      ],
      'n2',
    ],
    [
      'unknown if the newest epoch has no leader',
      [
        [1, 4],
        [-1, 5],
      ],
      undefined,
    ],
    [
      'unknown if two reports disagree',
      [
        [1, 5],
        [2, 5],
      ],
      undefined,
    ],
    ['unknown if no node replies', [], undefined],
  ] as const)('is %s', (_, claims, expected) => {
    expect(
      leaderAmong(
        NODES,
        claims.map(([leader, epoch]) => ({ leader, epoch })),
      ),
    ).toBe(expected)
  })
})

describe('the search for stuck Kafka nodes', () => {
  const log = (leader: number, inSync: readonly number[]) => ({ log: 'k0', leader, replicas: [1, 2, 3], inSync })
  const named = (report: PartitionReport) =>
    notInSync(NODES, [report], 2).map(({ node, reason }) => `${node}: ${reason}`)

  it.each<[string, PartitionReport, readonly string[]]>([
    ['no node if enough replicas are in sync', log(1, [1, 3]), []],
    [
      'the out-of-sync replicas if too few are in sync',
      log(1, [1]),
      ['n2', 'n3'].map((n) => `${n}: log k0 has too few replicas in sync, 1 of 3`),
    ],
    ['the last in-sync replica if there is no leader', log(-1, [2]), ['n2: log k0 has no leader']],
    [
      'all replicas if there is no leader and none is in sync',
      log(-1, []),
      ['n1', 'n2', 'n3'].map((n) => `${n}: log k0 has no leader`),
    ],
  ])('finds %s', (_, report, expected) => {
    expect(named(report)).toEqual(expected)
  })

  it('lists a node once, however many reports name it', () => {
    expect(notInSync(NODES, [log(-1, [2]), log(-1, [2])], 2)).toHaveLength(1)
  })
})

describe('a Kafka poll', () => {
  const record = (offsetDelta: number, value: string) => ({
    offsetDelta,
    value: Buffer.from(value),
    length: 0,
    attributes: 0,
    timestampDelta: 0n,
    key: null,
    headers: [],
  })
  const batch = (firstOffset: bigint, values: readonly string[], attributes = 0) => ({
    ...{
      firstOffset,
      attributes,
      lastOffsetDelta: values.length - 1,
      length: 0,
      partitionLeaderEpoch: 0,
      magic: 2,
      crc: 0,
    },
    ...{ firstTimestamp: 0n, maxTimestamp: 0n, producerId: -1n, producerEpoch: -1, firstSequence: -1 },
    records: values.map((value, i) => record(i, value)),
  })

  it('skips earlier records and transaction markers, and continues after them', () => {
    const records = [batch(3n, ['7', '8', '9']), batch(6n, ['marker'], 0x20)]
    expect(polled(4, { records })).toEqual({
      from: 4,
      next: 7,
      records: [
        [4, 8],
        [5, 9],
      ],
    })
  })

  it('keeps its offset if there are no records', () => {
    expect(polled(4, { records: null })).toEqual({ from: 4, next: 4, records: [] })
  })

  it('returns a value as unreadable if no client can have sent it', () => {
    expect(polled(0, { records: [batch(0n, ['0x7'])] }).records).toEqual([[0, UNREADABLE]])
  })
})

describe('the documented guarantees of Kafka', () => {
  it('refer only to settings and values that exist', () => {
    for (const [name = '', value = ''] of kafka.promises.flatMap(({ settings }) =>
      settings.map((text) => text.split('=')),
    ))
      expect(kafka.options[name]?.values, name).toContain(value)
  })
})

describe('the validation of Kafka settings', () => {
  const refusal = (given: Settings, nodes?: number) =>
    kafka.refuses?.({
      settings: resolveSettings(kafka.options, given),
      functions: [],
      ...(nodes === undefined ? {} : { nodes }),
    })

  it('refuses acks=1 in a workload that would ignore it', () => {
    const refusalWith = (acks) =>
      kafka.refuses({ settings: resolveSettings(kafka.options, { acks }), functions: ['make-object'] })?.message
    expect([refusalWith('1'), refusalWith('all')]).toEqual([expect.stringContaining('acks=1'), undefined])
  })

  it.each<[Settings, number, RegExp]>([
    [{ client: 'kafkajs', idempotent: 'on' }, 3, /idempotent=on needs retries=on/],
    [{ idempotent: 'on', acks: '1' }, 3, /idempotent=on excludes acks=1/],
    [{ client: 'kafkajs', idempotent: 'on', retries: 'on', acks: '0' }, 3, /excludes acks=0/],
    [{ replication: '5' }, 3, /replication=5 needs 5 nodes, and there are 3/],
    [{ 'min-insync-replicas': '2' }, 1, /more than the 1 replicas/],
  ])('refuses %j on %i nodes', (given, nodes, message) => {
    expect(refusal(given, nodes)).toMatchObject({
      message: expect.stringMatching(message),
      hint: expect.stringMatching(/--/),
    })
  })

  it.each<[Settings, number | undefined]>([
    [{}, 1],
    [{ client: 'kafkajs', idempotent: 'on', retries: 'on' }, 3],
    [{ idempotent: 'on' }, 3],
    [{ acks: '0', client: 'kafkajs' }, 3],
    [{ replication: '5' }, 5],
    [{ replication: '5' }, undefined],
  ])('accepts %j on %s nodes', (given, nodes) => {
    expect(refusal(given, nodes)).toBe(undefined)
  })

  /** ordeal refuses some settings because kafkajs does. This test detects a change in that library's behaviour. */
  it('matches kafkajs, which refuses idempotence without retries or without acks=all', async () => {
    const producer = (retries: number) =>
      new Kafka({ brokers: ['127.0.0.1:1'], retry: { retries } }).producer({ idempotent: true })
    expect(() => producer(0)).toThrow('must allow retries')
    const sending = producer(1).send({ topic: 'k0', acks: 1, messages: [{ value: 'x' }] })
    await expect(sending).rejects.toThrow('ack for all')
  })
})
