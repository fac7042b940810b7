/**
 * The contract between fault families and runtimes. It describes, as data, what can be done to nodes and links. Each
 * runtime performs the same steps and measures the same checks: containers asynchronously, and the simulator
 * synchronously.
 */

import { invariant, UsageError } from '../core/errors.ts'
import type {
  ClientDelayCheck,
  ClientDelayStep,
  ClientLinksCheck,
  ClientLinksStep,
} from '../core/faults/client-links.ts'
import type { CpuCheck, CpuStep } from '../core/faults/cpu-squeeze.ts'
import type { DiskCheck, DiskStep, PowerStep } from '../core/faults/disk-faults.ts'
import type { Grudge } from '../core/faults/fault.ts'
import type { LinesCheck, LinesStep } from '../core/faults/held-lines.ts'
import type { QualityCheck, QualityStep, RateCheck, RateStep } from '../core/faults/link-quality.ts'
import type { MessageRule } from '../core/faults/message-rule.ts'
import type { MishapCheck, MishapStep, Obstacle } from '../core/faults/mishaps.ts'
import type { MonotonicClockStep } from '../core/faults/monotonic-skew.ts'
import type { RequestsCheck, RequestsStep } from '../core/faults/requests.ts'
import type { ResetCheck, ResetStep } from '../core/faults/resets.ts'
import type { WallClockCheck, WallClockStep } from '../core/faults/wall-skew.ts'
import type { Json } from '../core/json.ts'
import { abilityOf } from '../core/plain-words.ts'

/**
 * The name of a port, which is one mechanism for injecting faults, such as `process` or `disk`. `PORTS` says which
 * runtimes have each port.
 */
export type PortName = PortStep['port']

/**
 * The facts that planners and runtimes need to know about a port, which is one mechanism for injecting faults, such as
 * `process` or `disk`.
 */
export type PortFacts = {
  /**
   * Says which clusters in containers have the port:
   * - `always`: every cluster.
   * - `direct`: clusters without a peer proxy. The port treats packets by their sender, which a proxy hides.
   * - `proxied`: clusters with a peer proxy.
   * - `optional`: clusters whose system and machine support it. The code that starts the cluster decides.
   * - `never`: no cluster.
   */
  readonly containers: 'always' | 'direct' | 'proxied' | 'optional' | 'never'
  /**
   * Says whether the simulator has this fault-injection mechanism. `optional` means that it depends on the simulated
   * system.
   */
  readonly simulator: 'always' | 'optional' | 'never'
  /**
   * If set, this fault-injection mechanism may act on a user's own containers (`--attach`). Set it only if
   * attached/restore.ts can undo the mechanism's changes. A compose project that ordeal starts does not need it.
   */
  readonly attached?: true
  /**
   * If set, this fault-injection mechanism can disable a node or cut it off from its peers. A rotation then limits such
   * faults so that a majority of the nodes stays up and connected.
   */
  readonly takesNodesOut?: true
  /**
   * If set, this fault-injection mechanism acts on a server's container, so it must wait while an upgrade or a
   * membership change replaces that container.
   */
  readonly usesServer?: true
  /**
   * If set, this fault-injection mechanism disturbs the traffic between clients and nodes, so its faults hit only nodes
   * that have clients.
   */
  readonly affectsClients?: true
}

/**
 * The table of all fault-injection mechanisms (ports) and the runtimes that have them. The compiler requires a row for
 * each port of `PortStep`, and an implementation in each runtime that the row names.
 */
export const PORTS = {
  process: { containers: 'always', simulator: 'always', attached: true, takesNodesOut: true, usesServer: true },
  links: { containers: 'always', simulator: 'always', attached: true, takesNodesOut: true },
  messages: { containers: 'proxied', simulator: 'optional' },
  quality: { containers: 'direct', simulator: 'always', attached: true, takesNodesOut: true },
  rate: { containers: 'direct', simulator: 'never', attached: true },
  clock: { containers: 'optional', simulator: 'always', attached: true },
  'wall-clock': { containers: 'optional', simulator: 'always', attached: true },
  clients: { containers: 'always', simulator: 'always', attached: true, affectsClients: true },
  connections: { containers: 'always', simulator: 'never', attached: true, affectsClients: true },
  cpu: { containers: 'always', simulator: 'never', attached: true, usesServer: true },
  disk: { containers: 'optional', simulator: 'always', takesNodesOut: true },
  admin: { containers: 'optional', simulator: 'optional' },
  version: { containers: 'optional', simulator: 'never' },
  server: { containers: 'optional', simulator: 'never' },
  shutdown: { containers: 'always', simulator: 'never', takesNodesOut: true, usesServer: true },
  exec: { containers: 'always', simulator: 'never', attached: true, usesServer: true },
  data: { containers: 'always', simulator: 'always', usesServer: true },
  inside: { containers: 'always', simulator: 'never', takesNodesOut: true, usesServer: true },
  'client-delay': { containers: 'direct', simulator: 'never', attached: true, affectsClients: true },
  resets: { containers: 'direct', simulator: 'never', attached: true },
  requests: { containers: 'never', simulator: 'never' },
  lines: { containers: 'optional', simulator: 'never', takesNodesOut: true },
} as const satisfies { readonly [port in PortName]: PortFacts }

