/** Describes what an exploration can draw and what it cannot, for its analysis. */
import { BUILT_IN_FAMILIES } from '../../../nemesis/index.ts'
import type { ExplorationScope } from '../../core/results/exploration.ts'
import type { Scenario } from '../../core/scenario.ts'
import { whyNotDrawn } from './draw-families.ts'
import type { SearchSpace } from './search-space.ts'

/** Ordeal observes these events itself, on any system. */
export const COMMON_EVENTS = {
  failover: 'another node took over from a leader that was hit',
  restart: 'a killed server started again',
}

export function scopeOf(space: SearchSpace): ExplorationScope {
  const { starts, variations, fixed } = space
  const sizes = variations.nodes ?? [5]
  const drafts = starts.flatMap((start) => [
    start,
    ...sizes.flatMap((nodes) => start.with({ nodes: String(nodes) }) ?? []),
  ])
  const examined = BUILT_IN_FAMILIES.map((family) => {
    const reasons = drafts.map((draft) => whyNotDrawn(family, draft, space))
    return { type: family.type, why: reasons.includes(undefined) ? undefined : reasons[0] }
  })
  const hasOwnFaults = fixed.options.nemesis !== undefined
  const byReason = Map.groupBy(hasOwnFaults ? [] : examined, ({ why }) => why)
  const typesOf = (families: typeof examined = []) => families.map(({ type }) => type)
  return {
    subject: subjectOf(starts[0].run.scenario),
    workloads: [...new Set(starts.map(({ run }) => run.scenario.workload))],
    faults: typesOf(byReason.get(undefined)),
    events: [...Object.keys(variations.events ?? {}), ...Object.values(COMMON_EVENTS)],
    untested: [...byReason].flatMap(([why, families]) => (why === undefined ? [] : { what: typesOf(families), why })),
  }
}

export function subjectOf({ system, version, image, attached }: Scenario): string {
  return [system, version ?? image ?? [], attached?.compose === undefined ? [] : `in ${attached.compose}`]
    .flat()
    .join(' ')
}
