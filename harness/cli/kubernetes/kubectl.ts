/** Runs the user's own kubectl, which has the user's login. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { once } from 'node:events'
import { pipeline } from 'node:stream'
import { text } from 'node:stream/consumers'
import { EnvironmentError, messageOf } from '../../core/errors.ts'

export type Target = { readonly context?: string; readonly namespace?: string }

const ANSWER_MS = 30_000
/** kubectl logs each failed retry before it prints its error. */
const LOG_LINES = /^[EIW]\d{4} .*\n/gm

export class Kubectl {
  readonly flags: readonly string[]

  constructor({ context, namespace }: Target) {
    this.flags = Object.entries({ context, namespace }).flatMap(([name, value]) => (value ? `--${name}=${value}` : []))
  }

  /** The child is detached, so that Ctrl-C reaches only this process, which first writes the reports. */
  start(args: readonly string[], signal: AbortSignal): ChildProcessWithoutNullStreams {
    const child = spawn('kubectl', [...this.flags, ...args], { detached: true, signal, killSignal: 'SIGKILL' })
    for (const each of [child, child.stdin]) each.on('error', () => {}) // The caller sees that the child has ended.
    return child
  }

  /** Resolves with the output. Rejects with EnvironmentError KUBECTL_FAILED. */
  async run(
    args: readonly string[],
    input: string | NodeJS.ReadableStream = '',
    signal = AbortSignal.timeout(ANSWER_MS),
  ): Promise<string> {
    const child = this.start(args, signal)
    if (typeof input === 'string') child.stdin.end(input)
    else pipeline(input, child.stdin, () => {})
    try {
      const [output, errors, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')])
      if (code !== 0) throw new Error(errors.replace(LOG_LINES, '').trim() || errors.trim())
      return output
    } catch (error) {
      const why = signal.aborted ? 'it did not answer in time' : messageOf(error)
      throw new EnvironmentError('KUBECTL_FAILED', `kubectl ${args[0]} failed: ${why}`, {
        hint: `Check that kubectl is installed, and that this works: ${['kubectl', ...this.flags].join(' ')} get jobs`,
      })
    }
  }
}

/** Every later call names this context and namespace, since the user may switch to others while the suite runs. */
export async function currentTarget(given: Target): Promise<Required<Target>> {
  const view = await new Kubectl(given).run(['config', 'view', '--minify', '--output=jsonpath={.contexts[0]}'])
  const { name, context } = JSON.parse(view)
  return { context: name, namespace: given.namespace || context.namespace || 'default' }
}
