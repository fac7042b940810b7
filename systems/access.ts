/**
 * Remembers the port, the login and the TLS options of each node in a user's cluster. Connections look them up by the
 * node's address, so credentials never enter the settings of a run, which are stored.
 */
import { existsSync, readFileSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { createSecureContext, type SecureContext, type SecureContextOptions } from 'node:tls'
import type { ClientFile, Visit } from '../harness/contracts/users-cluster.ts'
import { EnvironmentError, messageOf, UsageError } from '../harness/core/errors.ts'

export type Tls = { readonly secureContext: SecureContext; readonly rejectUnauthorized: false }
export type PortAndTls = { readonly port: number; readonly tls: Tls | undefined }
export type Login = { readonly username: string; readonly password: string }
export type Access<More> = PortAndTls & Pick<Visit, 'node' | 'cluster'> & More

/** The deadline of one try to reach a node. */
export const TRY_MS = 5_000
const REFUSED_LOGIN =
  /ACCESS.REFUSED|NOT.ALLOWED|HTTP 401|authenticat\w+ failed|user name is empty|permission denied|certificate required|bad certificate|unknown ca/i

export class AccessTable<More> {
  readonly #entries = new Map<Visit['node'], Access<More>>()

  /** Returns the connection settings of the node at `target` (a host, with or without a port). Ordeal's own nodes have none. */
  at(target: string): Access<More> | undefined {
    const [address] = target.split(':')
    return [...this.#entries.values()].find(({ node }) => node.address === address)
  }

  /** Returns `target` with the port on which its node was found to serve clients. */
  addressOf(target: string): string {
    const access = this.at(target)
    return access === undefined ? target : `${access.node.address}:${access.port}`
  }

  /** Returns the connection settings of all nodes in the target's cluster. */
  around(target: string): readonly Access<More>[] {
    const own = this.at(target)
    return [...this.#entries.values()].filter(({ cluster }) => cluster === own?.cluster)
  }

  /**
   * Tries each candidate's connection settings for the node until `ask` succeeds. Otherwise it throws EnvironmentError
   * LOGIN_REFUSED or NOT_READY with the errors, or a UsageError that `ask` has thrown.
   */
  async choose<Answer>(
    { node, cluster }: Visit,
    candidates: readonly (PortAndTls & More)[],
    ask: () => Promise<Answer>,
  ): Promise<readonly [Access<More>, Answer]> {
    const answers = new Set<string>()
    let misuse: UsageError | undefined
    for (const candidate of candidates) {
      cluster.stopped.throwIfAborted()
      if (!this.#entries.has(node)) cluster.stopped.addEventListener('abort', () => this.#entries.delete(node))
      const access = { ...candidate, node, cluster }
      this.#entries.set(node, access)
      try {
        return [access, await ask()]
      } catch (error) {
        if (error instanceof UsageError) misuse = error
        answers.add(`port ${access.port}${access.tls ? ' with TLS' : ''}: ${messageOf(error).trim()}`)
      }
    }
    if (misuse !== undefined) throw misuse
    const refusal = [...answers].find((answer) => REFUSED_LOGIN.test(answer))
    if (refusal === undefined)
      throw new EnvironmentError('NOT_READY', [...answers].join('; ') || 'connection refused on all ports for clients')
    throw new EnvironmentError('LOGIN_REFUSED', `${node.name} refuses the client on ${refusal}`, {
      hint: 'Give a user and password, or a certificate, with --client-config FILE. docs/reference/compose.md lists the keys.',
    })
  }
}

/** Returns the combinations of port and TLS setting to try on a node. Open ports that are listed in `usual` come first. */
export function waysTo(
  { port, ports }: Pick<Visit, 'port' | 'ports'>,
  choices: readonly (Tls | undefined)[],
  usual: readonly number[],
  never: readonly number[] = [],
): readonly PortAndTls[] {
  const likely = [...new Set([...usual, ...ports])].filter((each) => ports.includes(each) && !never.includes(each))
  return (port === undefined ? likely : [port]).flatMap((each) => choices.map((tls) => ({ port: each, tls })))
}

/**
 * Returns TLS options that skip verifying the server's certificate. The certificate cannot list the container's current
 * IP address, and Docker already says which container has that address. Throws UsageError BAD_CONFIG.
 */
export function tlsWith({ path }: ClientFile, identity: SecureContextOptions): Tls {
  try {
    return { secureContext: createSecureContext(identity), rejectUnauthorized: false }
  } catch (error) {
    throw new UsageError('BAD_CONFIG', `${path}: the client's certificate or key cannot be used: ${messageOf(error)}`, {
      hint:
        /unsupported/i.test(messageOf(error)) && identity.pfx
          ? 'The keystore has a legacy cipher that Node lacks. Convert it to PEM with `openssl pkcs12 -legacy -nodes -in FILE`.'
          : 'Check the password. Ordeal reads PEM and PKCS12, into which `keytool -importkeystore -deststoretype pkcs12` converts JKS.',
    })
  }
}

/** Reads the file that a setting names, looking beside the client's config and then in the working folder. Throws UsageError BAD_CONFIG. */
export function fileNamedBy({ path, values }: ClientFile, key: string): Buffer | undefined {
  const named = values[key]
  if (!named) return undefined
  try {
    return readFileSync([resolve(dirname(path), named)].find(existsSync) ?? named)
  } catch (error) {
    throw new UsageError('BAD_CONFIG', `${path}: ${key} cannot be read: ${messageOf(error)}`, {
      hint: 'Name a file on this machine, and not one in a container.',
    })
  }
}

/** Returns the folder that holds all of the `files` that match `pattern`, or undefined if they are in no folder or in several. */
export function folderWith(files: readonly string[], pattern: RegExp): string | undefined {
  const [folder, other] = new Set(files.filter((file) => pattern.test(file)).map((file) => dirname(file)))
  return other === undefined ? folder : undefined
}
