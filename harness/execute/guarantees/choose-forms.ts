/** Chooses the forms (variants of directed scenarios) that `ordeal guarantees` runs on a system. */

import { SCENARIOS } from '../../../systems/scenarios.ts'
import type { DirectedScenario, ScenarioForm } from '../../contracts/script.ts'
import { isLocal } from '../../contracts/system.ts'
import { UsageError } from '../../core/errors.ts'
import { unknownName } from '../../core/nearest.ts'
import type { TypedOptions } from '../../core/option-rows.ts'
import { OPTIONS } from '../../core/options.ts'
import { familiesOf } from '../../run/attempt/attempt-on-runtime.ts'
import { type Chosen, type FormSubject, type Misfit, misfitOf, whyNot } from './form-needs.ts'

/** Stands for all default scenarios. Suite files and vitest tests need this name, because they cannot leave the scenario out. */
const ALL = 'all'
const WAYS = OPTIONS.by.kind.choices
const ON_REQUEST: Misfit = {
  code: 'NO_SCENARIO',
  reason: 'runs only with --power-loss or by its full name',
  hint: 'Add --power-loss.',
}

/**
 * Returns the runnable variants of the named scenarios, or by default of all that test guarantees. `leftOut` has those that the
 * user's options exclude. Throws UsageError if a name is unknown, a named scenario cannot run, or nothing is left to run.
 */
export function chooseForms(
  typed: readonly string[],
  tested: FormSubject,
  { by, powerLoss = false }: TypedOptions,
): { readonly chosen: readonly Chosen[]; readonly leftOut: readonly (Chosen & Misfit)[] } {
  const { name: system, runtime } = tested.system
  const way = wayNamed(by)
  const names = typed.join() === ALL && !SCENARIOS.some(({ name }) => name === ALL) ? [] : typed
  // In containers, disk faults need a helper that has more rights than the others, so the user must ask for them.
  const isOnRequest = (scenario: DirectedScenario, form?: string) =>
    runtime === 'containers' && !powerLoss && familiesOf(scenario, form).some(({ needs }) => needs.includes('disk'))
  const asked = (
    names.length > 0
      ? names.flatMap(formsNamed)
      : formsOfGuarantees(tested, way).filter(({ scenario }) => !isOnRequest(scenario))
  ).filter(({ form }) => way === undefined || form.by === way)
  const leftOut: (Chosen & Misfit)[] = []
  const chosen = asked.filter((each) => {
    const { scenario, form } = each
    const why = whyNot(tested, each)
    if (why !== undefined)
      throw new UsageError('NOT_ON_SYSTEM', `${fullName(each)} cannot run on ${system}: ${why}`, {
        hint: hintFor(tested, each),
      })
    const isNamed = names.includes(fullName(each))
    const isUnasked = !isNamed && isOnRequest(scenario, form.name) && !isOnRequest(scenario)
    const misfit = misfitOf(tested, each) ?? (isUnasked ? ON_REQUEST : undefined)
    if (misfit === undefined) return true
    if (isNamed || (names.length > 0 && misfit.code === 'SETTING_NEEDED')) throw refusal({ ...each, ...misfit })
    leftOut.push({ ...each, ...misfit })
    return false
  })
  if (chosen.length > 0) return { chosen, leftOut }
  throw leftOut[0] === undefined ? noScenario(names, tested, way) : refusal(leftOut[0])
}

/** Returns true if the name stands for all guarantees, or for a built-in scenario that is black-box, and so runs on any cluster. */
export function takesAnyCluster(text: string): boolean {
  const scenario = SCENARIOS.find(({ name }) => name === text.split(':')[0])
  return scenario?.forms.every(({ by }) => by === 'outside') ?? text === ALL
}

export function fullName({ scenario, form }: Chosen): string {
  return `${scenario.name}:${form.name}`
}

function hintFor(tested: FormSubject, { scenario, form }: Chosen): string {
  return whyNot(tested, { scenario: { workload: 'register', ...scenario }, form }) === undefined
    ? "Add `workload: 'register'` to the scenario, so that it accepts plain values."
    : '`ordeal list scenarios` shows the other scenarios.'
}

function refusal(misfit: Chosen & Misfit): UsageError {
  return new UsageError(misfit.code, `${fullName(misfit)} ${misfit.reason}`, { hint: misfit.hint })
}

function noScenario(names: readonly string[], tested: FormSubject, way: ScenarioForm['by'] | undefined): UsageError {
  const { system } = tested
  const outside = SCENARIOS.flatMap(allForms).find(({ form }) => form.by === 'outside')
  const why = names.length === 0 && (way ?? 'outside') === 'outside' && outside && whyNot(tested, outside)
  if (!why)
    return new UsageError('NO_SCENARIO', `none of the scenarios has a form by ${way ?? 'any way'} for ${system.name}`, {
      hint: 'Leave out --by. `ordeal list scenarios NAME` shows the forms of a scenario.',
    })
  const remedy = isLocal(system)
    ? 'Run the nodes in containers, from an image or a compose file.'
    : 'They need a client with read and write, and nodes in containers or in the simulator.'
  return new UsageError('NO_SCENARIO', `the guarantees cannot be tested from outside on ${system.name}: ${why}`, {
    hint: `${remedy}\nA scenario for a known bug runs only if you name it; see \`ordeal list scenarios\`.`,
  })
}

/**
 * Returns the scenario variants that the system can run, except reproductions of upstream bugs. Black-box variants
 * ('outside') give the weakest evidence, so a system that has other variants runs them only on request.
 */
function formsOfGuarantees(tested: FormSubject, way: ScenarioForm['by'] | undefined): readonly Chosen[] {
  const possible = SCENARIOS.filter(({ upstream }) => upstream === undefined)
    .flatMap(allForms)
    .filter((each) => whyNot(tested, each) === undefined)
  const others = possible.filter(({ form }) => form.by !== 'outside')
  return way !== 'outside' && others.some(({ scenario }) => scenario.guarantee !== undefined) ? others : possible
}

function allForms(scenario: DirectedScenario): readonly Chosen[] {
  return scenario.forms.map((form) => ({ scenario, form }))
}

/**
 * Returns all forms for a name such as 'leader-crash-after-commit', and one form for 'leader-crash-after-commit:full'.
 */
function formsNamed(text: string): readonly Chosen[] {
  const [name = '', form, ...more] = text.split(':')
  const scenario = scenarioNamed(name)
  if (form === undefined) return allForms(scenario)
  const found = allForms(scenario).filter((each) => each.form.name === form)
  if (found.length === 0 || more.length > 0) {
    const wanted = [form, ...more].join(':')
    throw unknownName(
      'UNKNOWN_FORM',
      `form of ${name}:`,
      wanted,
      scenario.forms.map((each) => each.name),
    )
  }
  return found
}

/** Throws UsageError UNKNOWN_SCENARIO, which suggests the most similar name. */
export function scenarioNamed(name: string): DirectedScenario {
  const found = SCENARIOS.find((scenario) => scenario.name === name)
  if (found === undefined)
    throw unknownName(
      'UNKNOWN_SCENARIO',
      'scenario',
      name,
      SCENARIOS.map((each) => each.name),
    )
  return found
}

function wayNamed(text: string | undefined): ScenarioForm['by'] | undefined {
  if (text === undefined) return undefined
  const way = WAYS.find((each) => each === text)
  if (way === undefined) throw unknownName('UNKNOWN_WAY', 'way of --by:', text, WAYS)
  return way
}
