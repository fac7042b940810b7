/**
 * Outcomes for operations in simulated tests of generators, modelled on perfect-info and imperfect in
 * jepsen.generator.test. Without one of these, every operation succeeds.
 */
import type { OpRequest } from '../../harness/contracts/generator.ts'
import type { Outcome } from './simulate-generator.ts'

/** Ends every operation as info, with an unknown outcome. */
export function perfectInfo({ value }: OpRequest): Outcome {
  return { type: 'info', value }
}

/**
 * Makes each worker's operations end as fail, info and ok in turn. The result has state, so create one for each
 * simulation.
 */
export function imperfect(): (op: OpRequest) => Outcome {
  const types = ['fail', 'info', 'ok'] as const
  const done = new Map<OpRequest['worker'], number>()
  return ({ worker, value }) => {
    const n = done.get(worker) ?? 0
    done.set(worker, n + 1)
    return { type: types[n % 3] ?? 'ok', value }
  }
}
