/**
 * Runs scripts on a simulated cluster, synchronously and deterministically. Each wait advances the simulation until its
 * condition holds. Throws InternalError SIM_STUCK if the simulation runs out of events.
 */

import { type Performed, type RecordFault, SimHost } from '../../../nemesis/tasks/sim-host.ts'
import type { ClientRequest, Completion } from '../../contracts/client.ts'
import type { SimCluster } from '../../contracts/cluster.ts'
import type { Call, MessageLook, ScriptRuntime, Steps } from '../../contracts/script-runtime.ts'
import { InternalError, invariant } from '../../core/errors.ts'
import type { MessagePattern } from '../../core/raft/message.ts'
import { MessageSearch } from './message-search.ts'

export class SimRuntime implements ScriptRuntime {
  readonly cluster: SimCluster
  readonly nowNs: () => number
  events = 0
  #calls = 0
  #wakeNs = -1

  constructor(cluster: SimCluster) {
    this.cluster = cluster
    this.nowNs = cluster.nowNs
  }

  run<Result>(steps: Steps<Result>): Result {
    const step = steps.next()
    invariant(step.done === true, 'nothing in the simulator is a promise', {})
    return step.value
  }

  /** Advances the simulation until no operation is pending. */
  close(): void {
    this.runUntil(() => this.#calls === 0)
  }

  sleep(ms: number): void {
    if (ms === 0) return
    const endNs = this.nowNs() + ms * 1e6
    this.cluster.wakeAt(endNs, () => {})
    this.runUntil(() => this.nowNs() >= endNs)
  }

  /**
   * Advances the simulation by one event. It schedules a wake-up at `endNs`, in case no other event comes before then.
   */
  change(endNs: number): void {
    if (this.#wakeNs !== endNs) this.cluster.wakeAt(endNs, () => {})
    this.#wakeNs = endNs
    this.#advance()
  }

  host(record: RecordFault, performed?: Performed): SimHost {
    return new SimHost(this.cluster, record, performed)
  }

  invoke({ node, request, deadlineMs }: Call, done: (completion: Completion) => void): () => void {
    let isOpen = true
    this.#calls++
    this.cluster.invoke(node, request, deadlineMs, (completion) => {
      isOpen = false
      this.#calls--
      done(completion)
    })
    return () => this.runUntil(() => !isOpen)
  }

  answers(nodes: readonly string[], request: ClientRequest, deadlineMs: number): readonly boolean[] {
    const types = new Map<string, Completion['type']>()
    for (const node of nodes) this.cluster.invoke(node, request, deadlineMs, ({ type }) => types.set(node, type))
    this.runUntil(() => types.size === nodes.length)
    return nodes.map((node) => types.get(node) === 'ok')
  }

  search(patterns: readonly MessagePattern[]): MessageLook | undefined {
    const { messages } = this.cluster
    const search = messages && new MessageSearch(messages, patterns)
    return search && (() => search.look())
  }

  runUntil(isOver: () => boolean): void {
    while (!isOver()) this.#advance()
  }

  #advance(): void {
    this.events++
    if (this.cluster.advance()) return
    throw new InternalError('SIM_STUCK', 'the simulated world stopped before the script was over')
  }
}
