/**
 * Keeps the best result of a search so far, so that an interruption loses nothing. The folder is that of an ordinary run
 * that showed the finding, with its reports, and it also holds the plan of that run as shrunk.yaml.
 */
import { cpSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { listed } from '../../../reports/format.ts'
import { shrunkComment } from '../../../reports/text/shrink.ts'
import { shownHistory } from '../../core/history/before-closing.ts'
import { planText } from '../../core/plan/write.ts'
import { replayCommand } from '../../core/replay-command.ts'
import type { RunRecord } from '../../core/results/record.ts'
import type { KeptPlan, ShrinkCounts, ShrunkPlan } from '../../core/results/shrunk-plan.ts'
import { parsePlanText, readPlanText } from '../../plugins/plan-file.ts'
import { readRunHistory } from '../../run/store/reader.ts'
import { HISTORY_FILE, PLAN_FILE, RunStore, SHRUNK_FILE } from '../../run/store/store.ts'
import { storeError } from '../../run/store/store-error.ts'
import { pathFromHere } from '../../scenario/load-faults.ts'
import { displayPath } from '../display-path.ts'
import type { Observer } from '../observer.ts'
import { writeRunReports } from '../write-reports.ts'
import type { FailedRun } from './failed-run.ts'
import { NO_TRIES } from './rate-test.ts'
import type { Found } from './search.ts'
import { sizeOf, type Timeline } from './timeline.ts'
import type { ExampleRun } from './tries.ts'

const SMALLEST_FILE = 'smallest.yaml'

export class ShrunkFolder {
  readonly #failed: FailedRun
  readonly #out: string
  readonly #observer: Observer
  #store: RunStore | undefined
  #example: ExampleRun | undefined
  /** The example's record with the latest counts. */
  #record: RunRecord | undefined

  /** The folder is created below `out` when the first result arrives. */
  constructor(failed: FailedRun, out: string, observer: Observer) {
    this.#failed = failed
    this.#out = out
    this.#observer = observer
  }

  keep(found: Found, exampleOf: (timeline: Timeline) => ExampleRun): ShrunkPlan {
    const { timeline, tally, fresh, smallest } = found
    const { finding, isSimulated } = this.#failed
    const example = exampleOf(timeline)
    this.#store ??= RunStore.create(this.#out, example.record.scenario, new Date())
    this.#store.close()
    const { directory } = this.#store
    const isNew = example !== this.#example
    if (isNew) this.#copy(example, directory)
    const shrunk: ShrunkPlan = {
      original: displayPath(this.#failed.directory),
      anomaly: { checker: finding.checker, name: finding.name },
      before: sizeOf(this.#failed.timeline),
      after: sizeOf(timeline),
      ...this.#planOf(timeline, example, join(directory, SHRUNK_FILE)),
      folder: displayPath(directory),
      isSimulated,
      runs: tally,
      freshRuns: fresh,
      counts: this.#countsOf(found, example.record),
      ...(smallest && {
        smallest: {
          size: sizeOf(smallest.timeline),
          runs: smallest.tally,
          ...this.#planOf(smallest.timeline, exampleOf(smallest.timeline), join(directory, SMALLEST_FILE)),
        },
      }),
    }
    this.#record = { ...example.record, replay: shrunk.command, shrunk: shrunk.counts }
    if (timeline.lines === undefined) this.#writePlans(this.#store, shrunk)
    if (isNew) this.writeReports()
    return shrunk
  }

  /** The counts change with every try, but the reports are written only for a new example, and when the search has ended. */
  writeReports(): void {
    if (this.#store === undefined || this.#record === undefined) return
    const { directory } = this.#store
    const history = shownHistory(readRunHistory(join(directory, HISTORY_FILE)).history, this.#record.results)
    writeRunReports({ directory, history, record: this.#record }, this.#observer)
  }

  #planOf(timeline: Timeline, { directory, record }: ExampleRun, file: string): KeptPlan {
    const { lines, settings } = timeline
    const { scenario } = record
    if (lines !== undefined) {
      const plan = lines.map(({ place, text }) => `# ${place}: ${text}\n`).join('')
      const files = scenario.plans?.map(({ from }) => from).join(', ') ?? ''
      return { plan, settings, file: files, command: replayCommand(scenario), skipped: scenario.skippedFaults ?? [] }
    }
    // The printed replay command has no --time, so that the plan's own `time` counts even after an edit.
    const plans = scenario.plans?.map((plan) => ({ ...plan, from: pathFromHere(file) }))
    const { families } = parsePlanText(readPlanText(join(directory, PLAN_FILE)), PLAN_FILE)
    return {
      plan: planText(this.#failed.planOf(timeline), { families }),
      settings,
      file: displayPath(file),
      command: replayCommand({ ...scenario, untilPlansEnd: true, plans }),
    }
  }

  #countsOf({ timeline, tally, parts }: Found, { faults }: RunRecord): ShrinkCounts {
    const { finding, isSimulated, timeline: original } = this.#failed
    const removed = {
      faults: sizeOf(original).faults - sizeOf(timeline).faults,
      settings: original.settings.filter((each) => !timeline.settings.includes(each)),
    }
    // With one seed a role always falls to the same node, so it may be the node that is needed, and not its role.
    const named = parts.map((part, i) =>
      isSimulated && timeline.isByRole && part.kind === 'fault' && faults.length === timeline.faults.length
        ? { ...part, text: `${part.text}, which hit ${listed(faults[i]?.nodes ?? [])}` }
        : part,
    )
    return { finding: finding.name, isSimulated, runs: tally, parts: named, removed }
  }

  /** A YAML comment goes at the end of its file, so that the plan's steps stay on the lines that the report names. */
  #writePlans(store: RunStore, shrunk: ShrunkPlan): void {
    const { smallest } = shrunk
    store.writeText(SHRUNK_FILE, `${shrunk.plan}\n${shrunkComment(shrunk)}\n`)
    if (smallest === undefined) rmSync(store.path(SMALLEST_FILE), { force: true })
    else
      store.writeText(
        SMALLEST_FILE,
        `${smallest.plan}\n${shrunkComment({ ...shrunk, ...smallest, freshRuns: NO_TRIES })}\n`,
      )
  }

  #copy(example: ExampleRun, directory: string): void {
    try {
      for (const name of readdirSync(directory))
        if (name !== SHRUNK_FILE) rmSync(join(directory, name), { recursive: true })
      cpSync(example.directory, directory, { recursive: true })
    } catch (error) {
      throw storeError(directory, error)
    }
    this.#example = example
  }
}
