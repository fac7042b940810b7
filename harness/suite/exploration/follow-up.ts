/** Repeats a finding of an exploration from its stored run, and shrinks it. Its tries may show other findings, which it keeps. */
import { cpSync, globSync, rmSync } from 'node:fs'
import { basename, join, posix, relative, resolve } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { neededSentences } from '../../../reports/needed-parts.ts'
import type { System } from '../../contracts/system.ts'
import { UsageError } from '../../core/errors.ts'
import { quoted } from '../../core/replay-command.ts'
import { type FollowUp, labelOf, type Occurrence, shownIn } from '../../core/results/exploration.ts'
import type { ShrinkResult, ShrunkPlan } from '../../core/results/shrunk-plan.ts'
import type { KnownAnomalies } from '../../core/results/suite-result.ts'
import type { Scenario } from '../../core/scenario.ts'
import { errorForReport } from '../../execute/error-text.ts'
import type { FinishedRun } from '../../execute/finished-run.ts'
import type { Observer } from '../../execute/observer.ts'
import { type FailedRun, readFailedRun } from '../../execute/shrink/failed-run.ts'
import { shrinkRun } from '../../execute/shrink/shrink-run.ts'
import { type OpenedRun, openStored, recorded } from '../../execute/stored-folder.ts'
import { withReports } from '../../execute/write-reports.ts'
import { pathFromHere } from '../../scenario/load-faults.ts'
import { whyOfUncovered } from './excuses.ts'
import { occurrencesIn } from './occurrences.ts'

/** An exploration has minutes for a finding, which are better spent on removing faults than on an exact rate. */
const FRESH_TRIES = 2
const SHRUNK_FOLDER = 'shrunk'
export const TRIES_FOLDER = 'tries'

/** `others` are the findings that the tries showed, and that the exploration did not have. */
export type Followed = { readonly followed: Occurrence; readonly others: readonly Occurrence[] }

export type FoundSoFar = {
  /** The labels of the findings that the exploration has already. */
  readonly found: readonly string[]
  readonly fails: (finding: Occurrence) => boolean
  readonly known?: KnownAnomalies | undefined
}

type FollowedDraw = FoundSoFar & {
  readonly folder: string
  readonly system: System
  readonly onProgress: (soFar: Followed) => void
}

export class FollowUpOfFinding {
  #finding: Occurrence
  readonly #draw: FollowedDraw
  /** The folder of the run that showed the finding. */
  readonly #folder: string
  readonly #others = new Map<string, Occurrence>()
  #tries = 0
  #best: ShrunkPlan | undefined

  constructor(finding: Occurrence, draw: FollowedDraw) {
    this.#finding = finding
    this.#draw = draw
    this.#folder = shownIn(draw.folder, finding)
  }

