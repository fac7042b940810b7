/** The ways in which a step fails. The interpreter records the failure with the step's file and line, and leaves out the steps after it. */
import { unknownName } from '../../harness/core/nearest.ts'

/** The step did not happen in this run, for example because its trigger never fired. */
export class Missed extends Error {
  readonly hint: string | undefined

  constructor(message: string, hint?: string) {
    super(message)
    this.hint = hint
  }
}

/** A plan step that cannot work, whatever the cluster does. The dry run reports it in advance if it reaches the step. */
export class Mistake extends Missed {}

/** The main phase ended before the step could begin. That is bound to happen to some round of a step that repeats forever. */
export class RunEnded extends Missed {}

export function noLeaders(): Mistake {
  return new Mistake(
    'this system does not say which node leads',
    'Choose nodes by name, by role or at random, and use another trigger.',
  )
}

export function unknownWord(what: string, got: string, valid: readonly string[]): Mistake {
  const { message, hint } = unknownName('PLAN_MISTAKE', what, got, [...new Set(valid)])
  return new Mistake(message, hint)
}
