/** The TypeScript API for fault plans. A call such as `t.kill(...)` builds the same object as a YAML step, and uses its parser. */

import { FAMILY_VERBS } from '../core/faults/built-in.generated.ts'
import { refuseUnknown } from '../core/nearest.ts'
import { callerOf } from '../core/plan/caller.ts'
import { checkedScript, refuseAsync, take, type Verb, verbFor } from '../core/plan/checked-script.ts'
import { methodName, VERBS } from '../core/plan/grammar.ts'
import { planMistake } from '../core/plan/mistake.ts'
import { readPlan, readSteps } from '../core/plan/read.ts'
import type { FaultPlan, FileLine, PlanScript, PlanStep, StepOutcome } from '../core/plan/step.ts'
import { Written } from '../core/plan/written.ts'
import type { FaultFamily } from './nemesis.ts'
import type { StepInput, Time } from './plan-steps.ts'
import type { Verbs } from './plan-verbs.ts'

export type PlanOptions = {
  /** A short name for reports and folders. A plan in a file is named after the file by default. */
  readonly name?: string
  /** One line that says what the plan does. */
  readonly summary?: string
  /** The length of the main phase, unless `--time` gives another. */
  readonly time?: Time
  /** How many nodes the plan needs. Without `--nodes`, the cluster has at least so many. */
  readonly nodes?: number
  /** How late a step may begin before the run's verdict becomes unknown. The default is 2 s. */
  readonly tolerance?: Time
  /** Your own fault types, which the plan's steps can then use by name. */
  readonly families?: readonly FaultFamily[]
  /** The fault types that the plan injects only in some runs. List them so that the cluster is set up for them. */
  readonly uses?: readonly string[]
}

/** A fault plan with the user-defined fault types that it uses: those in its options, and those that it passes to `t.fault`. */
export type Plan = FaultPlan & { readonly families: readonly FaultFamily[] }

type Branches = readonly (StepInput | readonly StepInput[])[]
type PlanInput = PlanOptions & ({ readonly steps: readonly StepInput[] } | { readonly parallel: Branches })

/** Marks an object as a plan. A registered symbol also works if a process has loaded two copies of ordeal. */
const MARK = Symbol.for('ordeal.plan')

/**
 * Defines a plan of faults, from a generator function or from the steps that a YAML file would have. The function also runs once in a
 * rehearsal before the cluster starts, so it should do nothing but yield steps. Throws UsageError PLAN_MISTAKE.
 * @example plan(function* (t) { yield* t.kill('leader', { at: '5s', for: '3s' }) })
 */
export function plan(
  steps: ((t: Verbs) => PlanScript) | readonly StepInput[] | PlanInput,
  options: PlanOptions = {},
): Plan {
  refuseUnknown('plan()', options, { name: 1, summary: 1, time: 1, nodes: 1, tolerance: 1, families: 1, uses: 1 })
  const place = callerOf(plan)
  refuseAsync(steps, place)
  const isMapping = new Written(steps).isMapping
  const {
    name = 'plan',
    families: own = [],
    uses = [],
    ...rest
  } = { ...(isMapping && (steps as PlanInput)), ...options }
  if (!Array.isArray(own) || !own.every(isFamily))
    throw planMistake(
      place,
      "'families' needs a list of fault families",
      'Import the families, and list them instead of their paths.',
    )
  const families = [...own]
  const script = () => checkedScript(() => (steps as (t: Verbs) => PlanScript)(verbsFor(families)), place)
  const json = isMapping ? rest : { ...rest, steps: typeof steps === 'function' ? script : (steps ?? null) }
  const vocabulary = { families: [...FAMILY_VERBS, ...uses, ...families.map(({ type }) => type)] }
  return {
    ...readPlan(json, name, vocabulary, () => place),
    ...(uses.length > 0 && { uses }),
    ...(place && { definedAt: place }),
    families,
    ...{ [MARK]: true },
  }
}

/**
 * Returns true for a result of `plan()`.
 * @example isPlan(plan([{ kill: 'leader' }])) // true
 */
export function isPlan(value: unknown): value is Plan {
  return typeof value === 'object' && value !== null && MARK in value
}

