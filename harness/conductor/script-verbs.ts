/** Executes a scenario script's calls such as `t.kill(...)` as steps of one fault plan. A missed or late step throws NotReached. */

import { Mistake } from '../../nemesis/interpreter/mistake.ts'
import { PlanRunner } from '../../nemesis/interpreter/runner.ts'
import { Scope } from '../../nemesis/interpreter/scope.ts'
import { doubtText } from '../../nemesis/interpreter/step-log.ts'
import type { Host, Task } from '../../nemesis/tasks/ask.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import { NotReached } from '../contracts/script.ts'
import { type ScriptRuntime, type Steps, settled } from '../contracts/script-runtime.ts'
import { invariant, UsageError } from '../core/errors.ts'
import { SCRIPT_TARGET } from '../core/faults/fault.ts'
import { abilityOf } from '../core/plain-words.ts'
import type { PlanStep, StepOutcome } from '../core/plan/step.ts'
import type { Roles } from '../core/roles.ts'
import { ScriptFaults } from './script-faults.ts'

export type VerbSetting = {
  /** The seed of the random choices of nodes and parameters. */
  readonly seed?: number
  readonly roles?: Roles | undefined
  family?(type: string): FaultFamily | undefined
}

const PLAN = { name: 'script' }

/** The log of the steps has the assertion itself. */
export class StoppedByAssertion extends NotReached {
  constructor() {
    super('an assertion failed')
  }
}

export class ScriptVerbs {
  readonly runner: PlanRunner
  readonly commands: ScriptFaults
  readonly #runtime: ScriptRuntime
  readonly #host: Host
  readonly #scope = new Scope(PLAN)
  readonly #endNs: number
  #isArmed = false

  /** No step begins after the time `endNs`. */
  constructor(runtime: ScriptRuntime, host: Host, endNs: number, { seed = 0, roles, family }: VerbSetting) {
    this.#runtime = runtime
    this.#host = host
    this.#endNs = endNs
    const hasLeader = runtime.cluster.leader !== undefined
    this.runner = new PlanRunner(host, {
      roles,
      hasLeader,
      seed,
      timeNs: endNs,
      family: (type) => this.#possible(family?.(type)),
    })
    this.commands = new ScriptFaults(
      this.runner,
      { plan: PLAN.name, place: undefined, toleranceNs: undefined },
      host.nodes,
    )
  }

  /** True once the script has accessed its fault API, `t`. From then on, elections and node starts and exits are watched. */
  get isArmed(): boolean {
    return this.#isArmed
  }

  /** Starts watching elections and node starts and exits. Which other events the script will wait for cannot be known in advance. */
  arm(): void {
    if (this.#isArmed) return
    this.#isArmed = true
    const leader = this.#runtime.cluster.leader === undefined ? [] : [{ on: 'new-leader' } as const]
    this.runner.start([], [...leader, { on: 'start' }, { on: 'exit' }])
    // This timer wakes waiting steps at the deadline, even if no other event occurs then.
    this.#host.spawn(sleepUntil(this.#host, this.#endNs))
  }

  /** Executes a plan step and returns its outcome, or undefined if the time ran out first. */
  *step(step: PlanStep): Steps<StepOutcome | undefined> {
    const outcome = yield* this.#unlessDoubted(this.runner.interpreter.step(step, this.#scope))
    this.runner.log.noteWait(step, outcome)
    return outcome
  }

  /** Waits for the steps in the background, apart from those that repeat forever. */
  *join(): Steps<void> {
    yield* this.#unlessDoubted(this.runner.interpreter.background.join())
  }

  /** Stops all plan steps, and waits for the pending checks that their faults took effect. */
  *stop(): Steps<void> {
    yield* this.complete(this.runner.stop())
  }

  /** Heals the faults that the script's plan steps, such as `t.kill`, have left in force. */
  *heal(): Steps<void> {
    const { faults } = this.runner
    for (const fault of faults.active)
      if (fault.label.target !== SCRIPT_TARGET) yield* this.complete(faults.heal(fault))
  }

  /** Throws NotReached if an assertion or a step has failed, or a step was late, and UsageError PLAN_MISTAKE if it can never work. */
  assertNoDoubt(): void {
    if (this.runner.log.assertions.size > 0) throw new StoppedByAssertion()
    const [doubt] = this.runner.log.doubts
    if (doubt === undefined) return
    const { isMistake, hint, origin } = doubt
    if (isMistake !== true) throw new NotReached(doubtText(doubt))
    throw new UsageError('PLAN_MISTAKE', doubtText(doubt), { ...(hint && { hint }), facts: { ...origin.place } })
  }

  /** Runs a task and waits for its result, while the fault plan's background steps continue. */
  *complete<Result>(task: Task<Result>): Steps<Result> {
    const ended = yield* this.completeUnless(task, () => false)
    invariant(ended !== undefined, 'a runtime waits until the task has ended')
    return ended.result
  }

  *#unlessDoubted<Result>(task: Task<Result>): Steps<Result | undefined> {
    const ended = yield* this.completeUnless(task, () => this.#host.nowNs() >= this.#endNs)
    this.assertNoDoubt()
    return ended?.result
  }

  /** Like `complete`, but returns undefined once `givesUp` returns true. The task then continues in the background. */
  *completeUnless<Result>(task: Task<Result>, givesUp: () => boolean): Steps<{ readonly result: Result } | undefined> {
    let ended: { readonly result: Result } | undefined
    this.#host.spawn(
      (function* () {
        ended = { result: yield* task }
      })(),
    )
    yield* settled(this.#runtime.runUntil(() => ended !== undefined || givesUp()))
    return ended
  }

  #possible(family: FaultFamily | undefined): FaultFamily | undefined {
    const missing = family?.needs.find((port) => !this.#runtime.cluster.ports.names.includes(port))
    if (family === undefined || missing === undefined) return family
    throw new Mistake(
      `'${family.type}' needs ${abilityOf(missing)}, which this cluster does not support`,
      `Add uses: ['${family.type}'] to the scenario. Ordeal then prepares the cluster, or says why it cannot.`,
    )
  }
}

export function* sleepUntil(host: Host, timeNs: number): Task {
  yield { ask: 'park', park: (resume) => host.wakeAt(timeNs, resume) }
}
