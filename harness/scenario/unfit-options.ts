/** Finds the options that do not apply to the chosen kind of cluster. */
import { isLocal, type System } from '../contracts/system.ts'
import { CLUSTER_KINDS, type ClusterKind } from '../core/option-kinds.ts'
import { dashed, ROWS, readOption, storedValue, type TypedOptions } from '../core/option-rows.ts'
import type { Scenario } from '../core/scenario.ts'

type Spec = Pick<Scenario, 'attached'>

/** Returns a warning for each such option that the spec has stored, or that is among the `typed` ones. */
export function unfitOptionWarnings(system: System, spec: Spec, typed: TypedOptions = {}): readonly string[] {
  const kind = clusterKind(system, spec)
  return ROWS.flatMap((row) => {
    const { name, clusters } = row
    if (clusters === undefined || clusters.includes(kind)) return []
    if ((storedValue(spec, row) ?? readOption(typed, name)) === undefined) return []
    const fitting = clusters.map((each) => CLUSTER_KINDS[each]).join(' or ')
    return `warning: --${dashed(name)} does not apply to ${CLUSTER_KINDS[kind]}, but only to ${fitting}`
  })
}

function clusterKind(system: System, { attached }: Spec): ClusterKind {
  if (system.runtime === 'sim') return 'simulator'
  if (attached !== undefined) return attached.compose === undefined ? 'running' : 'compose'
  return isLocal(system) ? 'local' : 'containers'
}
