/** The instances of the user's service are nodes that a plan can name. They are no servers, so words such as `all` leave them out. */
import type { ServiceSteps } from '../../contracts/service-support.ts'
import { canHitInstances, FOR_INSTANCES } from '../../contracts/takes-out.ts'
import type { Action, FaultPlan } from '../../core/plan/step.ts'
import { actionText } from '../../core/plan/text.ts'
import { APP } from '../../core/service.ts'
import type { Task } from '../ask.ts'
import type { Stage } from './actions.ts'
import type { Interpreter } from './interpreter.ts'
import { Mistake } from './mistake.ts'
import { Scope } from './scope.ts'

/** Throws Mistake if the action cannot be done to these nodes. */
export function checkInstances({ instances, family }: Stage, action: Action, nodes: readonly string[]): void {
  if (instances.length === 0 || ['heal', 'choose', 'await-ready'].includes(action.do)) return
  const fault = action.do === 'fault' ? family(action.family) : undefined
  const count = nodes.filter((node) => instances.includes(node)).length
  const text = `'${actionText(action)}'`
  if (count > 0 && !(fault && canHitInstances(fault)))
    throw new Mistake(`${text} cannot hit an instance of your service`, FOR_INSTANCES)
  if (count === nodes.length) return
  if (fault?.needs.includes('requests'))
    throw new Mistake(`${text} hits only your service`, `Name ${[APP, ...instances].join(' or ')}.`)
  if (count > 0)
    throw new Mistake(`${text} names both servers and instances of your service`, 'Give each a step of its own.')
}

/** Runs `--nemesis service-steps`, whose faults pass through the interpreter as those of any plan do. */
export function* runServiceSteps(plan: FaultPlan, steps: ServiceSteps, stage: Stage, interpreter: Interpreter): Task {
  const scope = new Scope(plan)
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
  const running = steps.run(plan.serviceSteps ?? [], {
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
