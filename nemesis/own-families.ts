/** Describes user-defined fault types by what they did in a run, so that checkers treat a renamed built-in fault like the original. */

import { isDeepStrictEqual } from 'node:util'
import type { AppliedFault, FaultFamily } from '../harness/contracts/nemesis.ts'
import { HarnessError } from '../harness/core/errors.ts'
import { FAMILIES_WITH_STEP } from '../harness/core/faults/built-in.generated.ts'
import { type OwnFamilies, takesStep } from '../harness/core/faults/conduct.ts'
import { BUILT_IN_FAMILIES, isUsersFamily, PLAN_FAMILIES } from './index.ts'

/** A fault that a run has applied. */
type Injected = { readonly family: FaultFamily; readonly applied: AppliedFault }

/** Returns true if one of these faults sets a node's clock, or makes it jump. */
export function movesClocks(faults: readonly Injected[]): boolean {
  const own = ownFamiliesOf(faults)
  return faults.some(({ family }) => takesStep(family.type, own, 'clock set', 'clock jump', 'wall-clock set'))
}

/** Describes the user-defined families among these faults, or returns undefined if all are built in. */
export function ownFamiliesOf(faults: readonly Injected[]): OwnFamilies | undefined {
  const own = faults.filter(({ family }) => isUsersFamily(family))
  const entries = [...Map.groupBy(own, ({ family }) => family.type)].map(([type, its]) => {
    const original = BUILT_IN_FAMILIES.find((other) => its.every((fault) => takesSameSteps(other, fault)))
    return [
      type,
      original === undefined ? { steps: [...new Set(its.flatMap(stepKindsOf))] } : { sameAs: original.type },
    ]
  })
  return entries.length === 0 ? undefined : Object.fromEntries(entries)
}

/** An interrupted run did not record what its user-defined faults did. Assume that they did everything, to avoid false violations. */
export function unrecordedFamilies(faults: readonly { readonly type: string }[]): OwnFamilies {
  const own = faults.filter(({ type }) => [...BUILT_IN_FAMILIES, ...PLAN_FAMILIES].every((each) => each.type !== type))
  return Object.fromEntries(own.map(({ type }) => [type, { steps: Object.keys(FAMILIES_WITH_STEP) }]))
}

function stepKindsOf({ family, applied }: Injected): readonly string[] {
  return family.apply(applied).flatMap((step) => ('port' in step ? `${step.port} ${step.do}` : []))
}

function takesSameSteps(other: FaultFamily, { family, applied }: Injected): boolean {
  const stepsOf = (each: FaultFamily): readonly unknown[] => [each.apply(applied), each.heal(applied)]
  try {
    return isDeepStrictEqual(stepsOf(other), stepsOf(family))
  } catch (error) {
    // One fault type threw because the other's fault lacks parameters that it needs, so the two types do not act alike.
    if (error instanceof HarnessError) return false
    throw error
  }
}
