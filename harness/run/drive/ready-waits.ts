/**
 * Makes the next fault wait until all nodes pass their readiness check. Requests alone cannot show that a node hangs if no client calls it, or if it
 * is a follower that always refuses them.
 */
import type { Host, Task } from '../../../nemesis/tasks/ask.ts'
import type { ClientOp } from '../../core/history/op.ts'
import { HELD_NS } from '../../core/outages/requests.ts'
import type { Awaited, Standstill } from './standstill-watch.ts'

export type ReadyWaitParts = {
  readonly host: Pick<Host, 'nodes' | 'spawn' | 'nowNs'>
  readonly recoveryMs: number
  /** Returns true once the nodes have become ready after the last heal. */
  isReadyAtEnd(): boolean
}

/** One readiness check of all nodes, made in the period without faults that began at `calmNs`. */
type Question = { readonly calmNs: number; endedNs?: number; failure?: string | undefined }

/** Once a node has used up the recovery time, later checks wait only this long, which is enough to see whether a fault has cured it. */
const AGAIN_MS = 5_000

export class ReadyWaits implements Awaited {
  readonly #parts: ReadyWaitParts
  readonly #servedNs = new Map<string | undefined, number>()
  #question: Question | undefined
  #readyNs = 0
  #hasGivenUp = false

  constructor(parts: ReadyWaitParts) {
    this.#parts = parts
  }

  note({ type, node, time }: ClientOp): void {
    if (type === 'ok') this.#servedNs.set(node, time)
  }

  /** Checks the nodes once after each heal, unless all of them soon serve a request. The next fault waits until that check has ended. */
  isDue(nowNs: number, calmNs: number): boolean {
    const { host, recoveryMs } = this.#parts
    if (this.#question?.calmNs === calmNs) return this.#question.endedNs === undefined
    const leftMs = recoveryMs - (nowNs - calmNs) / 1e6
    const haveServed = host.nodes.every((node) => (this.#servedNs.get(node) ?? 0) > calmNs)
    if (calmNs === 0 || leftMs <= 0 || haveServed) return false
    if (nowNs - calmNs < HELD_NS) return true
    this.#question = { calmNs }
    host.spawn(this.#ask(this.#question, this.#hasGivenUp ? Math.min(leftMs, AGAIN_MS) : leftMs))
    return true
  }

  /** Reports only a check that failed after the whole recovery time. It fails earlier if a server has crashed, which is reported elsewhere. */
  giveUp(nowNs: number, calmNs: number): readonly Standstill[] {
    const { recoveryMs, isReadyAtEnd } = this.#parts
    const { endedNs = 0, failure } = this.#question ?? {}
    if (this.#hasGivenUp || failure === undefined || endedNs - calmNs < recoveryMs * 1e6) return []
    this.#hasGivenUp = true
    const hasEnded = () => this.#readyNs > nowNs || isReadyAtEnd()
    const [lastError] = failure.split('\n', 1)
    return [{ code: 'degraded', what: 'not every node was ready', lengthNs: nowNs - calmNs, lastError, hasEnded }]
  }

  *#ask(question: Question, withinMs: number): Task {
    question.failure = (yield { ask: 'ready', withinMs: Math.ceil(withinMs) + 1 }).failure
    question.endedNs = this.#parts.host.nowNs()
    if (question.failure === undefined) this.#readyNs = question.endedNs
  }
}
