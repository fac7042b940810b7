/**
 * Summarizes a history: the counts of ok, fail and info for each type of operation, and when each fault was applied,
 * verified and healed.
 */

import { readAppliedDetail } from '../../core/faults/applied-detail.ts'
import type { FaultPhase } from '../../core/faults/fault.ts'
import { type History, nemesisOps } from '../../core/history/history.ts'
import { isFaultOp } from '../../core/history/op.ts'
import { fieldsIn, type Json } from '../../core/json.ts'
import { DROPPED_NOTHING } from '../../core/results/idle-cuts.ts'
import type { FaultSummary, OpCounts } from '../../core/results/record.ts'

export type HistorySummary = {
  readonly counts: { readonly all: OpCounts; readonly byFunction: { readonly [f: string]: OpCounts } }
  readonly faults: readonly FaultSummary[]
  /** The time of the last op, in nanoseconds since the start of the run. */
  readonly durationNs: number
}

export function summarize(history: History): HistorySummary {
  const byFunction = new Map<string, { ok: number; fail: number; info: number }>()
  const { f, functions } = history.columns
  for (const { invocation, outcome } of history.operations()) {
    const name = functions[f[invocation] as number] as string
    const counts = byFunction.get(name) ?? { ok: 0, fail: 0, info: 0 }
    counts[outcome] += 1
    byFunction.set(name, counts)
  }
  const all = { ok: 0, fail: 0, info: 0 }
  for (const counts of byFunction.values()) {
    for (const outcome of ['ok', 'fail', 'info'] as const) all[outcome] += counts[outcome]
  }
  return {
    counts: { all, byFunction: Object.fromEntries([...byFunction].sort(([a], [b]) => (a < b ? -1 : 1))) },
    faults: faultSummaries(history),
    durationNs: history.length === 0 ? 0 : (history.columns.time[history.length - 1] as number),
  }
}

export function faultSummaries(history: History): readonly FaultSummary[] {
  type Growing = Omit<FaultSummary, 'phases'> & { readonly phases: { [phase in FaultPhase]?: number } }
  const faults = new Map<number, Growing>()
  for (const op of nemesisOps(history).filter(isFaultOp)) {
    const { fault, phase, target, nodes, detail } = op.value
    const known = faults.get(fault)
    // `detail` keeps the result of checking whether the fault took effect, or the reason why it was skipped. The
    // details of the fault's other history entries, such as its parameters, go into separate fields.
    const shownDetail: Json =
      phase === 'verified' || phase === 'impugned' || phase === 'skipped' ? detail : (known?.detail ?? null)
    const phases = { ...known?.phases, [phase]: op.time }
    faults.set(fault, {
      ...known,
      fault,
      type: op.f,
      target,
      // A fault may end on one of its nodes before the others.
      nodes: known && (nodes.length === 0 || (phase === 'healed' && known.nodes.length > 0)) ? known.nodes : nodes,
      phases,
      detail: shownDetail,
      ...(phase === 'planned' && parametersOf(detail)),
      ...(phase === 'applied' && readAppliedDetail(detail)),
      ...(phase === 'healed' && detail === DROPPED_NOTHING && { droppedNothing: true }),
    })
  }
  return [...faults.values()]
}

function parametersOf(detail: Json): Pick<FaultSummary, 'parameters'> {
  const parameters = fieldsIn(detail)
  return Object.keys(parameters).length > 0 ? { parameters } : {}
}
