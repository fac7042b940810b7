/** Declares a suite as vitest tests, one for each cell and seed. */

import { failureText } from '../../reports/suite/rows.ts'
import { UsageError } from '../core/errors.ts'
import { visible } from '../core/visible.ts'
import { displayPath } from '../execute/display-path.ts'
import { indexRuns } from '../execute/write-reports.ts'
import { cellRunner } from '../suite/cell-runner.ts'
import { expandSuite } from '../suite/cells.ts'
import type { SuiteDefinition } from '../suite/definition.ts'
import { ranked, requiredRuns, shardOf } from '../suite/shard.ts'
import { declareAtCaller, refuseBody } from './declare.ts'
import { npxCommand } from './failure-text.ts'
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

/**
 * The same definition that defineSuite() takes. Tests are declared in advance, so `budget` is refused, and a cell
 * without seeds uses the seed 1.
 */
export type SuiteTest = SuiteDefinition & { readonly out?: string }

/**
 * Declares each test as `scenario` does. With ORDEAL_SHARD=2/4, the tests of other shards are skipped. The shard
 * variables of CI systems are ignored here, because a job that also uses `vitest --shard` would lose cells.
 */
export function scenarios(name: string, given: SuiteTest, ...further: never[]): void {
  declareAtCaller(scenarios, (test) => {
    refuseBody('scenarios()', given, further)
    const { out = 'runs', ...definition } = given
    const { cells, budget } = expandSuite(definition)
    if (budget !== undefined)
      throw new UsageError('BAD_OPTION', 'scenarios() takes no budget, because its tests are declared in advance', {
        hint: 'List the seeds instead, or run the suite with `ordeal suite`.',
      })
    const { index, total } = shardOf(undefined, { ORDEAL_SHARD: process.env['ORDEAL_SHARD'] })
    const required = requiredRuns(ranked(cells), total)
    for (const [i, cell] of cells.entries())
      for (const { seed = SEED, shard } of required[i] ?? []) {
        checkTime(cell.options)
        const options = { timeout: NO_TIMEOUT, skip: shard !== index }
        test(`${name}: ${cell.name}, seed ${seed}`, options, async ({ skip, signal, onTestFinished }) => {
          const runner = await cellRunner(cell.options)
          await skipWithoutEngine(runner.system, skip)
          const run = await runInTest(
            { signal, onTestFinished },
            {
              timeoutMs: timeoutOf(cell.options, runner.length, runner.forms),
              getImages: runner.getImages,
              run: (observer) => runner.run(seed, { ...observer, testName: `${name}: ${cell.name}`, out }),
            },
          )
          if (run.folder !== undefined) indexRuns(out, observerOfTest(signal))
          printRisks(run.figures?.risks)
          if (run.failure === undefined) return
          const folder = run.folder && displayPath(run.folder)
          const repeat = npxCommand(run.failure.repeat, folder)
          const report = folder === undefined ? '' : `\nReport: ${folder}/report.html`
          throw failure(visible(`${failureText({ ...run.failure, repeat })}${report}`))
        })
      }
  })
}
