/** Implements the shutdown port on containers. It stops servers as `docker stop` does, and measures whether they ended by themselves. */
import type { CheckOf, Measurement, StepOf } from '../../../contracts/ports.ts'
import { EnvironmentError, messageOf } from '../../../core/errors.ts'
import { tolerating } from '../engine/engine-errors.ts'
import { allDone } from '../in-turn.ts'
import type { DockerNode } from '../node.ts'
import { nodeNamed } from '../node-named.ts'
import { unjoined } from './joining.ts'

/** This is Docker's own default. No other fault of a random schedule begins or ends meanwhile. */
const GRACE_SECONDS = 10
const KILLED = 137

export class ShutdownPort {
  readonly #nodes: readonly DockerNode[]

  constructor(nodes: readonly DockerNode[]) {
    this.#nodes = nodes
  }

  async perform({ nodes }: StepOf<'shutdown'>): Promise<void> {
    await allDone(nodes.map((name) => stop(nodeNamed(this.#nodes, name))))
  }

  async measure({ nodes }: CheckOf<'shutdown'>): Promise<Measurement> {
    const ends = await Promise.all(nodes.map((name) => endOf(nodeNamed(this.#nodes, name))))
    const holds = ends.length > 0 && ends.every((end) => end.startsWith('shut down'))
    return { holds, detail: Object.fromEntries(nodes.map((name, i) => [name, ends[i] as string])) }
  }
}

function stop(node: DockerNode): Promise<unknown> {
  return unjoined(node, () => tolerating([304], node.server.stop({ t: GRACE_SECONDS }))).catch((cause: unknown) => {
    const message = `the engine could not stop ${node.name}: ${messageOf(cause)}`
    throw new EnvironmentError('PROCESS_FAILED', message, { facts: { node: node.name, do: 'stop' }, cause })
  })
}

async function endOf({ server }: DockerNode): Promise<string> {
  const { Running, ExitCode } = (await server.inspect()).State
  if (Running) return 'running'
  if (ExitCode === KILLED) return `killed: it was dead already, or did not shut down within ${GRACE_SECONDS} s`
  return `shut down, exit code ${ExitCode}`
}
