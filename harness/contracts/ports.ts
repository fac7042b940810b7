/**
 * The contract between fault families and runtimes: what can be done to nodes and links, as data. Each runtime performs
 * the same steps and measures the same checks, the container runtime by promises, the simulator at once.
 */

import { invariant, UsageError } from '../core/errors.ts'
import type { ClientLinksCheck, ClientLinksStep } from '../core/faults/client-links.ts'
import type { CpuCheck, CpuStep } from '../core/faults/cpu-squeeze.ts'
import type { Grudge } from '../core/faults/fault.ts'
import type { QualityCheck, QualityStep, RateCheck, RateStep } from '../core/faults/link-quality.ts'
import type { MessageRule } from '../core/faults/message-rule.ts'
import type { WallClockCheck, WallClockStep } from '../core/faults/wall-skew.ts'
import type { Json } from '../core/json.ts'

/** The name of a port, which is one way to act on a cluster. `PORTS` says which runtimes have each port. */
export type PortName = PortStep['port']

/** The facts that planners and runtimes need to know about a port. */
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
  /** Says whether the simulator has the port. `optional` means that it depends on the simulated system. */
  readonly simulator: 'always' | 'optional' | 'never'
  /** The port may act on a user's own containers (`--attach`). Set this only if attached/restore.ts can undo its steps. */
  readonly attached?: true
  /** The port can make a node useless to its peers, so a rotation of faults limits it to a minority of the nodes. */
  readonly takesNodesOut?: true
  /** The port uses the container of a server, so it must wait while an upgrade or a membership change replaces that container. */
  readonly usesServer?: true
  /** The port acts between clients and nodes, so its faults hit only nodes that have clients. */
  readonly affectsClients?: true
}

/** The table of all ports. The compiler requires a row for each port of `PortStep`, and a handler in each runtime that the row names. */
export const PORTS = {
  process: { containers: 'always', simulator: 'always', attached: true, takesNodesOut: true, usesServer: true },
  links: { containers: 'always', simulator: 'always', attached: true, takesNodesOut: true },
  messages: { containers: 'proxied', simulator: 'optional' },
  quality: { containers: 'direct', simulator: 'always', attached: true, takesNodesOut: true },
  rate: { containers: 'direct', simulator: 'never', attached: true },
  clock: { containers: 'optional', simulator: 'always' },
  'wall-clock': { containers: 'optional', simulator: 'always', attached: true },
  clients: { containers: 'always', simulator: 'always', attached: true, affectsClients: true },
  connections: { containers: 'always', simulator: 'never', attached: true, affectsClients: true },
  cpu: { containers: 'always', simulator: 'never', attached: true, usesServer: true },
  disk: { containers: 'never', simulator: 'always', takesNodesOut: true },
  admin: { containers: 'optional', simulator: 'optional' },
  version: { containers: 'optional', simulator: 'never' },
  exec: { containers: 'always', simulator: 'never', attached: true, usesServer: true },
} as const satisfies { readonly [port in PortName]: PortFacts }

export const PORT_NAMES = Object.keys(PORTS) as readonly PortName[]

/** The names of the ports that a runtime can have. */
export type PortOf<Runtime extends 'containers' | 'simulator'> = {
  [Port in PortName]: (typeof PORTS)[Port][Runtime] extends 'never' ? never : Port
}[PortName]

/** The steps of one port. */
export type StepOf<Port extends PortName> = OfPort<PortStep, Port>
/** The checks of one port. */
export type CheckOf<Port extends PortName> = OfPort<PortCheck, Port>
type OfPort<Part, Port> = Part extends { readonly port: infer Named } ? (Port extends Named ? Part : never) : never

/**
 * Returns the row of a port. Throws InternalError INVARIANT if the table has none.
 * @example
 * portFacts('cpu').simulator // 'never'
 */
export function portFacts(port: PortName): PortFacts {
  invariant(Object.hasOwn(PORTS, port), `the port '${port}' has a row in PORTS of harness/contracts/ports.ts`)
  return PORTS[port]
}

