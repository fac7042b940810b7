/**
 * The faults of scripts: translated to steps for the runtime's ports and checks of what came of them, each recorded with its
 * phases. Of cuts and of message rules there is never more than one, so that it can be replaced as a whole.
 */

import type { PortCheck, PortStep } from '../contracts/ports.ts'
import type { ScriptAnswer, ScriptCommand } from '../contracts/script.ts'
import { type ScriptRuntime, type Steps, settled } from '../contracts/script-runtime.ts'
import type { Grudge } from '../core/faults/fault.ts'
import type { FaultPhaseValue } from '../core/history/op.ts'
import type { Json } from '../core/json.ts'

/** The fault under which the one cut of a script is known to the ports. */
const CUT = 0

type FaultCommand = Extract<
  ScriptCommand,
  { do: 'kill' | 'power' | 'start' | 'pause' | 'resume' | 'clock' | 'cut' | 'rules' | 'remove' }
>

type Fault = { readonly family: string; readonly number: number; readonly nodes: readonly string[] }

/** What the measurement says against the fault, if anything. */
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

  /** Nodes that were not removed. */
  get members(): readonly string[] {
    return this.#members
  }

  /** Nodes that were killed, or lost power, and were not started since. */
  get dead(): readonly string[] {
    return [...this.#dead.keys()]
  }

  /** Nodes that were paused and not resumed since. */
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
        // In force until the end of the play: a clock that was off stays off.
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

  /** The new fault is in force before the one that it replaces ends: in between both hold, never neither. */
  *#apply(fault: Fault, step: PortStep, check: PortCheck, detail: Json = null, replaced?: Fault): Steps<Answer> {
    yield* this.#heal(step, replaced)
    this.#write(fault, 'applied', detail)
    const measured = yield* settled(this.#ports.measure(check))
    this.#write(fault, measured.holds ? 'verified' : 'impugned', measured.detail)
    return measured.holds ? {} : { impugned: JSON.stringify(measured.detail) }
  }

  /** Performs a step that ends this fault. */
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
