import type { FaultSummary } from './record.ts'

/** This is the detail of a `healed` op if the fault cut links on which only ordeal's probes were sent. */
export const DROPPED_NOTHING = 'dropped nothing'

/** Returns one warning for all the cuts that were in force, and yet tested nothing. */
export function idleCutWarnings(faults: readonly FaultSummary[]): readonly string[] {
  const [first, ...others] = faults.filter(
    ({ droppedNothing, phases }) => droppedNothing && phases.verified !== undefined,
  )
  if (first === undefined) return []
  const { type, nodes, phases, parameters: { port } = {} } = first
  const what = port === undefined ? `the fault '${type}'` : `the cut of port ${port}`
  const at = `${((phases.applied ?? 0) / 1e9).toFixed(1)} s`
  const more = others.length === 0 ? '' : `, and neither did ${others.length} more`
  return [
    `${what} on ${nodes.join(', ')} at ${at} dropped no packet of the system${more}. ` +
      `Check that the nodes use ${port === undefined ? 'those links' : 'that port among themselves'}, or let the fault last longer.`,
  ]
}