  /** It rejects only if it is aborted. */
  async run(budgetMs: number, observer: Observer): Promise<Followed> {
    const out = join(this.#folder, SHRUNK_FOLDER)
    try {
      const stored = openStored(this.#folder) as OpenedRun
      // This process has just made the run from the user's own options.
      const failed = await readFailedRun(stored, { anomaly: this.#finding.name, trustPlugins: true })
      const onTried = (tried: FinishedRun): void => this.#noteTry(tried, stored.scenario, observer)
      const onKept = (best: ShrunkPlan): void => this.#notePlan(best)
      const covered = withoutFaults(failed, this.#finding.uncovered ?? [])
      // The tries without the uncovered faults come first, and get half of the time.
      const options = { out, budgetMs: covered ? budgetMs / 2 : budgetMs, freshTries: FRESH_TRIES, onTried, onKept }
      const shrink = (run: FailedRun): Promise<ShrinkResult> => shrinkRun(run, options, observer)
      const shrunk = (covered && (await unlessMissed(shrink(covered)))) ?? (await shrink(failed))
      return { followed: this.#describedBy(shrunk), others: [...this.#others.values()] }
    } catch (error) {
      observer.signal?.throwIfAborted()
      return this.#soFar(isMiss(error) || this.#best !== undefined ? undefined : errorForReport(error))
    } finally {
      // Tools that upload a folder follow its links.
      for (const link of globSync(['latest', '*/latest'], { cwd: out })) rmSync(join(out, link), { force: true })
    }
  }

  #soFar(error?: string): Followed {
    const smallest = this.#best && smallestOf(this.#best, this.#folder)
    const followUp = { tries: this.#tries, ...(smallest && { smallest }), ...(error !== undefined && { error }) }
    return { followed: { ...this.#finding, followUp }, others: [...this.#others.values()] }
  }

  #notePlan(best: ShrunkPlan): void {
    this.#best = best
    this.#draw.onProgress(this.#soFar())
  }

  #noteTry(tried: FinishedRun, { settings }: Scenario, observer: Observer): void {
    this.#tries += 1
    const shown = occurrencesIn(tried, this.#draw.system, this.#draw.known)
    const again = shown.find(({ name }) => name === this.#finding.name)
    const { isAfterStrictLoss: _, ...onAnyDisk } = this.#finding
    if (again !== undefined && !again.isAfterStrictLoss) this.#finding = onAnyDisk
    // Shrinking may have removed a setting on which a promise depends.
    if (!isDeepStrictEqual(tried.record.scenario.settings, settings)) return
    this.#finding = afterTry(this.#finding, shown)
    const fresh = newAmong(shown, { followed: this.#finding, others: [...this.#others.values()] }, this.#draw)
    if (fresh.length === 0) return
    const ofTry = posix.join(TRIES_FOLDER, `${basename(tried.directory)}-${this.#tries}`)
    const directory = join(this.#draw.folder, ofTry)
    cpSync(tried.directory, directory, { recursive: true })
    withReports({ ...tried, directory }, undefined, observer)
    for (const each of fresh) this.#others.set(each.name, { ...each, ofTry })
    this.#draw.onProgress(this.#soFar())
  }

  /** The small run describes the finding from now on. */
  #describedBy(shrunk: ShrinkResult): Occurrence {
    const finding = this.#finding
    const small = occurrencesIn(recorded(openStored(shrunk.folder) as OpenedRun), this.#draw.system, this.#draw.known)
    const { unspecified, uncovered, isAfterStrictLoss, ...shown } =
      small.find(({ name }) => name === finding.name) ?? finding
    const smallest = smallestOf(shrunk, this.#folder)
    // The original run has already shown whether the finding comes under promised conditions.
    const isOpen = unspecified !== undefined && finding.unspecified !== undefined
    const isUncovered = uncovered !== undefined && finding.uncovered !== undefined
    const ofTries = isUncovered && finding.kind === 'crash' && whyOfUncovered(uncovered, shrunk, this.#draw.system)
    const why = (isOpen && unspecified) || ofTries
    return {
      ...shown,
      rows: shown.rows.filter(({ text }) => text !== smallest.needed),
      ...(why && { unspecified: why }),
      ...(isUncovered && { uncovered }),
      ...(isAfterStrictLoss && finding.isAfterStrictLoss && { isAfterStrictLoss }),
      ...(finding.ofTry !== undefined && { ofTry: finding.ofTry }),
      followUp: { tries: shrunk.tries, smallest },
    }
  }
}

/** A finding loses its excuse as soon as one try has shown it without any. */
export function afterTry(finding: Occurrence, shown: readonly Occurrence[]): Occurrence {
  const { uncovered: _, unspecified: __, ...promised } = finding
  return shown.some((each) => each.name === finding.name && !each.uncovered && !each.unspecified) ? promised : finding
}

/** Returns the findings of a try that neither the exploration nor the earlier tries have shown. */
export function newAmong(
  shown: readonly Occurrence[],
  { followed, others }: Followed,
  { found, fails }: FoundSoFar,
): readonly Occurrence[] {
  const labels = new Set([followed.name, ...found, ...others.map(labelOf)])
  const isOld = (each: Occurrence): boolean => labels.has(each.name) || labels.has(labelOf(each))
  // One bug can cause different anomalies in different runs. So a new anomaly that comes with an old one may have the same cause.
  const old = [followed, ...shown.filter(isOld)].filter(({ kind }) => kind === 'anomaly')
  // If the old anomaly is known or unspecified, a new one that breaks a promise is kept, or the exploration would wrongly pass.
  const mayBeSymptom = (each: Occurrence): boolean =>
    each.kind === 'anomaly' && old.some((earlier) => fails(earlier) || !fails(each))
  return shown.filter((each) => !isOld(each) && !mayBeSymptom(each))
}

function isMiss(error: unknown): boolean {
  return error instanceof UsageError && error.code === 'NOT_REPRODUCED'
}

function unlessMissed(shrinking: Promise<ShrinkResult>): Promise<ShrinkResult | undefined> {
  return shrinking.catch((error: unknown) => (isMiss(error) ? undefined : Promise.reject(error)))
}

/** Returns the run without the faults of these families, or undefined if it has none. */
function withoutFaults(failed: FailedRun, families: readonly string[]): FailedRun | undefined {
  const { timeline } = failed
  const faults = timeline.faults.filter(({ action }) => action.do !== 'fault' || !families.includes(action.family))
  return faults.length === timeline.faults.length ? undefined : { ...failed, timeline: { ...timeline, faults } }
}

function smallestOf(shrunk: ShrunkPlan, original: string): NonNullable<FollowUp['smallest']> {
  const { plan, after, settings, counts, runs, file } = shrunk
  return {
    plan,
    faults: after.faults,
    settings,
    steps: counts.parts.flatMap(({ kind, text }) => (kind === 'fault' ? text : [])),
    runs,
    needed: neededSentences({ shrunk: counts }) ?? '',
    folder: relative(original, resolve(shrunk.folder)),
    command: shrunk.command.replace(quoted(pathFromHere(file)), './plan.yaml'),
  }
}
