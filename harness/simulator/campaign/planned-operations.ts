/**
 * A generator for operations that were planned in advance. Each begins at its planned time, or as soon as its worker is
 * free after that, and each worker keeps the order of its operations. The generator is done when all have begun.
 */

import { type Context, DONE, type Generator, type GeneratorStep } from '../../contracts/generator.ts'
import type { PlannedOperation } from '../../core/case.ts'
import { pending } from '../../generator/steps.ts'

const NEVER = Number.POSITIVE_INFINITY

/** Each worker's planned operations and their due times, which end with a sentinel. A typed array is fast to search. */
type Queues = { readonly operations: readonly (readonly PlannedOperation[])[]; readonly dueNs: readonly Float64Array[] }

/** `operations` must be sorted by time. Each call of `next` costs O(workers). */
export function plannedOperations(operations: readonly PlannedOperation[], workers: number): Generator {
  const queues = Array.from({ length: workers }, (): PlannedOperation[] => [])
  for (const operation of operations) queues[operation.worker]?.push(operation)
  return new Planned(
    { operations: queues, dueNs: queues.map((queue) => Float64Array.from([...queue.map(({ atNs }) => atNs), NEVER])) },
    queues.map(() => 0),
    operations.length,
  )
}

class Planned implements Generator {
  readonly #queues: Queues
  /** The number of operations that each worker has begun. */
  readonly #positions: readonly number[]
  /** The number of operations that have not begun yet. */
  readonly #left: number

  constructor(queues: Queues, positions: readonly number[], left: number) {
    this.#queues = queues
    this.#positions = positions
    this.#left = left
  }

  next({ timeNs, free }: Context): GeneratorStep {
    if (this.#left === 0) return DONE
    const earliest = this.#earliest(free)
    if (earliest === undefined) return pending(this, undefined)
    if (earliest.atNs > timeNs) return pending(this, earliest.atNs)
    const { worker, f, key, value } = earliest
    const op = key === undefined ? { worker, f, value } : { worker, f, value, key }
    const begun = this.#positions.slice()
    begun[worker] = (begun[worker] as number) + 1
    return { type: 'op', op, next: new Planned(this.#queues, begun, this.#left - 1) }
  }

  update(): Generator {
    return this
  }

  #earliest(free: Context['free']): PlannedOperation | undefined {
    const { operations, dueNs } = this.#queues
    let first = 0
    let firstNs = NEVER
    for (const worker of free) {
      if (typeof worker !== 'number' || worker >= dueNs.length) continue
      const atNs = (dueNs[worker] as Float64Array)[this.#positions[worker] as number] as number
      if (atNs >= firstNs) continue
      first = worker
      firstNs = atNs
    }
    return firstNs === NEVER ? undefined : operations[first]?.[this.#positions[first] as number]
  }
}
