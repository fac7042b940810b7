/**
 * Provides a cluster of Raft nodes whose messages stay pending until the test delivers them. It is for schedules that
 * need one message to pass and another to be held or shortened, as in Figure 8 of the Raft paper. Raft's invariant
 * monitors observe every step.
 */
import { createRaftMonitor } from '../../../checkers/raft/monitor/raft-monitor.ts'
import type { Settings } from '../../../harness/contracts/options.ts'
import { resolveSettings } from '../../../harness/contracts/options.ts'
import { RAFT_KV_INSIDE } from '../../../systems/raft-kv/inspect.ts'
import type { KvMessage } from '../../../systems/raft-kv/raft/messages.ts'
import type { Rules } from '../../../systems/raft-kv/raft/rules.ts'
import type { RaftState } from '../../../systems/raft-kv/raft/state.ts'
import { raftKvWith } from './broken.ts'
import { Bench } from './golden/bench.ts'

export type Pending = { readonly from: string; readonly to: string; readonly message: KvMessage }

const PAPER: Settings = { 'pre-vote': 'off', 'check-quorum': 'off' }

export class HandCluster {
  readonly monitor = createRaftMonitor()
  readonly #bench: Bench
  readonly #names: readonly string[]

  constructor(count: number, rules: Partial<Rules> = {}) {
    const system = raftKvWith(rules)
    const settings = resolveSettings(system.options, { ...PAPER, bug: 'broken' })
    this.#bench = new Bench(system, RAFT_KV_INSIDE, count, settings, () => {})
    this.#names = [...this.#bench.nodes.keys()]
    this.#monitorAll()
  }

  state(node: string): RaftState {
    const { state } = this.#bench.node(node)
    if (state === undefined) throw new Error(`${node} is dead`)
    return state as RaftState
  }

  start(node: string): void {
    this.monitor.started(node, 0)
    this.#bench.start(node)
    this.#monitorAll()
  }

  kill(node: string): void {
    this.#bench.kill(node)
    this.monitor.stopped(node, 'kill', 0)
  }

  /** Drops all pending messages. */
  clear(): void {
    this.#bench.underWay = []
  }

  write(node: string, value: number): void {
    this.#bench.request(node, 'write', 'k', value)
    this.#monitorAll()
  }

  heartbeat(leader: string): void {
    this.#bench.fire(leader, 'heartbeat')
    this.#monitorAll()
  }

  /**
   * Runs an election in which only `voters` take part. If the candidate wins, its first AppendEntries messages are left
   * pending.
   */
  elect(candidate: string, voters: readonly string[]): void {
    this.#bench.fire(candidate, 'election')
    this.#monitorAll()
    const among = [candidate, ...voters]
    for (const type of ['request-vote', 'vote'])
      this.deliver(({ from, to, message }) => message.type === type && among.includes(from) && among.includes(to))
  }

  /**
   * Delivers the messages among these nodes until none is left. `cutAfter` removes the entries after that index from
   * each AppendEntries.
   */
  exchange(nodes: readonly string[], cutAfter: number = Number.POSITIVE_INFINITY): void {
    for (let turn = 0; turn < 100; turn++)
      if (!this.deliver(({ from, to }) => nodes.includes(from) && nodes.includes(to), cutAfter)) return
    throw new Error('they never stop talking')
  }

  /** Delivers the pending messages that `chosen` selects. Returns false if there were none. */
  deliver(chosen: (item: Pending) => boolean, cutAfter: number = Number.POSITIVE_INFINITY): boolean {
    const items = this.#bench.underWay as Pending[]
    this.#bench.underWay = items.filter((item) => !chosen(item))
    const delivered = items.filter(chosen)
    for (const { from, to, message } of delivered) {
      if (this.#bench.node(to).state === undefined) continue
      this.#bench.step(to, { type: 'message', from, message: RAFT_KV_INSIDE.cut(message, cutAfter) })
      this.#monitorAll()
    }
    return delivered.length > 0
  }

  /** Reports the state of all running nodes to the invariant monitors. It is called after every action. */
  #monitorAll(): void {
    for (const node of this.#names) {
      const { state } = this.#bench.node(node)
      if (state !== undefined) this.monitor.stepped(node, RAFT_KV_INSIDE.view(state), 0)
    }
  }
}
