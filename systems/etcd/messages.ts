/**
 * Defines the etcd gRPC messages and methods that the client uses. They come from etcd.proto beside this file, which is
 * loaded at run time, so there is no generated code. A 64-bit number arrives as a decimal string, since it may not fit
 * a JavaScript number, and bytes arrive as Buffers. A message that the server omitted is null, but a repeated field
 * never is.
 */
import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { loadSync, type MethodDefinition, type PackageDefinition } from '@grpc/proto-loader'
import { packageFile } from '../../harness/core/entry-points.ts'
import { InternalError } from '../../harness/core/errors.ts'

export type ResponseHeader = {
  readonly member_id: string
  readonly revision: string
  readonly raft_term: string
}

/** A stored key and its value. `version` counts the writes to the key since it was created. */
export type KeyValue = {
  readonly key: Buffer
  readonly mod_revision: string
  readonly version: string
  readonly value: Buffer
}

/** A request to read a key. If `revision` is 0 or absent, it reads the latest revision. */
export type RangeRequest = { readonly key: Buffer; readonly serializable: boolean; readonly revision?: number }
export type RangeResponse = { readonly header: ResponseHeader | null; readonly kvs: readonly KeyValue[] }

export type PutRequest = {
  readonly key: Buffer
  readonly value: Buffer
  readonly lease?: string
  readonly prev_kv?: boolean
}
export type PutResponse = { readonly header: ResponseHeader | null; readonly prev_kv?: KeyValue | null }

export type DeleteRequest = { readonly key: Buffer; readonly prev_kv?: boolean }
export type DeleteResponse = {
  readonly header: ResponseHeader | null
  readonly deleted: string
  readonly prev_kvs: readonly KeyValue[]
}

/** A condition of a transaction. `mod_revision` is a decimal string, and a missing key has mod_revision 0. */
export type TxnCompare = { readonly result: 'EQUAL'; readonly key: Buffer } & (
  | { readonly target: 'VERSION'; readonly version: number; readonly range_end: Buffer }
  | { readonly target: 'VALUE'; readonly value: Buffer }
  | { readonly target: 'MOD'; readonly mod_revision: string }
)
export type RequestOp =
  | { readonly request_range: RangeRequest }
  | { readonly request_put: PutRequest }
  | { readonly request_delete_range: DeleteRequest }
type ResponseOp = {
  readonly response_range?: RangeResponse
  readonly response_put?: PutResponse
  readonly response_delete_range?: DeleteResponse
}
export type TxnRequest = {
  readonly compare: readonly TxnCompare[]
  readonly success: readonly RequestOp[]
  readonly failure: readonly RequestOp[]
}
export type TxnResponse = {
  readonly header: ResponseHeader | null
  readonly succeeded: boolean
  readonly responses: readonly ResponseOp[]
}

export type StatusRequest = { readonly [name: string]: never }
export type StatusResponse = {
  readonly header: ResponseHeader | null
  readonly version: string
  readonly leader: string
  readonly raftIndex: string
  readonly raftTerm: string
  readonly raftAppliedIndex: string
}

/**
 * Requests a hash of a member's data up to `revision`, where 0 means the latest. Members' hashes are comparable only at
 * equal revision and compact_revision.
 */
export type HashKvRequest = { readonly revision: number }
export type HashKvResponse = {
  readonly header: ResponseHeader | null
  readonly hash: number
  readonly compact_revision: string
}

/** Requests a compaction. With `physical`, etcd replies only once the old revisions have really been removed. */
export type CompactionRequest = { readonly revision: number; readonly physical: boolean }
export type CompactionResponse = { readonly header: ResponseHeader | null }

/** A request on a watch stream has exactly one of these fields. */
export type WatchRequest = {
  readonly create_request?: {
    readonly key: Buffer
    readonly range_end: Buffer
    readonly start_revision: number
    readonly progress_notify: boolean
    readonly filters?: readonly ('NOPUT' | 'NODELETE')[]
    readonly prev_kv?: boolean
    readonly watch_id?: number
    readonly fragment?: boolean
  }
  readonly cancel_request?: { readonly watch_id: number }
  readonly progress_request?: object
}
/**
 * A response that has no events and is neither `created` nor `canceled` is a progress notification: all events up to
 * the header's revision have been sent.
 */
export type WatchResponse = {
  readonly header: ResponseHeader | null
  readonly watch_id: string
  readonly created: boolean
  readonly canceled: boolean
  readonly compact_revision: string
  readonly cancel_reason: string
  readonly fragment: boolean
  readonly events: readonly {
    readonly type: 'PUT' | 'DELETE'
    readonly kv: KeyValue | null
    readonly prev_kv: KeyValue | null
  }[]
}

export function loadProto(): PackageDefinition {
  const path = fileURLToPath(packageFile('systems/etcd/etcd.proto'))
  if (!existsSync(path))
    throw new InternalError('PROTO_MISSING', 'etcd.proto is not in the package', { facts: { places: [path] } })
  return loadSync(path, { keepCase: true, longs: String, enums: String, defaults: true, arrays: true, oneofs: true })
}

const proto = loadProto()

/** Returns a method from etcd.proto. The type parameters are not checked against the .proto file. */
export function method<Request extends object, Response extends object>(
  service: string,
  name: string,
): MethodDefinition<Request, Response> {
  const methods = proto[`etcdserverpb.${service}`] as unknown as {
    readonly [name: string]: MethodDefinition<Request, Response>
  }
  const found = methods[name]
  if (found === undefined) throw new InternalError('PROTO_METHOD', `etcd.proto has no method ${service}.${name}`)
  return found
}

export const RANGE = method<RangeRequest, RangeResponse>('KV', 'Range')
export const PUT = method<PutRequest, PutResponse>('KV', 'Put')
export const DELETE = method<DeleteRequest, DeleteResponse>('KV', 'DeleteRange')
export const TXN = method<TxnRequest, TxnResponse>('KV', 'Txn')
export const AUTHENTICATE = method<{ name: string; password: string }, { token: string }>('Auth', 'Authenticate')
export const STATUS = method<StatusRequest, StatusResponse>('Maintenance', 'Status')
export const HASH_KV = method<HashKvRequest, HashKvResponse>('Maintenance', 'HashKV')
export const DEFRAGMENT = method<object, object>('Maintenance', 'Defragment')
export const COMPACT = method<CompactionRequest, CompactionResponse>('KV', 'Compact')
export const WATCH = method<WatchRequest, WatchResponse>('Watch', 'Watch')
