/** Searches for the smallest case that still shows the same finding. */
import { setImmediate } from 'node:timers/promises'
import type { Case } from '../../core/case.ts'
import { type RunFinding, showsFinding } from '../../core/results/finding.ts'
import { unlessThrown } from '../../core/unless-thrown.ts'
import type { UserCode } from '../../plugins/import-plugin.ts'
import { campaignName } from '../../simulator/campaign/case-record.ts'
import { runCase } from '../../simulator/campaign/run-case.ts'
import { passes } from '../../simulator/campaign/shrink/passes.ts'
import { type ShrinkStep, type Shrunk, shrinkCase } from '../../simulator/campaign/shrink/shrink-case.ts'
import type { FinishedRun } from '../finished-run.ts'
import type { Observer } from '../observer.ts'
import { writeRunReports } from '../write-reports.ts'
import { defaultsOf, partsOf, settingsNeeded } from './campaign-parts.ts'
import { keepCase } from './stored-case.ts'

/** The search yields to the event loop this often, so that signals are handled. */
const YIELD_MS = 50

/**
 * Searches for a smaller case with the same finding, until `performance.now()` reaches `untilMs`. Resolves with
 * undefined if the original case no longer shows the finding. A candidate that throws does not count as showing it.
 */
export async function searchSmallest(
  planned: Case,
  finding: RunFinding,
  untilMs: number,
  signal: AbortSignal,
  onTry: (tried: ShrinkStep) => void,
): Promise<Shrunk | undefined> {
  const parts = partsOf(planned)
  const { system } = parts
  let yieldedMs = performance.now()
  const found = await shrinkCase(planned, {
    passes: passes(defaultsOf(system), settingsNeeded(planned), system.nodes.min),
    fails: async (candidate) => {
      const nowMs = performance.now()
      if (nowMs - yieldedMs > YIELD_MS) {
        await setImmediate()
        yieldedMs = nowMs
      }
      return shows(candidate, finding)
    },
    shouldContinue: () => performance.now() < untilMs && !signal.aborted,
    onTry,
  })
  signal.throwIfAborted()
  return found

  function shows(candidate: Case, wanted: RunFinding): boolean {
    return unlessThrown(() => showsFinding(runCase(candidate, parts).result, wanted), false)
  }
}

/** Runs the shrunk case once more, and writes its files and reports. */
export function keepShrunk(
  shrunk: Case,
  plugins: readonly UserCode[],
  out: string,
  observer: Observer,
): FinishedRun & { readonly reportPath: string | undefined } {
  const kept = keepCase(shrunk, partsOf(shrunk), out, `${campaignName(shrunk)}-shrunk`, plugins)
  return { ...kept, reportPath: writeRunReports(kept, observer) }
}
