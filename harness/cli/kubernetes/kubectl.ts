/** Runs the user's own kubectl, which has the user's login. */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import type { Readable } from 'node:stream'
import { EnvironmentError } from '../../core/errors.ts'
import { runCommand } from '../../runtime/host/command.ts'

export type KubeTarget = { readonly context?: string; readonly namespace?: string }

const ANSWER_MS = 30_000
/** kubectl logs each failed retry before it prints its error. */
const LOG_LINES = /^[EIW]\d{4} .*\n/gm

export class Kubectl {
  readonly flags: readonly string[]

  constructor({ context, namespace }: KubeTarget) {
    this.flags = Object.entries({ context, namespace }).flatMap(([name, value]) => (value ? `--${name}=${value}` : []))
  }

  /** The child is detached, so that Ctrl-C reaches only this process, which first writes the reports. */
  start(args: readonly string[], signal: AbortSignal): ChildProcessWithoutNullStreams {
    const child = spawn('kubectl', [...this.flags, ...args], { detached: true, signal, killSignal: 'SIGKILL' })
    for (const each of [child, child.stdin]) each.on('error', () => {}) // The caller sees that the child has ended.
    return child
  }

  /** Resolves with the output. Rejects with EnvironmentError KUBECTL_FAILED. A call with a signal has no time limit. */
  async run(args: readonly string[], input?: string | Readable, signal?: AbortSignal): Promise<string> {
    const kubectl = ['kubectl', ...this.flags]
    const limit = signal === undefined ? { withinMs: ANSWER_MS } : { signal }
    const { failure, stdout, stderr } = await runCommand([...kubectl, ...args], { input, ...limit })
    if (failure === undefined) return String(stdout)
    const said = stderr.replace(LOG_LINES, '').trim() || stderr.trim()
    // The exit code adds nothing to kubectl's own reason.
    const why = said && failure.startsWith('ended') ? said : `it ${failure}`
    throw new EnvironmentError('KUBECTL_FAILED', `kubectl ${args[0]} failed: ${why}`, {
      hint: `Check that kubectl is installed, and that this works: ${kubectl.join(' ')} get jobs`,
    })
  }
}

/** Every later call names this context and namespace, since the user may switch to others while the suite runs. */
export async function currentTarget(given: KubeTarget): Promise<Required<KubeTarget>> {
  const view = await new Kubectl(given).run(['config', 'view', '--minify', '--output=jsonpath={.contexts[0]}'])
  const { name, context } = JSON.parse(view)
  return { context: name, namespace: given.namespace || context.namespace || 'default' }
}
