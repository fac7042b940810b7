/**
 * An assertion may fail on the imaginary cluster and hold on the real one. A generator cannot continue after it has thrown, so the steps
 * behind such an assertion are read from the plan's source, and the run is prepared for them as if the plan listed them in `uses`.
 */
import { readFileSync } from 'node:fs'
import { isPlan } from '../contracts/plan.ts'
import type { Rehearsal } from '../contracts/rehearsal.ts'
import { FAMILY_VERBS } from '../core/faults/built-in.generated.ts'
import { methodName, VERBS } from '../core/plan/grammar.ts'
import type { FaultPlan, Trigger } from '../core/plan/step.ts'
import { placeText } from '../core/plan/text.ts'

/** Returns the names of the families that the steps may need. Some may not exist, or be impossible in this run. */
export function unrehearsedFamilies({ cutShortAt }: Rehearsal, plans: readonly FaultPlan[]): readonly string[] {
  if (cutShortAt === undefined) return []
  const source = [...new Set(cutShortAt.flat().map(({ file }) => file))].map(sourceOf).join('\n')
  const called = new Set([...source.matchAll(/(?:yield\*\s*\w+|\bt)\.(\w+)\(/g)].map(([, method]) => method))
  const verbs = [...FAMILY_VERBS, ...Object.keys(VERBS)].filter((verb) => called.has(methodName(verb)))
  return [
    ...verbs.map((verb) => (verb === 'elect' ? 'cut' : (VERBS[verb]?.family ?? verb))),
    ...(/\bport\b/.test(source) ? verbs.map((verb) => `${verb}-port`) : []),
    ...(called.has('lag') && /\bclients\b/.test(source) ? ['client-lag'] : []),
    // An exact step needs the launcher, as a hold does.
    ...(/\bexact\s*:/.test(source) ? ['hold'] : []),
    ...[...source.matchAll(/\.fault\(\s*['"`]([\w-]+)/g)].flatMap(([, type]) => type ?? []),
    ...plans.flatMap((plan) => (isPlan(plan) ? plan.families.map(({ type }) => type) : [])),
  ]
}

/** Returns the events that must be watched from the start, because such a step may wait for one that has just happened. */
export function unrehearsedTriggers({ cutShortAt }: Rehearsal, hasLeader: boolean): readonly Trigger[] {
  if (cutShortAt === undefined) return []
  return [{ on: 'start' }, { on: 'exit' }, ...(hasLeader ? [{ on: 'new-leader' } as const] : [])]
}

export function unrehearsedWarnings({ cutShortAt = [] }: Pick<Rehearsal, 'cutShortAt'>): readonly string[] {
  const places = new Set(cutShortAt.map(([place]) => (place === undefined ? '' : ` at ${placeText(place)}`)))
  return [...places].map(
    (where) => `The timeline lacks the steps after the assertion${where}, which only a real run can decide.`,
  )
}

function sourceOf(file: string): string {
  try {
    return readFileSync(file, 'utf8')
  } catch {
    // Evaluated code has no file. A step whose family is then missing says that the plan needs `uses`.
    return ''
  }
}
