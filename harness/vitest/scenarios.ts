/** A suite as tests of vitest: one for each cell and seed. */

import { failureText } from '../../reports/suite/rows.ts'
import { visible } from '../core/visible.ts'
import { displayPath } from '../execute/display-path.ts'
import { indexRuns } from '../execute/write-reports.ts'
import { cellRunner } from '../suite/cell-runner.ts'
import { expandSuite } from '../suite/cells.ts'
import type { SuiteDefinition } from '../suite/definition.ts'
import { requiredRuns, shardOf } from '../suite/shard.ts'
import { declareAtCaller } from './declare.ts'
import { failure, observerOfTest, removedInTheEnd, SEED, skipWithoutEngine, timeoutOf } from './test-run.ts'

/** What defineSuite() takes. Tests are declared before they run, so `budget` has no effect, and a cell without seeds has the seed 1. */
export type SuiteTest = SuiteDefinition & { readonly out?: string }

/**
 * Declares the tests, each as `scenario` does. With ORDEAL_SHARD=2/4, those of other shards are skipped. The variables of CI
 * systems do not count here: a job that also splits its files by `vitest --shard` would lose cells.
 */
export function scenarios(name: string, { out = 'runs', ...definition }: SuiteTest): void {
  declareAtCaller(scenarios, (test) => {
    const { cells } = expandSuite(definition)
    const { index, total } = shardOf(undefined, { ORDEAL_SHARD: process.env['ORDEAL_SHARD'] })
    const required = requiredRuns(cells, total)
    for (const [i, cell] of cells.entries())
      for (const { seed = SEED, shard } of required[i] ?? []) {
        const options = { timeout: timeoutOf(cell.options), skip: shard !== index }
        test(`${name}: ${cell.name}, seed ${seed}`, options, async ({ skip, signal, onTestFinished }) => {
          const runner = await cellRunner(cell.options)
          await skipWithoutEngine(runner.system, skip)
          const observer = observerOfTest(signal)
          const run = await removedInTheEnd(runner.run(seed, { ...observer, out }), onTestFinished)
          if (run.folder !== undefined) indexRuns(out, observer)
          if (run.failure !== undefined)
            throw failure(visible(`${failureText(run.failure)}\nReport: ${displayPath(run.folder ?? out)}/report.html`))
        })
      }
  })
}
