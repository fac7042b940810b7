/**
 * Defines the gRPC methods of etcd's leases, locks and elections. As in messages.ts, a 64-bit number is a decimal
 * string.
 */
import { method, type ResponseHeader } from './messages.ts'

/** The reply to a grant or keep-alive. `TTL` is in seconds, and is 0 if the lease has expired. */
export type LeaseResponse = { readonly ID: string; readonly TTL: string }
type LeaderKey = { readonly name: Buffer; readonly key: Buffer; readonly rev: string; readonly lease: string }
type LockRequest = { readonly name: Buffer; readonly lease: string; readonly value?: Buffer }

/** etcd.proto has one package, but etcd serves these services in packages of their own. */
function methodIn<Request extends object, Response extends object>(pack: string, service: string, name: string) {
  return { ...method<Request, Response>(service, name), path: `/${pack}.${service}/${name}` }
}

export const GRANT = method<{ readonly TTL: number; readonly ID?: string }, LeaseResponse>('Lease', 'LeaseGrant')
export const KEEP_ALIVE = method<{ readonly ID: string }, LeaseResponse>('Lease', 'LeaseKeepAlive')
export const LOCK = methodIn<LockRequest, { readonly key: Buffer }>('v3lockpb', 'Lock', 'Lock')
export const CAMPAIGN = methodIn<LockRequest, { readonly leader: LeaderKey | null }>(
  'v3electionpb',
  'Election',
  'Campaign',
)
export const PROCLAIM = methodIn<
  { readonly leader: LeaderKey; readonly value: Buffer },
  { readonly header: ResponseHeader | null }
>('v3electionpb', 'Election', 'Proclaim')
