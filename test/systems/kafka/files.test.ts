/** Tests the reader of Kafka's files on forged bytes, and on a metadata log that Kafka 4.4.0 wrote. */
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { METADATA_LOG } from '../../../harness/core/raft/kafka-metadata.ts'
import { writeText } from '../../../harness/core/raft/log.ts'
import { kafkaRaftLog } from '../../../systems/kafka/files/raft-log.ts'
import { batch, SEGMENT, writeNode, writeSegment } from '../../support/kafka-files.ts'
import { temporaryFolder } from '../../support/ordeal-command.ts'

const FILE = `k-0/${SEGMENT}`
const FIRST = batch(0, 0, ['1'])
const SECOND = batch(1, 2, ['2', '3'])

function eventsOf(...segments) {
  const directory = temporaryFolder()
  for (const [first, bytes] of segments) writeSegment(directory, 'k-0', bytes, `${String(first).padStart(20, '0')}.log`)
  return [...kafkaRaftLog.read(directory, 'k')]
}

const inOne = (...batches) => eventsOf([0, Buffer.concat(batches)])
const short = (events) =>
  events.map((event) =>
    event.type === 'entry'
      ? `${event.index}/${event.term} ${event.request.writes.map(writeText)}`
      : (event.state ?? event.type),
  )

describe('a partition', () => {
  it('has an entry for each record, at the position of its batch', () => {
    const events = inOne(FIRST, SECOND)
    expect(short(events)).toEqual(['0/0 k=1', '1/2 k=2', '2/2 k=3', 'clean'])
    expect(events.map(({ place }) => place)).toEqual([0, 69, 69, 146].map((offset) => ({ file: FILE, offset })))
  })

  it('continues over its segments, and begins with a snapshot if the first ones were deleted', () => {
    expect(short(eventsOf([0, FIRST], [1, SECOND]))).toEqual(['0/0 k=1', '1/2 k=2', '2/2 k=3', 'clean'])
    expect(eventsOf([7, Buffer.alloc(0)])).toMatchObject([{ type: 'snapshot', index: 6 }, { type: 'end' }])
  })

  it('has a hole if its first segment is empty, but none if that was deleted', () => {
    const holesIn = (...segments) => eventsOf(...segments).flatMap(({ skipsFrom }) => skipsFrom ?? [])
    expect([holesIn([0, Buffer.alloc(0)], [1, SECOND]), holesIn([1, SECOND])]).toEqual([[0], []])
  })

  it('marks transactional records and their markers, with the producer', () => {
    const transactional = { attributes: 0x10, producer: [1000, 3] }
    const [sent, aborted, committed] = inOne(
      batch(0, 0, ['1'], transactional),
      batch(1, 0, [null], { ...transactional, control: 0 }),
      batch(2, 0, [null], { ...transactional, control: 1 }),
    )
    expect(sent.request).toEqual({
      kind: 'send',
      writes: [{ key: 'k', value: '1' }],
      conditional: true,
      producer: '1000/3',
    })
    expect([aborted.request, committed.request]).toMatchObject([{ kind: 'abort', writes: [] }, { kind: 'commit' }])
  })

  it('is committed up to the offset before its own high watermark', () => {
    const directory = temporaryFolder()
    writeNode(directory, { k: '0:1 3:2 hw=1' })
    const place = { file: 'replication-offset-checkpoint', offset: 12 }
    expect([...kafkaRaftLog.read(directory, 'k')].at(-2)).toEqual({ type: 'hard-state', term: 3, commit: 0, place })
  })

  it('is torn wherever its last batch is cut off, and keeps the batches before', () => {
    for (let length = 1; length < SECOND.length; length++)
      expect(short(inOne(FIRST, SECOND.subarray(0, length)))).toEqual(['0/0 k=1', 'torn'])
  })

  it('is corrupt if any byte that the checksum covers has changed', () => {
    for (let at = 16; at < SECOND.length; at++) {
      const damaged = Buffer.from(SECOND)
      damaged[at] ^= 4
      expect(short(inOne(FIRST, damaged))).toEqual(['0/0 k=1', 'corruption'])
    }
  })

  it.each([
    ['an offset repeats', () => inOne(FIRST, FIRST), 'offset 0 of epoch 0 follows offset 0 of epoch 0'],
    ['an epoch goes back', () => inOne(SECOND, batch(3, 1, ['4'])), 'offset 3 of epoch 1 follows offset 2 of epoch 2'],
    ['a length is impossible', () => inOne(Buffer.alloc(80)), 'a batch has the length 12'],
    ['a batch lacks records', () => inOne(batch(0, 0, ['1'], { count: 2 })), 'do not fit'],
    ['an earlier segment is torn', () => eventsOf([0, FIRST.subarray(0, 9)], [1, SECOND]), 'another segment follows'],
  ])('is corrupt if %s', (_, read, what) => {
    expect(read().at(-1)).toMatchObject({ type: 'corruption', what: expect.stringContaining(what) })
  })

  it('is unreadable, but not corrupt, if it is compressed or its folder is missing', () => {
    const unreadable = expect.objectContaining({ code: 'LOG_UNREADABLE' })
    expect(() => inOne(batch(0, 0, ['1'], { attributes: 1 }))).toThrow(unreadable)
    expect(() => [...kafkaRaftLog.read(join(temporaryFolder(), 'none'), 'k')]).toThrow(unreadable)
  })
})

it("lists a node's partitions without Kafka's own, and reads one that the node lacks as empty", () => {
  const directory = temporaryFolder()
  for (const folder of ['a-b-0', 'k-2', '__consumer_offsets-0', 'k-0.1f-delete', 'copies'])
    writeSegment(directory, folder, FIRST)
  expect(kafkaRaftLog.logs(directory).toSorted()).toEqual(['a-b', 'k:2'])
  expect(short([...kafkaRaftLog.read(directory, 'k:2')])).toEqual(['0/0 k:2=1', 'clean'])
  expect(short([...kafkaRaftLog.read(directory, 'k')])).toEqual(['clean'])
})

it('shows from a real metadata log how the last replica in sync was elected again', () => {
  const events = [...kafkaRaftLog.read(join(import.meta.dirname, 'captured'), METADATA_LOG)]
  const writes = events.flatMap(({ request }) => request?.writes.map(writeText) ?? [])
  expect(events.at(-1)).toMatchObject({ type: 'end', state: 'clean' })
  // DumpLogSegments shows the same values in this file.
  expect(writes).toContain('eligible.leader.replicas.version=1')
  expect(writes.filter((write) => /^k |topic k$/.test(write))).toEqual([
    '@metadata=topic k',
    ...['k leader=n2', 'k in-sync=n2,n3,n4'],
    ...['k in-sync=n2', 'k eligible=n3,n4', 'k eligible=n4', 'k eligible='],
    ...['k in-sync=', 'k leader=', 'k eligible=n2', 'k eligible='],
    ...['k in-sync=n2', 'k leader=n2', 'k in-sync=n2,n3', 'k in-sync=n2,n3,n4'],
  ])
})
