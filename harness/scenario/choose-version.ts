/**
 * Chooses the servers' version if the user names none. That is the version that the user's files state, or the default if that one is unavailable. A
 * test never falls back from the default to an older release, whose known bugs could fail it.
 */
import type { System } from '../contracts/system.ts'
import { HarnessError, UsageError } from '../core/errors.ts'
import type { ImageObserver } from '../runtime/docker/images/image-progress.ts'
import { getHelperImage, getImages, requireLibraries } from '../runtime/start.ts'
import { type ConfigOptions, statedBy } from './configure.ts'

export interface VersionChoice<Prepared> {
  readonly system: System
  /** These say why the preferred versions are not tested. */
  readonly versionWarnings?: readonly string[]
  /** Prepares the same test on the next version, if `from` cannot be had. It returns undefined if the options fit no other. */
  readonly fallback?: { readonly from: string; prepare(why: string): Prepared | undefined }
}

const NO_IMAGE = ['IMAGE_MISSING', 'UNKNOWN_VERSION', 'TOOL_MISSING', 'IMAGE_PREPARE_FAILED', 'IMAGE_BUILD_FAILED']

/** A failed build may take minutes, and the runs of one command should test one version, so each failure is remembered. */
const unavailable = new Map<string, string>()

/** Lists the versions to try, best first. The list is empty if the user has chosen, or if no file states a version. */
export function versionsToTry(system: System, options: ConfigOptions, chosen?: unknown): readonly string[] {
  if ((options.version ?? options.image ?? chosen) !== undefined || system.runtime === 'sim') return []
  const stated = statedBy(system, options).version?.value
  // A tag such as 4.0 stands for any release of its series.
  const tag = system.configuration?.hasSeriesTags ? stated : stated?.replace(/^\d+\.\d+$/, '$&.0')
  const first = system.versions.find((each) => each.startsWith(`${stated}.`)) ?? tag
  const [usual] = system.versions
  return first === undefined || usual === undefined ? [] : [...new Set([first, usual])]
}

/** Prepares a test on the first of the versions that accepts its options. If none does, it throws the first one's error. */
export function onFittingVersion<Prepared extends VersionChoice<Prepared>>(
  [version, ...others]: readonly string[],
  prepare: (choice: { readonly version?: string }) => Prepared,
): Prepared {
  if (version === undefined || others.length === 0) return prepare(version === undefined ? {} : { version })
  const onNext = (why: string): Prepared | undefined => {
    const warned = (choice: { readonly version?: string }): Prepared => {
      const next = prepare(choice)
      const warning = `this test runs ${next.system.name} ${choice.version}, because ${version} cannot be used: ${why}`
      return { ...next, versionWarnings: [...(next.versionWarnings ?? []), warning] }
    }
    try {
      return onFittingVersion(others, warned)
    } catch (error) {
      if (error instanceof UsageError) return undefined
      throw error
    }
  }
  try {
    return { ...prepare({ version }), fallback: { from: version, prepare: onNext } }
  } catch (error) {
    const next = error instanceof UsageError && onNext(error.message)
    if (!next) throw error
    return next
  }
}

/** Returns the test on the first of its versions whose image can be had. It gets an image only if there is a choice. */
export async function onAvailableVersion<Prepared extends VersionChoice<Prepared>>(
  prepared: Prepared,
  observer: ImageObserver,
): Promise<Prepared> {
  const { system, fallback } = prepared
  if (fallback === undefined || system.runtime === 'sim') return prepared
  // Another version would not help against the errors of these two steps.
  await requireLibraries(system)
  await getHelperImage(observer)
  const { connectEngine } = await import('../runtime/docker/engine/engine.ts')
  const key = `${(await connectEngine()).host} ${system.name} ${fallback.from}`
  if (!unavailable.has(key))
    await getImages(system, { version: fallback.from }, observer).catch((error: unknown) => {
      if (!(error instanceof HarnessError) || !NO_IMAGE.includes(error.code)) throw error
      unavailable.set(key, error.message.replace(/:?\n.*/s, ''))
    })
  const why = unavailable.get(key)
  const next = why && fallback.prepare(why)
  return next ? onAvailableVersion(next, observer) : prepared
}

/** Does the same for all forms of a directed scenario, one at a time, so that an image is asked for once. */
export async function allOnAvailableVersion<Prepared extends VersionChoice<Prepared>>(
  all: readonly Prepared[],
  observer: ImageObserver,
): Promise<readonly Prepared[]> {
  const available: Prepared[] = []
  for (const each of all) available.push(await onAvailableVersion(each, observer))
  return available
}
