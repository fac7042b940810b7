/** One worker's final reads of a log or queue that messages may still reach, for example through a redelivery. */
import type { ClientRequest } from '../contracts/client.ts'
import { DONE, type Generator } from '../contracts/generator.ts'
import type { Json } from '../core/json.ts'
import { pending } from '../generator/steps.ts'
import { timeLimit } from '../generator/time-limit.ts'

const PAUSE_NS = 500_000_000
const FAILURES_MAX = 20
/** The reads end after this long and the quiet time, in case messages never stop coming. */
const READING_MAX_NS = 120_000_000_000

type Reading = {
  readonly request: ClientRequest
  readonly quietNs: number
  isEmpty(answer: Json): boolean
  /** While this returns true, the reads continue even if the quiet time has passed. */
  awaitsMore?(nowNs: number): boolean
}
/** Both counts begin again with each message. */
type Progress = { readonly empty: number; readonly failed: number; readonly notBeforeNs: number }

const FRESH: Progress = { empty: 0, failed: 0, notBeforeNs: 0 }

/** Repeats the request until its answers have been empty for `quietNs`. If it gives up, the checker sees that the read is incomplete. */
export function readUntilQuiet(reading: Reading): Generator {
  return timeLimit(READING_MAX_NS + reading.quietNs, readOn(reading, FRESH))
}

function readOn(reading: Reading, { empty, failed, notBeforeNs }: Progress): Generator {
  return {
    next({ free: [worker], timeNs }) {
      const isQuiet = (empty - 1) * PAUSE_NS >= reading.quietNs && !reading.awaitsMore?.(timeNs)
      if (isQuiet || failed >= FAILURES_MAX) return DONE
      if (timeNs < notBeforeNs) return pending(this, notBeforeNs)
      if (worker === undefined) return pending(this, undefined)
      const waiting: Generator = {
        next: () => pending(waiting, undefined),
        update(event) {
          if (event.type === 'invoke' || event.worker !== worker) return waiting
          const paused = { empty, failed, notBeforeNs: event.timeNs + PAUSE_NS }
          if (event.type !== 'ok') return readOn(reading, { ...paused, failed: failed + 1 })
          return readOn(reading, reading.isEmpty(event.value) ? { ...paused, empty: empty + 1 } : FRESH)
        },
      }
      return { type: 'op', op: { worker, ...reading.request }, next: waiting }
    },
    update() {
      return this
    },
  }
}