/**
 * Returns the names of the ports whose rows pass the test, in the order of the table.
 * @example
 * portsWhere(({ containers }) => containers === 'direct') // ['quality', 'rate']
 */
export function portsWhere(test: (facts: PortFacts) => boolean): readonly PortName[] {
  return PORT_NAMES.filter((port) => test(PORTS[port]))
}

/**
 * - process kill: the server's process ends at once, as by SIGKILL; what it had handed to the kernel survives.
 * - process power: the node loses power: its process ends, and of what was not synced any part is lost.
 * - process start: it is started again on its data. Starting a running one does nothing.
 * - process pause: it stands still as by SIGSTOP, until resumed; what arrives meanwhile waits. Both may be repeated.
 * - links drop: packets are dropped on arrival, as the grudge says, until the same fault restores them; a further drop of
 *   the same fault replaces its grudge. Grudges of several faults add up.
 * - links restore: drops of this fault end.
 * - messages rules: these rules and no others hold from now on, for all links at once.
 * - quality set: links named by `links` as by a grudge (receiver: senders) carry messages so; of several faults the worst
 *   of each field counts. reset: ends this fault's.
 * - rate set: each of these links carries at most so many bits a second; of several faults the lowest counts. reset: ends
 *   this fault's.
 * - clock set: the nodes' clocks run `ratePpm` faster (or slower) than true time from now on. reset: true rate again.
 *   jump: they jump forward, once for a fault; end-jump: the fault is over, its offset stays (monotonic clocks never go back).
 * - wall-clock: see core/wall-skew.ts. clients, connections: see core/client-links.ts. cpu: see core/cpu-squeeze.ts.
 * - disk slow: each sync of the nodes takes `delayUs` longer. fail-sync: the next sync of each fails with EIO.
 *   lie: syncs are answered at once and do nothing. flip: the last `records` durable records are damaged. The last two
 *   are beyond every promise. reset: ends this fault's slow and lie, and a failure that has not come; damage stays.
 * - admin transfer: the leader of the moment is asked to hand over to this node; done or not, it is asked once.
 *   members: these nodes are to be the members; whoever leads is asked again and again until they are, or the fault ends.
 *   end: this fault's. Asked directly, by no network that faults could cut.
 * - version next: of these nodes, the first that the rolling upgrade or downgrade has not reached restarts on the other version.
 *   end: the fault is over; the version stays.
 * - exec run: the command is run beside the server of each node, on containers alone: by root, in a throw-away container
 *   that shares the server's process and network namespaces, so that the server is process 1. What it does, and undoes, is
 *   the family's business. Where the server does not run nothing is done. Ends the run where the command fails.
 */
export type PortStep =
  | {
      readonly port: 'exec'
      readonly do: 'run'
      readonly nodes: readonly string[]
      readonly command: readonly string[]
    }
  | {
      readonly port: 'process'
      readonly do: 'kill' | 'power' | 'start' | 'pause' | 'resume'
      readonly nodes: readonly string[]
    }
  | { readonly port: 'links'; readonly do: 'drop'; readonly fault: number; readonly grudge: Grudge }
  | { readonly port: 'links'; readonly do: 'restore'; readonly fault: number }
  | { readonly port: 'messages'; readonly do: 'rules'; readonly rules: readonly MessageRule[] }
  | QualityStep
  | RateStep
  | { readonly port: 'clock'; readonly do: 'set'; readonly nodes: readonly string[]; readonly ratePpm: number }
  | {
      readonly port: 'clock'
      readonly do: 'jump'
      readonly fault: number
      readonly nodes: readonly string[]
      readonly jumpUs: number
    }
  | { readonly port: 'clock'; readonly do: 'reset'; readonly nodes: readonly string[] }
  | { readonly port: 'clock'; readonly do: 'end-jump'; readonly fault: number }
  | WallClockStep
  | ClientLinksStep
  | CpuStep
  | {
      readonly port: 'disk'
      readonly do: 'slow'
      readonly fault: number
      readonly nodes: readonly string[]
      readonly delayUs: number
    }
  | {
      readonly port: 'disk'
      readonly do: 'fail-sync' | 'lie'
      readonly fault: number
      readonly nodes: readonly string[]
    }
  | {
      readonly port: 'disk'
      readonly do: 'flip'
      readonly fault: number
      readonly nodes: readonly string[]
      readonly records: number
    }
  | { readonly port: 'disk'; readonly do: 'reset'; readonly fault: number }
  | { readonly port: 'admin'; readonly do: 'transfer'; readonly fault: number; readonly to: string }
  | { readonly port: 'admin'; readonly do: 'members'; readonly fault: number; readonly nodes: readonly string[] }
  | { readonly port: 'admin'; readonly do: 'end'; readonly fault: number }
  | { readonly port: 'version'; readonly do: 'next'; readonly fault: number; readonly nodes: readonly string[] }
  | { readonly port: 'version'; readonly do: 'end'; readonly fault: number }

