/**
 * Turns `--nemesis`, `--intensity` and `--beyond-promises` into the nemeses of a scenario.
 *
 *     kill:leader                      one family, at its own pace
 *     kill:worker                      one family, aimed at nodes with this role or name
 *     kill,partition:leader            several families, rotating in random subsets
 *     kill,pause --intensity harsh     the same, with a more aggressive schedule
 *     all                              every family that the system supports
 *     all,./mine.ts                    the same, plus the families of a user's file
 *     failover,./mine.yaml,kill        two plans, and random faults beside them
 *
 * Several families rotate because independent ones would leave a cluster of three without a majority most of the time.
 * No write would be acknowledged then, so none could be lost (nemesis/schedule/limits.ts).
 */

import { FAULT_FAMILIES, MISHAPS, parseNemesis, targetOf } from '../../nemesis/index.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import type { System } from '../contracts/system.ts'
import { CRASH_POINTS } from '../core/crash-points.ts'
import { EnvironmentError, UsageError } from '../core/errors.ts'
import { readOption, type TypedOptions } from '../core/option-rows.ts'
import { AIMED } from '../core/plan/aimed.ts'
import { FILE_POINTS, LOG_POINTS } from '../core/plan/sweeps.ts'
import { RISKS, SAFE_RISKS } from '../core/results/risks.ts'
import { namesIn, type Roles } from '../core/roles.ts'
import type { NemesisRequest, Scenario } from '../core/scenario.ts'
import { APP, instancesOf, SERVICE_STEPS } from '../core/service.ts'
import { fileWithWord } from '../plugins/import-plugin.ts'
import type { OwnNemeses } from '../plugins/load-nemeses.ts'
import type { ImageObserver } from '../runtime/docker/images/image-progress.ts'
import { getHelperImage } from '../runtime/start.ts'
import { allFamilies } from './all-families.ts'
import type { LoadedPlans } from './load-faults.ts'
import { unknownNemesis } from './meant-faults.ts'
import { itemsOf } from './nemesis-items.ts'
import { lacking, type Refusals, tryWhatIsNeeded } from './possible-families.ts'
import { shippedPlans } from './shipped-plans.ts'

type Place = Pick<Scenario, 'settings' | 'nodes' | 'attached'> & {
  readonly system: System
  readonly refusals?: Refusals | undefined
  readonly roles?: Roles | undefined
}

const ALL = 'all'

/** Returns true if `--nemesis` includes `all`. */
export function asksForAll(text: string): boolean {
  return itemsOf(text).includes(ALL)
}

/** For `--nemesis all`, probes which faults the engine's kernel refuses. */
export async function tryForAll(system: System, observer: ImageObserver): Promise<Refusals> {
  // Testing the kernel needs ordeal's helper image. If Docker or the image is missing, continue: the run itself will fail later.
  if (system.runtime === 'containers' && system.ports === undefined)
    await getHelperImage(observer).catch((error: unknown) => {
      if (!(error instanceof EnvironmentError && ['NO_ENGINE', 'IMAGE_MISSING'].includes(error.code))) throw error
    })
  return tryWhatIsNeeded(system, FAULT_FAMILIES)
}

/** Removes the families that the engine refuses from the default faults. If none would be left, the run is refused later. */
export function withoutRefused(text: string, { system, settings, refusals }: Place): string {
  if (refusals === undefined) return text
  const possible = FAULT_FAMILIES.filter((family) => lacking(family, system, settings).length === 0)
  const refused = possible.filter((family) => lacking(family, system, settings, refusals).length > 0)
  const kept = itemsOf(text).filter((item) => !refused.some(({ type }) => type === item.split(':')[0]))
  return kept.join() || text
}

/** Throws UsageError for a wrong value, and lists the valid ones. */
export function nemesesOf(
  text: string,
  options: TypedOptions,
  place: Place,
  own: OwnNemeses,
  plans: LoadedPlans = new Map(),
): Pick<Scenario, 'nemeses' | 'intensity'> {
  const names = namesIn({ ...place, instances: instancesOf(options) })
  const beyond = options.beyondPromises === true ? ({ beyondPromises: true } as const) : {}
  const nemeses = itemsOf(text).flatMap((word): readonly NemesisRequest[] => {
    if (plans.has(word)) return []
    if (word === ALL)
      return allFamilies(place.system, { ...place, ...beyond }).families.map(({ type }) => ({ family: type }))
    const file = fileWithWord(word)
    return file === undefined ? [requestOf(word, names, place)] : requestsFrom(file, own, names)
  })
  const intensity = readOption(options, 'intensity') ?? (asksForAll(text) || isSeveral(nemeses) ? 'normal' : undefined)
  if (intensity === undefined) {
    if (options.beyondPromises !== true) return { nemeses }
    throw new UsageError('NO_LIMITS', '--beyond-promises lifts the limits of families that take turns', {
      hint: 'One family alone has none. It goes with several, with --nemesis all, or with --intensity.',
    })
  }
  if (nemeses.length > 0) return { nemeses, intensity }
  throw new UsageError('NOTHING_IN_TURN', 'there is no fault family to take turns', {
    hint: asksForAll(text)
      ? `None fits here:\n${allFamilies(place.system, { ...place, ...beyond }).leftOut.join('\n')}`
      : 'Name some, or use --nemesis all.',
  })
}

