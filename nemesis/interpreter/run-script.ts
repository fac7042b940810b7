/** Runs the code of a TypeScript plan between its steps, and deals with what that code throws. */
import { HarnessError, messageOf, PluginError } from '../../harness/core/errors.ts'
import { withClocksAt } from '../../harness/core/plan/simulated-clocks.ts'
import type { PlanScript, PlanStep, StepAnswer, StepOutcome } from '../../harness/core/plan/step.ts'
import { placeText } from '../../harness/core/plan/text.ts'
import { failedAssertion, usersPlacesIn } from '../../harness/core/plan/users-error.ts'
import type { Stage } from './actions.ts'
import type { Done } from './branches.ts'
import type { Scope } from './scope.ts'

/** `first` is the outcome of a script that has no step. */
type Setting = { readonly stage: Stage; readonly scope: Scope; readonly first: StepOutcome }

/** Passes each step of the script to `execute`. A failed assertion ends the script as a failed step does. */
export function* runScript(start: () => PlanScript, setting: Setting, execute: (step: PlanStep) => Done): Done {
  const { stage, scope } = setting
  let script: PlanScript | undefined
  let outcome: StepOutcome | undefined = setting.first
  while (outcome !== undefined) {
    let next: ReturnType<PlanScript['next']>
    const answer: StepAnswer = { timeNs: stage.host.nowNs(), outcome }
    try {
      next = withClocksAt(stage.host.isSimulated ? answer.timeNs : undefined, () => {
        script ??= start()
        return script.next(answer)
      })
    } catch (error) {
      noteAssertion(error, setting)
      return undefined
    }
    if (next.done === true) break
    if (next.value?.do !== 'step')
      throw planThrew(scope, 'it yielded something that is no step. Call each verb with `yield*`')
    outcome = yield* execute(next.value.step)
    stage.log.noteWait(next.value.step, outcome)
  }
  return outcome
}

/** Throws the error again, as PluginError PLAN_THREW, unless it is a failed assertion. */
function noteAssertion(error: unknown, { stage, scope }: Setting): void {
  const assertion = failedAssertion(error, stage.host.nowNs())
  if (assertion === undefined) throw error instanceof HarnessError ? error : planThrew(scope, messageOf(error), error)
  // The end of the run cuts waits and faults short, so what the plan asserts after that says nothing about the system.
  if (!stage.isOver()) stage.log.assertions.set(assertion, error)
  else if (!scope.isEndless)
    stage.log.doubt(
      { plan: scope.plan.name, place: assertion.place, toleranceNs: undefined },
      'the run ended before this assertion could be decided',
      stage.isEarly() ? undefined : 'Give a longer `--time`.',
    )
}

function planThrew({ plan }: Scope, why: string, cause?: unknown): PluginError {
  const [place] = usersPlacesIn(cause)
  // Recognize a misspelled call such as `yield* t.kil()`, for which V8 reports only "is not iterable", without the method's name.
  const isNoVerb = /^yield\* .* is not iterable/.test(why)
  const what = isNoVerb ? 'what follows `yield*` is not a verb' : why
  return new PluginError(
    'PLAN_THREW',
    `the plan '${plan.name}' failed${place ? ` at ${placeText(place)}` : ''}: ${what}`,
    {
      hint: isNoVerb
        ? 'docs/reference/plans.md lists the verbs, such as `t.until` to wait for an event and `t.heal` to restart a node.'
        : 'A plan runs several times: first against an imaginary cluster, to find mistakes, and then against the real one.',
      cause,
    },
  )
}
