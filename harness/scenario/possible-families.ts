/**
 * Finds out which of a scenario's fault families its runtime can inject. The run leaves the others out and reports why.
 * Its verdict is then unknown, because a requested fault was never in force. A run is refused if it would get no fault at all,
 * or if the obstacle is this machine's engine.
 */

import { whyNeverSimulated } from '../../nemesis/families/real-files.ts'
import { faultFamily } from '../../nemesis/index.ts'
import { chosenFileSystem, FILE_SYSTEM, hasOwnDisks } from '../contracts/file-system.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import { type PortName, portFacts } from '../contracts/ports.ts'
import { simPortNames } from '../contracts/sim-ports.ts'
import { isLocal, type System } from '../contracts/system.ts'
import { canHitInstances } from '../contracts/takes-out.ts'
import { EnvironmentError, UsageError } from '../core/errors.ts'
import { abilityOf } from '../core/plain-words.ts'
import type { Schedule } from '../core/results/record.ts'
import type { Scenario } from '../core/scenario.ts'
import { instancesOf } from '../core/service.ts'
import { type EngineRefusals, tryClocks, tryEngine, tryLauncher } from '../runtime/docker/engine-support.ts'
import type { ImageObserver } from '../runtime/docker/images/image-progress.ts'
import { CONTAINER_PORTS, PROXIED_PORTS } from '../runtime/docker/port-names.ts'
import { type LinkRefusals, tryLinks } from '../runtime/docker/quality/link-support.ts'

export type PossibleFamilies = { readonly families: readonly FaultFamily[]; readonly leftOut: readonly string[] }

/** The reasons why the engine cannot inject some faults. A field is absent if no probe has found a problem. */
export type Refusals = EngineRefusals & LinkRefusals & { readonly disk?: string }

/** For each port that needs more of the kernel than packet filters, the result of `tryLinks` that rules it out. */
const LINK_TRIALS: { readonly [port in PortName]?: keyof LinkRefusals } = {
  quality: 'quality',
  'client-delay': 'quality',
  rate: 'rate',
  connections: 'resets',
  resets: 'resets',
}

/** Probes the engine and its kernel for missing features, but only for the features that these fault families need. */
export async function tryWhatIsNeeded(system: System, families: readonly FaultFamily[]): Promise<Refusals> {
  if (system.runtime !== 'containers' || system.ports !== undefined) return {}
  const ports = families.flatMap(({ needs }) => needs)
  return {
    ...(ports.includes('cpu') && (await tryEngine())),
    ...(ports.some((port) => port in LINK_TRIALS) && (await tryLinks())),
    ...(ports.some((port) => isClockOf(system, port)) && (await tryClocks())),
    ...(ports.includes('lines') && (await tryLauncher())),
  }
}

/**
 * If the run needs fault-injecting disks, gets the image of the helper container that mounts them, and tests it. It
 * needs more privileges than any other helper, so the test is kept out of `tryWhatIsNeeded`, which `--nemesis all`
 * calls. Throws EnvironmentError DISKS_REFUSED if a setting asks for a file system that the engine cannot mount.
 */
export async function tryDisksIfNeeded(
  system: System,
  { settings, attached }: Pick<Scenario, 'settings' | 'attached'>,
  needed: readonly PortName[],
  observer: ImageObserver,
): Promise<Refusals> {
  if (system.runtime !== 'containers' || system.ports !== undefined || wasRunning(attached)) return {}
  if (!hasOwnDisks(system, settings, needed)) return {}
  // This is imported late, so that simulated runs do not load the engine's client.
  const { tryDisks } = await import('../runtime/docker/disk/disk-support.ts')
  const [refusal, chosen] = [await tryDisks(observer), chosenFileSystem(system, settings)]
  if (refusal === undefined) return {}
  if (chosen === undefined) return { disk: refusal }
  throw new EnvironmentError('DISKS_REFUSED', `${FILE_SYSTEM}=${chosen} is not possible here: ${refusal}`, {
    hint: 'Leave out this setting, or use Docker with root on a machine that has /dev/fuse.',
  })
}

