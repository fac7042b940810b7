/** Declares tests whose errors point to the user's call. vitest takes its code frame and its GitHub annotation from the stack. */
import { type TestContext, type TestOptions, test } from 'vitest'
import { HarnessError, InternalError, UsageError } from '../core/errors.ts'
import { withPagesInHint } from '../execute/package-paths.ts'
import { pasteable } from '../execute/pasteable.ts'
import { FAILURE_NAME } from './test-run.ts'

type Declare = (name: string, options: TestOptions, run: (context: TestContext) => Promise<void>) => void

/** `helper` is the function that the user called. The stacks of expected errors start at that call. */
export function declareAtCaller(helper: (...given: never[]) => void, declare: (test: Declare) => void): void {
  const caller = new Error()
  Error.captureStackTrace(caller, helper)
  const frames = (caller.stack ?? '').replace(/^.*/, '')
  const rethrow = (error: unknown): never => {
    const isExpected = error instanceof HarnessError && !(error instanceof InternalError)
    withPagesInHint(error)
    // The hint is appended to the message, because it lists the valid names and vitest prints only the message.
    const hint = isExpected && error.hint !== undefined && pasteable(error.hint, 'npx ordeal')
    if (isExpected && hint && !error.message.endsWith(hint)) error.message += `\n${hint}`
    if (isExpected || (error instanceof Error && error.name === FAILURE_NAME))
      error.stack = `${error.name}: ${error.message.split('\n')[0]}${frames}`
    throw error
  }
  try {
    declare((name, options, run) => test(name, options, (context) => run(context).catch(rethrow)))
  } catch (error) {
    rethrow(error)
  }
}

/** Vitest checks no types, so a body that is given as to `test()` would never run, and its assertions would seem to pass. */
export function refuseBody(helper: string, options: unknown, further: readonly unknown[]): void {
  if ([options, ...further].some((argument) => typeof argument === 'function'))
    throw new UsageError('BAD_OPTION', `${helper} takes no test body, so this function would never run`, {
      hint: "For assertions of your own, write an ordinary test() that awaits run() or cluster() from 'ordeal'.",
    })
  if (further.some((argument) => argument !== undefined))
    throw new UsageError('BAD_OPTION', `${helper} takes only a name and options`, {
      hint: 'Remove the further argument. The test needs no timeout, because ordeal derives one from the options.',
    })
}
