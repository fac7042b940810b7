/** The state that belongs to one sequence of steps. Steps that run side by side each have a scope of their own. */
import { type FaultPlan, type FileLine, IT, type PlanStep } from '../../harness/core/plan/step.ts'
import type { Names } from './node-choice.ts'
import type { Trap } from './traps.ts'

/** The nodes that a name stands for, and the faults that `heal` ends when it is given that name. */
type Named = { readonly nodes: readonly string[]; readonly faults: readonly number[] }

/** Says which step a log entry or a reported problem is about. */
export type Origin = {
  readonly plan: string
  readonly place: FileLine | undefined
  readonly toleranceNs: number | undefined
  readonly isAimed?: true
  readonly moment?: string | undefined
  readonly aimedNs?: number | undefined
}

/** At most this many faults of plans are in force at once. More suggest a loop that forgets to heal. */
export const ACTIVE_MAX = 1_000

export type PlanHead = Pick<FaultPlan, 'name' | 'toleranceNs' | 'isAimed' | 'skipped'> & {
  /** The time from which `at` counts, if the plan begins later than the history. */
  readonly startNs?: number
}

export class Scope implements Names {
  readonly plan: PlanHead
  /** True within a step that repeats forever. The end of the run may cut such a step short. */
  readonly isEndless: boolean
  /** For each kind of event that plan steps wait for, how many occurrences this sequence of steps has consumed or skipped. */
  readonly used: Map<string, number>
  /** Steps that wait for an event ignore those before this time, which is the start time (`at`) of the enclosing step. */
  readonly sinceNs: number
  /** Within a named group of steps, this list collects the faults that the scope and its branches inject. */
  injected: Named[] | undefined
  /** The trap that keeps a server at a file operation or a log line until the step that waits for it has injected its fault. */
  trap: Trap | undefined
  /** The time at which a triggered fault should strike: that of the latest triggering event, plus the step's delay. */
  aimedNs: number | undefined
  readonly #parent: Scope | undefined
  readonly #toleranceNs: number | undefined
  readonly #names = new Map<string, Named>()

  constructor(plan: PlanHead, parent?: Scope, step?: PlanStep) {
    this.plan = plan
    this.#parent = parent
    this.isEndless = parent?.isEndless === true || step?.times === 'forever'
    this.sinceNs = step?.atNs ?? parent?.sinceNs ?? plan.startNs ?? 0
    this.trap = parent?.trap
    this.aimedNs = parent?.aimedNs
    this.used = new Map(parent?.used)
    this.#toleranceNs = step?.toleranceNs ?? (parent === undefined ? undefined : parent.#toleranceNs)
  }

  /** Returns a child scope for a parallel branch of this plan step. */
  branch(step: PlanStep): Scope {
    return new Scope(this.plan, this, step)
  }

  /** Marks the trigger events that a parallel branch used as used here too, so that they do not also trigger the next step. */
  merge(branch: Scope): void {
    for (const [trigger, count] of branch.used) this.used.set(trigger, Math.max(count, this.used.get(trigger) ?? 0))
  }

  originOf({ place, moment, toleranceNs = this.#toleranceNs }: PlanStep): Origin {
    const { name, isAimed } = this.plan
    return {
      plan: name,
      place,
      toleranceNs: toleranceNs ?? this.plan.toleranceNs,
      ...(isAimed && { isAimed, moment, aimedNs: this.aimedNs }),
    }
  }

  /** Binds a name to nodes and faults, here and in all enclosing scopes. Concurrent repetitions of a step each keep their own binding. */
  name(name: string, nodes: readonly string[], faults: readonly number[]): void {
    const earlier = faults.length === 0 ? [] : (this.#names.get(name)?.faults ?? [])
    this.#names.set(name, { nodes, faults: [...earlier.slice(-ACTIVE_MAX), ...faults] })
    this.#parent?.name(name, nodes, faults)
  }

  noteInjected(fault: Named): void {
    this.injected?.push(fault)
    this.#parent?.noteInjected(fault)
  }

  /** Binds the name `it` to a trigger's node in this scope only, so that background triggers do not affect other steps. */
  setIt(node: string): void {
    this.#names.set(IT, { nodes: node === '' ? [] : [node], faults: [] })
  }

  named(name: string): Named | undefined {
    return this.#names.get(name) ?? this.#parent?.named(name)
  }

  get(name: string): readonly string[] | undefined {
    return this.named(name)?.nodes
  }

  keys(): readonly string[] {
    return [...this.#names.keys(), ...(this.#parent?.keys() ?? [])]
  }
}
