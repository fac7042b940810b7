/** Runs a user's shell command until it exits. Servers that it starts in the background keep running. */
import { spawn } from 'node:child_process'
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs'
import { dirname } from 'node:path'
import { EnvironmentError } from '../../core/errors.ts'
import { hideSecrets } from '../../core/hide-secrets.ts'
import { restoreSecrets } from '../../core/secrets.ts'

export type UserCommand = {
  /** The command-line option through which the user gave the command, for error messages. */
  readonly option: string
  readonly command: string
  readonly environment?: { readonly [name: string]: string }
  /** The file to which the command's output is appended, including later output of the servers that it starts. */
  readonly log: string
}

const DEADLINE_MS = 60_000
const LAST_LINES = 10

/** Rejects with EnvironmentError COMMAND_FAILED if the command exits with a non-zero code or takes over a minute. */
export async function runUserCommand({ option, command, environment, log }: UserCommand): Promise<void> {
  mkdirSync(dirname(log), { recursive: true })
  const output = openSync(log, 'a')
  // The command is detached (setsid), so that Ctrl-C does not reach the servers that it starts.
  const child = spawn('sh', ['-c', restoreSecrets(command, process.env)], {
    detached: true,
    env: { ...process.env, ...environment },
    stdio: ['ignore', output, output],
  })
  closeSync(output)
  const ended = new Promise<string>((resolve) => {
    child.on('error', ({ message }) => resolve(message))
    child.on('exit', (code, signal) => resolve(code === 0 ? '' : `ended with ${signal ?? `exit code ${code}`}`))
  })
  const late = setTimeout(() => child.kill('SIGKILL'), DEADLINE_MS)
  const problem = await ended
  clearTimeout(late)
  const printed = readFileSync(log, 'utf8')
  const kept = hideSecrets(printed)
  if (kept !== printed) writeFileSync(log, kept)
  if (problem === '') return
  const lines = kept.trimEnd().split('\n').slice(-LAST_LINES)
  throw new EnvironmentError('COMMAND_FAILED', `${option} '${command}' ${problem}`, {
    hint: [`It printed, in ${log}:`, ...lines.map((line) => `  ${line}`)].join('\n'),
    facts: { option, command },
  })
}
