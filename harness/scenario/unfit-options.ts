/** Refuses the options that do not apply to the chosen kind of cluster. */
import { isLocal, type System } from '../contracts/system.ts'
import { UsageError } from '../core/errors.ts'
import { CLUSTER_KINDS, type ClusterKind } from '../core/option-kinds.ts'
import { dashed, ROWS, readOption, type TypedOptions } from '../core/option-rows.ts'
import type { Scenario } from '../core/scenario.ts'

type Spec = Pick<Scenario, 'attached'>

/** Throws UsageError NOT_TOGETHER for the first such option. */
export function refuseUnfitOptions(system: System, spec: Spec, typed: TypedOptions): void {
  const kind = clusterKind(system, spec)
  for (const { name, clusters } of ROWS) {
    if (clusters === undefined || clusters.includes(kind) || readOption(typed, name) === undefined) continue
    const fitting = clusters.map((each) => CLUSTER_KINDS[each]).join(' or ')
    const message = `--${dashed(name)} does not apply to ${CLUSTER_KINDS[kind]}, but only to ${fitting}`
    throw new UsageError('NOT_TOGETHER', message, { hint: `Leave out --${dashed(name)}.` })
  }
}

function clusterKind(system: System, { attached }: Spec): ClusterKind {
  if (system.runtime === 'sim') return 'simulator'
  if (attached !== undefined) return attached.compose === undefined ? 'running' : 'compose'
  return isLocal(system) ? 'local' : 'containers'
}
