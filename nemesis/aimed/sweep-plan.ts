/** Makes the plan of `--nemesis log-points`. The run itself chooses its steps, from the lines that the servers log. */
import { LOG_POINTS, type Provoker } from '../../harness/core/plan/log-points.ts'
import type { FaultPlan } from '../../harness/core/plan/step.ts'
import type { AimSetting } from './draw-chain.ts'

/** Killed nodes start again at once, so that a majority can fail over while the winner of their election is held. */
const PROVOKERS: readonly Provoker[] = [
  // Snapshots and compactions come by a timer or by the amount of data, so this wait is long.
  { cause: 'load', failovers: 8 },
  { cause: 'restart', fault: { family: 'kill', victim: 'follower' }, failovers: 0, needsLeader: true },
  { cause: 'restart', fault: { family: 'kill', victim: 'one' }, failovers: 0, needsLeader: false },
  { cause: 'election', fault: { family: 'kill', victim: 'leader' }, failovers: 0, needsLeader: true },
  { cause: 'election', fault: { family: 'kill', victim: 'all' }, failovers: 0, needsLeader: false },
  { cause: 'transfer', fault: { family: 'transfer', victim: 'follower' }, failovers: 0, needsLeader: true },
  { cause: 'return', fault: { family: 'kill', victim: 'follower' }, failovers: 1, needsLeader: true },
  { cause: 'return', fault: { family: 'kill', victim: 'one' }, failovers: 1, needsLeader: false },
  { cause: 'return', fault: { family: 'partition', victim: 'leader' }, failovers: 2, needsLeader: true },
  { cause: 'return', fault: { family: 'partition', victim: 'one' }, failovers: 2, needsLeader: false },
]

export function sweepPlan({ paceMs, moments, families }: AimSetting, cutsPower: boolean = false): FaultPlan {
  const has = (type: string) => families.some((family) => family.type === type)
  const provokers = PROVOKERS.filter(({ fault }) => fault === undefined || has(fault.family))
  const atLines = cutsPower ? ['hold', 'power'] : ['hold']
  const uses = [...new Set([...atLines, ...provokers.flatMap(({ fault }) => fault?.family ?? [])])]
  return {
    name: LOG_POINTS,
    isAimed: true,
    body: [],
    uses,
    sweep: { paceMs, moments, provokers, mayKill: has('kill'), ...(cutsPower && { cutsPower }) },
  }
}
