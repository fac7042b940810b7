/** A server may silently ignore a mistyped setting, and a plan that restarts it with one would then pass without testing anything. */
import type { Configurable, ServerProbe } from '../../../contracts/configurable.ts'
import { sleep, until } from '../../../contracts/until.ts'
import { ignoredIn, partOf } from '../../../core/configuration.ts'
import { UsageError } from '../../../core/errors.ts'

const WAIT = { withinMs: 60_000, everyMs: 2_000, inBackground: true }

/**
 * Reads the settings back from the one node of the probe, whose server has just started. Resolves with the error if it ignores one of
 * the `changed` names, and with undefined if it does not, or never answers.
 */
export async function ignoredSetting(
  configurable: Configurable,
  probe: ServerProbe,
  changed: readonly string[],
  signal: AbortSignal,
): Promise<UsageError | undefined> {
  if (!changed.some((name) => partOf(name) === 'server')) return undefined
  await sleep(WAIT.everyMs, signal, WAIT)
  const found = await until({ ...WAIT, signal }, () => configurable.readBack(probe).catch(() => undefined))
  const ignored = ignoredIn(found).find(({ name }) => changed.includes(name))
  if (ignored === undefined) return undefined
  const message = `the restart of ${probe.nodes[0]?.name} did not apply ${ignored.name}, because ${ignored.reason}`
  return new UsageError('SETTING_NOT_APPLIED', message, { hint: 'Correct its name in the plan, or remove it.' })
}
