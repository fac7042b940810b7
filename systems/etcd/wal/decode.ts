/**
 * Decodes the contents of WAL records: metadata, hard states, entries and snapshots. Fields that are zero may be
 * written or, in etcd 3.7, omitted.
 * Source: etcd's server/storage/wal/walpb/record.proto, and go.etcd.io/raft/v3/raftpb/raft.proto.
 *
 * No checksum covers a record's type, so the decoded contents must also be plausible for that type. For example, a term
 * or index must be below 2^53, and an entry must have one of three types.
 */
import { BinaryReader } from '@bufbuild/protobuf/wire'
import type { LogEntry } from '../../../harness/core/raft/log.ts'
import { decodeRequest } from './request.ts'

/** This error is thrown when a record's data does not fit the record's type. */
export class NotDecodable extends Error {}

/**
 * Decodes the protobuf Metadata { 1 NodeID, 2 ClusterID }. The ids are returned in hexadecimal, as etcd prints them.
 */
export function decodeMetadata(data: Uint8Array): { readonly member: string; readonly cluster: string } {
  const fields = varints(data, 2)
  return { member: (fields.get(1) ?? 0n).toString(16), cluster: (fields.get(2) ?? 0n).toString(16) }
}

/** Decodes the protobuf HardState { 1 term, 2 vote, 3 commit }. A vote of 0 means that the member has not voted. */
export function decodeHardState(data: Uint8Array): {
  readonly term: number
  readonly vote?: string
  readonly commit: number
} {
  const fields = varints(data, 3)
  const vote = fields.get(2) ?? 0n
  const term = safe(fields.get(1))
  const commit = safe(fields.get(3))
  // This rejects an empty entry misread as a hard state: the entry's type field, 0, is where a hard state has its term.
  if (term === 0 && (vote !== 0n || commit !== 0)) throw new NotDecodable('a hard state of term 0')
  return { term, ...(vote === 0n ? {} : { vote: vote.toString(16) }), commit }
}

/** Decodes the protobuf Snapshot { 1 index, 2 term, 3 conf_state }. */
export function decodeSnapshot(data: Uint8Array): { readonly index: number; readonly term: number } {
  const fields = varints(data, 2, [3])
  return { index: safe(fields.get(1)), term: safe(fields.get(2)) }
}

// The entry types 0, 1 and 2 are EntryNormal, ConfChange and ConfChangeV2.
const KINDS: readonly LogEntry['kind'][] = ['command', 'membership', 'membership']

/** Decodes the protobuf Entry { 1 type, 2 term, 3 index, 4 data }. An entry with empty data is a new leader's no-op. */
export function decodeEntry(data: Uint8Array): Pick<LogEntry, 'term' | 'index' | 'kind' | 'request'> {
  let payload: Uint8Array = new Uint8Array(0)
  const fields = varints(data, 3, [4], (bytes) => {
    payload = bytes
  })
  const kind = KINDS[safe(fields.get(1))]
  if (kind === undefined) throw new NotDecodable(`an entry of type ${fields.get(1)}`)
  const term = safe(fields.get(2))
  const index = safe(fields.get(3))
  if (term === 0 || index === 0) throw new NotDecodable(`an entry of term ${term} at index ${index}`)
  // This rejects a hard state misread as an entry. A real membership change always has a body.
  if (kind === 'membership' && payload.length === 0) throw new NotDecodable('a change of membership without a body')
  if (kind === 'membership') return { term, index, kind }
  return payload.length === 0 ? { term, index, kind: 'no-op' } : { term, index, kind, request: decodeRequest(payload) }
}

/**
 * Reads the integer fields numbered up to `last`, and passes the fields in `bytesFields` to `onBytes`. Throws
 * NotDecodable for any other field.
 */
function varints(
  data: Uint8Array,
  last: number,
  bytesFields: readonly number[] = [],
  onBytes: (bytes: Uint8Array) => void = () => {},
): ReadonlyMap<number, bigint> {
  const fields = new Map<number, bigint>()
  const reader = new BinaryReader(data)
  try {
    while (reader.pos < reader.len) {
      const [field, wire] = reader.tag()
      if (field <= last && wire === 0) fields.set(field, BigInt(reader.uint64()))
      else if (bytesFields.includes(field) && wire === 2) onBytes(reader.bytes())
      else throw new NotDecodable(`an unexpected field ${field}`)
    }
  } catch (error) {
    throw error instanceof NotDecodable ? error : new NotDecodable('no such message')
  }
  return fields
}

function safe(value: bigint | undefined): number {
  const number = Number(value ?? 0n)
  if (!Number.isSafeInteger(number)) throw new NotDecodable(`${value} as a term or index`)
  return number
}
