/** Notices answers that take far longer at the end of a run than at first. That is only a warning, since a busy machine causes it too. */

import type { ClientOp } from '../../core/history/op.ts'
import type { OpSchema } from '../../core/history/op-schema.ts'
import { outageKindOf, RECEIVES } from '../../core/outages/requests.ts'
import type { RunPart } from './progress-watch.ts'

const SLOWER = 10
/** A busy machine easily turns 1 ms into 10 ms, so shorter times get no warning. */
const NOTICEABLE_MS = 100
/** A median needs at least this many answers, and the latest of them are enough. */
const ANSWERS = { least: 3, most: 200 }

type Latencies = { readonly beginning: number[]; readonly closing: number[] }

export class LatencyWatch {
  readonly #schema: OpSchema
  readonly #invokedNs = new Map<number, number>()
  /** The latencies in ms of each kind of request, by its name in the warning. */
  readonly #kinds = new Map<string, Latencies>()

  constructor(schema: OpSchema) {
    this.#schema = schema
  }

  /** The caller passes each invocation and completion. */
  note(op: ClientOp, part: RunPart): void {
    if (part !== 'beginning' && part !== 'closing') {
      if (this.#invokedNs.size > 0) this.#invokedNs.clear()
      return
    }
    const invokedNs = this.#invokedNs.get(op.process)
    if (op.type === 'invoke') this.#invokedNs.set(op.process, op.time)
    else this.#invokedNs.delete(op.process)
    // A consumer waits for messages on purpose.
    if (op.type !== 'ok' || invokedNs === undefined || RECEIVES.has(op.f)) return
    const of = outageKindOf(op, { functions: this.#schema })
    if (of === undefined) return
    const name = op.f === of ? `${of}s` : `${of}s ('${op.f}')`
    const kind = this.#kinds.get(name) ?? { beginning: [], closing: [] }
    this.#kinds.set(name, kind)
    if (kind[part].push((op.time - invokedNs) / 1e6) > ANSWERS.most) kind[part].shift()
  }

  /** Describes the slowest kind of request among those that have become much slower. */
  get warning(): string | undefined {
    const [slowest] = [...this.#kinds]
      .filter(([, { beginning, closing }]) => Math.min(beginning.length, closing.length) >= ANSWERS.least)
      .map(([name, { beginning, closing }]) => ({ name, firstMs: medianOf(beginning), nowMs: medianOf(closing) }))
      .filter(({ firstMs, nowMs }) => nowMs >= Math.max(NOTICEABLE_MS, SLOWER * firstMs))
      .sort((a, b) => b.nowMs - a.nowMs)
    if (slowest === undefined) return undefined
    const [now, first] = [slowest.nowMs, slowest.firstMs].map((ms) => `${Number(ms.toPrecision(2))} ms`)
    return `Answers were still slow at the end: ${slowest.name} took a median of ${now}, compared with ${first} at first.`
  }
}

function medianOf(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[values.length >> 1] ?? 0
}
