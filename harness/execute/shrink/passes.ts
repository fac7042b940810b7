/** The passes that shrink a fault schedule which reproduces a finding, in the order in which they are tried. */
import { without } from '../../simulator/campaign/shrink/edits.ts'
import { FAULT_FREE_NS, GAP_NS, longestGapNs, scaled, tightened, withOneNodeOf, withPartOf } from './edits.ts'
import { mostSuspectFirst } from './suspects.ts'
import { inOrder, type TimedFault, type Timeline } from './timeline.ts'

export type Shrinking = {
  /** Returns the smallest fault schedule so far that reproduces the finding. */
  readonly best: () => Timeline
  /** Tries these fault schedules in turn, and resolves with true as soon as one reproduces the finding and becomes the new best. */
  readonly attempt: (candidates: readonly Timeline[]) => Promise<boolean>
  /** Resolves with whether this fault schedule reproduces the finding at least once. In the simulator, it resolves with true without a run. */
  readonly showsOnce: (timeline: Timeline) => Promise<boolean>
  readonly isExact: boolean
}

/** The shortest duration to shrink to. On a real cluster, less is lost in the jitter of injection, and not worth five runs to confirm. */
const LEAST_NS = { real: 1e9, exact: 1e8 }

/** Removes idle time, faults and settings. */
export async function removeParts({ best, attempt }: Pick<Shrinking, 'best' | 'attempt'>): Promise<void> {
  const leastSuspectFirst = () => mostSuspectFirst(best().faults).toReversed()
  const withFaults = (faults: readonly TimedFault[]): Timeline => ({ ...best(), faults: inOrder(faults) })
  const isTight = () => longestGapNs(best()) <= 1.1 * GAP_NS
  if (best().lines === undefined && !isTight()) await attempt([tightened(best())])
  if (isTight()) await removeChunks(leastSuspectFirst, (faults) => attempt([tightened(withFaults(faults))]))
  else await removeChunks(leastSuspectFirst, (faults) => attempt([withFaults(faults)]))
  await removeChunks(
    () => best().lines ?? [],
    (lines) => attempt([{ ...best(), lines }]),
  )
  await removeChunks(
    () => best().settings,
    (settings) => attempt([{ ...best(), settings }]),
  )
}

/** Lets the faults hit fewer nodes, for a shorter time. */
export async function narrowFaults(shrinking: Shrinking): Promise<void> {
  const { best, attempt } = shrinking
  if (best().lines !== undefined) return
  await editEachFault(shrinking, (fault) => attempt(withOneNodeOf(best(), fault)))
  await shorten(shrinking)
  await attempt([{ ...best(), isByRole: true }])
}

/** Halves the whole schedule, then each fault's duration, then the gaps between faults, each while the finding still reproduces. */
async function shorten(shrinking: Shrinking): Promise<void> {
  const { best, attempt, showsOnce, isExact } = shrinking
  const leastNs = isExact ? LEAST_NS.exact : best().faults.length === 0 ? FAULT_FREE_NS : LEAST_NS.real
  // A duration just above a timeout of the system would be flaky, so it is halved only if a third of it also shows the finding.
  const halve = async (lengthsNs: readonly number[], edit: (share: number) => Timeline) =>
    Math.min(...lengthsNs) >= 2 * leastNs && (await showsOnce(edit(1 / 3))) && (await attempt([edit(1 / 2)]))
  const allLengths = () => [longestGapNs(best()), ...best().faults.map(({ forNs }) => forNs)]
  while (await halve(allLengths(), (share) => scaled(best(), share)));
  for (const kept of ['beginning', 'end'] as const)
    await editEachFault(shrinking, (fault) => halve([fault.forNs], (share) => withPartOf(best(), fault, share, kept)))
  while (
    best().faults.length > 0 &&
    (await halve([longestGapNs(best())], (share) => tightened(best(), longestGapNs(best()) * share)))
  );
}

/** This is delta debugging: it tries without all items, then without chunks of half as many, and so on, from the first to the last. */
async function removeChunks<Item>(
  items: () => readonly Item[],
  keepOnly: (rest: readonly Item[]) => Promise<boolean>,
): Promise<void> {
  for (let size = items().length; size > 0; size = size === 1 ? 0 : Math.ceil(size / 2)) {
    for (let at = 0; at < items().length; ) {
      if (!(await keepOnly(without(items(), at, size)))) at += size
    }
  }
}

/** Edits each fault again and again, until `edit` resolves with false. */
async function editEachFault({ best }: Shrinking, edit: (fault: TimedFault) => Promise<boolean>): Promise<void> {
  for (let at = 0; at < best().faults.length; ) {
    if (!(await edit(best().faults[at] as TimedFault))) at += 1
  }
}
