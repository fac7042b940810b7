/**
 * The contract of systems in containers: how a cluster of servers is built, started, asked and spoken to.
 * What a system cannot do is absent, not a method that throws.
 */

import type { NodeStatus, StateHash } from '../core/raft/evidence.ts'
import type { StuckNode } from '../core/results/liveness.ts'
import type { NodeRole } from '../core/roles.ts'
import type { Membership, Versioning } from './administration.ts'
import type { CheckedClient } from './checked-client.ts'
import type { AsyncClient } from './client.ts'
import type { Settings } from './options.ts'
import type { PeerProxy, PeerProxyPlan } from './peer-proxy.ts'
import type { PortName } from './ports.ts'
import type { RaftLogReader } from './raft-log-reader.ts'
import type { SystemFacts } from './system-facts.ts'

/** With its role, where nodes have roles, and its port, where each node has another. */
export type NodeAddress = { readonly name: string; readonly address: string; readonly port?: number } & Readonly<
  Partial<NodeRole>
>

/** A cluster as planned, before anything is started. */
export type ClusterPlan<Node = NodeAddress> = {
  /** Unique to the run; fit for container names and cluster tokens. */
  readonly run: string
  /** Of the servers, or the name of an image of the user's; absent: not known. */
  readonly version?: string
  readonly nodes: readonly Node[]
  readonly settings: Settings
  /** For each node the `host:port` to tell its peers, where a proxy stands between them; absent: their own addresses. */
  readonly peerAddresses?: { readonly [node: string]: string }
  /** For a node that joins a running cluster: its members, that node included. */
  readonly joins?: readonly string[]
}

/** How to start one node's server. Its network is made by the runtime; its name and address are the plan's. */
export type ContainerSpec = {
  readonly command: readonly string[]
  readonly environment: { readonly [name: string]: string }
  /** Paths in the container that survive kill and start; each becomes a volume of the run. */
  readonly dataPaths: readonly string[]
  /** What the server may do; absent: what the engine allows every container. */
  readonly rights?: ContainerRights
  /**
   * Memory that a node never needs, in bytes: its limit unless the user sets one. Only for a server that is told all its sizes: a
   * JVM, say, makes its heap a quarter of the limit otherwise. Absent: no limit.
   */
  readonly memoryLimit?: number
}

/** A node that is a process of this machine. Its address is 127.0.0.1. */
export type LocalNode = NodeAddress & {
  /** For clients. The next eight ports belong to this node, too. */
  readonly port: number
  /** For its data: empty at first, kept over a kill, removed after the run. */
  readonly folder: string
}

export type ProcessSpec = {
  /** The server must stay in the foreground. */
  readonly command: readonly string[]
  /** In addition to that of ordeal. */
  readonly environment?: { readonly [name: string]: string }
  /** Where ordeal runs as root, this user runs the server and owns its folder. Some servers refuse root. */
  readonly user?: string
  readonly workingFolder?: string
}

/** What the processes of a container may do. Nothing in it can gain more, by a setuid program for example. */
export type ContainerRights = {
  /** Linux capabilities (capabilities(7), without CAP_) with the reason for each. All others are dropped. */
  readonly capabilities: { readonly [name: string]: string }
  /** Folders that it writes to beside its data, empty at each start: the image is read-only then. Absent: it may write anywhere. */
  readonly writableFolders?: readonly string[]
}

/** An image that the engine holds, or the path of a Dockerfile, whose folder is the context. */
export type ImageSource = string | { readonly dockerfile: string }

/** An image built from packages. The tag is made from the content of all that goes in. */
export type ImageRecipe = {
  readonly name: string
  readonly version: string
  /** Folder with the Dockerfile, relative to the package root. */
  readonly directory: string
  /** The image its Dockerfile begins with (build argument BASE); absent: from scratch. */
  readonly base?: ImageRecipe
  /** Script in `directory` run on the host first as `sh SCRIPT VERSION OUTPUT_DIRECTORY`; its output joins the context. */
  readonly prepare?: { readonly script: string; readonly tools: readonly string[] }
}

