/** Reads from an attempt's history which links its partitions cut, and for how long. */
import { readAppliedDetail } from '../../../harness/core/faults/applied-detail.ts'
import { type FaultPhase, type Grudge, SCRIPT_TARGET } from '../../../harness/core/faults/fault.ts'
import type { FaultOp } from '../../../harness/core/history/op.ts'
import { nodesOfScenario } from '../../../harness/core/node-names.ts'
import type { FaultSummary } from '../../../harness/core/results/record.ts'
import type { AttemptSpec } from '../../../harness/core/results/script-record.ts'
import { partitionOf, type Split } from '../../suspects/partition.ts'

/** `began` and `ended` are indexes in the history. */
export type ConfirmedCut = Split & { readonly began: number; readonly ended: number }

/** Only a partition that its measurement has confirmed counts. */
export function cutsOf(plan: AttemptSpec, faults: readonly FaultOp[]): readonly ConfirmedCut[] {
  return [...Map.groupBy(faults, ({ value }) => value.fault).values()].flatMap((ops) => {
    const inPhase = (phase: FaultPhase) => ops.find(({ value }) => value.phase === phase)
    const applied = inPhase('applied')
    const split = applied && inPhase('verified') && splitOf(plan, applied, inPhase('planned'))
    return split ? [{ ...split, began: applied.index, ended: inPhase('healed')?.index ?? Infinity }] : []
  })
}

/** `steps.cut` records its links, whereas a verb of plans records the parameters from which they follow. */
function splitOf(plan: AttemptSpec, { f, value }: FaultOp, planned: FaultOp | undefined): Split | undefined {
  if (value.target !== SCRIPT_TARGET) {
    const parameters = (planned?.value.detail ?? {}) as NonNullable<FaultSummary['parameters']>
    return partitionOf(
      { type: f, nodes: value.nodes, parameters, ...readAppliedDetail(value.detail) },
      { scenario: plan },
    )
  }
  const grudge = new Map(f === 'partition' ? Object.entries((value.detail ?? {}) as Grudge) : [])
  const drops = (from: string, to: string) => grudge.get(to)?.includes(from) === true
  return [...grudge.values()].flat().length === 0 ? undefined : { nodes: nodesOfScenario(plan), drops }
}
