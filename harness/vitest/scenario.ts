/**
 * A scenario as a test of vitest: passes when its verdict is valid, or as expected; unknown is a failure.
 * The words are those of `ordeal run`.
 */

import { systemNamed } from '../../systems/index.ts'
import { refuseUnknown } from '../core/nearest.ts'
import { displayPath } from '../execute/display-path.ts'
import { executeRun } from '../execute/execute-run.ts'
import { writeRunReports } from '../execute/write-reports.ts'
import { configFile } from '../plugins/config-file.ts'
import { isPluginPath } from '../plugins/import-plugin.ts'
import { DEFAULTS } from '../scenario/defaults.ts'
import { runPlanner } from '../scenario/run-plan.ts'
import { asTyped, cellOptions } from '../suite/cell-options.ts'
import { RUN_OPTIONS, type RunDefinition } from '../suite/definition.ts'
import { declareAtCaller } from './declare.ts'
import { scenarioText } from './failure-text.ts'
import { failure, observerOfTest, removedInTheEnd, SEED, skipWithoutEngine, timeoutOf } from './test-run.ts'

/** Options of `ordeal run` by their long names, with the same defaults; but the seed is 1 unless one is given. */
export type ScenarioTest = RunDefinition & {
  readonly seed?: number
  /** Where the folders of runs are put; default `runs`. */
  readonly out?: string
}

/**
 * Declares the test. Its timeout is the scenario's time and 3 minutes for what is around it. Skipped, with the reason, where
 * a system in containers finds no engine, unless ORDEAL_CONTAINERS=required. Throws UsageError BAD_OPTION for a time that is
 * none, UNKNOWN_OPTION and UNKNOWN_SYSTEM; the test fails with UsageError for other values that are wrong.
 */
export function scenario(name: string, given: ScenarioTest = {}): void {
  declareAtCaller(scenario, (test) => {
    refuseUnknown('scenario()', given, { ...RUN_OPTIONS, seed: 1, out: 1 })
    const { seed = SEED, out = 'runs', ...definition } = given
    const options = cellOptions(definition)
    const { system = DEFAULTS.system, plugin } = options
    // A misspelt name is reported before any test runs, unless a plugin may bring it: the test loads those.
    if (!isPluginPath(system) && plugin === undefined && configFile() === undefined) systemNamed(system)
    test(name, { timeout: timeoutOf(options) }, async ({ skip, signal, onTestFinished }) => {
      const planner = await runPlanner({ ...asTyped(options), seed: String(seed) })
      await skipWithoutEngine(systemNamed(planner.draft().system), skip)
      const observer = observerOfTest(signal)
      const finished = await removedInTheEnd(executeRun(await planner.plan(seed), out, observer), onTestFinished)
      writeRunReports(finished, observer)
      const { record, history, directory } = finished
      const hasPassed = record.expectationMet ?? record.verdict === 'valid'
      if (!hasPassed) throw failure(scenarioText(record, history, displayPath(directory)))
    })
  })
}
