/** Describes what an exploration can draw and what it cannot, for its analysis. */
import { BUILT_IN_FAMILIES } from '../../../nemesis/index.ts'
import { partOf } from '../../core/configuration.ts'
import type { ExplorationScope } from '../../core/results/exploration.ts'
import { testedCount } from '../../core/roles.ts'
import type { Scenario } from '../../core/scenario.ts'
import { ATTACHED } from '../../plugins/attached-system.ts'
import { whyNotDrawn } from './draw-families.ts'
import type { SearchSpace } from './search-space.ts'

/** Ordeal observes these events itself, on any system. */
export const COMMON_EVENTS = {
  failover: 'another node took over from a leader that was hit',
  restart: 'a killed server started again',
}

export function scopeOf(space: SearchSpace): ExplorationScope {
  const { starts, variations, fixed, sizes } = space
  // A draw keeps the usual size if none is declared, or if the declared one is refused.
  const drafts = starts.flatMap((start) =>
    sizes.length === 0 ? start : [...new Set(sizes)].map((nodes) => start.with({ nodes: String(nodes) }) ?? start),
  )
  const examined = BUILT_IN_FAMILIES.map((family) => {
    const reasons = drafts.map((draft) => whyNotDrawn(family, draft, space))
    return { type: family.type, reason: reasons.includes(undefined) ? undefined : reasons[0] }
  })
  const hasOwnFaults = fixed.options.nemesis !== undefined
  const byReason = Map.groupBy(hasOwnFaults ? [] : examined, ({ reason }) => reason?.why)
  const typesOf = (families: typeof examined = []) => families.map(({ type }) => type)
  const hasPeers = drafts.some(({ run }) => testedCount(run.scenario) > 1)
  return {
    subject: subjectOf(starts[0].run.scenario),
    workloads: [...new Set(starts.map(({ run }) => run.scenario.workload))],
    faults: typesOf(byReason.get(undefined)),
    events: [
      ...Object.keys(variations.events ?? {}),
      ...(hasPeers ? [COMMON_EVENTS.failover] : []),
      COMMON_EVENTS.restart,
    ],
    untested: [
      ...[...byReason.values()].flatMap((same) => (same[0]?.reason ? { what: typesOf(same), ...same[0].reason } : [])),
      ...unusableSettings(space),
    ],
  }
}

/** A declared setting may not exist in this version, may be misspelled, or may belong to servers that ordeal does not configure. */
function unusableSettings({
  starts,
  variations: { settings, thresholds, timeouts },
  fixed,
}: SearchSpace): ExplorationScope['untested'] {
  const given = new Set((fixed.options.set ?? []).map((assignment) => assignment.replace(/=.*/s, '')))
  const inForce = new Set(
    starts.flatMap(({ run }) => Object.entries(run.scenario.settings).map((each) => each.join('='))),
  )
  const unusable = Object.entries({ ...timeouts, ...thresholds, ...settings })
    .filter(([name]) => !given.has(name))
    .flatMap(([name, values]) => [...new Set(values)].map((value) => ({ name, assignment: `${name}=${value}` })))
    .filter(({ assignment }) => !inForce.has(assignment))
    .filter(({ assignment }) => !starts.some((start) => start.withSetting(assignment)))
    .map(({ name, assignment }) => {
      const refusal = starts[0].orError({ set: [...(starts[0].drawn.set ?? []), assignment] })
      if (fixed.settings.has(name) || (fixed.options.compose !== undefined && partOf(name) === 'server'))
        return { assignment, why: 'Your own configuration decides this.' }
      return {
        assignment,
        why: refusal instanceof Error ? `This cannot be set: ${refusal.message}.` : 'This gives up a guarantee.',
      }
    })
  return [...Map.groupBy(unusable, ({ why }) => why)].map(([why, same]) => ({
    what: same.map(({ assignment }) => assignment),
    why,
  }))
}

export function subjectOf({ system, version, image, attached }: Scenario): string {
  const name = system === ATTACHED ? 'the project' : system
  return [name, version ?? image ?? [], attached?.compose === undefined ? [] : `in ${attached.compose}`]
    .flat()
    .join(' ')
}