export const PORT_NAMES = Object.keys(PORTS) as readonly PortName[]

/** The names of the fault ports (injection mechanisms such as `process` or `disk`) that a runtime can have. */
export type PortOf<Runtime extends 'containers' | 'simulator'> = {
  [Port in PortName]: (typeof PORTS)[Port][Runtime] extends 'never' ? never : Port
}[PortName]

/** The fault-injection steps that one port, such as `process`, can perform. */
export type StepOf<Port extends PortName> = OfPort<PortStep, Port>
/** The measurements with which one port, such as `process`, confirms that a fault is in force. */
export type CheckOf<Port extends PortName> = OfPort<PortCheck, Port>
type OfPort<Part, Port> = Part extends { readonly port: infer Named } ? (Port extends Named ? Part : never) : never

/**
 * Returns the row of `PORTS` that describes a fault-injection mechanism. Throws InternalError INVARIANT if there is
 * none.
 * @example
 * portFacts('cpu').simulator // 'never'
 */
export function portFacts(port: PortName): PortFacts {
  invariant(Object.hasOwn(PORTS, port), `the port '${port}' has a row in PORTS of harness/contracts/ports.ts`)
  return PORTS[port]
}

/**
 * Returns the names of the fault-injection mechanisms whose rows in `PORTS` pass the test, in the order of that table.
 * @example
 * portsWhere(({ containers }) => containers === 'proxied') // ['messages']
 */
export function portsWhere(test: (facts: PortFacts) => boolean): readonly PortName[] {
  return PORT_NAMES.filter((port) => test(PORTS[port]))
}

/**
 * A step that changes the cluster. By port:
 * - process: `kill` ends the server as SIGKILL does, so data that it handed to the kernel survives. `power` also loses
 *   unsynced data (see `PowerStep`). `start` restarts the server on its data, and does nothing if it runs.
 *   `pause` freezes it as SIGSTOP does until `resume`, while incoming data waits. Both may be repeated. With `reset`, a kill in
 *   containers also resets the server's connections to its peers, even across a cut.
 * - links: `drop` drops packets on arrival as the grudge says, until the same fault sends `restore`. A second `drop` of
 *   a fault replaces its grudge. The grudges of several faults add up. While all have `passesHandshakes`, direct
 *   links between containers still carry TCP's SYN and SYN-ACK.
 * - messages: `rules` replaces the message rules for all links at once.
 * - quality: `set` degrades the `links`, which map each receiver to its senders. Among several faults the worst value
 *   of each field applies. `reset` ends this fault's share.
 * - rate: `set` limits the bits per second of each link. Among several faults the lowest limit applies. `reset` ends
 *   this fault's limit.
 * - clock: `set` makes the nodes' monotonic clocks run `ratePpm` faster than true time, or slower if negative, until
 *   `reset`. `jump` moves them forward, once per fault and node. After `end-jump` the offset stays, because monotonic clocks
 *   never go back.
 * - wall-clock, clients, connections, cpu and disk: see wall-skew.ts, client-links.ts, cpu-squeeze.ts and disk-faults.ts in
 *   core/faults/. For data and inside, see mishaps.ts there, for client-delay client-links.ts, and for resets resets.ts.
 * - admin: `transfer` asks the current leader once to hand over to this node. `members` asks the leader repeatedly to
 *   make these nodes the members, until it succeeds or the fault sends `end`. These requests bypass the network that
 *   faults cut.
 * - version: `next` restarts, on the other version, the first of these nodes that the rolling upgrade or downgrade has
 *   not reached, or finalizes the upgrade. After `end` the version stays.
 * - server: see core/faults/server-change.ts.
 * - shutdown: `request` sends each server its image's stop signal, which is usually SIGTERM, and waits until it has ended.
 *   A server that takes too long is killed.
 * - requests: only the instances of the user's service have it. See core/faults/requests.ts.
 * - lines: stops one thread of a server at a log line. See core/faults/held-lines.ts.
 * - exec: `run` runs the command as root for each node whose server is running, in a temporary container that shares
 *   the server's process and network namespaces. The server is process 1 there. The family must undo the command's
 *   effects. A failing command ends the run.
 */
export type PortStep =
  | (ExecCheck & { readonly do: 'run' })
  | {
      readonly port: 'process'
      readonly do: 'kill' | 'start' | 'pause' | 'resume'
      readonly nodes: readonly string[]
      readonly reset?: true
    }
  | PowerStep
  | { readonly port: 'shutdown'; readonly do: 'request'; readonly nodes: readonly string[] }
  | {
      readonly port: 'links'
      readonly do: 'drop'
      readonly fault: number
      readonly grudge: Grudge
      readonly passesHandshakes?: true
    }
  | { readonly port: 'links'; readonly do: 'restore'; readonly fault: number }
  | { readonly port: 'messages'; readonly do: 'rules'; readonly rules: readonly MessageRule[] }
  | QualityStep
  | RateStep
  | MonotonicClockStep
  | WallClockStep
  | ClientLinksStep
  | ClientDelayStep
  | ResetStep
  | CpuStep
  | DiskStep
  | MishapStep
  | RequestsStep
  | LinesStep
  | { readonly port: 'admin'; readonly do: 'transfer'; readonly fault: number; readonly to: string }
  | { readonly port: 'admin'; readonly do: 'members'; readonly fault: number; readonly nodes: readonly string[] }
  | { readonly port: 'admin'; readonly do: 'end'; readonly fault: number }
  | { readonly port: 'version'; readonly do: 'next'; readonly fault: number; readonly nodes: readonly string[] }
  | { readonly port: 'version'; readonly do: 'end'; readonly fault: number }

