/** The instances of the user's service are nodes that a plan can name. They are no servers, so words such as `all` leave them out. */

import { canHitInstances, FOR_INSTANCES } from '../../harness/contracts/takes-out.ts'
import type { Action, FaultAction } from '../../harness/core/plan/step.ts'
import { actionText } from '../../harness/core/plan/text.ts'
import { APP, instancesNamed } from '../../harness/core/service.ts'
import type { Due, Stage } from './actions.ts'
import { Mistake } from './mistake.ts'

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

/** An instance has no links that a partition could cut, so `isolate` cuts its relayed connections. Returns undefined for any other step. */
export function instanceFaultOf({ instances }: Stage, action: FaultAction, { scope }: Due): FaultAction | undefined {
  if (action.do !== 'fault' || action.family !== 'partition' || action.parameters['direction'] !== 'both')
    return undefined
  const words = [action.nodes].flat(2).flatMap((word) => (typeof word === 'string' ? (scope.get(word) ?? word) : []))
  const hitsInstance = words.some((word) => instancesNamed(instances, word).length > 0)
  return hitsInstance ? { ...action, family: 'cut-off', parameters: {} } : undefined
}
