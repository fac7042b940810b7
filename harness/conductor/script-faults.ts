/**
 * Injects the faults of a scripted scenario, such as `steps.kill` and `steps.cut`. Unlike a step of a fault plan, each
 * call acts at once and waits for the check that the fault took effect, and a new partition or set of message rules
 * replaces the previous one. Scripts and plans share one list of active faults, so that each can heal the other's.
 */

import type { ActiveFault } from '../../nemesis/interpreter/faults.ts'
import type { PlanRunner } from '../../nemesis/interpreter/runner.ts'
import type { Origin } from '../../nemesis/interpreter/scope.ts'
import type { Task } from '../../nemesis/tasks/ask.ts'
import { type FaultLabel, performAll, recordOf } from '../../nemesis/tasks/fault-steps.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import type { PortCheck, PortStep } from '../contracts/ports.ts'
import type { ScriptAnswer, ScriptCommand } from '../contracts/script.ts'
import { type Grudge, SCRIPT_TARGET } from '../core/faults/fault.ts'
import { GOOD } from '../core/faults/link-quality.ts'
import type { Json } from '../core/json.ts'

export type FaultCommand = Extract<
  ScriptCommand,
  { do: 'kill' | 'power' | 'start' | 'pause' | 'resume' | 'clock' | 'cut' | 'delay' | 'rules' | 'remove' }
>

/**
 * The answer to a fault command. If the measurement shows that the fault did not take effect, `impugned` holds that
 * measurement as text.
 */
type Answer = Pick<ScriptAnswer, 'impugned'>

/** A fault to inject. Performing `step` starts it and atomically ends the older fault `replaced`. Without `heal` it is permanent. */
type Change = {
  readonly label: FaultLabel
  readonly nodes: readonly string[]
  readonly step: PortStep
  readonly check: PortCheck
  readonly heal?: FaultFamily['heal']
  readonly detail?: Json
  readonly replaced?: ActiveFault | undefined
  readonly onApplied?: (() => void) | undefined
}

export class ScriptFaults {
  readonly #runner: PlanRunner
  readonly #origin: Origin
  readonly #nodes: readonly string[]
  #members: readonly string[]
  /** This is true while the script has a packet delay that it can do without. */
  mayEndDelay = false

  constructor(runner: PlanRunner, origin: Origin, nodes: readonly string[]) {
    this.#runner = runner
    this.#origin = origin
    this.#nodes = nodes
    this.#members = nodes
  }

  /** The nodes that have not been removed from the cluster. */
  get members(): readonly string[] {
    return this.#members
  }

