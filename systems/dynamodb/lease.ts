/**
 * Implements a lease in one DynamoDB item with conditional writes. As in awslabs/amazon-dynamodb-lock-client, the item
 * holds no timestamp. The holder increments `beat`, and a candidate takes over once it has seen the same beat for the
 * length of the lease. Each takeover increments `fence`.
 */
import type { AsyncClient } from '../../harness/contracts/client.ts'
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import type { LockAnswer } from '../../harness/contracts/lock-client.ts'
import type { Commit, Proposal } from '../../harness/core/election.ts'
import { electionClient } from '../coordination/client.ts'
import { type HttpCall, httpConnection } from '../coordination/http.ts'
import { CLIENT_PORT, send } from './api.ts'

const LEASE_MS = 2_000
const ITEM = { TableName: 'ordeal-leases', Key: { id: { S: 'leader' } } }

type Numeric = { readonly N: string }
type Lease = {
  readonly holder: { readonly S: string }
  readonly fence: Numeric
  readonly beat: Numeric
  readonly commits?: Numeric
}

const numeric = (value: number): Numeric => ({ N: String(value) })

export async function createTable(call: HttpCall): Promise<void> {
  await send(call, 'CreateTable', {
    TableName: ITEM.TableName,
    BillingMode: 'PAY_PER_REQUEST',
    AttributeDefinitions: [{ AttributeName: 'id', AttributeType: 'S' }],
    KeySchema: [{ AttributeName: 'id', KeyType: 'HASH' }],
  })
}

export async function readLease(call: HttpCall): Promise<Lease | undefined> {
  return (await send<{ Item?: Lease }>(call, 'GetItem', { ...ITEM, ConsistentRead: true }))?.Item
}

export function openLease(node: NodeAddress): AsyncClient {
  const { within, close } = httpConnection(node, CLIENT_PORT)
  let seen: { readonly beat: string; readonly sinceMs: number } | undefined

  async function campaign(call: HttpCall, name: string): Promise<LockAnswer> {
    const { beat } = (await readLease(call)) ?? {}
    if (beat !== undefined) {
      if (seen?.beat !== beat.N) seen = { beat: beat.N, sinceMs: performance.now() }
      if (performance.now() - seen.sinceMs < LEASE_MS) return { token: null }
    }
    const condition = beat === undefined ? 'attribute_not_exists(beat)' : 'beat = :beat'
    const values = { ':holder': { S: name }, ...(beat && { ':beat': beat }) }
    return {
      ...answerOf(await update(call, condition, 'SET holder = :holder ADD fence :one, beat :one', values)),
      messages: 2,
    }
  }

  return electionClient(
    {
      campaign: (name: string, ms) => campaign(within(ms), name),
      renew: async (token: number, ms) =>
        answerOf(await update(within(ms), 'fence = :token', 'ADD beat :one', { ':token': numeric(token) })),
      commit: (proposal: Proposal, ms) => commit(within(ms), proposal),
    },
    close,
  )
}

async function commit(call: HttpCall, { token, value }: Proposal): Promise<Commit | null> {
  const values = { ':token': numeric(token), ':value': numeric(value) }
  const lease = await update(call, 'fence = :token', 'SET latest = :value ADD commits :one', values)
  return lease === undefined ? null : { token, position: Number(lease.commits?.N) }
}

function answerOf(lease: Lease | undefined): LockAnswer {
  return lease === undefined ? { token: null } : { token: Number(lease.fence.N), ttlMs: LEASE_MS }
}

/** Updates the lease item conditionally. Returns the updated item, or undefined if the condition is false. */
async function update(call: HttpCall, condition: string, change: string, values: object): Promise<Lease | undefined> {
  const reply = await send<{ Attributes: Lease }>(call, 'UpdateItem', {
    ...ITEM,
    ConditionExpression: condition,
    UpdateExpression: change,
    ExpressionAttributeValues: { ':one': numeric(1), ...values },
    ReturnValues: 'ALL_NEW',
  })
  return reply?.Attributes
}
