/** The registry of fault families, and the parser for the names that `--nemesis` accepts. */

import type { FaultFamily } from '../harness/contracts/nemesis.ts'
import { FOLLOWERS } from '../harness/core/faults/fault.ts'
import { unknownName } from '../harness/core/nearest.ts'
import type { NemesisRequest } from '../harness/core/scenario.ts'
import { bitFlip } from './families/bit-flip.ts'
import type { BuiltInFamily, PlanFamily } from './families/built-in-family.ts'
import { clientCut, clientLag, clientReset, clientStall, lostReply } from './families/client-links.ts'
import { clock, clockJump } from './families/clock.ts'
import { cpu } from './families/cpu.ts'
import { cut, cutPort, lag, lagPort, resetConnections } from './families/cut.ts'
import { backup, restore, wipe } from './families/data-mishaps.ts'
import { disk, fullDisk, lyingDisk } from './families/disk.ts'
import { failCall } from './families/fail-call.ts'
import { gracefulStop } from './families/graceful-stop.ts'
import { hold } from './families/hold.ts'
import { exec, killProcess } from './families/inside-mishaps.ts'
import { kill } from './families/kill.ts'
import { members } from './families/members.ts'
import { netem, packet } from './families/packet.ts'
import { partition } from './families/partition.ts'
import { pause } from './families/pause.ts'
import { power } from './families/power.ts'
import { rate } from './families/rate.ts'
import {
  backlog,
  cutOff,
  disconnect,
  failOutputs,
  holdCommits,
  holdOutputs,
  holdRequest,
  refuseDatabase,
  refuseOutputs,
  slowConnection,
} from './families/requests.ts'
import { restart } from './families/restart.ts'
import { restartStorm, rollingRestart } from './families/restarts.ts'
import { bridge, halves, majoritiesRing, minorityThird, oneWay } from './families/shaped-partitions.ts'
import { transfer } from './families/transfer.ts'
import { upgrade } from './families/upgrade.ts'
import { wallDrift, wallJump, wallStrobe } from './families/wall-clocks.ts'
import { targetsOf } from './targets.ts'

export { cut }

/** Add a new family at the end, and run `npm run docs`, which makes it a verb of TypeScript plans. */
export const BUILT_IN_FAMILIES: readonly BuiltInFamily[] = [
  kill,
  pause,
  power,
  restartStorm,
  rollingRestart,
  partition,
  halves,
  bridge,
  majoritiesRing,
  minorityThird,
  oneWay,
  clientCut,
  clientStall,
  clientReset,
  cpu,
  packet,
  netem,
  rate,
  clock,
  clockJump,
  wallJump,
  wallDrift,
  wallStrobe,
  disk,
  transfer,
  members,
  lyingDisk,
  bitFlip,
  upgrade,
  gracefulStop,
  fullDisk,
  lostReply,
  clientLag,
]

/** The faults that imitate operators' mistakes, those on a service's requests, `hold` and `fail-call`. They run only where a plan names them. */
export const MISHAPS: readonly PlanFamily[] = [
  wipe,
  backup,
  restore,
  killProcess,
  exec,
  holdOutputs,
  holdCommits,
  cutOff,
  disconnect,
  failOutputs,
  backlog,
  hold,
  holdRequest,
  refuseOutputs,
  refuseDatabase,
  slowConnection,
  failCall,
  restart,
]

/** The fault families that only plans can use. A user's family of the same name takes precedence. */
export const PLAN_FAMILIES: readonly PlanFamily[] = [cut, cutPort, lag, lagPort, resetConnections, ...MISHAPS]

/** These families were added in a later release, so a user's family may already have the same name, and then replaces them. */
export const REPLACEABLE_FAMILIES: readonly FaultFamily[] = BUILT_IN_FAMILIES.slice(
  BUILT_IN_FAMILIES.indexOf(gracefulStop),
)

/** The built-in families, followed by those that plugins have added. */
export const FAULT_FAMILIES: readonly FaultFamily[] = [...BUILT_IN_FAMILIES]

/** Looks up a fault family by name. Returns undefined for a user-defined family that no plugin has registered. */
export function knownFamily(type: string): FaultFamily | undefined {
  return [...FAULT_FAMILIES, ...PLAN_FAMILIES].find((family) => family.type === type)
}

/** Returns true for a user-defined fault family. It compares the code too, because a user's family may reuse a built-in name. */
export function isUsersFamily({ type, apply }: FaultFamily): boolean {
  return ![...BUILT_IN_FAMILIES, ...PLAN_FAMILIES].some((each) => each.type === type && each.apply === apply)
}

/** Finds the last fault family with this name. Throws UsageError UNKNOWN_NEMESIS, which lists the valid names. */
export function faultFamily(type: string, families: readonly FaultFamily[] = FAULT_FAMILIES): FaultFamily {
  const family = families.findLast((candidate) => candidate.type === type)
  if (family !== undefined) return family
  const valid = families.map((candidate) => candidate.type)
  throw unknownName('UNKNOWN_NEMESIS', 'nemesis', type, valid)
}

/**
 * Parses `kill`, `partition:leader` or, if `names` has that role or node, `kill:worker`. Spaces around the names are allowed.
 * Throws UsageError UNKNOWN_NEMESIS, or UNKNOWN_TARGET if the target does not exist or the family cannot hit it.
 */
export function parseNemesis(text: string, names: readonly string[] = []): NemesisRequest {
  const colon = text.indexOf(':')
  if (colon < 0) return { family: faultFamily(text.trim()).type }
  const family = faultFamily(text.slice(0, colon).trim())
  return { family: family.type, ...targetOf(family, text.slice(colon + 1).trim(), names) }
}

/**
 * Parses a fault's target, such as `leader`. It may also be one of `names`: a node, or a role, which selects one node
 * with that role. Throws UsageError UNKNOWN_TARGET if the fault family does not support the target.
 */
export function targetOf(
  family: FaultFamily,
  name: string,
  names: readonly string[] = [],
): Pick<NemesisRequest, 'target' | 'role'> {
  const targets = targetsOf(family)
  const target = targets.find((candidate) => candidate === name)
  if (target !== undefined) return { target }
  const named = targets.includes('one') ? names : []
  if (named.includes(name)) return { target: 'one', role: name }
  if (name === 'random' && targets.includes('one')) return { target: 'one' }
  const followers: readonly string[] = targets.includes(FOLLOWERS.target) ? [FOLLOWERS.role] : []
  if (followers.includes(name)) return FOLLOWERS
  throw unknownName('UNKNOWN_TARGET', `target of nemesis '${family.type}':`, name, [...targets, ...named, ...followers])
}
