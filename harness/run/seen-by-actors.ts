import { ownFamiliesOf } from '../../nemesis/own-families.ts'
import type { History } from '../core/history/history.ts'
import { withDamage } from '../core/results/crash-points.ts'
import type { RunCircumstances } from '../core/results/record.ts'
import type { ActorParts, Actors } from './drive/actors.ts'
import type { SeenLive } from './judge-history.ts'

/** Collects for the judge what the actors of a finished run saw, and adds it to the circumstances that the caller knows. */
export function seenByActors(parts: ActorParts, actors: Actors, history: History, known: RunCircumstances): SeenLive {
  const { nemesis, plans, leaders, restarts, early } = actors
  const { liveness, notRecovered } = nemesis
  const ownFamilies = ownFamiliesOf([...nemesis.injected, ...(plans?.faults.injected ?? [])])
  const conditions = actors.conditions.conclude(leaders, history.columns.time.at(-1) ?? 0)
  return {
    families: parts.families,
    plans: parts.plans,
    reportsLeader: parts.runtime.hasLeader,
    leaders: leaders.with(plans?.leaders ?? []),
    restarts,
    early,
    planLog: plans?.log,
    circumstances: {
      // Which requests each crash point lost or duplicated is added after the check.
      ...(plans?.search && { crashPoints: withDamage(plans.search.points, []) }),
      ...(liveness && { liveness }),
      ...(notRecovered !== undefined && { notRecovered }),
      ...(conditions && { conditions }),
      ...(ownFamilies && { ownFamilies }),
      ...known,
    },
  }
}