function planHintFor({ type, needs }: FaultFamily): string {
  const hint = (step: string, page: string): string =>
    `Give a plan, such as --nemesis '[{ ${step}, for: 1s }]'. See docs/reference/${page}.`
  if (needs.includes('lines')) return hint(`when: { log: leader }, ${type}: it`, 'plans.md')
  if (needs.includes('disk')) return hint(`when: { file: "*", call: sync }, ${type}: it`, 'plans.md')
  if (needs.includes('requests')) return hint(`at: 5s, ${type}: ${APP}`, 'services.md')
  const drawn = needs.includes('server') ? ' For random restarts, take graceful-stop, kill or rolling-restart.' : ''
  return hint(`at: 5s, ${type}: one`, 'mishaps.md') + drawn
}

/** Parses a family with its target. The error for an unknown name also offers the names of the shipped plans. */
function requestOf(word: string, names: readonly string[], { system, settings }: Place): NemesisRequest {
  const [name = ''] = word.split(':').map((part) => part.trim())
  const families = FAULT_FAMILIES.map(({ type }) => type)
  if (families.includes(name)) return parseNemesis(word, names)
  const verb = MISHAPS.find(({ type }) => type === name)
  if (verb !== undefined)
    throw new UsageError('UNKNOWN_NEMESIS', `'${name}' is never drawn at random, and runs only as a step of a plan`, {
      hint: planHintFor(verb),
    })
  if (name === RISKS)
    throw new UsageError('UNKNOWN_NEMESIS', `'${word}' cannot be used here, because each risk needs a run of its own`, {
      hint: `Give --nemesis ${RISKS} or --nemesis ${SAFE_RISKS} to a run, without other faults.`,
    })
  const plans = [AIMED, LOG_POINTS, FILE_POINTS, CRASH_POINTS, SERVICE_STEPS, ...shippedPlans().keys()]
  if (!plans.includes(name)) throw unknownNemesis(name, [...families, ...plans], system, { settings })
  throw new UsageError('UNKNOWN_TARGET', `'${name}' is a plan, and its steps choose their own nodes`, {
    hint: `Leave out the target: --nemesis ${name}`,
  })
}

/** Returns a scenario's plans. Throws UsageError BAD_OPTION if `--tolerance` or `--stall-time` lacks its kind of plan. */
export function plansOf({ tolerance, stallTime }: TypedOptions, plans: LoadedPlans): Pick<Scenario, 'plans'> {
  const requests = [...plans.values()].map(({ request }) => request)
  if (stallTime !== undefined && !requests.some(({ name }) => name === CRASH_POINTS || name === SERVICE_STEPS))
    throw new UsageError(
      'BAD_OPTION',
      '--stall-time is about crash points and the steps of --app, and --nemesis names neither',
      {
        hint: `Leave it out, or use --nemesis ${CRASH_POINTS}. With --app, use --nemesis ${SERVICE_STEPS}.`,
      },
    )
  if (requests.length > 0) return { plans: requests }
  if (tolerance === undefined) return {}
  throw new UsageError('BAD_OPTION', '--tolerance is about the steps of a plan, and --nemesis names no plan', {
    hint: 'Leave it out, or name a plan: --nemesis failover',
  })
}

function requestsFrom(
  { from, word: target }: NonNullable<ReturnType<typeof fileWithWord>>,
  own: OwnNemeses,
  names: readonly string[],
): readonly NemesisRequest[] {
  return (own.get(from) ?? []).map((family) => ({
    family: family.type,
    ...(target === undefined ? {} : targetOf(family, target, names)),
    from,
  }))
}

function isSeveral(nemeses: readonly NemesisRequest[]): boolean {
  return new Set(nemeses.map(({ family }) => family)).size > 1
}
