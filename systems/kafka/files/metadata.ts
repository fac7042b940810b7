/**
 * Decodes the records of the KRaft metadata log that say who leads, who is in sync and which topics exist. The schemas are
 * the JSON files in common/metadata/ of the kafka-metadata jar. Later versions of a record only add fields after those read here.
 */
import {
  CONTROLLER,
  type PartitionField,
  partitionKey,
  topicCreated,
} from '../../../harness/core/raft/kafka-metadata.ts'
import type { LoggedWrite, LogRequest } from '../../../harness/core/raft/log.ts'
import { Cursor } from './cursor.ts'
import type { SegmentRecord } from './segment.ts'

const [TOPIC, PARTITION, PARTITION_CHANGE, FEATURE, NO_OP] = [2, 3, 5, 12, 20]
/** The tagged fields of a PartitionChangeRecord. A field that is absent did not change. */
const CHANGED: { readonly [tag: number]: PartitionField } = { 0: 'in-sync', 1: 'leader', 6: 'eligible' }

/** Returns the name of a partition's log. Partition 0 is named after its topic, since ordeal's topics have no other partition. */
export function logName(topic: string, partition: number): string {
  return partition === 0 ? topic : `${topic}:${partition}`
}

/** Returns a decoder for the records of one log, in their order. It remembers the names of the topics. */
export function metadataDecoder(nodes?: { readonly [id: number]: string }): (record: SegmentRecord) => LogRequest {
  const topics = new Map<string, string>()
  const nameOf = (id: number) => (nodes === undefined ? `n${id}` : (nodes[id] ?? `node ${id}`))
  // The id -1 stands for no node.
  const namesOf = (ids: readonly number[]) => ids.flatMap((id) => (id < 0 ? [] : nameOf(id))).join(',')
  return ({ control, value }) => {
    try {
      const fields = new Cursor(value ?? Buffer.alloc(0))
      if (control === undefined) return decoded(fields, topics, namesOf)
      if (control !== 'leader-change') return request(control)
      fields.take(2) // Skip the record's version.
      return request(control, [{ key: CONTROLLER, value: namesOf([fields.integer(4)]) }])
    } catch (error) {
      if (!(error instanceof RangeError)) throw error
      // The checksum was right, so this is a layout that ordeal does not know, and no damage.
      return request('unknown')
    }
  }
}

function decoded(fields: Cursor, topics: Map<string, string>, namesOf: (ids: readonly number[]) => string): LogRequest {
  const [, type] = [fields.unsigned(), fields.unsigned(), fields.unsigned()] // These are the frame, the type and its version.
  const topicId = () => fields.take(16).toString('base64url')
  if (type === NO_OP) return request('no-op')
  if (type === FEATURE) return request('feature', [{ key: fields.text(), value: String(fields.integer(2)) }])
  if (type === TOPIC) {
    const name = fields.text()
    topics.set(topicId(), name)
    return request('topic', [topicCreated(name)])
  }
  if (type !== PARTITION && type !== PARTITION_CHANGE) return request(`record type ${type}`)
  const [partition, id] = [fields.integer(4), topicId()]
  const log = logName(topics.get(id) ?? id, partition)
  const write = (field: PartitionField, ids: readonly number[]) => ({
    key: partitionKey(log, field),
    value: namesOf(ids),
  })
  if (type === PARTITION) {
    // The lists are the replicas, those in sync, and those that are being removed and added.
    const [, inSync] = [fields.integers(), fields.integers(), fields.integers(), fields.integers()]
    return request('partition', [write('leader', [fields.integer(4)]), write('in-sync', inSync)])
  }
  const writes: LoggedWrite[] = []
  for (let left = fields.unsigned(); left > 0; left--) {
    const [field, content] = [CHANGED[fields.unsigned()], new Cursor(fields.take(fields.unsigned()))]
    if (field !== undefined) writes.push(write(field, field === 'leader' ? [content.integer(4)] : content.integers()))
  }
  return request('partition-change', writes)
}

function request(kind: string, writes: readonly LoggedWrite[] = []): LogRequest {
  return { kind, writes, conditional: false }
}
