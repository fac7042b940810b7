/** Repeats a finding of an exploration from its stored run, and shrinks it. */
import { globSync, rmSync } from 'node:fs'
import { join, relative, resolve } from 'node:path'
import { neededSentences } from '../../../reports/needed-parts.ts'
import type { System } from '../../contracts/system.ts'
import { UsageError } from '../../core/errors.ts'
import { quoted } from '../../core/replay-command.ts'
import type { FollowUp, Occurrence } from '../../core/results/exploration.ts'
import type { ShrinkResult } from '../../core/results/shrunk-plan.ts'
import { errorForReport } from '../../execute/error-text.ts'
import type { Observer } from '../../execute/observer.ts'
import { readFailedRun } from '../../execute/shrink/failed-run.ts'
import { shrinkRun } from '../../execute/shrink/shrink-run.ts'
import { type OpenedRun, openStored, recorded } from '../../execute/stored-folder.ts'
import { pathFromHere } from '../../scenario/load-faults.ts'
import { occurrencesIn } from './occurrences.ts'

/** An exploration has minutes for a finding, which are better spent on removing faults than on an exact rate. */
const FRESH_TRIES = 2
const SHRUNK_FOLDER = 'shrunk'

type FollowedRun = { readonly folder: string; readonly budgetMs: number; readonly system: System }

/** Returns the finding with its follow-up. If a small run shows it, that run describes it from now on. It rejects only if it is aborted. */
export async function followedUp(
  finding: Occurrence,
  { folder, budgetMs, system }: FollowedRun,
  observer: Observer,
): Promise<Occurrence> {
  const out = join(folder, SHRUNK_FOLDER)
  try {
    // This process has just made the run from the user's own options.
    const failed = await readFailedRun(openStored(folder) as OpenedRun, { anomaly: finding.name, trustPlugins: true })
    const shrunk = await shrinkRun(failed, { out, budgetMs, freshTries: FRESH_TRIES }, observer)
    const small = occurrencesIn(recorded(openStored(shrunk.folder) as OpenedRun), system)
    const shown = small.find(({ name }) => name === finding.name) ?? finding
    const smallest = smallestOf(shrunk, folder)
    // The original run has already shown whether the finding comes under promised conditions.
    const { unspecified, ...rest } = shown
    const rows = shown.rows.filter(({ text }) => text !== smallest.needed)
    const isOpen = unspecified !== undefined && finding.unspecified !== undefined
    return {
      ...rest,
      rows,
      ...(isOpen && { unspecified }),
      followUp: { tries: shrunk.tries, smallest },
    }
  } catch (error) {
    observer.signal?.throwIfAborted()
    const isMiss = error instanceof UsageError && error.code === 'NOT_REPRODUCED'
    const outcome = isMiss ? { tries: Number(error.facts['tries']) } : { tries: 0, error: errorForReport(error) }
    return { ...finding, followUp: outcome }
  } finally {
    // Tools that upload a folder follow its links.
    for (const link of globSync(['latest', '*/latest'], { cwd: out })) rmSync(join(out, link), { force: true })
  }
}

function smallestOf(shrunk: ShrinkResult, original: string): NonNullable<FollowUp['smallest']> {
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
