/** The error for a mistake in a plan. */
import { type ErrorFacts, UsageError } from '../errors.ts'
import type { FileLine } from './step.ts'
import { placeText } from './text.ts'

export function planMistake(
  place: FileLine | undefined,
  message: string,
  hint = 'docs/reference/plans.md describes the steps of a plan.',
  facts: ErrorFacts = {},
): UsageError {
  const where = place === undefined ? '' : `${placeText(place)}: `
  return new UsageError('PLAN_MISTAKE', `${where}${message}`, { hint, facts: { ...facts, ...place } })
}
