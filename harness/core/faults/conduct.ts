/**
 * Says what the faults of a family do, for the checkers that must know. A history gives only the family's name. The record therefore keeps
 * what the user's own families did, so that a later check needs none of their code.
 */
import { FAMILIES_WITH_STEP } from './built-in.generated.ts'

/** What a fault family does: the same as a built-in family, or a list of kinds of action such as 'process kill'. */
type Conduct = { readonly sameAs: string } | { readonly steps: readonly string[] }

/** What each user-defined fault family did: the same as a built-in family, or a list of actions such as 'process kill'. */
export type OwnFamilies = { readonly [family: string]: Conduct }

export type StepKind = keyof typeof FAMILIES_WITH_STEP

/** Returns the name to look up in a system's promises. For a user's copy of a built-in family, that is the original's name. */
export function promisedName(family: string, own: OwnFamilies | undefined): string {
  const conduct = own?.[family]
  return conduct !== undefined && 'sameAs' in conduct ? conduct.sameAs : family
}

/** Returns true if the family's faults perform one of these kinds of action, such as 'process kill'. */
export function takesStep(family: string, own: OwnFamilies | undefined, ...kinds: readonly StepKind[]): boolean {
  const conduct = own?.[family]
  if (conduct !== undefined && 'steps' in conduct) return kinds.some((kind) => conduct.steps.includes(kind))
  return kinds.some((kind) => FAMILIES_WITH_STEP[kind].some((each) => each === promisedName(family, own)))
}
