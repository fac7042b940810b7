/**
 * Checks that the revisions which acknowledged writes and deletes report are consistent with one another. If they are
 * not, no watch can be compared with them.
 */
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { canReplace, type Revisions } from './revisions.ts'
import { beforeText, eventText, versionText } from './sentences.ts'
import { type ChangeCall, opsOf } from './watch-history.ts'

/**
 * Finds acknowledged changes whose revision is not unique, or is not above all revisions that were acknowledged before
 * their invocation. Only changes that cause an event count.
 */
export function* revisionConflicts(changes: readonly ChangeCall[], revisions: Revisions): Generator<KnownAnomaly> {
  const effective = changes.filter(madeEvent)
  const byCompletion = effective.toSorted((a, b) => a.completion - b.completion)
  let completed = 0
  let highest: ChangeCall | undefined
  for (const change of effective) {
    for (; (byCompletion[completed] as ChangeCall).completion < change.invocation; completed++)
      if (revisionOf(byCompletion[completed]) > revisionOf(highest)) highest = byCompletion[completed]
    const revision = revisionOf(change)
    const owner = revisions.changeAt(revision)
    if (owner !== change)
      yield {
        name: 'revision-conflict',
        sentence: `Two changes were both acknowledged with revision ${revision}.`,
        ops: opsOf([owner, change]),
      }
    else if (revision < revisionOf(highest))
      yield {
        name: 'revision-conflict',
        sentence: `A change got revision ${revision}, although it began after revision ${revisionOf(highest)} was acknowledged.`,
        ops: opsOf([highest, change]),
      }
  }
}

export function* wrongReplacements(revisions: Revisions): Generator<KnownAnomaly> {
  for (const event of revisions.events) {
    const { replaced, change, before } = event
    if (replaced === undefined || (replaced === null ? !revisions.hadValueBefore(event) : canReplace(event, replaced)))
      continue
    yield {
      name: 'wrong-previous-value',
      sentence: `The change ${eventText(event)} returned the previous value ${versionText(replaced)}, but ${beforeText(event)}.`,
      ops: opsOf([change, before?.change, before?.seenBy]),
    }
  }
}

function madeEvent({ writes, result }: ChangeCall): boolean {
  return (
    result !== undefined && writes.some(([, value], at) => value !== null || (result.previous[at] ?? null) !== null)
  )
}

function revisionOf(change: ChangeCall | undefined): number {
  return change?.result?.revision ?? 0
}
