/**
 * Declares a run as a vitest test, which passes if the verdict is valid or matches `expect`. An unexpected unknown
 * verdict fails.
 */

import { riskLines } from '../../reports/risk-sentences.ts'
import { systemNamed } from '../../systems/lookup.ts'
import { DEFAULTS } from '../core/defaults.ts'
import { refuseUnknownKeys } from '../core/option-rows.ts'
import { displayPath } from '../execute/display-path.ts'
import { executeRun } from '../execute/execute-run.ts'
import { warnOfCrashes } from '../execute/warn-of-crashes.ts'
import { warnOfPassedRun, writeRunReports } from '../execute/write-reports.ts'
import { configFile } from '../plugins/config-file.ts'
import { isPluginPath } from '../plugins/import-plugin.ts'
import { getImages } from '../runtime/start.ts'
import { onAvailableVersion } from '../scenario/choose-version.ts'
import { loadPreparerWithRisks } from '../scenario/prepare-risks.ts'
import { asTyped, callOptions } from '../suite/cell-options.ts'
import type { RunDefinition } from '../suite/option-types.generated.ts'
import { declareAtCaller, refuseBody } from './declare.ts'
import { scenarioText } from './failure-text.ts'
import {
  checkTime,
  failure,
  NO_TIMEOUT,
  observerOfTest,
  printRisks,
  runInTest,
  SEED,
  skipWithoutEngine,
  timeoutOf,
} from './test-run.ts'

/** The options of a run, as in a suite. The defaults are those of `ordeal run`, except that the seed is 1. */
export type ScenarioTest = RunDefinition

/**
 * Declares the test, with a timeout that allows for all of the run's waits, and begins once the engine has the images. If a system in containers
 * finds no engine, the test fails where `CI` is set, and is skipped elsewhere. ORDEAL_CONTAINERS overrides that. Throws UsageError UNKNOWN_OPTION,
 * UNKNOWN_SYSTEM, or BAD_OPTION for an invalid time. Any other wrong value makes the test fail with UsageError.
 */
export function scenario(name: string, given: ScenarioTest = {}, ...further: never[]): void {
  declareAtCaller(scenario, (test) => {
    refuseBody('scenario()', given, further)
    refuseUnknownKeys('scenario()', given, 'run()')
    const { seed = SEED, out = 'runs', ...definition } = given
    const options = callOptions(definition)
    const { system = DEFAULTS.system, plugin } = options
    // A misspelt system is reported before any test runs, unless a plugin may define it. Plugins load only inside the
    // test.
    if (typeof system === 'string' && !isPluginPath(system) && plugin === undefined && configFile() === undefined)
      systemNamed(system)
    checkTime(options)
    test(name, { timeout: NO_TIMEOUT }, async ({ skip, signal, onTestFinished }) => {
      const preparer = await loadPreparerWithRisks({ ...asTyped(options), seed: String(seed) })
      const draft = preparer.draft()
      await skipWithoutEngine(preparer.system, skip)
      const finished = await runInTest(
        { signal, onTestFinished },
        {
          timeoutMs: timeoutOf(options, draft),
          getImages: async (observer) =>
            getImages(
              preparer.system,
              (await onAvailableVersion(preparer.prepareOffline(seed), observer)).scenario,
              observer,
            ),
          run: async (observer) => executeRun(await preparer.prepare(seed), out, { ...observer, testName: name }),
        },
      )
      writeRunReports(finished, observerOfTest(signal))
      const { record, history, directory } = finished
      printRisks(riskLines(record))
      const hasPassed = record.expectationMet ?? record.verdict === 'valid'
      if (!hasPassed) throw failure(scenarioText(record, history, displayPath(directory)))
      warnOfPassedRun(finished, observerOfTest(signal))
      warnOfCrashes(finished.record, observerOfTest(signal))
    })
  })
}
