/** Says what the reader of an invalid run should do next. */
import { LONG_OUTAGE } from '../../harness/core/outages/outage.ts'
import { isOwnCode } from '../../harness/core/own-code.ts'
import { quoted } from '../../harness/core/replay-command.ts'
import type { PromiseRow } from '../../harness/core/results/declared.ts'
import { findingsOfRun } from '../../harness/core/results/finding.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { chosenSettings } from '../declared.ts'
import { listed } from '../format.ts'
import { hasFaults } from '../plan-steps.ts'
import { safeRerunCommand } from '../safe-rerun.ts'
import { isBeforeFaults } from '../suspects/finding-period.ts'
import type { FindingPeriod } from '../suspects/suspect-faults.ts'

export type NextStep = {
  /** What the reader should do next. */
  readonly next?: string | undefined
  /** Returns the command that does it, given the run's folder. */
  readonly nextCommand?: (folder: string) => string | undefined
}

/** Returns the change that makes the blamed settings safe, if they have safe values. */
export function safeSettingsStep(blamed: readonly PromiseRow[]): string | undefined {
  const set = listed([...new Set(blamed.flatMap(({ instead, removes }) => (removes ? [] : (instead ?? []))))])
  const removed = listed([...new Set(blamed.flatMap(({ removes }) => removes ?? []))])
  if (set === '' && removed === '') return undefined
  const change = set === '' ? `Remove ${removed}` : `Set ${set}${removed && `, remove ${removed}`}`
  return `${change}, and run the test again.`
}

/** Returns an experiment with the `blamed` settings, or else the `advice` for the user's code, or else a step that finds out more. */
export function nextStep(
  record: RunRecord,
  anomaly: Anomaly,
  period: FindingPeriod,
  blamed: readonly PromiseRow[],
  advice?: string,
): NextStep {
  const change = safeSettingsStep(blamed)
  if (change !== undefined) return { next: change, nextCommand: (folder) => safeRerunCommand(record, folder, blamed) }
  // An expected violation needs no advice.
  if (advice !== undefined || record.expectationMet) return { next: advice }
  if (anomaly.name === LONG_OUTAGE)
    return { next: 'Check the timeouts after which servers and clients fail over, or raise the limit.' }
  const shrink = shrinkStep(record, period)
  if (shrink !== undefined) return shrink
  // A checker's own cause brings its advice.
  if (anomaly.cause !== undefined) return {}
  if (isOwnCode(record.scenario))
    return { next: 'Check which acknowledgements, retries and consistency your client asks for.' }
  return record.startedAt === 'unknown' ? {} : { next: 'See what came before on the timeline of the report.' }
}

/** Returns the advice to shrink the run, unless there is nothing to remove, or the finding came before the first fault. */
export function shrinkStep(record: RunRecord, period: FindingPeriod): NextStep | undefined {
  if (!isWorthShrinking(record) || isBeforeFaults(record, period)) return undefined
  return {
    next: 'Run ordeal shrink on this run to find the faults that matter.',
    nextCommand: (folder) => `ordeal shrink ${quoted(folder || '.')}`,
  }
}

/** Returns true if `ordeal shrink` can take the run's finding, and has something to remove. */
export function isWorthShrinking(record: RunRecord): boolean {
  const { faults, replay, scenario, declared, shrunk } = record
  const [finding] = findingsOfRun(record)
  if (finding === undefined || shrunk !== undefined || scenario.app !== undefined) return false
  if (!hasFaults(record) || !replay.startsWith('ordeal run ')) return false
  if (finding.words !== undefined && scenario.plans?.some(({ from }) => from === undefined)) return false
  const applied = faults.filter(({ phases }) => phases.applied !== undefined)
  return applied.length + chosenSettings(scenario, declared).length > 1
}
