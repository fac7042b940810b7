/** The contract of a system whose client adapts to servers that the user has configured, with their ports, logins and TLS. */
import type { Settings } from './options.ts'

type Variables = { readonly [name: string]: string | null | undefined }

/** This file, saved with a copied Raft log, maps server ids to node names. It exists only if the servers have ids of their own. */
export const NODE_NAMES_FILE = 'node-names.json'

/** The content of `--client-config`, with its credentials. */
export type ClientFile = { readonly path: string; readonly values: Settings }

/** The information that all nodes of a user's cluster share, as one object. */
export type VisitedCluster = {
  /** The nodes that have clients. */
  readonly nodes: readonly string[]
  /** The merged environment variables of all nodes that have clients. */
  readonly environment: Variables
  /** The prefix of all keys that the run uses. It is empty if ordeal has started the cluster. */
  readonly keyPrefix: string
  readonly stopped: AbortSignal
  warn(sentence: string): void
}

export type Visit = {
  readonly cluster: VisitedCluster
  /** The node's name and its current address, which a restart may change. */
  readonly node: { readonly name: string; readonly address: string }
  /** The container's command and variables, as one text. */
  readonly commandLine: string
  /** The ports on which the container listens now. */
  readonly ports: readonly number[]
  /** The port for clients, if the user has named it. */
  readonly port: number | undefined
  /** Lists the files that the container's processes have open. They reveal the data directory, whatever the image. */
  openFiles(): Promise<readonly string[]>
  read(path: string): Promise<string>
}

export type FoundServer = {
  readonly port: number
  /** The id by which the logs name this node. */
  readonly id?: string
  /** The folder of the node's Raft log. It is absent if unknown, or if the cluster has members that the run does not see. */
  readonly logFolder?: string | undefined
}

/**
 * Finds a node's client port and connection settings, which all other calls to that node need. It is retried until it
 * resolves. A UsageError ends the run, and so does EnvironmentError LOGIN_REFUSED if it persists.
 */
export type Discover = (visit: Visit) => Promise<FoundServer>

export type UsersCluster = {
  /** Returns true if clients can call this service of a compose file. `image` has no registry, folder or tag. */
  isServer(service: { readonly image: string; readonly commandLine: string }): boolean
  /** The name of the setting that gives a server's data folder, and the folders that the common images use without it. */
  readonly dataFolder?: { readonly setting: RegExp; readonly usual: readonly string[] } | undefined
  /** Returns true if the service only coordinates the servers. `files` has the texts of its mounted configuration files. */
  isController?(service: {
    readonly image: string
    readonly commandLine: string
    readonly files: readonly string[]
  }): boolean
  /** Reads the user's client configuration before anything starts. Rejects with UsageError if the client cannot support it. */
  discovery(client: ClientFile): Promise<Discover>
}
