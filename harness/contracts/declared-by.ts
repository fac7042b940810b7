/** Collects the default settings, documented guarantees and user-defined faults of a run, as plain data to store with its result. */

import { USUAL_ELECTION } from '../core/election.ts'
import { TRANSACTION } from '../core/history/op.ts'
import { isOwnCode } from '../core/own-code.ts'
import type { Declared, DeclaredFamily } from '../core/results/declared.ts'
import { type ConfiguredRun, promisesUnder, settingsInForce } from './settings-in-force.ts'
import type { System } from './system.ts'
import type { Combination } from './system-facts.ts'
import { optionsOfRun, type Workload } from './workload.ts'

/** The system or the workload is undefined if its plugin is not loaded. `own` holds the user's fault families. */
type Declaring = {
  readonly system?: System | undefined
  readonly workload?: Workload | undefined
  readonly own?: readonly DeclaredFamily[]
}

/**
 * Returns what the system, workload and fault families declare for this version and these settings.
 * @example
 * declaredBy({ system: etcd }, { settings: { reads: 'serializable' } }).defaults['reads'] // 'linearizable'
 */
export function declaredBy(parts: Declaring, run: Pick<Combination, 'version'> & ConfiguredRun): Declared {
  const { system, workload, own = [] } = parts
  const services = run.app !== undefined && system?.runtime === 'containers' ? system.services : undefined
  const defaults = { ...defaultsOf(parts), ...services?.settings }
  const mayDiffer = (run.configuration ?? run.attached ?? run.readBack) !== undefined
  const real = mayDiffer
    ? system?.configuration && settingsInForce(system.configuration, system.promises, defaults, run)
    : undefined
  const { settings } = real ?? run
  const promises = real?.promises ?? (system && promisesUnder(system.promises, settings))
  const meanings = Object.entries(settings).flatMap(([name, value]) => {
    const { meanings: given, summary = '' } = system?.options[name] ?? {}
    // Plugins for earlier releases explain their values in the summary, as 'on: ...; off: ...'.
    const meaning =
      given?.[value] ??
      summary
        .split('; ')
        .find((part) => part.startsWith(`${value}: `))
        ?.slice(value.length + 2)
    return meaning === undefined ? [] : [[`${name}=${value}`, meaning]]
  })
  const isOwn = isOwnCode({ workload: workload?.name ?? '' })
  const fixes = (isOwn && system?.runtime === 'containers' ? system.services : services)?.fixes
  const calls = (f: string) => workload !== undefined && f in workload.schema
  // The settings of an old run lack those that later releases added.
  const all = { ...defaults, ...settings }
  const isolation = calls(TRANSACTION) && system?.isolation?.(all)
  const election = calls('leads') && (isOwn ? USUAL_ELECTION : system?.election?.(all))
  const removals = system?.removals?.({ ...all, ...Object.values(run.readBack?.nodes ?? {})[0] })
  const shortened = [
    ...(system?.configuration?.shortened?.(run.settings, run.attached !== undefined) ?? []),
    ...Object.entries(services?.shortened ?? {}).flatMap(([name, text]) =>
      settings[name] === defaults[name] ? text : [],
    ),
  ]
  return {
    defaults,
    meanings: Object.fromEntries(meanings),
    ...(promises && { promises }),
    ...(system?.unsafeSteps && { unsafeSteps: system.unsafeSteps }),
    ...(real && { inForce: real.inForce }),
    ...(shortened.length > 0 && { shortened }),
    ...(fixes && { serviceFixes: fixes }),
    ...(system?.readsMayBeOld?.(all) === true && { readsMayBeOld: true }),
    ...(removals && { removals }),
    ...(system?.hasOneLog && calls('write') && { hasOneLog: true }),
    ...(system?.bindingsMayLag?.({ ...run, settings: { ...run.settings, ...settings } }) === true && {
      bindingsMayLag: true,
    }),
    ...(isolation && { isolation }),
    ...(election && { election }),
    ...(election && system?.runtime === 'sim' && system.roles === undefined && { electsAlone: true }),
    ...(own.length > 0 && { families: own.map(withoutCode) }),
  }
}

/**
 * Returns the default of each setting of the system and the workload.
 * @example
 * defaultsOf({ system: etcd })['reads'] // 'linearizable'
 */
export function defaultsOf({ system, workload }: Declaring): Declared['defaults'] {
  const options = optionsOfRun(system ?? { options: {} }, workload ?? {})
  return Object.fromEntries(Object.entries(options).map(([name, option]) => [name, option.default]))
}

function withoutCode({ type, needs, sentence, effects, isInstant, beyondPromises }: DeclaredFamily): DeclaredFamily {
  return {
    type,
    needs,
    ...(sentence !== undefined && { sentence }),
    ...(effects && { effects }),
    ...(isInstant && { isInstant }),
    ...(beyondPromises && { beyondPromises }),
  }
}
