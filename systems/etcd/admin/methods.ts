/** Defines the gRPC methods that administer an etcd cluster, and a function that calls them. */
import type { MethodDefinition } from '@grpc/proto-loader'
import type { NodeAddress } from '../../../harness/contracts/container-system.ts'
import { EnvironmentError } from '../../../harness/core/errors.ts'
import { CLIENT_PORT } from '../container.ts'
import { method } from '../messages.ts'
import { withConnection } from '../status.ts'

export type MemberList = {
  readonly members: readonly {
    readonly ID: string
    readonly peerURLs: readonly string[]
    readonly isLearner: boolean
  }[]
}

export const MEMBER_LIST = method<{ linearizable: boolean }, MemberList>('Cluster', 'MemberList')
export const MEMBER_ADD = method<{ peerURLs: string[]; isLearner: true }, MemberList>('Cluster', 'MemberAdd')
export const MEMBER_REMOVE = method<{ ID: string }, MemberList>('Cluster', 'MemberRemove')
export const MEMBER_PROMOTE = method<{ ID: string }, MemberList>('Cluster', 'MemberPromote')
export const MOVE_LEADER = method<{ targetID: string }, object>('Maintenance', 'MoveLeader')
export const DOWNGRADE = method<{ action: 'VALIDATE' | 'ENABLE'; version: string }, object>('Maintenance', 'Downgrade')

export const DEADLINE_MS = 3_000

export async function call<Request extends object, Response extends object>(
  { name, address }: NodeAddress,
  called: MethodDefinition<Request, Response>,
  request: NoInfer<Request>,
): Promise<Response> {
  const reply = await withConnection(`${address}:${CLIENT_PORT}`, (connection) =>
    connection.call(called, request, DEADLINE_MS),
  )
  if (reply.type === 'answered') return reply.response
  throw refused(`${called.path.split('/').at(-1)} at ${name}: ${reply.error.details}`)
}

export function refused(why: string): EnvironmentError {
  return new EnvironmentError('ADMIN_REFUSED', why)
}
