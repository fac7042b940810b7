/** Writes the vitest test that runs a shrunk plan. It holds the steps themselves, because the folder of a run is seldom committed. */

import { inspect } from 'node:util'
import { chosenSettings } from '../../reports/declared.ts'
import { assignmentsOf } from '../core/configuration.ts'
import { UsageError } from '../core/errors.ts'
import type { Typed } from '../core/option-kinds.ts'
import type { NamedRow } from '../core/option-rows.ts'
import { parseSettings } from '../core/option-values.ts'
import { inReplayOrder, replayOptions } from '../core/replay-command.ts'
import type { ShrunkPlan } from '../core/results/shrunk-plan.ts'
import type { Scenario } from '../core/scenario.ts'
import { parseData } from '../plugins/data-file.ts'
import { parsePlanText } from '../plugins/plan-file.ts'
import { familyPaths } from '../scenario/load-faults.ts'
import type { Fields } from './cell-options.ts'

/** Options left out of the generated test. It must pass once the image has a bug fix, and must not stop early at another violation. */
const LEFT_OUT = ['expect', 'known', 'sameImage', 'stopOnViolation', 'name', 'time', 'nemesis', 'set']

/** Returns the test's source, or undefined if the run needs an option that tests lack, such as `--attach`. */
export function regressionTest(scenario: Scenario, { anomaly, plan, file, skipped }: ShrunkPlan): string | undefined {
  // A plan with an assertion is a test already.
  if (skipped !== undefined) return undefined
  const kept = inReplayOrder(replayOptions(scenario)).filter(([{ name }]) => !LEFT_OUT.includes(name))
  if (kept.some(([row]) => !row.in.includes('run()'))) return undefined
  const given = assignmentsOf(scenario.configuration?.set ?? scenario.settings)
  const usual = assignmentsOf(scenario.settings)
  const chosen = chosenSettings(scenario, undefined)
  const settings = given.filter((each) => chosen.includes(each) || !usual.includes(each))
  const steps = parseData(plan, file, 'core', (message) => new UsageError('PLAN_MISTAKE', message)).value as Fields
  const families = familyPaths(parsePlanText(plan, file), file)
  const options = {
    ...Object.fromEntries(kept.map(([row, typed]) => [row.key, valueInCode(row, typed)])),
    ...(settings.length > 0 && { settings: parseSettings(settings) }),
    nemesis: families.length === 0 ? steps : { ...steps, families },
  }
  const args = [`has no ${anomaly.name}`, options].map((each) =>
    inspect(each, { depth: null, maxArrayLength: null, breakLength: 110 }),
  )
  return `import { scenario } from 'ordeal/vitest'\n\nscenario(${args.join(', ')})`
}

function valueInCode({ name, kind }: NamedRow, typed: Typed): unknown {
  if (kind.form === 'mapping') return kind.read(typed, name)
  return kind.form === 'number' ? Number(typed) : typed
}
