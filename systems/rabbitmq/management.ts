/**
 * Queries a node's management plugin for the leader and term of each queue, and for its numbers of ready and held
 * messages. The numbers of a quorum queue are up to one tick old (1 s, set in container.ts), so they prove nothing
 * about a particular moment. The plugin also changes the members of a quorum queue, and enables feature flags.
 */

import { Agent, type RequestOptions, request } from 'node:http'
import { Agent as SecureAgent, request as secureRequest } from 'node:https'
import { ACCESS, GUEST, isOfRun, MANAGEMENT } from './access.ts'
import { erlangName } from './container.ts'

const PORT = 15672

type Arguments = { readonly [name: string]: string | number | boolean }

export type QueueReport = {
  readonly name: string
  readonly vhost?: string
  readonly type?: string
  readonly exclusive?: boolean
  readonly auto_delete?: boolean
  readonly arguments?: Arguments
  readonly policy?: string
  readonly effective_policy_definition?: Arguments
  /** The Erlang name of the node that leads the queue, or that hosts it if the queue is not replicated. */
  readonly node?: string
  /** The queue's state. It is `down` if the queue's node is known to be gone. */
  readonly state?: string
  /** The Erlang names of a quorum queue's members. `online` lists those that are running. */
  readonly members?: readonly string[]
  readonly online?: readonly string[]
  /** The total number of messages: ready, held by consumers, or being dead-lettered. */
  readonly messages?: number
  readonly messages_ready?: number
}

/**
 * Lists the queues without message counts, which keeps the request fast while a node is dead, though not while one is
 * silent. Like all queries here, it rejects unless a complete response arrives in time.
 */
export async function queues(address: string, deadlineMs: number, agent?: Agent): Promise<readonly QueueReport[]> {
  const reports = await ask<readonly QueueReport[]>(
    address,
    `${queuesPath(address)}?disable_stats=true`,
    deadlineMs,
    agent,
  )
  return reports.filter(({ name }) => isOfRun(address, name))
}

/**
 * Returns how many messages of a queue were delivered but not acknowledged. The node asks all other nodes, and waits 10
 * s for an unresponsive one.
 */
export async function unacknowledged(address: string, queue: string, deadlineMs: number): Promise<number> {
  const reports = await queueTotals(address, deadlineMs)
  const { messages, messages_ready: ready } = reports.find(({ name }) => name === queue) ?? {}
  if (messages === undefined || ready === undefined) throw new Error(`the node reports no numbers of queue '${queue}'`)
  return messages - ready
}

export function queueTotals(address: string, deadlineMs: number, vhost?: string): Promise<readonly QueueReport[]> {
  return ask(address, `${queuesPath(address, vhost)}?disable_stats=true&enable_queue_totals=true`, deadlineMs)
}

/** Returns the queue of this name in the clients' vhost, or else those in all other vhosts. */
export async function queuesNamed(address: string, deadlineMs: number, queue: string): Promise<readonly QueueReport[]> {
  const all = await ask<readonly QueueReport[]>(address, '/api/queues?disable_stats=true', deadlineMs)
  const named = all.filter(({ name }) => name === queue)
  const usual = named.find(({ vhost }) => vhostOf(address, vhost) === vhostOf(address))
  return usual ? [usual] : named
}

/** Adds each queue's policy to its arguments. Of two limits the lower one applies, and otherwise the argument. */
export async function queuesWithPolicies(address: string, deadlineMs: number, vhost?: string): Promise<QueueReport[]> {
  type Policy = { readonly name: string; readonly definition: Arguments }
  const policies = await ask<readonly Policy[]>(address, `/api/policies/${vhostOf(address, vhost)}`, deadlineMs)
  return (await queueTotals(address, deadlineMs, vhost)).map((queue) => {
    const [all, policy] = [{ ...queue.arguments }, policies.find(({ name }) => name === queue.policy)]
    for (const [key, value] of Object.entries({ ...policy?.definition, ...queue.effective_policy_definition })) {
      const limits = [value, all[`x-${key}`]].filter((each): each is number => typeof each === 'number' && each >= 0)
      all[`x-${key}`] = limits.length > 0 ? Math.min(...limits) : (all[`x-${key}`] ?? value)
    }
    return { ...queue, arguments: all }
  })
}

export type ExchangeReport = Readonly<Record<'name' | 'type', string>>

export function exchanges(address: string, deadlineMs: number, vhost?: string): Promise<readonly ExchangeReport[]> {
  return ask(address, `/api/exchanges/${vhostOf(address, vhost)}?disable_stats=true`, deadlineMs)
}

export type BindingReport = Readonly<Record<'source' | 'destination' | 'destination_type' | 'routing_key', string>>

export function bindings(address: string, deadlineMs: number, vhost?: string): Promise<readonly BindingReport[]> {
  return ask(address, `/api/bindings/${vhostOf(address, vhost)}`, deadlineMs)
}

