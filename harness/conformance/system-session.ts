/**
 * The cluster and the client session that the conformance tests of systems use. The session checks that every operation
 * resolves within its deadline, with a completion of the shape that the register workload defines.
 */
import { expect } from 'vitest'
import { isolate } from '../../nemesis/families/grudge.ts'
import type { AsyncClient, Completion } from '../contracts/client.ts'
import type { AsyncCluster } from '../contracts/cluster.ts'
import type { Grudge } from '../core/faults/fault.ts'
import { schemaProblem } from '../core/history/op-schema.ts'
import type { Json } from '../core/json.ts'
import { REGISTER_SCHEMA } from '../workloads/register-schema.ts'

/** A running cluster of at least three nodes, which only one conformance test uses at a time. */
export type SystemRig = Pick<AsyncCluster, 'nodes' | 'ports' | 'open' | 'ready' | 'leader'> & {
  /** Waits for this duration in the cluster's time, which may be simulated. */
  wait(durationMs: number): Promise<void>
  /** The deadline for operations that must succeed. */
  readonly deadlineMs: number
  /** The time by which a completion may miss its deadline, because the timers of a real machine are imprecise. */
  readonly graceMs: number
}

/** The deadline for operations that cannot succeed. It is short, because they may take all of it. */
export const SHORT_DEADLINE_MS = 1_000
const RECOVERY_DEADLINE_MS = 60_000
const POLL_MS = 50

export type Versioned = readonly [revision: number, value: number | null]

export type SystemLaw = { readonly name: string; readonly holds: (session: SystemSession) => Promise<void> }

let keys = 0

export class SystemSession {
  readonly rig: SystemRig
  readonly #clients: AsyncClient[] = []

  constructor(rig: SystemRig) {
    this.rig = rig
  }

  /** Returns a key that no other conformance test in this process uses, since the tests may share a cluster. */
  freshKey(): string {
    return `laws-${++keys}`
  }

  open(node: string): SessionClient {
    const client = this.rig.open(node)
    this.#clients.push(client)
    return new SessionClient(this.rig, node, client)
  }

  kill(...nodes: readonly string[]): Promise<void> {
    return this.rig.ports.perform({ port: 'process', do: 'kill', nodes })
  }

  /** Cuts the node off from all others, in both directions. */
  cutOff(node: string): Promise<void> {
    const grudge: Grudge = isolate([node], this.rig.nodes, 'both')
    return this.rig.ports.perform({ port: 'links', do: 'drop', fault: 0, grudge })
  }

  /** Ends every fault and waits until all nodes answer. */
  async heal(): Promise<void> {
    await this.rig.ports.perform({ port: 'links', do: 'restore', fault: 0 })
    await this.rig.ports.perform({ port: 'process', do: 'start', nodes: this.rig.nodes })
    await this.rig.ready(RECOVERY_DEADLINE_MS)
  }

  /**
   * Waits for a leader other than `old`, and until the other nodes serve again. Returns that leader, or undefined if the
   * system has no leaders.
   */
  async leaderOtherThan(old?: string): Promise<string | undefined> {
    if (this.rig.leader === undefined) return undefined
    for (let waitedMs = 0; waitedMs < RECOVERY_DEADLINE_MS; waitedMs += POLL_MS) {
      const leader = await this.rig.leader()
      if (leader !== undefined && leader !== old && (await this.#othersServe(old))) return leader
      await this.rig.wait(POLL_MS)
    }
    throw new Error(`no leader other than ${old} in ${RECOVERY_DEADLINE_MS} ms`)
  }

  /** A follower's first request to a new leader may fail. Consul's does if it holds a stream from before a restart. */
  async #othersServe(old: string | undefined): Promise<boolean> {
    if (old === undefined) return true
    const others = this.rig.nodes.filter((node) => node !== old)
    for (const node of others)
      if ((await this.open(node).invoke('read', 'laws-serving', null, SHORT_DEADLINE_MS)).type !== 'ok') return false
    return true
  }

  async close(): Promise<void> {
    for (const client of this.#clients.splice(0)) await client.close()
  }
}

export class SessionClient {
  readonly node: string
  readonly #rig: SystemRig
  readonly #client: AsyncClient

  constructor(rig: SystemRig, node: string, client: AsyncClient) {
    this.#rig = rig
    this.node = node
    this.#client = client
  }

  /** Runs one operation, and fails the test if the client misses the deadline or returns a malformed completion. */
  async invoke(f: string, key: string, value: Json, deadlineMs: number): Promise<Completion> {
    const late = this.#rig.wait(deadlineMs + this.#rig.graceMs).then(() => undefined)
    const completion = await Promise.race([this.#client.invoke({ f, key, value }, deadlineMs), late])
    if (completion === undefined) throw new Error(`${f} at ${this.node} did not resolve within its ${deadlineMs} ms`)
    if (completion.type === 'ok') {
      expect(schemaProblem(REGISTER_SCHEMA, f, 'ok', completion.value)).toBeUndefined()
    } else {
      expect(['fail', 'info']).toContain(completion.type)
      expect(completion.value).toEqual(value)
      expect(completion.error).toMatchObject({ code: expect.stringMatching(/./), message: expect.any(String) })
    }
    return completion
  }

  async read(key: string): Promise<Versioned> {
    return (await this.#ok('read', key, null)) as unknown as Versioned
  }

  async write(key: string, value: number): Promise<Versioned> {
    return (await this.#ok('write', key, value)) as unknown as Versioned
  }

  cas(key: string, from: number, to: number): Promise<Json> {
    return this.#ok('cas', key, [from, to])
  }

  async #ok(f: string, key: string, value: Json): Promise<Json> {
    const completion = await this.invoke(f, key, value, this.#rig.deadlineMs)
    expect(completion, `${f} of ${key} at ${this.node}: ${JSON.stringify(completion)}`).toMatchObject({ type: 'ok' })
    return completion.value
  }
}

export function everyClient(session: SystemSession): readonly SessionClient[] {
  return session.rig.nodes.map((node) => session.open(node))
}

export function at<Item>(items: readonly Item[], i: number): Item {
  const item = items[i]
  if (item === undefined) throw new Error(`there is no item ${i}`)
  return item
}
