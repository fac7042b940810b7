/** What a user writes to have a system of their own tested: docs/guide/test-your-own-system.md. */

import type { AsyncClient } from '../contracts/client.ts'
import type {
  ClusterPlan,
  ContainerRights,
  ImageSource,
  LocalNode,
  NodeAddress,
  ProcessSpec,
} from '../contracts/container-system.ts'
import type { OptionTable, Settings } from '../contracts/options.ts'
import type { OutcomeRow, PromiseRow } from '../contracts/system-facts.ts'
import type { ElectionFacts } from '../core/election.ts'
import type { IsolationName } from '../core/isolation.ts'
import type { ServerAddress } from '../core/server-address.ts'

export type { ServerAddress }

/** Opens a client of one node. `folder`: where the definition lies; commands run there. Must not wait for a connection. */
export type ClientOpener = (server: ServerAddress, folder: string, settings: Settings) => AsyncClient

export type SystemDefinition = {
  /** Small letters, digits and dashes. */
  readonly name: string
  /** One line for lists and reports. */
  readonly summary?: string
  readonly local?: false
  /** An image that the engine holds, or a Dockerfile, relative to the definition's folder, to build it from. */
  readonly image: ImageSource
  /** Where each node listens for clients. */
  readonly port: number
  /** How the server of this node is started. Absent: as its image says. */
  readonly start?: (cluster: ClusterPlan, node: NodeAddress) => NodeStart
  readonly client: ClientOpener
  /** What the client can do. Absent: whatever the workload asks for. */
  readonly functions?: readonly string[]
  /** Resolves when the node serves clients. Absent: its port takes connections, and a read answers where there is one. */
  readonly ready?: (server: ServerAddress, deadlineMs: number) => Promise<void>
  /** Fewest and most nodes; absent: 1 to 9, or as many as `roles` have. */
  readonly nodes?: { readonly min: number; readonly max: number }
  /** By their names, such as store and worker, where nodes differ. The nodes n1, n2, ... are in this order. */
  readonly roles?: { readonly [role: string]: RoleDefinition }
  /** The name of the node that leads now, if there is one: for the targets `leader` and `follower`. A question that fails means none. */
  readonly leader?: (nodes: readonly NodeAddress[], deadlineMs: number) => Promise<string | undefined>
  readonly options?: OptionTable
  /** The level that its transactions promise. Absent: serializable. */
  readonly isolation?: IsolationName | ((settings: Settings) => IsolationName)
  /** What its election promises, for the workload `leadership`; see docs/reference/elections.md. */
  readonly election?: Partial<ElectionFacts>
  readonly promises?: readonly PromiseRow[]
  readonly outcomes?: readonly OutcomeRow[]
}

/** What is absent is as the definition says for all nodes. */
export type RoleDefinition = Partial<Pick<SystemDefinition, 'image' | 'start' | 'ready'>> & {
  /** How many. */
  readonly nodes: number
  /** False: they take part and faults hit them, but no client calls them. They are ready when they run, or by a `ready` of their own. */
  readonly clients?: boolean
}

export type NodeStart = {
  /** The whole command line; absent: that of the image. */
  readonly command?: readonly string[]
  readonly environment?: { readonly [name: string]: string }
  /** Folders whose content outlives a kill. */
  readonly data?: readonly string[]
  readonly rights?: ContainerRights
  /** In bytes. */
  readonly memoryLimit?: number
}

/** A system whose nodes are processes of this machine. It needs no engine; faults can only kill and pause its nodes. */
export type LocalSystemDefinition = Omit<SystemDefinition, 'local' | 'image' | 'port' | 'start' | 'roles'> & {
  readonly local: true
  /** Commands run in the definition's folder. */
  readonly start: LocalStart
  readonly roles?: {
    readonly [role: string]: Omit<RoleDefinition, 'image' | 'start'> & { readonly start?: LocalStart }
  }
}

type LocalStart = (cluster: ClusterPlan<LocalNode>, node: LocalNode) => Omit<ProcessSpec, 'workingFolder'>