function isFamily(value: unknown): value is FaultFamily {
  return typeof (value as Partial<FaultFamily> | undefined)?.type === 'string'
}

/** The YAML keys that a call such as `t.kill(...)` stands for, and the options that the user passed to it. */
type Parts = readonly [keys: object, options?: unknown]

/**
 * Returns the plan API `t`. `t.fault` adds each fault family that it is given to `families`. A wrapper passes the user's line as `calledAt`.
 * @example yield* verbsFor([]).kill('leader', { for: '3s' })
 */
export function verbsFor(families: FaultFamily[], calledAt?: FileLine): Verbs {
  /** Defines a method such as `t.kill`. `parts` turns the call's arguments into a YAML step's keys, using `body` for nested steps. */
  const verb = (parts: (given: readonly unknown[], body: (steps: unknown) => unknown) => Parts) =>
    function called(...given: readonly unknown[]): Verb {
      const place = calledAt ?? callerOf(called)
      const [keys, options = {}] = parts(given, (steps) => bodyOf(steps, place))
      if (!new Written(options).isMapping)
        throw planMistake(place, 'the options of a verb must be an object', "Write them as in { for: '3s' }.")
      // Missing arguments become null, so that the plan parser rejects them instead of treating them as omitted keys.
      const json = {
        ...(options as object),
        ...Object.fromEntries(Object.entries(keys).map(([key, value]) => [key, value ?? null])),
      }
      const vocabulary = { families: [...FAMILY_VERBS, ...families.map(({ type }) => type)] }
      return verbFor(readSteps(json, vocabulary, () => place)[0] as PlanStep)
    }
  const simple = (key: string) =>
    VERBS[key]?.keys?.includes('by')
      ? verb(([value, by, options]) => [{ [key]: value, by }, options])
      : verb(([value, options]) => [{ [key]: value }, options])
  const declared = [...FAMILY_VERBS, ...Object.keys(VERBS)].filter((key) => key !== 'steps')
  return {
    ...Object.fromEntries(declared.map((key) => [methodName(key), simple(key)])),
    at: simple('at'),
    until: simple('when'),
    healAll: verb(([options]) => [{ heal: 'all' }, options]),
    fault: verb(([family, nodes, options]) => {
      if (isFamily(family) && !families.some(({ type }) => type === family.type)) families.push(family)
      return [{ fault: isFamily(family) ? family.type : family, nodes }, options]
    }),
    on: verb(([when, ...others], body) => {
      const options = new Written(others.length > 1 ? others[0] : {})
      const isLimited = options.has('times') || options.has('during')
      return [{ when, steps: body(others.at(-1)), ...(!isLimited && { times: 'forever' }) }, options.value]
    }),
    repeat: verb(([times, steps], body) => [
      { steps: body(steps) },
      typeof times === 'object' ? times : { times: times ?? null },
    ]),
    parallel: verb((branches, body) => [
      { parallel: branches.flatMap((one) => (isListOfScripts(one) ? one : [one])).map(body) },
    ]),
    background: verb(([steps], body) => [{ steps: body(steps), background: true }]),
    leader: (narrowing) => ({ ...narrowing, role: 'leader' }),
    follower: (narrowing) => ({ ...narrowing, role: 'follower' }),
  } satisfies Partial<Verbs> as unknown as Verbs
}

function isScript(value: unknown): value is PlanScript {
  return Object.prototype.toString.call(value) === '[object Generator]'
}

function isListOfScripts(value: unknown): value is readonly unknown[] {
  return Array.isArray(value) && value.some((one) => isScript(one) || typeof one === 'function')
}

/** Turns nested steps, given as a function or a generator, into a function that the interpreter calls for each round. */
function bodyOf(steps: unknown, place: FileLine | undefined): unknown {
  refuseAsync(steps, place)
  if (typeof steps === 'function') return (event: StepOutcome) => checkedScript(() => steps(event) as PlanScript, place)
  if (!isScript(steps)) return steps
  const step = take(steps)
  if (step !== undefined) return () => verbFor(step)
  let isUsed = false
  return () => {
    if (isUsed) throw planMistake(place, 'a generator can run only once', 'Pass a function, as in `() => helper(t)`.')
    isUsed = true
    return checkedScript(() => steps, place)
  }
}