  /** Returns the nodes that are dead and wait for a start, or that are paused and wait to be resumed. */
  waitingFor(how: 'start' | 'resume'): readonly string[] {
    return [...new Set(this.#endedBy(how).flatMap(({ hit }) => hit))]
  }

  /** `onCut` is called after a partition is applied, and before the check that it took effect. */
  *carryOut(command: FaultCommand, onCut?: () => void): Task<Answer> {
    switch (command.do) {
      case 'kill':
      case 'power':
      case 'pause':
        return yield* this.#stop(command.do, command.nodes)
      case 'start':
      case 'resume':
        return yield* this.#continue(command.do, command.nodes)
      case 'clock': {
        const { nodes, ratePpm } = command
        const check = { port: 'clock', nodes, ratePpm } as const
        const step = { ...check, do: 'set' } as const
        const heal = () => [{ ...step, ratePpm: 0 }]
        return yield* this.#apply({ label: this.#label('clock'), nodes, step, check, heal, detail: { ratePpm } })
      }
      case 'remove': {
        const { nodes } = command
        const label = this.#label('members')
        this.#members = this.#members.filter((node) => !nodes.includes(node))
        const check = { port: 'admin', fault: label.fault } as const
        return yield* this.#apply({ label, nodes, step: { ...check, do: 'members', nodes: this.#members }, check })
      }
      case 'cut':
        return yield* this.#replaceCut(command.grudge, onCut)
      case 'delay':
        this.mayEndDelay = command.mayEndEarly === true && Object.keys(command.links).length > 0
        return yield* this.#replaceDelay(command.links, command.ms)
      case 'rules': {
        const { rules } = command
        const replaced = this.#own('message-rules')
        const step = { port: 'messages', do: 'rules', rules } as const
        if (rules.length === 0) return yield* this.#perform(step, replaced)
        const label = this.#label('message-rules')
        const heal = () => [{ ...step, rules: [] }]
        return yield* this.#apply({ label, nodes: [], step, check: { port: 'messages', rules }, heal, replaced })
      }
    }
  }

  *#stop(how: 'kill' | 'power' | 'pause', nodes: readonly string[]): Task<Answer> {
    const [state, undo] = how === 'pause' ? (['paused', 'resume'] as const) : (['dead', 'start'] as const)
    yield* this.#runner.faults.awaitProcesses({ needs: ['process'] }, nodes)
    return yield* this.#apply({
      label: this.#label(how),
      nodes,
      step: { port: 'process', do: how, nodes },
      check: { port: 'process', nodes, state },
      heal: ({ hit }) => [{ port: 'process', do: undo, nodes: hit }],
    })
  }

  *#continue(how: 'start' | 'resume', nodes: readonly string[]): Task<Answer> {
    const { faults } = this.#runner
    yield* faults.awaitProcesses({ needs: ['process'] }, nodes)
    yield* this.#perform({ port: 'process', do: how, nodes })
    for (const node of nodes)
      for (const fault of this.#endedBy(how)) if (fault.hit.includes(node)) yield* faults.release(fault, [node])
    return {}
  }

  *#replaceDelay(links: Grudge, ms: number): Task<Answer> {
    const [previous, nodes] = [this.#own('packet'), Object.keys(links)]
    if (previous !== undefined) yield* this.#runner.faults.heal(previous)
    if (nodes.length === 0) return {}
    const label = this.#label('packet')
    const check = { port: 'quality', links, quality: { ...GOOD, delayUs: ms * 1000 } } as const
    const step = { ...check, do: 'set', fault: label.fault } as const
    const heal = () => [{ port: 'quality', do: 'reset', fault: label.fault } as const]
    return yield* this.#apply({ label, nodes, step, check, heal, detail: { direction: 'inbound', ...check.quality } })
  }

  *#replaceCut(grudge: Grudge, onApplied: Change['onApplied']): Task<Answer> {
    const { faults } = this.#runner
    const replaced = this.#own('partition')
    const nodes = Object.keys(grudge)
    if (nodes.length === 0) {
      for (const fault of faults.active) if (fault.family.needs.includes('links')) yield* faults.heal(fault)
      return {}
    }
    const label = this.#label('partition')
    // Reusing the previous cut's fault id makes the runtime replace that cut instead of adding to it.
    const fault = replaced?.applied.id ?? label.fault
    const step = { port: 'links', do: 'drop', fault, grudge } as const
    const heal = () => [{ port: 'links', do: 'restore', fault } as const]
    return yield* this.#apply({
      label,
      nodes,
      step,
      check: { port: 'links', grudge },
      heal,
      detail: grudge,
      replaced,
      onApplied,
    })
  }

  /** Injects a fault, checks whether it took effect, and records the injection and the check's result in the history. */
  *#apply({ label, nodes, step, check, heal, detail = null, replaced, onApplied }: Change): Task<Answer> {
    const { nowNs: beganNs = 0 } = yield { ask: 'now' }
    yield* this.#perform(step, replaced)
    yield recordOf(label, 'applied', nodes, detail)
    onApplied?.()
    const { measurement: { holds = false, detail: measured = null } = {} } = yield { ask: 'measure', check }
    yield recordOf(label, holds ? 'verified' : 'impugned', nodes, measured)
    if (heal !== undefined) {
      const type = label.family
      const fault = { type, target: 'all', parameters: {} } as const
      const family = {
        type,
        summary: type,
        needs: [step.port],
        targets: [],
        plan: () => fault,
        apply: () => [step],
        verify: () => [check],
        heal,
      }
      const applied = { id: replaced?.applied.id ?? label.fault, fault, hit: nodes, nodes: this.#nodes }
      this.#runner.faults.adopt({
        origin: this.#origin,
        text: type,
        family,
        label,
        applied,
        plannedNs: beganNs,
        waitedNs: 0,
        flapNs: undefined,
      })
    }
    return holds ? {} : { impugned: JSON.stringify(measured) }
  }

  /** Acts on the cluster, and records that this has ended the fault `ended`, if there is one. */
  *#perform(step: PortStep, ended?: ActiveFault): Task<Answer> {
    const { faults } = this.#runner
    yield* faults.act(performAll([step]))
    if (ended !== undefined) yield* faults.release(ended, ended.hit)
    return {}
  }

  /** Returns the active faults that are healed simply by starting, or by resuming, their nodes. */
  #endedBy(how: 'start' | 'resume'): readonly ActiveFault[] {
    return this.#runner.faults.active.filter(({ family, applied }) => {
      const steps = family.heal(applied)
      return steps.length > 0 && steps.every((step) => step.port === 'process' && step.do === how)
    })
  }

  #own(family: string): ActiveFault | undefined {
    return this.#runner.faults.active.find(({ label }) => label.family === family && label.target === SCRIPT_TARGET)
  }

  #label(family: string): FaultLabel {
    return { family, fault: this.#runner.faults.nextFault(), target: SCRIPT_TARGET }
  }
}
