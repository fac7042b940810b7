/**
 * Decodes the client request in an entry of etcd's log. It is an InternalRaftRequest or, before etcd 3.6, possibly a
 * request of the v2 API.
 * Source: etcd, api/etcdserverpb/raft_internal.proto and rpc.proto. The field numbers are the same in 3.4 to 3.7.
 */
import { createHash } from 'node:crypto'
import { BinaryReader, WireType } from '@bufbuild/protobuf/wire'
import type { LoggedWrite, LogRequest } from '../../../harness/core/raft/log.ts'
import { unlessThrown } from '../../../harness/core/unless-thrown.ts'

/**
 * Only an InternalRaftRequest has this header field. A request without it belongs to the v2 API, which etcd 3.4 and 3.5
 * use for member attributes.
 */
const HEADER = 100
const PUT = 4
const DELETE_RANGE = 5
const TXN = 6

const KINDS: Readonly<Record<number, string>> = {
  2: 'v2',
  3: 'range',
  [PUT]: 'put',
  [DELETE_RANGE]: 'delete-range',
  [TXN]: 'txn',
  7: 'compaction',
  8: 'lease-grant',
  9: 'lease-revoke',
  10: 'alarm',
  11: 'lease-checkpoint',
  1000: 'auth-enable',
  1011: 'auth-disable',
  1012: 'authenticate',
  1013: 'auth-status',
  1100: 'auth-user-add',
  1101: 'auth-user-delete',
  1102: 'auth-user-get',
  1103: 'auth-user-change-password',
  1104: 'auth-user-grant-role',
  1105: 'auth-user-revoke-role',
  1106: 'auth-user-list',
  1107: 'auth-role-list',
  1200: 'auth-role-add',
  1201: 'auth-role-delete',
  1202: 'auth-role-get',
  1203: 'auth-role-grant-permission',
  1204: 'auth-role-revoke-permission',
  1300: 'cluster-version-set',
  1301: 'cluster-member-attributes-set',
  1302: 'downgrade-info-set',
  9900: 'downgrade-version-test',
}

/** A value longer than this is abbreviated. */
const WHOLE_BYTES_MAX = 1024
const SHOWN_BYTES = 64
const DIGEST_DIGITS = 32

/** etcd allows nested transactions. The decoder does not look for writes below this depth. */
const DEPTH_MAX = 16

/** Decodes a request and never throws. Data that does not parse becomes a request of kind 'unknown' without writes. */
export function decodeRequest(data: Uint8Array): LogRequest {
  return unlessThrown(() => decode(data), { kind: 'unknown', writes: [], conditional: false })
}

function decode(data: Uint8Array): LogRequest {
  let hasHeader = false
  let found: { readonly field: number; readonly body: Uint8Array } | undefined
  for (const { field, bytes } of messagesIn(data)) {
    if (field === HEADER) hasHeader = true
    else if (KINDS[field] !== undefined) found ??= { field, body: bytes }
  }
  if (!hasHeader) return { kind: 'v2', writes: [], conditional: false }
  if (found === undefined) return { kind: 'unknown', writes: [], conditional: false }
  const kind = KINDS[found.field] ?? 'unknown'
  if (found.field === PUT) return { kind, writes: [put(found.body)], conditional: false }
  if (found.field === DELETE_RANGE) return { kind, writes: [deletion(found.body)], conditional: false }
  if (found.field === TXN) return { kind, ...transaction(found.body, 0) }
  return { kind, writes: [], conditional: false }
}

/** Decodes the protobuf PutRequest { 1 key, 2 value, ... }. */
function put(body: Uint8Array): LoggedWrite {
  const write = { key: '', value: '' }
  for (const { field, bytes } of messagesIn(body)) {
    if (field === 1) write.key = text(bytes)
    else if (field === 2) write.value = loggedValue(bytes)
  }
  return write
}

/** Decodes the protobuf DeleteRangeRequest { 1 key, 2 range_end, ... }. Only the first key of the range is reported. */
function deletion(body: Uint8Array): LoggedWrite {
  const key = [...messagesIn(body)].find(({ field }) => field === 1)
  return { key: key === undefined ? '' : text(key.bytes), value: null }
}

/**
 * Decodes the protobuf TxnRequest { 1 compare, 2 success, 3 failure } and returns the writes of both branches. A
 * transaction with a comparison or a read is conditional: etcd decides only when applying it which branch runs, and
 * whether the read fails. Only a transaction of nothing but writes definitely performs them.
 */
function transaction(body: Uint8Array, depth: number): Pick<LogRequest, 'writes' | 'conditional'> {
  const writes: LoggedWrite[] = []
  let conditional = depth > DEPTH_MAX
  if (conditional) return { writes, conditional }
  for (const { field, bytes } of messagesIn(body)) {
    if (field === 1) conditional = true
    if (field !== 2 && field !== 3) continue
    // Each branch holds protobuf messages RequestOp { 1 range, 2 put, 3 delete_range, 4 txn }.
    for (const operation of messagesIn(bytes)) {
      if (operation.field === 1) conditional = true
      else if (operation.field === 2) writes.push(put(operation.bytes))
      else if (operation.field === 3) writes.push(deletion(operation.bytes))
      else if (operation.field === 4) {
        const nested = transaction(operation.bytes, depth + 1)
        writes.push(...nested.writes)
        conditional ||= nested.conditional
      }
    }
  }
  return { writes, conditional }
}

function* messagesIn(data: Uint8Array): Generator<{ readonly field: number; readonly bytes: Uint8Array }> {
  const reader = new BinaryReader(data)
  while (reader.pos < reader.len) {
    const [field, wire] = reader.tag()
    if (wire === WireType.LengthDelimited) yield { field, bytes: reader.bytes() }
    else reader.skip(wire, field)
  }
}

/**
 * Returns a value as text, abbreviating a long one to its beginning, length and SHA-256. The decoded log stays in
 * memory, and the set workload, which rewrites a whole list with each append, produces gigabytes of values.
 */
function loggedValue(bytes: Uint8Array): string {
  if (bytes.length <= WHOLE_BYTES_MAX) return text(bytes)
  const digest = createHash('sha256').update(bytes).digest('hex').slice(0, DIGEST_DIGITS)
  return `${text(bytes.subarray(0, SHOWN_BYTES))}... (${bytes.length} bytes, sha256 ${digest})`
}

function text(bytes: Uint8Array): string {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8')
}
