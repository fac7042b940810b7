/**
 * Presents Kafka's partitions and its metadata log as Raft logs. A record's offset is its index, its leader epoch is its
 * term, and the offset before the stored high watermark is the commit index. Kafka cuts overwritten records out of its
 * files, so one copy never shows a truncation. No file has the high watermark of the metadata log.
 */

import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { RaftLogReader } from '../../../harness/contracts/raft-log-reader.ts'
import { NODE_NAMES_FILE } from '../../../harness/contracts/users-cluster.ts'
import { METADATA_LOG, topicCreated } from '../../../harness/core/raft/kafka-metadata.ts'
import type { HardState, LogRequest, RaftLogEvent } from '../../../harness/core/raft/log.ts'
import { DATA } from '../container.ts'
import { logName, metadataDecoder } from './metadata.ts'
import { namesIn, reading, readPartition, type SegmentRecord } from './segment.ts'

const HIGH_WATERMARKS = 'replication-offset-checkpoint'

export const kafkaRaftLog: RaftLogReader = {
  path: DATA,
  // The indexes are left out, because Kafka builds them again from the segments.
  copies: (file) => /(\.log|-checkpoint|\/quorum-state)$/.test(file),
  logs: (directory) =>
    namesIn(directory).flatMap((folder) => {
      const [, topic, partition] = /^(?!__)(.+)-(\d+)$/.exec(folder) ?? []
      return topic === undefined ? [] : [logName(topic, Number(partition))]
    }),
  read,
  logged({ f, key, value }) {
    if (key === undefined) return undefined
    if (f === 'create') return topicCreated(key)
    return f === 'send' && typeof value === 'number' ? { key, value: String(value) } : undefined
  },
}

function* read(directory: string, log = METADATA_LOG): Generator<RaftLogEvent> {
  const [topic = '', partition = '0'] = log === METADATA_LOG ? ['__cluster_metadata'] : log.split(':')
  const requestOf =
    log === METADATA_LOG ? metadataDecoder(nodeNamesIn(directory)) : (record: SegmentRecord) => sent(log, record)
  let term = 0
  let next = 0
  for (const event of readPartition(directory, `${topic}-${partition}`)) {
    const { place } = event
    if (event.type === 'deleted') {
      next = event.offset
      yield { type: 'snapshot', index: event.offset - 1, term: 0, place }
    } else if (event.type === 'record') {
      term = event.epoch
      const kind = event.control === 'leader-change' ? 'no-op' : 'command'
      const hole = event.offset > next && { skipsFrom: next }
      next = event.offset + 1
      yield { type: 'entry', term, index: event.offset, kind, request: requestOf(event), place, ...hole }
    } else yield* [...highWatermark(directory, `${topic} ${partition} `, term), event]
  }
}

function nodeNamesIn(directory: string): { readonly [id: number]: string } | undefined {
  const path = join(directory, NODE_NAMES_FILE)
  return namesIn(directory).includes(NODE_NAMES_FILE)
    ? reading(path, () => JSON.parse(readFileSync(path, 'utf8')))
    : undefined
}

function sent(log: string, { control, value, isTransactional, producer }: SegmentRecord): LogRequest {
  return {
    kind: control ?? 'send',
    writes: control === undefined ? [{ key: log, value: value?.toString() ?? null }] : [],
    conditional: isTransactional,
    ...(producer.id >= 0 && { producer: `${producer.id}/${producer.epoch}` }),
  }
}

/** The file has a line 'TOPIC PARTITION OFFSET' for each partition. A new node has not written it yet. */
function highWatermark(directory: string, start: string, term: number): readonly HardState[] {
  if (!namesIn(directory).includes(HIGH_WATERMARKS)) return []
  const path = join(directory, HIGH_WATERMARKS)
  const text = reading(path, () => readFileSync(path, 'latin1'))
  const offset = text.indexOf(`\n${start}`) + 1
  const [, mark] = offset === 0 ? [] : (/^(\d+)\n/.exec(text.slice(offset + start.length)) ?? [])
  if (mark === undefined) return []
  return [{ type: 'hard-state', term, commit: Number(mark) - 1, place: { file: HIGH_WATERMARKS, offset } }]
}
