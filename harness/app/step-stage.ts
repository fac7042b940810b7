/** Lets the steps, which use promises, act through the interpreter of plans, so that their faults are confirmed and recorded like any others. */

import type { Stage } from '../../nemesis/interpreter/actions.ts'
import type { Interpreter } from '../../nemesis/interpreter/interpreter.ts'
import { Scope } from '../../nemesis/interpreter/scope.ts'
import type { Task } from '../../nemesis/tasks/ask.ts'
import type { Action, FaultPlan } from '../core/plan/step.ts'

export type StepStage = {
  /** Carries out an action as a step of a plan, and returns whether a measurement confirmed it. */
  act(action: Action): Promise<boolean>
  readonly nowNs: () => number
  /** It aborts when the main phase ends. */
  readonly over: AbortSignal
  /** Reports what a long wait is for. Only callers without a status line give it. */
  readonly onWait?: (text: string) => void
}

export function* asTask(
  run: (stage: StepStage) => Promise<void>,
  plan: FaultPlan,
  stage: Stage,
  interpreter: Interpreter,
): Task {
  // The steps wait for the service and not for the clock, so none of them can be late.
  const scope = new Scope({ ...plan, toleranceNs: Infinity })
  const { host, faults, bell, isOver } = stage
  const over = new AbortController()
  function* act(action: Action, done: (isConfirmed: boolean) => void): Task {
    const before = faults.injected.length
    const outcome = isOver() ? undefined : yield* interpreter.step({ action }, scope)
    yield* faults.measured()
    if (isOver()) over.abort()
    done(outcome !== undefined && faults.injected.slice(before).every(({ isConfirmed }) => isConfirmed))
  }
  let ended: PromiseSettledResult<void> | undefined
  const running = run({
    act: (action) => new Promise((done) => host.spawn(act(action, done))),
    nowNs: () => host.nowNs(),
    over: over.signal,
  })
  void Promise.allSettled([running]).then(([result]) => {
    ended = result
    bell.ring()
  })
  yield* bell.until(() => ended !== undefined || isOver())
  over.abort()
  yield* bell.until(() => ended !== undefined)
  if (ended?.status === 'rejected') throw ended.reason
}
