/** Fills in the placeholders of the user's commands, and runs those that encode, decode or print results. */
import type { ServiceSupport } from '../contracts/service-support.ts'
import { EnvironmentError, UsageError } from '../core/errors.ts'
import { hideSecrets } from '../core/hide-secrets.ts'
import { restoreSecrets } from '../core/secrets.ts'
import type { ServerAddress } from '../core/server-address.ts'
import { runCommand } from '../runtime/host/command.ts'

/** `${name}` belongs to the shell. */
const PLACEHOLDER = /(?<!\$)\{([a-z-]+(?::[^{}\s]*)?)\}/g
const DEADLINE_MS = 30_000

/** A container is no child of its command, so ordeal finds its processes only by this variable. */
export const FOR_CONTAINERS =
  'A container needs `docker run --rm --network host -e ORDEAL_INSTANCE`, or it may remain after the run.'

export function startsUnmarkedContainer(command = ''): boolean {
  return /\b(docker|podman)( container)? run\b/.test(command) && !command.includes('ORDEAL_INSTANCE')
}

export function placeholdersIn(command: string): readonly string[] {
  return [...restoreSecrets(command, process.env).matchAll(PLACEHOLDER)].map(([, name = '']) => name)
}

/** Returns the placeholders that lead to the brokers at these addresses. */
export function brokerPlaceholders(
  support: ServiceSupport,
  addresses: readonly ServerAddress[],
): { [name: string]: string } {
  return { ...support.placeholders(addresses), 'broker-port': String(addresses[0]?.port) }
}

/** Other text in braces stays, since it may be JSON or a program. */
export function filledIn(command: string, values: { readonly [name: string]: string }): string {
  return restoreSecrets(command, process.env).replace(PLACEHOLDER, (whole, name: string) =>
    Object.hasOwn(values, name) ? String(values[name]) : whole,
  )
}

/** Returns the servers that the command names with `{relay:HOST:PORT}` or `{relay-port:HOST:PORT}`. Throws UsageError BAD_OPTION. */
export function relayedBy(command: string): readonly ServerAddress[] {
  const named = placeholdersIn(command).flatMap((name) => /^relay(?:-port)?(?::|$)(.*)/.exec(name)?.[1] ?? [])
  const [unfilled] =
    /(?<!\$)\{relay(-port)?:\S*/.exec(restoreSecrets(command, process.env).replace(PLACEHOLDER, '')) ?? []
  if (unfilled !== undefined)
    throw new UsageError(
      'BAD_OPTION',
      `ordeal cannot fill in ${unfilled}, because it opens its relays before the shell expands anything`,
      {
        hint: 'Write the address itself, as in {relay:localhost:5432}.',
      },
    )
  return [...new Set(named)].map((address) => {
    const [, host, port] = /^([\w.-]+):([1-9]\d*)$/.exec(address) ?? []
    if (host !== undefined && Number(port) < 2 ** 16) return { host, port: Number(port) }
    throw new UsageError('BAD_OPTION', `--app asks for a relay to '${address}', which is not a host with a port`, {
      hint: 'Write it as in {relay:localhost:5432}.',
    })
  })
}

/** Returns what the command prints. Rejects with EnvironmentError COMMAND_FAILED, or with the signal's reason. */
export async function outputOf(option: string, command: string, signal: AbortSignal, input?: Buffer): Promise<Buffer> {
  const shell = ['sh', '-c', restoreSecrets(command, process.env)]
  const { failure, stdout, stderr } = await runCommand(shell, {
    input,
    signal,
    withinMs: DEADLINE_MS,
    needsAllOutput: true,
  })
  if (failure === undefined) return stdout
  const said = hideSecrets(stderr).replace(/\s+/g, ' ').trim().slice(-300)
  throw new EnvironmentError('COMMAND_FAILED', `${option} ${failure}${said && `: ${said}`}`, {
    hint: `Try the command in a shell: ${command}`,
    facts: { option, command },
  })
}