/** Returns true for a cluster that the user has started, and that ordeal must leave as it found it. */
export function wasRunning(attached: Scenario['attached']): boolean {
  return attached !== undefined && attached.compose === undefined
}

/**
 * Returns the requested fault families that can be injected into this cluster, and the reasons why the others cannot.
 * `known` has the families that the run may name.
 */
export function possibleFamilies(
  scenario: FaultSite & Pick<Scenario, 'nemeses'>,
  system: System,
  known?: readonly FaultFamily[],
): PossibleFamilies {
  const requested = [...new Set(scenario.nemeses.map(({ family }) => faultFamily(family, known)))]
  const examined = requested.map((family) => ({ family, lacks: whyNotInjected(family, system, scenario) }))
  return {
    families: examined.flatMap(({ family, lacks }) => (lacks.length === 0 ? [family] : [])),
    leftOut: examined.flatMap(({ family, lacks }) => lacks.map((lack) => `${family.type}: ${lack}`)),
  }
}

/** Works like `possibleFamilies`, but throws UsageError IMPOSSIBLE_FAULT if the run asks for faults and would get none. */
export function requirePossible(
  scenario: FaultSite & Pick<Scenario, 'nemeses' | 'plans'>,
  system: System,
  known: readonly FaultFamily[],
): PossibleFamilies {
  const { families, leftOut } = possibleFamilies(scenario, system, known)
  if (families.length > 0 || leftOut.length === 0 || scenario.plans !== undefined) return { families, leftOut }
  const others = known.filter((family) => whyNotInjected(family, system, scenario).length === 0).slice(0, 3)
  const example = others.map(({ type }) => type).join() || 'none'
  throw new UsageError('IMPOSSIBLE_FAULT', `no requested fault is possible here (${leftOut.join('; ')})`, {
    hint: `Try --nemesis ${example}. docs/generated/clusters.md says which faults work on which kind of cluster.`,
    facts: { leftOut },
  })
}

/** Returns a sentence for each requested family that this kind of cluster could get, but not on this engine. */
export function refusedByEngine({ scenario, system, families }: Requested, refusals?: Refusals): readonly string[] {
  const anywhere = possibleFamilies(scenario, system, families).leftOut
  return possibleFamilies({ ...scenario, refusals }, system, families).leftOut.filter((why) => !anywhere.includes(why))
}

type Requested = { readonly scenario: Scenario; readonly system: System; readonly families: readonly FaultFamily[] }

/** Returns the faults of a stored schedule whose families are possible, and numbers them anew. */
export function possiblePart(schedule: Schedule, families: readonly FaultFamily[]): Schedule {
  const possible = schedule.filter(({ fault }) => families.some(({ type }) => type === fault.type))
  return possible.map((planned, id) => ({ ...planned, id }))
}

export type FaultSite = Pick<Scenario, 'settings' | 'attached' | 'app' | 'instances'> & {
  readonly refusals?: Refusals | undefined
}

/** Returns the reasons why the fault family cannot be injected into this cluster, or an empty list if it can. */
export function whyNotInjected(
  family: FaultFamily,
  system: System,
  { settings, attached, refusals, ...service }: FaultSite,
): readonly string[] {
  if (instancesOf(service).length > 0 && canHitInstances(family)) return []
  if (family.needs.includes('requests')) return ['it hits your service, and no --app starts one']
  const refused = attached === undefined ? [] : refusedIfAttached(family, system, wasRunning(attached))
  return refused.length > 0 ? refused : lacking(family, system, settings, refusals)
}

/** Returns the reasons why the family may not run on the user's compose project or running cluster. */
function refusedIfAttached(family: FaultFamily, system: System, isRunning: boolean): readonly string[] {
  if (isAdministration(family))
    return [`ordeal administers only clusters that it ${isRunning ? 'starts' : 'configures'}`]
  if (!isRunning || system.runtime !== 'containers' || system.ports !== undefined) return []
  if (family.needs.includes('disk')) return ['ordeal holds the data only of containers that it starts']
  if (family.needs.includes('lines')) return ['ordeal can put its launcher only into containers that it starts']
  return family.needs
    .filter((port) => CONTAINER_PORTS.includes(port) && portFacts(port).attached !== true)
    .map((port) => `attached containers do not support ${abilityOf(port)}`)
}

