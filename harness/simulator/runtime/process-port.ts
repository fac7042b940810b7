/**
 * Kills, starts, pauses and resumes simulated processes, and cuts their power. It verifies such a fault by reading the
 * state of the processes.
 */
import type { Measurement, PortCheck, PortStep } from '../../contracts/ports.ts'
import { requireNodes } from './port-names.ts'

type ProcessStep = Extract<PortStep, { port: 'process' }>
type ProcessCheck = Extract<PortCheck, { port: 'process' }>

/**
 * The functions that kill, start, pause, resume or cut the power of a simulated node. `state` says whether it is
 * running, paused or dead.
 */
export type Processes = {
  readonly [Do in ProcessStep['do']]: (node: string) => void
} & { readonly state: (node: string) => ProcessCheck['state'] }

export class SimProcessPort {
  readonly #nodes: readonly string[]
  readonly #processes: Processes

  constructor(nodes: readonly string[], processes: Processes) {
    this.#nodes = nodes
    this.#processes = processes
  }

  perform(step: ProcessStep): void {
    requireNodes(this.#nodes, step.nodes)
    for (const node of step.nodes) this.#processes[step.do](node)
  }

  measure(check: ProcessCheck): Measurement {
    requireNodes(this.#nodes, check.nodes)
    const states = check.nodes.map((node) => [node, this.#processes.state(node)] as const)
    return { holds: states.every(([, state]) => state === check.state), detail: Object.fromEntries(states) }
  }
}
