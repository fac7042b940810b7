/**
 * Selects the fault families for `--nemesis all`. A family is selected if the runtime can inject it, if it has a
 * possible target in a cluster of this size, and if the system claims to tolerate it or makes no claims at all.
 * `--beyond-promises` drops the last condition.
 */
import { FAULT_FAMILIES } from '../../nemesis/index.ts'
import { isPossibleTarget } from '../../nemesis/targets.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import type { System } from '../contracts/system.ts'
import { type Sized, testedCount } from '../core/roles.ts'
import type { Scenario } from '../core/scenario.ts'
import { type FaultSite, isAdministration, lacking, toleratesMonotonicSkew } from './possible-families.ts'

export type AllFamilies = {
  readonly families: readonly FaultFamily[]
  /** The reason for each family that was not selected, such as "power: runs on containers only when it is named". */
  readonly leftOut: readonly string[]
}

/** Selects the fault families for `--nemesis all`. Families that the user has also `named` are included unchecked. */
export function allFamilies(
  system: System,
  { settings, beyondPromises, refusals, ...size }: FaultSite & Sized & Pick<Scenario, 'beyondPromises'>,
  named: Scenario['nemeses'] = [],
): AllFamilies {
  const promised = promisedFaults(system, settings)
  const nodes = testedCount(size)
  const cluster = { nodes, hasLeader: system.leader !== undefined }
  const reasonAgainst = (family: FaultFamily): string | undefined => {
    const [lack] = lacking(family, system, settings, refusals)
    if (lack !== undefined) return lack
    // On containers, leave out faults that administer the cluster, such as membership changes. A real cluster may
    // refuse them for many seconds, so in a short run they might never be in force, which would make the verdict
    // unknown. So would a graceful stop of a server that ignores SIGTERM. Disk faults need a helper with more rights than
    // any other container, which nobody should get without asking.
    const isPlanned = isAdministration(family) || family.needs.some((port) => port === 'shutdown' || port === 'disk')
    const mayBreakRuntime = family.needs.includes('clock') && !toleratesMonotonicSkew(system)
    if (system.runtime === 'containers' && (isPlanned || mayBreakRuntime))
      return 'runs on containers only when it is named'
    const canHit = nodes >= (family.minNodes ?? 1) && family.targets.some((target) => isPossibleTarget(target, cluster))
    if (!canHit) return `can hit nothing in a cluster of ${nodes}`
    const isPromised =
      family.beyondPromises !== true && (system.promises.length === 0 || promised.includes(family.type))
    return isPromised || beyondPromises === true ? undefined : `beyond what ${system.name} promises`
  }
  const others = FAULT_FAMILIES.filter(({ type }) => !named.some(({ family }) => family === type))
  const examined = others.map((family) => ({ family, reason: reasonAgainst(family) }))
  return {
    families: examined.flatMap(({ family, reason }) => (reason === undefined ? [family] : [])),
    leftOut: examined.flatMap(({ family, reason }) => (reason === undefined ? [] : [`${family.type}: ${reason}`])),
  }
}

/**
 * Returns the fault families under which the system claims to keep all its guarantees with these settings. Guarantees
 * that name no faults are ignored. If none is stated for exactly these settings, as with a deliberate bug, those with
 * the fewest differing settings are used.
 */
export function promisedFaults({ promises }: System, settings: Scenario['settings']): readonly string[] {
  const made = promises
    .filter(({ promised, faults }) => promised === 'promised' && faults.length > 0)
    .map((row) => ({
      faults: row.faults,
      distance: row.settings.filter((assignment) => !isSetTo(assignment, settings)).length,
    }))
  const nearest = Math.min(...made.map(({ distance }) => distance))
  const [first, ...others] = made.filter(({ distance }) => distance === nearest)
  return (first?.faults ?? []).filter((fault) => others.every(({ faults }) => faults.includes(fault)))
}

/** Returns whether the settings contain an assignment such as 'reads=linearizable'. */
export function isSetTo(assignment: string, settings: Scenario['settings']): boolean {
  const [name = '', value] = assignment.split('=')
  return settings[name] === value
}
