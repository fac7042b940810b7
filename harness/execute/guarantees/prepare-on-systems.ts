/** Prepares directed scenarios for a list of systems. Each system gets the scenarios and the options that apply to it. */
import type { LeftOutForm } from '../../../reports/guarantee-cases.ts'
import { systemNamed } from '../../../systems/lookup.ts'
import { optionsOfSystem } from '../../contracts/file-system.ts'
import { CONFIG_PARTS, partOf } from '../../core/configuration.ts'
import { UsageError } from '../../core/errors.ts'
import { type PreparedAttempt, prepareAttempts, type ScriptOptions } from './prepare-attempts.ts'

/** Throws as `prepareAttempts` does, and UsageError BAD_OPTION for an option that can fit only one system. */
export function prepareOnSystems(
  names: readonly string[],
  systems: readonly string[],
  options: ScriptOptions & { readonly compose?: string },
  randomSeed: number,
  onLeftOut: (note: string, form?: LeftOutForm) => void,
): readonly PreparedAttempt[] {
  if (systems.length < 2)
    return prepareAttempts(
      names,
      { ...options, ...(systems[0] !== undefined && { system: systems[0] }) },
      randomSeed,
      onLeftOut,
    )
  const [single] = [
    ...(['version', 'image', 'compose'] as const).filter((option) => options[option] !== undefined),
    ...CONFIG_PARTS.filter((part) => options[`${part}Config`] !== undefined).map((part) => `${part}-config`),
    ...(options.set ?? []).filter(partOf).map((setting) => `set ${setting.split('=')[0]}`),
  ]
  if (single !== undefined)
    throw new UsageError('BAD_OPTION', `--${single} belongs to one system, but --system names ${systems.length}`, {
      hint: 'Run that system in a command of its own.',
    })
  const optionsOf = (system: string) => optionsFor(system, systems, options)
  if (names.length === 0)
    return systems.flatMap((system) => prepareAttempts([], optionsOf(system), randomSeed, onLeftOut))
  const forms = names.flatMap((name) => {
    const tried = systems.map((system) =>
      catchRefusal(() => prepareAttempts([name], optionsOf(system), randomSeed, onLeftOut)),
    )
    const refusals = tried.filter((each) => each instanceof UsageError)
    if (refusals.length === systems.length) throw refusals[0]
    for (const { message } of refusals) onLeftOut(`${message}, so it is left out`)
    return tried.flatMap((each) => (each instanceof UsageError ? [] : each))
  })
  return systems.flatMap((system) => forms.filter(({ spec }) => spec.system === system))
}

/** Returns the options that apply to this system. A setting or seed that applies to no system is kept, so that it causes an error. */
function optionsFor(
  system: string,
  systems: readonly string[],
  { set = [], seed, ...others }: ScriptOptions,
): ScriptOptions {
  const isFor = (takes: (name: string) => boolean) => takes(system) || !systems.some(takes)
  return {
    ...others,
    system,
    set: set.filter((setting) =>
      isFor((name) => Object.hasOwn(optionsOfSystem(systemNamed(name)), setting.split('=')[0] ?? '')),
    ),
    ...(seed !== undefined && isFor((name) => systemNamed(name).runtime === 'sim') && { seed }),
  }
}

function catchRefusal(prepare: () => readonly PreparedAttempt[]): readonly PreparedAttempt[] | UsageError {
  try {
    return prepare()
  } catch (error) {
    if (error instanceof UsageError && error.code === 'NOT_ON_SYSTEM') return error
    throw error
  }
}
