import type { Moment, Provocation } from '../harness/core/plan/aimed.ts'

/** Defines an event at which faults can be aimed: a node logs a line that matches the pattern. */
export function logMoment(cause: Provocation, name: string, { source }: RegExp): Moment {
  return { name, cause, trigger: { on: 'log', pattern: source } }
}
