/** Holds the faults of a user's family to the parameters that it declares. A built-in family checks its own as it reads them. */
import type { FaultFamily } from '../harness/contracts/nemesis.ts'
import type { Fault } from '../harness/core/faults/fault.ts'
import { declaredParameters, type Parameter, readParameter } from '../harness/core/plan/declaration.ts'
import { BUILT_IN_FAMILIES, PLAN_FAMILIES } from './index.ts'

/** Returns the fault if its parameters are as declared. A drawn fault is not complete, because a plan may add required ones. */
export function checkParameters(family: FaultFamily, fault: Fault, isComplete = false): Fault {
  for (const [name, { isRequired }] of ownParameters(family))
    if (name in fault.parameters || (isRequired && isComplete)) readParameter(fault, declaredParameters(family), name)
  return fault
}

/** Adds that check to a family that a script passes as an object, and that no loader has therefore seen. */
export function withParametersChecked(family: FaultFamily): FaultFamily {
  if (ownParameters(family).length === 0) return family
  const apply: FaultFamily['apply'] = (applied) =>
    family.apply({ ...applied, fault: checkParameters(family, applied.fault, true) })
  // A spread alone would lose the methods of a class.
  return Object.setPrototypeOf({ ...family, apply }, family)
}

/** A copy of a built-in family inherits its declaration, but may give the parameters other meanings. */
function ownParameters(family: FaultFamily): readonly (readonly [string, Parameter])[] {
  const declared = declaredParameters(family)
  const isInherited = [...BUILT_IN_FAMILIES, ...PLAN_FAMILIES].some(({ parameters }) => parameters === declared)
  return isInherited ? [] : Object.entries(declared)
}
