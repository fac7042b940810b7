/** Sends the writes of the epilogue, one at a time, each with a value that no earlier operation has used. */
import type { ClientRequest } from '../../contracts/client.ts'
import type { WorkloadClosing } from '../../contracts/workload.ts'
import type { ClientOp } from '../../core/history/op.ts'
import { hasSucceeded } from '../../core/outages/requests.ts'
import { FIRST_PROBE } from '../../core/probes.ts'
import { type Stages, single } from './stages.ts'

/** Neither workloads nor probes count this far, and the numbers still fit 32 bits. */
const FIRST_NUMBER = 1.5 * FIRST_PROBE
/** The final reads of transactions may write to the keys that follow the highest one, so these stay free. */
const KEYS_APART = 1_000

export type WriteTo = NonNullable<WorkloadClosing['writeTo']>
export type SentWrite = { readonly isServed: boolean; readonly lastError: string | undefined; readonly nowNs: number }

export class FreshWrites {
  readonly #writeTo: WriteTo
  #number = FIRST_NUMBER
  #key = FIRST_NUMBER
  #answer: ClientOp | undefined

  constructor(writeTo: WriteTo) {
    this.#writeTo = writeTo
  }

  /** Returns the function that such writes call. */
  functionOf(writeTo: WriteTo = this.#writeTo): ClientRequest['f'] {
    return writeTo(String(FIRST_NUMBER), FIRST_NUMBER).f
  }

  /** The caller passes each completion of the epilogue. */
  note(op: ClientOp): void {
    this.#answer = op
  }

  unusedKey(): string {
    this.#key += KEYS_APART
    return String(this.#key)
  }

  /** A refusal by design, as of a lock that is taken, counts as served. */
  *send(key: string, worker: number, writeTo: WriteTo = this.#writeTo): Stages<SentWrite> {
    const nowNs = yield single({ ...writeTo(key, this.#number++), worker })
    const answer = this.#answer
    return { isServed: answer !== undefined && hasSucceeded(answer), lastError: answer?.error?.message, nowNs }
  }
}
