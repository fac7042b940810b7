/** Says what the reader of an invalid run should do next. */
import { LONG_OUTAGE } from '../../harness/core/outages/outage.ts'
import { isOwnCode } from '../../harness/core/own-code.ts'
import type { PromiseRow } from '../../harness/core/results/declared.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { listed } from '../format.ts'
import { isWorthShrinking } from '../plan-steps.ts'
import { patternGuess } from './event-patterns.ts'

/** Returns the change that makes the blamed settings safe, if they have safe values. */
export function safeSettingsStep(blamed: readonly PromiseRow[]): string | undefined {
  const set = listed([...new Set(blamed.flatMap(({ instead, removes }) => (removes ? [] : (instead ?? []))))])
  const removed = listed([...new Set(blamed.flatMap(({ removes }) => removes ?? []))])
  if (set === '' && removed === '') return undefined
  const change = set === '' ? `Remove ${removed}` : `Set ${set}${removed && `, remove ${removed}`}`
  return `${change}, and run the test again.`
}

/** Returns a step that finds out more, for a violation that no setting explains. */
export function generalStep(record: RunRecord, { name, cause }: Anomaly): string | undefined {
  // A checker's own cause and a guess bring their advice, and an expected violation needs none.
  if (cause !== undefined || patternGuess(record) !== undefined || record.expectationMet) return undefined
  if (name === LONG_OUTAGE) return 'Check the timeouts after which servers and clients fail over, or raise the limit.'
  if (isOwnCode(record.scenario)) return 'Check which acknowledgements, retries and consistency your client asks for.'
  if (isWorthShrinking(record)) return 'Run ordeal shrink on this run to find the faults that matter.'
  return record.startedAt === 'unknown' ? undefined : 'See what came before on the timeline of the report.'
}