/**
 * A check that measures whether a fault is in force. By port, it holds if:
 * - process: each of the nodes is in this state. With `powerLoss`, a runtime with real files must also have dropped their unsynced
 *   data for the fault of that number.
 * - shutdown: each of the servers has ended without being killed.
 * - links: every directed link of the grudge is cut, and every link that no active fault cuts is open.
 * - messages: exactly these rules are in force.
 * - quality: these links have this quality, or a worse one because of another fault.
 * - rate: these links carry no more than this rate.
 * - clock: the nodes' clocks run at this rate, or have jumped as this fault requested.
 * - admin: the leader accepted this fault's request.
 * - version: the node that this fault restarted reports the other version, or the cluster accepted the finalization.
 * - disk: the disk fault with this number is or was in force on these nodes.
 * - exec: the command, run like an `exec` step, exits with 0 for each node. Its output becomes the measurement's
 *   detail.
 */
export type PortCheck =
  | ExecCheck
  | {
      readonly port: 'process'
      readonly nodes: readonly string[]
      readonly state: 'dead' | 'running' | 'paused'
      readonly powerLoss?: number
    }
  | { readonly port: 'shutdown'; readonly nodes: readonly string[] }
  | { readonly port: 'links'; readonly grudge: Grudge }
  | { readonly port: 'messages'; readonly rules: readonly MessageRule[] }
  | QualityCheck
  | RateCheck
  | { readonly port: 'clock'; readonly nodes: readonly string[]; readonly ratePpm: number }
  | { readonly port: 'clock'; readonly nodes: readonly string[]; readonly jumpedBy: number }
  | WallClockCheck
  | ClientLinksCheck
  | ClientDelayCheck
  | ResetCheck
  | CpuCheck
  | DiskCheck
  | MishapCheck
  | RequestsCheck
  | LinesCheck
  | { readonly port: 'admin'; readonly fault: number }
  | { readonly port: 'version'; readonly fault: number }

type ExecCheck = { readonly port: 'exec'; readonly nodes: readonly string[]; readonly command: readonly string[] }

/**
 * The result of checking whether a fault took effect. If `holds` is false, `detail` shows what was observed instead.
 * `changedNothing` means that the fault had nothing to do, as when the members to remove had already left.
 */
export type Measurement = { readonly holds: boolean; readonly detail: Json; readonly changedNothing?: true }

/** Injects faults into a simulated cluster and measures whether they are in force, both synchronously. */
export interface SimPorts {
  readonly names: readonly PortName[]
  perform(step: PortStep): void
  measure(check: PortCheck): Measurement
}

/**
 * Injects faults into a real cluster and measures whether they are in force. The methods reject with EnvironmentError
 * if the container engine cannot do what they ask.
 */
export interface AsyncPorts {
  readonly names: readonly PortName[]
  perform(step: PortStep): Promise<void>
  measure(check: PortCheck): Promise<Measurement>
  /** Returns what prevents this fault from being injected on the node, if anything. It changes nothing. */
  obstacle?(step: MishapStep, node: string): Promise<Obstacle | undefined>
  /** Returns true if this fault cut links, and is known to have dropped only probes. Ask once, after its heal. */
  droppedNothing?(fault: number): Promise<boolean>
}

/**
 * Returns the error for using a fault-injection mechanism that the runtime lacks.
 * @example
 * noSuchPort('disk').message // 'this cluster does not support disk faults'
 */
export function noSuchPort(port: PortName): UsageError {
  return new UsageError('NO_SUCH_PORT', `this cluster does not support ${abilityOf(port)}`, {
    hint: 'Leave the fault out. In your own family, list the port of every step and check under `needs`.',
    facts: { port },
  })
}

/**
 * Returns the error for message rules in a cluster whose messages nothing decodes.
 * @example
 * noMessageRules().code // 'NO_MESSAGE_RULES'
 */
export function noMessageRules(): UsageError {
  return new UsageError('NO_MESSAGE_RULES', 'nothing between these nodes understands what they say', {
    hint: 'Message rules need a system with a peer proxy, and the setting that puts it between the nodes.',
  })
}

/**
 * Returns the error for a system that supports no membership change and no leadership transfer.
 * @example
 * noAdministration().code // 'NO_ADMINISTRATION'
 */
export function noAdministration(): UsageError {
  return new UsageError('NO_ADMINISTRATION', 'this system cannot be asked for other members or another leader', {
    hint: 'Leave the fault out.',
  })
}