/**
 * - process: each of the nodes is in this state.
 * - links: every directed pair of the grudge is cut, and every pair that no fault in force cuts is open.
 * - messages: these rules and no others are in force.
 * - quality: messages on these links are treated so, or worse by another fault.
 * - rate: these links carry no more than that.
 * - clock: these nodes' clocks run at this rate; or jumped as this fault asked.
 * - admin: the leader took what this fault asked for.
 * - version: the node that this fault restarted reported the other version.
 * - disk: what this fault asked for is in force on these nodes, or was.
 * - exec: the command, run as the step's, exits with 0 beside the server of each node. The detail is what it printed.
 */
export type PortCheck =
  | { readonly port: 'exec'; readonly nodes: readonly string[]; readonly command: readonly string[] }
  | { readonly port: 'process'; readonly nodes: readonly string[]; readonly state: 'dead' | 'running' | 'paused' }
  | { readonly port: 'links'; readonly grudge: Grudge }
  | { readonly port: 'messages'; readonly rules: readonly MessageRule[] }
  | QualityCheck
  | RateCheck
  | { readonly port: 'clock'; readonly nodes: readonly string[]; readonly ratePpm: number }
  | { readonly port: 'clock'; readonly nodes: readonly string[]; readonly jumpedBy: number }
  | WallClockCheck
  | ClientLinksCheck
  | CpuCheck
  | { readonly port: 'disk'; readonly fault: number; readonly nodes: readonly string[] }
  | { readonly port: 'admin'; readonly fault: number }
  | { readonly port: 'version'; readonly fault: number }

/** `holds` false: the detail says what was measured instead. */
export type Measurement = { readonly holds: boolean; readonly detail: Json }

/** Performs steps and measures checks at once; the simulator's form. */
export interface SimPorts {
  readonly names: readonly PortName[]
  perform(step: PortStep): void
  measure(check: PortCheck): Measurement
}

/** The same by promises. Rejects with EnvironmentError where the engine cannot do it. */
export interface AsyncPorts {
  readonly names: readonly PortName[]
  perform(step: PortStep): Promise<void>
  measure(check: PortCheck): Promise<Measurement>
}

/** The error of a port that is not among the `names`. */
export function noSuchPort(port: PortName): UsageError {
  return new UsageError('NO_SUCH_PORT', `this runtime has no port '${port}'`, { facts: { port } })
}

/** The same for message rules. */
export function noMessageRules(): UsageError {
  return new UsageError('NO_MESSAGE_RULES', 'nothing between these nodes understands what they say', {
    hint: 'Message rules need a system with a peer proxy, and the setting that puts it between the nodes.',
  })
}

/** The same for a system that cannot be asked for other members or another leader. */
export function noAdministration(): UsageError {
  return new UsageError('NO_ADMINISTRATION', 'this system cannot be asked for other members or another leader')
}
