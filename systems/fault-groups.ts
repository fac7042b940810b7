/** Lists the names of the fault families that the promises of several systems have in common. Each family names its own group. */
import { portFacts } from '../harness/contracts/ports.ts'
import type { BuiltInFamily, FaultGroup } from '../nemesis/families/built-in-family.ts'
import { BUILT_IN_FAMILIES } from '../nemesis/index.ts'

function familiesOf(...groups: readonly FaultGroup[]): readonly BuiltInFamily[] {
  return groups.flatMap((wanted) => BUILT_IN_FAMILIES.filter(({ group }) => group === wanted))
}

export function faultsOf(...groups: readonly FaultGroup[]): readonly string[] {
  return familiesOf(...groups).map(({ type }) => type)
}

/** Returns the names of those families of the groups that the simulator can inject. */
export function simulatedFaultsOf(...groups: readonly FaultGroup[]): readonly string[] {
  return familiesOf(...groups)
    .filter(({ needs }) => needs.every((port) => portFacts(port).simulator !== 'never'))
    .map(({ type }) => type)
}

export const WALL_CLOCK_FAULTS = faultsOf('wall-clock')

/** The faults that a crash-recovery quorum system is designed for: nodes are dead, frozen or slow, and links are cut or bad. */
export const QUORUM_FAULTS = faultsOf('crash', 'partition', 'bad-links', 'clients', 'slow-node')

/** The faults under which a disk no longer holds what it confirmed as synced. */
export const DAMAGE_FAULTS: readonly string[] = ['lying-disk', 'bit-flip']

/** The faults under which SQL systems promise isolation. Their manuals make no exception for crashes, bad networks or wrong clocks. */
export const ISOLATION_FAULTS: readonly string[] = [...QUORUM_FAULTS, ...WALL_CLOCK_FAULTS]

/** These fault families end a server without warning, and start it again. */
export const KILLS: readonly string[] = ['kill', 'power', 'restart-storm', 'rolling-restart']

/** The faults that can depose a leader, or break a connection while a request is under way. */
export const INTERRUPTIONS: readonly string[] = [...QUORUM_FAULTS, 'cut', 'cut-port', 'power', 'wipe', 'restore']

/** The faults under which a replica may receive nothing from its leader. */
export const ABSENCES: readonly string[] = [
  ...faultsOf('crash', 'partition'),
  ...['power', 'graceful-stop', 'restart', 'upgrade', 'wipe', 'restore', 'cut', 'cut-port'],
]

/** The faults after which a node may lack data that it had written. */
export const DATA_LOSSES: readonly string[] = ['wipe', 'restore', 'power']
