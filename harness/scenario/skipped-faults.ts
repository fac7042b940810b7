/** Checks that `--skip-fault` names faults that the plans have. After a typo, the run would otherwise inject a fault that the user meant to skip. */
import { UsageError } from '../core/errors.ts'
import type { FaultPlan } from '../core/plan/step.ts'
import { fileAndLine } from '../core/plan/text.ts'
import { rehearsePlans } from './check-plans.ts'
import type { ResolvedScenario } from './parts.ts'
import { faultLinesIn } from './plan-code.ts'

/** Throws UsageError BAD_OPTION for a line whose skipping would change nothing. */
export function checkSkippedFaults(run: ResolvedScenario, plans: readonly FaultPlan[]): void {
  const { skippedFaults = [] } = run.scenario
  if (skippedFaults.length === 0) return
  const injectedAt = (skipped: readonly string[]) =>
    rehearsePlans(
      run,
      plans.map((plan) => ({ ...plan, skipped })),
    ).steps.flatMap(({ did, place }) => (did === 'inject' && place ? place : []))
  const places = injectedAt([])
  // A plan's code may have a branch that only a real run takes.
  const code = plans.flatMap(({ definedAt }) => (definedAt ? [definedAt, ...places] : []))
  const inCode = [...new Set(code.map(({ file }) => file))].flatMap(faultLinesIn)
  const lines = [...new Set([...places, ...inCode].map(fileAndLine))]
  // Some steps, such as `elect`, inject faults as a means to their end, and cannot be skipped.
  const kept = injectedAt(lines).map(fileAndLine)
  const skippable = lines.filter((line) => !kept.includes(line))
  const wrong = skippedFaults.find((line) => !skippable.includes(line))
  if (wrong === undefined) return
  throw new UsageError('BAD_OPTION', `--skip-fault ${wrong} names no line at which a plan injects a fault`, {
    hint: skippable.length === 0 ? 'Leave out --skip-fault.' : `Valid values: ${skippable.join(', ')}`,
  })
}
