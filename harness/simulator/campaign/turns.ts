/**
 * Lets a workload's generator choose the operations of a random test case. A client's next operation may depend on
 * responses, such as a lock's token, so a new case fixes only when each client acts. Before the case is stored, these
 * placeholders are replaced by the operations that ran, so it replays and shrinks without the generator.
 */
import type { Context, Generator, GeneratorEvent, GeneratorStep } from '../../contracts/generator.ts'
import type { Workload, WorkloadContext } from '../../contracts/workload.ts'
import type { Case, PlannedOperation } from '../../core/case.ts'
import { invariant } from '../../core/errors.ts'
import type { History } from '../../core/history/history.ts'
import { type ClientOp, isClientOp, isPhaseOp } from '../../core/history/op.ts'
import { Random } from '../../core/random.ts'
import { pending } from '../../generator/steps.ts'
import { plannedOperations } from './planned-operations.ts'

/** The `f` of a planned operation that the workload's generator has yet to decide. */
export const TURN = 'turn'

/** Builds the context for a workload's generator. Each `purpose` gets its own random stream from the case's seed. */
export function contextOf({ seed, clients, settings }: Case, purpose: string): WorkloadContext {
  return { random: Random.stream(seed, purpose), concurrency: clients.length, settings }
}

export function turnsOf(planned: Case, workload: Workload): Generator {
  const plan = plannedOperations(planned.operations, planned.clients.length)
  return new Turns(plan, workload.generator(contextOf(planned, 'workload')))
}

class Turns implements Generator {
  readonly #plan: Generator
  readonly #workload: Generator

  constructor(plan: Generator, workload: Generator) {
    this.#plan = plan
    this.#workload = workload
  }

  next(context: Context): GeneratorStep {
    const step = this.#plan.next(context)
    // Never end the main phase early, so that deleting planned operations that never began from a test case does not change its run.
    if (step.type !== 'op') return pending(this, step.type === 'done' ? undefined : step.wakeAtNs)
    if (step.op.f !== TURN) return { ...step, next: new Turns(step.next, this.#workload) }
    const only = [step.op.worker]
    const drawn = this.#workload.next({ timeNs: context.timeNs, free: only, workers: only })
    invariant(drawn.type === 'op', 'the workload of a campaign has an operation for every turn', { step: drawn.type })
    return { ...drawn, next: new Turns(step.next, drawn.next) }
  }

  update(event: GeneratorEvent): Generator {
    const workload = this.#workload.update(event)
    return workload === this.#workload ? this : new Turns(this.#plan, workload)
  }
}

/**
 * Returns the case with each placeholder operation (turn) replaced by the operation that ran in `history`, or dropped
 * if it never began. Both cases give the same run.
 */
export function withoutTurns(planned: Case, history: History): Case {
  if (!planned.operations.some(({ f }) => f === TURN)) return planned
  const begun = planned.clients.map((): ClientOp[] => [])
  for (const op of history.ops()) {
    if (isPhaseOp(op) && op.value.phase !== 'main') break
    if (isClientOp(op) && op.type === 'invoke') begun[op.process % begun.length]?.push(op)
  }
  const operations = planned.operations.flatMap(({ atNs, worker }): PlannedOperation[] => {
    const op = begun[worker]?.shift()
    return op === undefined ? [] : [{ atNs, worker, f: op.f, ...(op.key && { key: op.key }), value: op.value }]
  })
  const unusedTurns = planned.operations.length - operations.length
  return { ...planned, operations, ...(unusedTurns > 0 && { unusedTurns }) }
}
