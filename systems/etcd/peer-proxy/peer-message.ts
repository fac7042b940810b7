/**
 * Decodes raftpb.Message, which etcd's members exchange, as far as message rules and traces need it. It also re-encodes
 * a message after a rule has removed entries. Unknown fields are preserved unchanged.
 * Source: go.etcd.io/raft/v3/raftpb/raft.proto, which is the same in etcd 3.4 to 3.7. The field numbers are Message { 1
 * type, 2 to, 3 from, 4 term, 5 logTerm, 6 index, 7 entries, 8 commit, 9 snapshot, 10 reject, ... } and Entry { 1 type,
 * 2 term, 3 index, 4 data }.
 */
import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import type { EntryId, MessageType, RaftMessage } from '../../../harness/core/raft/message.ts'

/** Maps raftpb.MessageType numbers to names. The types that are missing here are never sent between members. */
const TYPES: Readonly<Record<number, MessageType>> = {
  2: 'propose',
  3: 'append',
  4: 'append-reply',
  5: 'vote',
  6: 'vote-reply',
  7: 'snapshot',
  8: 'heartbeat',
  9: 'heartbeat-reply',
  13: 'transfer-leader',
  14: 'timeout-now',
  15: 'read-index',
  16: 'read-index-reply',
  17: 'pre-vote',
  18: 'pre-vote-reply',
}
export const APPEND = 3
const SNAPSHOT = 7
export const HEARTBEAT = 8

export type PeerEntry = EntryId & { readonly bytes: Uint8Array }

export type PeerMessage = {
  readonly type: number
  readonly to: bigint
  readonly from: bigint
  readonly term: number
  readonly logTerm: number
  readonly index: number
  readonly commit: number
  readonly reject: boolean
  readonly entries: readonly PeerEntry[]
  /** The raw bytes of all other protobuf fields, including their tags, in the original order. */
  readonly rest: readonly Uint8Array[]
}

/** Decodes a raftpb.Message. Throws if the bytes are not one, and the frame then counts as unknown. */
export function decodeMessage(bytes: Uint8Array): PeerMessage {
  const reader = new BinaryReader(bytes)
  const entries: PeerEntry[] = []
  const rest: Uint8Array[] = []
  let snapshot: EntryId | undefined
  const message = { type: 0, to: 0n, from: 0n, term: 0, logTerm: 0, index: 0, commit: 0, reject: false }
  while (reader.pos < reader.len) {
    const start = reader.pos
    const [field, wire] = reader.tag()
    if (field === 1) message.type = number(reader)
    else if (field === 2) message.to = BigInt(reader.uint64())
    else if (field === 3) message.from = BigInt(reader.uint64())
    else if (field === 4) message.term = number(reader)
    else if (field === 5) message.logTerm = number(reader)
    else if (field === 6) message.index = number(reader)
    else if (field === 7) entries.push(decodeEntry(reader.bytes()))
    else if (field === 8) message.commit = number(reader)
    else {
      if (field === 9 && wire === WireType.LengthDelimited) snapshot = snapshotId(reader.bytes())
      else if (field === 10) message.reject = reader.bool()
      else reader.skip(wire, field)
      rest.push(bytes.subarray(start, reader.pos))
    }
  }
  const covered =
    message.type === SNAPSHOT && snapshot !== undefined ? { index: snapshot.index, logTerm: snapshot.term } : {}
  return { ...message, ...covered, entries, rest }
}

/** Decodes the term and index of one Raft log entry, and keeps its raw bytes. */
export function decodeEntry(bytes: Uint8Array): PeerEntry {
  const reader = new BinaryReader(bytes)
  let term = 0
  let index = 0
  while (reader.pos < reader.len) {
    const [field, wire] = reader.tag()
    if (field === 2) term = number(reader)
    else if (field === 3) index = number(reader)
    else reader.skip(wire, field)
  }
  return { term, index, bytes }
}

/** Reads the index and term from a protobuf Snapshot { 1 data, 2 metadata { 1 conf_state, 2 index, 3 term } }. */
function snapshotId(bytes: Uint8Array): EntryId | undefined {
  const reader = new BinaryReader(bytes)
  while (reader.pos < reader.len) {
    const [field, wire] = reader.tag()
    if (field !== 2) {
      reader.skip(wire, field)
      continue
    }
    // The names are swapped because snapshot metadata stores the index in the field where an entry stores the term.
    const { term: index, index: term } = decodeEntry(reader.bytes())
    return { term, index }
  }
  return undefined
}

/**
 * Encodes a raftpb.Message. It also writes fields that are zero, as etcd does up to 3.6. All versions accept both
 * forms.
 */
export function encodeMessage(message: PeerMessage): Uint8Array {
  const writer = new BinaryWriter()
  const varint = (field: number, value: number | bigint) => writer.tag(field, WireType.Varint).uint64(value)
  varint(1, message.type)
  varint(2, message.to)
  varint(3, message.from)
  varint(4, message.term)
  varint(5, message.logTerm)
  varint(6, message.index)
  for (const { bytes } of message.entries) writer.tag(7, WireType.LengthDelimited).bytes(bytes)
  varint(8, message.commit)
  for (const chunk of message.rest) writer.raw(chunk)
  return writer.finish()
}

/**
 * Converts an etcd message to the generic Raft message that rules and traces use. The entries of a proposal have no
 * index yet.
 */
export function inRaftTerms(message: PeerMessage, from: string, to: string): RaftMessage {
  const { type, term, index, logTerm, commit, reject, entries } = message
  const readId = readIdOf(message)
  return {
    from,
    to,
    type: TYPES[type] ?? 'other',
    term,
    index,
    logTerm,
    commit,
    reject,
    entries: entries.map(({ term, index }) => ({ term, index })),
    ...(readId !== undefined && { readId }),
  }
}

/**
 * Returns the id of the ReadIndex request that a message belongs to. A ReadIndex message stores it as the data of its
 * entry (field 4), and a heartbeat as its context (field 12). Their replies do the same.
 */
function readIdOf({ type, entries, rest }: PeerMessage): string | undefined {
  const name = TYPES[type]
  if (name === 'heartbeat' || name === 'heartbeat-reply') return hexField(rest, 12)
  if (name !== 'read-index' && name !== 'read-index-reply') return undefined
  return hexField(
    entries.map(({ bytes }) => bytes),
    4,
  )
}

function hexField(chunks: readonly Uint8Array[], wanted: number): string | undefined {
  const reader = new BinaryReader(Buffer.concat(chunks))
  while (reader.pos < reader.len) {
    const [field, wire] = reader.tag()
    if (field === wanted && wire === WireType.LengthDelimited)
      return Buffer.from(reader.bytes()).toString('hex') || undefined
    reader.skip(wire, field)
  }
  return undefined
}

/**
 * Removes the entries after `afterIndex` from an append message and caps its commit index there. Returns the same
 * object if nothing changes.
 */
export function cutMessage(message: PeerMessage, afterIndex: number): PeerMessage {
  if (message.type !== APPEND) return message
  const entries = message.entries.filter(({ index }) => index <= afterIndex)
  if (entries.length === message.entries.length && message.commit <= afterIndex) return message
  return { ...message, entries, commit: Math.min(message.commit, afterIndex) }
}

function number(reader: BinaryReader): number {
  const value = Number(reader.uint64())
  if (!Number.isSafeInteger(value)) throw new RangeError(`a number beyond 2^53: ${value}`)
  return value
}