/** Resolves if the node answers a request for which it needs no other node. */
export async function answers(address: string, deadlineMs: number, agent: Agent | false): Promise<void> {
  await ask(address, '/api/whoami', deadlineMs, agent)
}

/** Returns the Erlang names of all members of the node's cluster, whether they are running or not. */
export async function clusterMembers(address: string, deadlineMs: number): Promise<readonly string[]> {
  const reports = await ask<readonly { readonly name: string }[]>(address, '/api/nodes?columns=name', deadlineMs)
  return reports.map(({ name }) => name)
}

/** The state of a quorum queue's member, as the queried node sees it. An unreachable member has no numbers. */
export type MemberReport = {
  readonly 'Node Name': string
  readonly 'Raft State': string
  /** The member's right to vote is 'voter', 'promotable' or 'non_voter'. It is empty for an unreachable member. */
  readonly Membership?: string
  readonly Term?: number | string
  readonly 'Last Log Index'?: number | string
  readonly 'Last Applied'?: number | string
}

export function members(
  address: string,
  queue: string,
  deadlineMs: number,
  vhost?: string,
): Promise<readonly MemberReport[]> {
  return ask(address, `/api/queues/quorum/${vhostOf(address, vhost)}/${encodeURIComponent(queue)}/status`, deadlineMs)
}

/** Adds a member to a quorum queue, or deletes one. `node` is an Erlang name. Both succeed if there is nothing to do. */
export async function changeMember(
  address: string,
  queue: string,
  change: 'add' | 'delete',
  node: string,
  deadlineMs: number,
): Promise<void> {
  const path = `/api/queues/quorum/%2F/${encodeURIComponent(queue)}/replicas/${change}`
  await send(address, deadlineMs, { path, method: change === 'add' ? 'POST' : 'DELETE' }, JSON.stringify({ node }))
}

/** `state` is 'enabled' once the flag is in force, and `stability` is 'required', 'stable' or 'experimental'. */
type FlagReport = { readonly name: string; readonly state: string; readonly stability: string }

export function featureFlags(address: string, deadlineMs: number): Promise<readonly FlagReport[]> {
  return ask(address, '/api/feature-flags', deadlineMs)
}

/** Enables a feature flag on all nodes. RabbitMQ refuses while one of them is down. */
export async function enableFeatureFlag(address: string, name: string, deadlineMs: number): Promise<void> {
  await send(
    address,
    deadlineMs,
    { path: `/api/feature-flags/${encodeURIComponent(name)}/enable`, method: 'PUT' },
    '{}',
  )
}

/** Returns an agent that keeps its connection to the node. */
export function agentFor(address: string): Agent {
  return new (MANAGEMENT.at(address)?.tls ? SecureAgent : Agent)({ keepAlive: true })
}

function vhostOf(address: string, vhost?: string): string {
  return encodeURIComponent(vhost ?? ACCESS.at(address)?.vhost ?? '/')
}

function queuesPath(address: string, vhost?: string): string {
  return (vhost ?? ACCESS.at(address)) === undefined ? '/api/queues' : `/api/queues/${vhostOf(address, vhost)}`
}

/** Queries the management API. A user's nodes may have any Erlang names, so the response is rewritten to use ordeal's node names. */
async function ask<Answer>(
  address: string,
  path: string,
  deadlineMs: number,
  agent: Agent | false = false,
): Promise<Answer> {
  const names = new Map(ACCESS.around(address).map((each) => [each.erlangName, erlangName(each.node.name)]))
  return JSON.parse(await send(address, deadlineMs, { path, agent }), (_, value) => names.get(value) ?? value)
}

/** An error message quotes at most this many characters of the response, which says why the node refused. */
const REASON_LENGTH = 200

function send(address: string, deadlineMs: number, options: RequestOptions, body?: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const signal = AbortSignal.timeout(Math.max(1, Math.floor(deadlineMs)))
    const headers =
      body === undefined ? {} : { 'content-type': 'application/json', 'content-length': Buffer.byteLength(body) }
    const { port = PORT, tls } = MANAGEMENT.at(address) ?? {}
    const { username, password } = ACCESS.at(address)?.login ?? GUEST
    const target = { ...tls, host: address, port, auth: `${username}:${password}`, agent: false, headers, signal }
    const sent = (tls ? secureRequest : request)({ ...target, ...options }, (response) => {
      const chunks: Buffer[] = []
      response.on('error', reject)
      response.on('data', (chunk: Buffer) => chunks.push(chunk))
      response.on('end', () => {
        const [status, text] = [response.statusCode ?? 0, Buffer.concat(chunks).toString()]
        if (status >= 200 && status < 300) resolve(text)
        else reject(new Error(`HTTP ${status} ${text.slice(0, REASON_LENGTH)}`.trim(), { cause: status }))
      })
    })
    sent.on('error', reject).end(body)
  })
}
