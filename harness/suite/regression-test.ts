/** Writes the vitest test that runs a shrunk plan. It holds the steps themselves, because the folder of a run is seldom committed. */

import { inspect } from 'node:util'
import { chosenSettings } from '../../reports/declared.ts'
import { assignmentsOf } from '../core/configuration.ts'
import { UsageError } from '../core/errors.ts'
import { parseSettings } from '../core/option-values.ts'
import { replayArgs } from '../core/replay-command.ts'
import type { ShrunkPlan } from '../core/results/shrunk-plan.ts'
import type { Scenario } from '../core/scenario.ts'
import { parseData } from '../plugins/data-file.ts'
import { parsePlanText } from '../plugins/plan-file.ts'
import { familyPaths } from '../scenario/load-faults.ts'
import { type Fields, optionName } from './cell-options.ts'
import { RUN_OPTIONS } from './definition.ts'

const NUMBERS = ['nodes', 'nodeProcesses', 'concurrency', 'rate', 'seed']
/** Options left out of the generated test. It must pass once the image has a bug fix, and must not stop early at another violation. */
const LEFT_OUT = ['expect', 'sameImage', 'stopOnViolation', 'name', 'time', 'nemesis', 'set']

/** Returns the test's source, or undefined if the run needs an option that tests lack, such as `--attach`. */
export function regressionTest(scenario: Scenario, { anomaly, plan, file }: ShrunkPlan): string | undefined {
  const given = optionsIn(replayArgs(scenario))
  const kept = [...given].filter(([name]) => !LEFT_OUT.includes(name))
  if (kept.some(([name]) => name !== 'seed' && !(name in RUN_OPTIONS))) return undefined
  const usual = assignmentsOf(scenario.settings)
  const chosen = chosenSettings(scenario, undefined)
  const settings = given.get('set')?.filter((each) => chosen.includes(each) || !usual.includes(each)) ?? []
  const steps = parseData(plan, file, 'core', (message) => new UsageError('PLAN_MISTAKE', message)).value as Fields
  const families = familyPaths(parsePlanText(plan, file), file)
  const options = {
    ...Object.fromEntries(kept.map(([name, values]) => [name, optionValue(name, values)])),
    ...(settings.length > 0 && { settings: parseSettings(settings) }),
    nemesis: families.length === 0 ? steps : { ...steps, families },
  }
  const args = [`has no ${anomaly.name}`, options].map((each) =>
    inspect(each, { depth: null, maxArrayLength: null, breakLength: 110 }),
  )
  return `import { scenario } from 'ordeal/vitest'\n\nscenario(${args.join(', ')})`
}

function optionsIn(args: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const options = new Map<string, string[]>()
  let values: string[] = []
  for (const arg of args) {
    if (arg.startsWith('--')) {
      const name = optionName(arg.slice(2))
      values = options.get(name) ?? []
      options.set(name, values)
    } else values.push(arg)
  }
  return options
}

function optionValue(name: string, values: readonly string[]): unknown {
  if (name === 'plugin') return values
  if (name === 'env') return parseSettings(values)
  return NUMBERS.includes(name) ? Number(values[0]) : (values[0] ?? true)
}
