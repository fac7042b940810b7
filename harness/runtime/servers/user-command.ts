/** Runs a user's shell command until it exits. Servers that it starts in the background keep running. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { EnvironmentError } from '../../core/errors.ts'
import { hideSecrets } from '../../core/hide-secrets.ts'
import { restoreSecrets } from '../../core/secrets.ts'
import { runCommand } from '../host/command.ts'

export type UserCommand = {
  /** The command-line option through which the user gave the command, for error messages. */
  readonly option: string
  readonly command: string
  readonly environment?: { readonly [name: string]: string }
  /** The file to which the command's output is appended, including later output of the servers that it starts. */
  readonly log: string
  readonly signal?: AbortSignal | undefined
}

const DEADLINE_MS = 60_000
const LAST_LINES = 10

/** Rejects with EnvironmentError COMMAND_FAILED if the command exits with a non-zero code or takes over a minute. */
export async function runUserCommand({ option, command, environment, log, signal }: UserCommand): Promise<void> {
  mkdirSync(dirname(log), { recursive: true })
  const options = { variables: environment, log, signal, withinMs: DEADLINE_MS }
  const { failure } = await runCommand(['sh', '-c', restoreSecrets(command, process.env)], options).finally(() =>
    hideSecretsIn(log),
  )
  if (failure === undefined) return
  const lines = readFileSync(log, 'utf8').trimEnd().split('\n').slice(-LAST_LINES)
  throw new EnvironmentError('COMMAND_FAILED', `${option} '${command}' ${failure}`, {
    hint: [`It printed, in ${log}:`, ...lines.map((line) => `  ${line}`)].join('\n'),
    facts: { option, command },
  })
}

function hideSecretsIn(log: string): void {
  if (!existsSync(log)) return
  const printed = readFileSync(log, 'utf8')
  const kept = hideSecrets(printed)
  if (kept !== printed) writeFileSync(log, kept)
}
