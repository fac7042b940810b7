/**
 * `ordeal run --confirm K` repeats an invalid scenario on fresh clusters, to show how often the anomaly appears. A
 * simulated run is deterministic, so it is repeated only once, and the two histories are compared.
 */

import { readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { HarnessError } from '../core/errors.ts'
import type { Rerun } from '../core/results/confirmation.ts'
import { findingsOfRun, showsFinding } from '../core/results/finding.ts'
import type { RunRecord } from '../core/results/record.ts'
import { HISTORY_FILE } from '../run/store/store.ts'
import type { FinishedRun } from './finished-run.ts'
import type { Observer } from './observer.ts'
import { writeRunReports } from './write-reports.ts'

export type RunToConfirm = {
  readonly record: RunRecord
  /** The folder of the first run. The re-runs go into its subfolder `reruns/`. */
  readonly directory: string
  readonly simulated: boolean
}

/** This function runs the scenario once more, and keeps its files below `root`. */
export type RunOnce = (root: string) => Promise<{ readonly record: RunRecord; readonly directory: string }>

/** Repeats an invalid run in the folder `reruns` of its own folder, and adds the outcomes to its record. */
export async function confirmRun(
  { simulated, ...first }: FinishedRun & RunToConfirm,
  times: number,
  execute: (out: string) => Promise<FinishedRun>,
  observer: Observer,
): Promise<FinishedRun> {
  const { record, directory } = first
  const runOnce: RunOnce = async (root) => {
    const again = await execute(root)
    writeRunReports(again, observer)
    return again
  }
  const reruns = await runAgain({ record, directory, simulated }, times, runOnce, observer)
  return { ...first, record: { ...record, confirmation: { twin: [], ...record.confirmation, reruns } } }
}

/** Makes the re-runs in sequence. A re-run that ends in an error counts as not showing the anomaly. */
export async function runAgain(
  run: RunToConfirm,
  times: number,
  runOnce: RunOnce,
  observer: Observer,
): Promise<readonly Rerun[]> {
  const reruns: Rerun[] = []
  const count = run.simulated ? Math.min(times, 1) : times
  for (let i = 1; i <= count; i++) {
    observer.onMessage?.(`${run.record.verdict}: re-running, ${i} of ${count}`)
    reruns.push(await rerunAndCompare(run, runOnce, observer))
  }
  return reruns
}

async function rerunAndCompare(
  { record, directory, simulated }: RunToConfirm,
  runOnce: RunOnce,
  observer: Observer,
): Promise<Rerun> {
  try {
    const again = await runOnce(join(directory, 'reruns'))
    return {
      folder: relative(directory, again.directory),
      verdict: again.record.verdict,
      same: findingsOfRun(record).some((found) => found.kind === 'anomaly' && showsFinding(again.record, found)),
      ...(simulated ? { sameHistory: sameHistory(directory, again.directory) } : {}),
    }
  } catch (error) {
    if (!(error instanceof HarnessError)) throw error
    observer.onMessage?.(`this re-run reached no verdict: ${error.message}`)
    return { error: error.message, same: false }
  }
}

function sameHistory(a: string, b: string): boolean {
  return readFileSync(join(a, HISTORY_FILE)).equals(readFileSync(join(b, HISTORY_FILE)))
}
