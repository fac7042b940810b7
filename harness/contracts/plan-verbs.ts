/** The verbs of TypeScript plans and directed scenarios. Each stands for one step of a YAML plan, and is executed with `yield*`. */
import type { Verb } from '../core/plan/checked-script.ts'
import type { DeclaredParameters, ParameterValues } from '../core/plan/declaration.ts'
import type { PlanScript, StepOutcome } from '../core/plan/step.ts'
import type { FaultFamily } from './nemesis.ts'
import type { FaultOptions, Given, Narrowing, Nodes, StepInput, StepOptions, Time, When } from './plan-steps.ts'
import type { DeclaredVerbs, FamilyWithParameters } from './plan-verbs.generated.ts'

/** The parameters of the built-in families that have any. */
export type FamilyParameters = { readonly [Family in FamilyWithParameters]: OwnOptions<MethodName<Family>> }
type OwnOptions<Method extends keyof Verbs> = Omit<NonNullable<Parameters<Verbs[Method]>[1]>, keyof FaultOptions>
type MethodName<Name> = Name extends `${infer First}-${infer Rest}` ? MethodName<`${First}${Capitalize<Rest>}`> : Name

/** The parameters of a family that is written with `satisfies FaultFamily`, so that its type keeps their names. */
type OwnParameters<Family> = Family extends { parameters: infer Declared extends DeclaredParameters }
  ? Given<Partial<ParameterValues<Declared>>>
  : unknown

/** The body of a step: a function that gets the triggering event in each round, a single verb, or steps as in a YAML file. */
type Steps = ((event: StepOutcome) => PlanScript) | PlanScript | readonly StepInput[]

export type Verbs = DeclaredVerbs & {
  /** Waits until this time since the start of the run. */
  at(time: Time): Verb
  /** Waits for one event, and returns its node. */
  until(event: When, options?: Pick<StepOptions, 'at' | 'after' | 'within' | 'as'>): Verb
  /** Runs the steps at each event. Without `times` or `during`, it does so in the background until the run ends. */
  on(event: When, steps: Steps): Verb
  on(event: When, options: Omit<StepOptions, 'when' | 'every'>, steps: Steps): Verb
  /** Runs the steps several times, one round after the other. */
  repeat(times: number | 'forever' | StepOptions, steps: Steps): Verb
  /** Runs the branches side by side, and returns when all have ended. */
  parallel(...branches: readonly Steps[]): Verb
  /** Starts the steps, and returns at once. */
  background(steps: Steps): Verb

  /** Selects the leader, as in `t.kill(t.leader({ not: old }))`. A selector is only an argument, and takes no `yield*`. */
  leader(narrowing?: Pick<Narrowing, 'not'>): Nodes
  /** Selects one follower, or `count` followers. A selector is only an argument, and takes no `yield*`. */
  follower(narrowing?: Narrowing): Nodes

  /** Heals all faults of this plan. */
  healAll(options?: StepOptions): Verb

  /** Injects a fault of any family. A name must be that of a family that the run has loaded. */
  fault<Family extends FaultFamily>(
    family: string | Family,
    nodes: Nodes,
    options?: StepInput & OwnParameters<Family>,
  ): Verb
}