export function isAdministration({ needs }: Pick<FaultFamily, 'needs'>): boolean {
  return needs.some((port) => port === 'admin' || port === 'version' || port === 'server')
}

const PROCESS_HINT: { readonly [port: string]: string } = { process: ' without --kill and --start' }

function where(system: System, settings: Scenario['settings']): string {
  if (system.runtime === 'sim') return 'simulated nodes'
  return system.usesPeerProxy?.(settings) === true ? 'containers with a proxy between them' : 'containers'
}

/** Returns one sentence for each thing that the family needs and the system's runtime lacks. */
export function lacking(
  family: FaultFamily,
  system: System,
  settings: Scenario['settings'],
  refusals: Refusals = {},
): readonly string[] {
  // `portFacts` throws if the family needs an injection mechanism that ordeal does not know. That is a bug, which must
  // not be reported as a feature that this runtime lacks.
  for (const port of family.needs) portFacts(port)
  const unsimulated = system.runtime === 'sim' ? whyNeverSimulated(family) : undefined
  if (unsimulated !== undefined) return [unsimulated]
  if (isLocal(system))
    return family.needs
      .filter((port) => port !== 'process')
      .map((port) => `local processes do not support ${abilityOf(port)}`)
  const ports = portsOf(system, settings)
  if (system.runtime === 'containers' && system.ports !== undefined) {
    // Refuse pauses for servers outside containers: the user's commands can only kill and start them.
    if (family.effects?.includes('pauses-node') === true) return ['no command does that to a server outside containers']
    const missing = family.needs.find((port) => !system.ports?.includes(port))
    return missing === undefined
      ? []
      : [`servers outside containers do not support ${abilityOf(missing)}${PROCESS_HINT[missing] ?? ''}`]
  }
  return family.needs.flatMap((port) => {
    if (isClockOf(system, port)) return refusals.clocks ?? []
    if ((port === 'disk' || port === 'lines') && system.runtime === 'containers') return refusals[port] ?? []
    if (!ports.includes(port) && system.runtime === 'containers' && isAdministration({ needs: [port] }))
      return `ordeal has no way to make ${abilityOf(port)} on this cluster of ${system.name}`
    if (!ports.includes(port)) return `${where(system, settings)} do not support ${abilityOf(port)}`
    return system.runtime === 'containers' ? (refusalOf(port, refusals) ?? []) : []
  })
}

export function refusalOf(port: PortName, refusals: Refusals): string | undefined {
  const trial = port === 'cpu' ? port : LINK_TRIALS[port]
  return trial && refusals[trial]
}

/**
 * Returns true if `port` names a kind of clock fault that this system can get in containers. `wall-clock` is always allowed. The
 * monotonic `clock` is allowed if the system tolerates its skew, or is user-defined, in which case the user decides.
 */
function isClockOf(system: System, port: PortName): boolean {
  if (system.runtime !== 'containers') return false
  return (
    port === 'wall-clock' || (port === 'clock' && (toleratesMonotonicSkew(system) || system.ownImage !== undefined))
  )
}

export function toleratesMonotonicSkew(system: System): boolean {
  return system.runtime === 'sim' || (system.toleratesMonotonicSkew ?? system.bearsMonotonicSkew) === true
}

function portsOf(system: System, settings: Scenario['settings']): readonly PortName[] {
  if (system.runtime === 'sim') return simPortNames(system)
  const ports = system.usesPeerProxy?.(settings) === true ? PROXIED_PORTS : CONTAINER_PORTS
  const hasMembers = system.membership !== undefined && system.hasMembership?.(settings) !== false
  return ports.concat('server', hasMembers ? 'admin' : [], system.versioning === undefined ? [] : 'version')
}
