/**
 * Executes the fault commands of a scenario's script, such as kill, pause or partition. It injects each through the
 * runtime's fault interfaces (ports), measures whether it took effect, and records that in the history. There is at
 * most one partition and one set of message rules, and each is replaced as a whole.
 */

import type { PortCheck, PortStep } from '../contracts/ports.ts'
import type { ScriptAnswer, ScriptCommand } from '../contracts/script.ts'
import { type ScriptRuntime, type Steps, settled } from '../contracts/script-runtime.ts'
import type { Grudge } from '../core/faults/fault.ts'
import type { FaultPhaseValue } from '../core/history/op.ts'
import type { Json } from '../core/json.ts'

/**
 * The fault id that every partition of a script uses in the runtime, so that a new partition replaces the previous one.
 */
const CUT = 0

type FaultCommand = Extract<
  ScriptCommand,
  { do: 'kill' | 'power' | 'start' | 'pause' | 'resume' | 'clock' | 'cut' | 'rules' | 'remove' }
>

type Fault = { readonly family: string; readonly number: number; readonly nodes: readonly string[] }

/**
 * The answer to a fault command. If the measurement shows that the fault did not take effect, `impugned` holds that
 * measurement as text.
 */
type Answer = Pick<ScriptAnswer, 'impugned'>

export class ScriptFaults {
  readonly #ports: ScriptRuntime['cluster']['ports']
  readonly #record: (family: string, value: FaultPhaseValue) => void
  readonly #dead = new Map<string, Fault>()
  readonly #paused = new Map<string, Fault>()
  #cut: Fault | undefined
  #rules: Fault | undefined
  #members: readonly string[]
  #count = 0

  constructor({ ports, nodes }: ScriptRuntime['cluster'], record: (family: string, value: FaultPhaseValue) => void) {
    this.#ports = ports
    this.#members = nodes
    this.#record = record
  }

  /** The nodes that have not been removed from the cluster. */
  get members(): readonly string[] {
    return this.#members
  }

  /** The nodes that were killed or lost power, and have not been restarted. */
  get dead(): readonly string[] {
    return [...this.#dead.keys()]
  }

  /** The nodes that are currently paused. */
  get paused(): readonly string[] {
    return [...this.#paused.keys()]
  }

  *carryOut(command: FaultCommand): Steps<Answer> {
    switch (command.do) {
      case 'kill':
      case 'power':
        return yield* this.#stop(command.do, command.nodes, this.#dead, 'dead')
      case 'start':
        return yield* this.#continue('start', command.nodes, this.#dead)
      case 'pause':
        return yield* this.#stop('pause', command.nodes, this.#paused, 'paused')
      case 'resume':
        return yield* this.#continue('resume', command.nodes, this.#paused)
      case 'clock': {
        // A clock fault is never healed: it lasts until the end of the attempt.
        const { nodes, ratePpm } = command
        const step = { port: 'clock', do: 'set', nodes, ratePpm } as const
        return yield* this.#apply(this.#fault('clock', nodes), step, { port: 'clock', nodes, ratePpm }, { ratePpm })
      }
      case 'remove': {
        const fault = this.#fault('members', command.nodes)
        this.#members = this.#members.filter((node) => !command.nodes.includes(node))
        const check = { port: 'admin', fault: fault.number } as const
        return yield* this.#apply(fault, { ...check, do: 'members', nodes: this.#members }, check)
      }
      case 'cut':
        return yield* this.#replaceCut(command.grudge)
      case 'rules': {
        const { rules } = command
        const before = this.#rules
        const step = { port: 'messages', do: 'rules', rules } as const
        this.#rules = rules.length === 0 ? undefined : this.#fault('message-rules', [])
        if (this.#rules === undefined) return yield* this.#heal(step, before)
        return yield* this.#apply(this.#rules, step, { port: 'messages', rules }, null, before)
      }
    }
  }

  *#stop(
    how: 'kill' | 'power' | 'pause',
    nodes: readonly string[],
    stopped: Map<string, Fault>,
    state: 'dead' | 'paused',
  ) {
    const fault = this.#fault(how, nodes)
    for (const node of nodes) stopped.set(node, fault)
    return yield* this.#apply(fault, { port: 'process', do: how, nodes }, { port: 'process', nodes, state })
  }

  *#continue(how: 'start' | 'resume', nodes: readonly string[], stopped: Map<string, Fault>): Steps<Answer> {
    yield* settled(this.#ports.perform({ port: 'process', do: how, nodes }))
    for (const node of nodes) {
      const fault = stopped.get(node)
      if (fault !== undefined) this.#write({ ...fault, nodes: [node] }, 'healed')
      stopped.delete(node)
    }
    return {}
  }

  *#replaceCut(grudge: Grudge): Steps<Answer> {
    const before = this.#cut
    const nodes = Object.keys(grudge)
    this.#cut = nodes.length === 0 ? undefined : this.#fault('partition', nodes)
    if (this.#cut !== undefined) {
      const step = { port: 'links', do: 'drop', fault: CUT, grudge } as const
      return yield* this.#apply(this.#cut, step, { port: 'links', grudge }, grudge, before)
    }
    return before === undefined ? {} : yield* this.#heal({ port: 'links', do: 'restore', fault: CUT }, before)
  }

  /**
   * Injects a fault, measures whether it took effect, and records both in the history. The same action (`step`) also
   * ends the fault `replaced`, such as the previous partition, so there is no moment without either.
   */
  *#apply(fault: Fault, step: PortStep, check: PortCheck, detail: Json = null, replaced?: Fault): Steps<Answer> {
    yield* this.#heal(step, replaced)
    this.#write(fault, 'applied', detail)
    const measured = yield* settled(this.#ports.measure(check))
    this.#write(fault, measured.holds ? 'verified' : 'impugned', measured.detail)
    return measured.holds ? {} : { impugned: JSON.stringify(measured.detail) }
  }

  /**
   * Performs the action `step` on the cluster, and then records `fault`, which that action ends, as healed if there is
   * one.
   */
  *#heal(step: PortStep, fault: Fault | undefined): Steps<Answer> {
    yield* settled(this.#ports.perform(step))
    if (fault !== undefined) this.#write(fault, 'healed')
    return {}
  }

  #fault(family: string, nodes: readonly string[]): Fault {
    return { family, number: this.#count++, nodes }
  }

  #write({ family, number, nodes }: Fault, phase: FaultPhaseValue['phase'], detail: Json = null): void {
    this.#record(family, { fault: number, phase, target: 'script', nodes, detail })
  }
}
