/** Stops servers gracefully, as `docker stop` does, and measures whether they exited by themselves. */
import type { CheckOf, Measurement, StepOf } from '../../../contracts/ports.ts'
import { EnvironmentError, messageOf } from '../../../core/errors.ts'
import { tolerating } from '../engine/engine-errors.ts'
import { allDone } from '../in-turn.ts'
import type { DockerNode } from '../node.ts'
import { nodeNamed } from '../node-named.ts'
import { unjoined } from './joining.ts'

/** The time that a server gets to shut down, which is Docker's default. No other random fault begins or ends meanwhile. */
const GRACE_SECONDS = 10
const KILLED = 137

export class ShutdownPort {
  readonly #nodes: readonly DockerNode[]
  /** For each node, the start time of the last server that was asked to stop. It distinguishes that shutdown from an earlier or later crash. */
  readonly #asked = new Map<string, string>()

  constructor(nodes: readonly DockerNode[]) {
    this.#nodes = nodes
  }

  async perform({ nodes }: StepOf<'shutdown'>): Promise<void> {
    await allDone(nodes.map((name) => this.#stop(nodeNamed(this.#nodes, name))))
  }

  async measure({ nodes }: CheckOf<'shutdown'>): Promise<Measurement> {
    const ends = await Promise.all(nodes.map((name) => this.#endOf(nodeNamed(this.#nodes, name))))
    const holds = ends.length > 0 && ends.every((end) => end.startsWith('shut down'))
    return { holds, detail: Object.fromEntries(nodes.map((name, i) => [name, ends[i] as string])) }
  }

  async #stop(node: DockerNode): Promise<void> {
    const { name, server } = node
    try {
      const inspected = await server.inspect()
      const { Running, Paused, StartedAt } = inspected.State
      // Podman refuses to stop a paused container.
      if (!Running || Paused) return
      this.#asked.set(name, StartedAt)
      await unjoined(node, () => tolerating([304], server.stop({ t: graceSeconds(inspected) })))
    } catch (cause) {
      const message = `the engine could not stop ${name}: ${messageOf(cause)}`
      throw new EnvironmentError('PROCESS_FAILED', message, { facts: { node: name, do: 'stop' }, cause })
    }
  }

  async #endOf({ name, server }: DockerNode): Promise<string> {
    const inspected = await server.inspect()
    const { Running, ExitCode, StartedAt } = inspected.State
    if (Running) return 'running'
    if (this.#asked.get(name) !== StartedAt) return 'not asked, because it was dead or paused'
    if (ExitCode === KILLED) return `killed, because it did not shut down within ${graceSeconds(inspected)} s`
    return `shut down, exit code ${ExitCode}`
  }
}

/** Returns the service's `stop_grace_period`, or the default. On Podman, ordeal's own nodes have 0 for a quick removal, and get the default too. */
function graceSeconds({ Config }: { readonly Config: object }): number {
  return ('StopTimeout' in Config && Number(Config.StopTimeout)) || GRACE_SECONDS
}
