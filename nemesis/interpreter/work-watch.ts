/** Watches a run's operations to detect when the application works again after one of its services was killed. */

import { type ClientOp, isClientOp, type Op } from '../../harness/core/history/op.ts'
import { PROGRESS_NS } from '../../harness/core/results/crash-points.ts'

/** One `add` operation. `shownBy` has the consumers whose reads have returned its value. */
export type WatchedInput = {
  readonly sentNs: number
  isAccepted: boolean
  readonly shownBy: Set<unknown>
  isShown: boolean
}

export class WorkWatch {
  readonly #consumers: number | undefined
  readonly #open = new Map<number, ClientOp>()
  /** The `add` operations by their values, in the order in which they were sent. */
  readonly #inputs = new Map<unknown, WatchedInput>()
  /** The application has accepted these inputs, but no read has shown their effects yet. */
  readonly #unshown = new Set<WatchedInput>()
  #lastSuccessNs = -1
  /** The number of requests that the application has fully processed. */
  shown = 0
  /** The time at which the newest of these requests was sent. */
  newestShownNs = -1

  /** `consumers` is given only for the workload `eventually`. In other workloads, a request counts as processed once it returns ok. */
  constructor(consumers: number | undefined) {
    this.#consumers = consumers
  }

  note(op: Op): void {
    if (!isClientOp(op)) return
    if (op.type === 'invoke') {
      this.#open.set(op.process, op)
      if (this.#consumers !== undefined && op.f === 'add')
        this.#inputs.set(op.value, { sentNs: op.time, isAccepted: false, shownBy: new Set(), isShown: false })
      return
    }
    const call = this.#open.get(op.process)
    this.#open.delete(op.process)
    if (call === undefined || op.type !== 'ok') return
    if (this.#consumers === undefined) this.#lastSuccessNs = Math.max(this.#lastSuccessNs, call.time)
    else if (op.f === 'read') this.#read(call, op)
    else {
      const input = this.#inputs.get(call.value)
      if (input === undefined) return
      input.isAccepted = true
      if (!input.isShown) this.#unshown.add(input)
    }
  }

  /** Returns true if the application has fully processed a request that was sent at this time or later. */
  hasEffectSince(sinceNs: number): boolean {
    return this.#lastSuccessNs >= sinceNs || this.#acceptedSince(sinceNs).some(({ isShown }) => isShown)
  }

  /**
   * Returns when the first period of `PROGRESS_NS` began in which the application processed every request that it acknowledged.
   * One success does not prove recovery, because each dead connection in a pool may still lose a later request.
   */
  workingSince(sinceNs: number): number | undefined {
    if (this.#lastSuccessNs >= sinceNs + PROGRESS_NS) return sinceNs
    let startNs: number | undefined
    for (const { sentNs, isShown } of this.#acceptedSince(sinceNs)) {
      startNs = isShown ? (startNs ?? sentNs) : undefined
      if (startNs !== undefined && sentNs - startNs >= PROGRESS_NS) return startNs
    }
    return undefined
  }

  /** Returns how many acknowledged adds that were sent between these times have not yet appeared in every consumer's reads. */
  backlog(sinceNs: number, untilNs: number): number {
    return this.unshown(untilNs).filter(({ sentNs }) => sentNs >= sinceNs).length
  }

  /** Returns the acknowledged adds that were sent until this time, and have not yet appeared in every consumer's reads. */
  unshown(untilNs: number): readonly Readonly<WatchedInput>[] {
    return [...this.#unshown].filter(({ sentNs }) => sentNs <= untilNs)
  }

  #acceptedSince(sinceNs: number): readonly WatchedInput[] {
    return [...this.#inputs.values()].filter(({ isAccepted, sentNs }) => isAccepted && sentNs >= sinceNs)
  }

  #read(call: ClientOp, { value }: ClientOp): void {
    for (const number of Array.isArray(value) ? value : []) {
      const input = this.#inputs.get(number)
      if (input === undefined || input.isShown) continue
      input.isShown = input.shownBy.add(call.value).size === this.#consumers
      if (!input.isShown) continue
      this.shown += 1
      this.#unshown.delete(input)
      this.newestShownNs = Math.max(this.newestShownNs, input.sentNs)
    }
  }
}
