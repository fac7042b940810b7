/**
 * Keeps the best result of a search so far, so that an interruption loses nothing. The folder is that of an ordinary run
 * that showed the anomaly, with its reports, and it also holds the plan of that run as shrunk.yaml.
 */
import { cpSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { shrunkComment } from '../../../reports/text/shrink.ts'
import { shownHistory } from '../../core/history/before-closing.ts'
import { planText } from '../../core/plan/write.ts'
import { replayCommand } from '../../core/replay-command.ts'
import type { ShrunkPlan } from '../../core/results/shrunk-plan.ts'
import { parsePlanText, readPlanText } from '../../plugins/plan-file.ts'
import { readRunHistory } from '../../run/store/reader.ts'
import { HISTORY_FILE, PLAN_FILE, RunStore, SHRUNK_FILE } from '../../run/store/store.ts'
import { storeError } from '../../run/store/store-error.ts'
import { pathFromHere } from '../../scenario/load-faults.ts'
import { displayPath } from '../display-path.ts'
import type { Observer } from '../observer.ts'
import { writeRunReports } from '../write-reports.ts'
import type { FailedRun } from './failed-run.ts'
import type { Found } from './search.ts'
import { sizeOf } from './timeline.ts'
import type { ExampleRun } from './tries.ts'

export class ShrunkFolder {
  readonly #failed: FailedRun
  readonly #out: string
  readonly #observer: Observer
  #store: RunStore | undefined
  #example: ExampleRun | undefined

  /** The folder is created below `out` when the first result arrives. */
  constructor(failed: FailedRun, out: string, observer: Observer) {
    this.#failed = failed
    this.#out = out
    this.#observer = observer
  }

  keep({ timeline, tally, fresh }: Found, example: ExampleRun): ShrunkPlan {
    const { scenario } = example.record
    this.#store ??= RunStore.create(this.#out, scenario, new Date())
    this.#store.close()
    const { directory } = this.#store
    const file = join(directory, SHRUNK_FILE)
    // The printed replay command has no --time, so that the plan's own `time` counts even after an edit.
    const plans = scenario.plans?.map((plan) => ({ ...plan, from: pathFromHere(file) }))
    const command = replayCommand({ ...scenario, untilPlansEnd: true, plans })
    if (example !== this.#example) this.#copy(example, directory, command)
    const { anomaly, isSimulated } = this.#failed
    const { families } = parsePlanText(readPlanText(join(directory, PLAN_FILE)), PLAN_FILE)
    const shrunk: ShrunkPlan = {
      original: displayPath(this.#failed.directory),
      anomaly: { checker: anomaly.checker, name: anomaly.name },
      before: sizeOf(this.#failed.timeline),
      after: sizeOf(timeline),
      plan: planText(this.#failed.planOf(timeline), { families }),
      file: displayPath(file),
      folder: displayPath(directory),
      command,
      isSimulated,
      runs: tally,
      freshRuns: fresh,
    }
    // The YAML comment goes at the end of the file, so that the plan's steps stay on the lines that the report names.
    this.#store.writeText(SHRUNK_FILE, `${shrunk.plan}\n${shrunkComment(shrunk)}\n`)
    return shrunk
  }

  #copy(example: ExampleRun, directory: string, replay: string): void {
    try {
      for (const name of readdirSync(directory))
        if (name !== SHRUNK_FILE) rmSync(join(directory, name), { recursive: true })
      cpSync(example.directory, directory, { recursive: true })
    } catch (error) {
      throw storeError(directory, error)
    }
    const history = shownHistory(readRunHistory(join(directory, HISTORY_FILE)).history, example.record.results)
    writeRunReports({ directory, history, record: { ...example.record, replay } }, this.#observer)
    this.#example = example
  }
}