/** A node that hangs after a fault was healed is restarted, one at a time, as a recovery step that the record names. */
export type Recover = {
  /** How long the system may take by itself, and again after each restart. */
  readonly withinMs: number
  /**
   * The nodes that keep it from being available; none: it is. The first is restarted first: one that is silent comes before those
   * that may only wait for it. Asked again and again, of nodes in any state. What it leaves behind must be none of a
   * workload's. Must not reject for what the system does; each question ends within the deadline.
   */
  stuck(nodes: readonly NodeAddress[], deadlineMs: number, settings: Settings): Promise<readonly StuckNode[]>
}

export type ContainerSystem = SystemFacts & {
  readonly runtime: 'containers'
  /** Where the server listens for clients. */
  readonly clientPort: number
  /** Versions with a recipe, the default first. */
  readonly versions: readonly string[]
  image(version: string): ImageRecipe
  /** Of a system without versions. */
  readonly ownImage?: ImageSource
  /** By the names of roles whose nodes have another image than `ownImage`. */
  readonly roleImages?: { readonly [role: string]: ImageSource }
  container(plan: ClusterPlan, node: NodeAddress): ContainerSpec
  /** If present, the nodes are local processes, and no image or container is used. Set `ports` to ['process']. */
  readonly localProcess?: (plan: ClusterPlan<LocalNode>, node: LocalNode) => ProcessSpec
  /**
   * Resolves when the node answers a real client call that needs the cluster; rejects or hangs else. Asked repeatedly. Of a node
   * without clients: when it is ready, if that takes more than that its container runs.
   */
  ready(node: NodeAddress, deadlineMs: number): Promise<void>
  /** How long a new cluster in containers may take until all nodes are ready. Absent: 60 s. */
  readonly startsWithinMs?: number
  /** Rejects with UsageError if what the cluster has is not as its plan asks. Asked once, when all nodes are ready at the start. */
  examine?(plan: ClusterPlan, deadlineMs: number): Promise<void>
  /** The node that is leader now by the cluster's own word, if there is exactly one by the highest term seen. */
  leader?(nodes: readonly NodeAddress[], deadlineMs: number, settings: Settings): Promise<string | undefined>
  /** Features that the running cluster has switched on, with their levels; kept among the record's versions. */
  features?(node: NodeAddress, deadlineMs: number): Promise<{ readonly [feature: string]: string }>
  /** What each node says of itself, in order; nodes that do not answer are absent. */
  status?(nodes: readonly NodeAddress[], deadlineMs: number): Promise<readonly NodeStatus[]>
  /** Digests of the nodes' states, in order; nodes that do not answer are absent. Asked when nothing is under way. */
  stateHashes?(nodes: readonly NodeAddress[], deadlineMs: number): Promise<readonly StateHash[]>
  /** For the faults `members` and `transfer`. `container` must then heed `ClusterPlan.joins`. */
  membership?(plan: ClusterPlan): Promise<Membership>
  /** For the fault `upgrade`. */
  versioning?(plan: ClusterPlan): Promise<Versioning>
  /** Starts a proxy between the nodes, which then must be told to use it (`ClusterPlan.peerAddresses`). */
  startPeerProxy?(plan: PeerProxyPlan): Promise<PeerProxy>
  /** Whether these settings ask for the proxy. */
  usesPeerProxy?(settings: Settings): boolean
  /** Bears a monotonic clock that runs fast or slow and jumps forward, as Go does. The JVM's waits and BEAM do not: absent. */
  readonly toleratesMonotonicSkew?: true
  /** Another name for `toleratesMonotonicSkew`. */
  readonly bearsMonotonicSkew?: true
  /** How it comes back after the last heal; absent: it is waited for until every node is ready, and nobody is restarted. */
  readonly recover?: Recover
  /** Reads the log that each node keeps on its disk. */
  readonly raftLog?: RaftLogReader
  /** npm packages that its client needs and that an installation may lack. A run that needs one says so before it starts anything. */
  readonly libraries?: readonly string[]
  /** What faults can be done to its nodes; absent: what can be done to containers. */
  readonly ports?: readonly PortName[]
  /** Loads what the client check needs to test this system's client, and a user's client against this system's server. */
  checkedClient?(): Promise<CheckedClient>
  /** A client of this node. Must not wait for a connection: an unreachable node shows at the first operation. */
  open(node: NodeAddress, settings: Settings): AsyncClient
}
