/**
 * The client check: it runs each type of operation of a client, such as read or write, under every kind of network
 * failure, and judges whether the client reported the outcomes correctly.
 */
import type { CheckedFunction } from '../contracts/checked-client.ts'
import { UsageError } from '../core/errors.ts'
import { type Finding, findingsOf } from './judge.ts'
import { MODES, PASS } from './modes.ts'
import type { Observation } from './observation.ts'
import type { TestedClient } from './subject.ts'
import { tryOnce } from './trial.ts'
import type { TrialSetting } from './trial-parts.ts'

export type HonestyReport = {
  readonly observations: readonly Observation[]
  readonly findings: readonly Finding[]
}

export type HonestyOptions = Pick<TrialSetting, 'firstOkMs'> & {
  /** The deadline of each operation. The default is 1 s. */
  readonly deadlineMs?: number
  /**
   * The time by which an answer may exceed the deadline. The default is 50 ms, which only a client in this process can
   * meet.
   */
  readonly slackMs?: number
  /** This callback is called before each trial. */
  readonly onTrial?: (f: string, mode: string) => void
  /** Aborting this signal stops the check before its next trial. The check then rejects with the signal's reason. */
  readonly signal?: AbortSignal
}

const DEADLINE_MS = 1_000
/** A trial for which the server was too slow is run once more, with a deadline that is this many times as long. */
const LONGER_DEADLINES = 5

/** Throws UsageError CLIENT_DIED, CLIENT_DOES_NOT_WORK or OTHER_KEY if the client cannot be judged at all. */
export async function checkHonesty(subject: TestedClient, options: HonestyOptions = {}): Promise<HonestyReport> {
  const observations: Observation[] = []
  for (const tried of subject.functions) observations.push(...(await checkFunction(subject, tried, options)))
  return { observations, findings: observations.flatMap((seen) => findingsOf(seen, options.slackMs)) }
}

/**
 * Runs one type of operation, such as write, under every kind of network failure. It first runs without a failure, to
 * learn whether the proxy can recognise the operation's requests by their key.
 */
async function checkFunction(
  subject: TestedClient,
  tried: CheckedFunction,
  { deadlineMs = DEADLINE_MS, slackMs, firstOkMs, onTrial, signal }: HonestyOptions,
): Promise<readonly Observation[]> {
  const observe = async (mode: (typeof MODES)[number], counting: 'by-key' | 'all') => {
    signal?.throwIfAborted()
    onTrial?.(tried.f, mode.name)
    const setting = { deadlineMs, counting, ...(firstOkMs !== undefined && { firstOkMs }) }
    const seen = await tryOnce(subject, mode, tried, setting)
    // A second trial must not replace the evidence of a mistake.
    if (seen.reached || findingsOf(seen, slackMs).some(({ weight }) => weight === 'dishonest')) return seen
    const again = await tryOnce(subject, mode, tried, { ...setting, deadlineMs: LONGER_DEADLINES * deadlineMs })
    // After a longer failure, a correct client may back off for longer than the check allows.
    return again.usableAfterMs === undefined ? seen : again
  }
  const byKey = await observe(PASS, 'by-key')
  const counting = byKey.sent === 0 ? 'all' : 'by-key'
  const undisturbed = counting === 'by-key' ? byKey : await observe(PASS, counting)
  requireSense(undisturbed)
  const observations = [undisturbed]
  for (const mode of MODES) if (mode !== PASS) observations.push(await observe(mode, counting))
  return observations
}

function requireSense({ f, said, error, applied }: Observation): void {
  if (said !== 'ok')
    throw new UsageError(
      'CLIENT_DOES_NOT_WORK',
      `the client cannot do a ${f} even when nothing goes wrong: ${said}${error === undefined ? '' : `, ${error}`}`,
      { hint: 'Make the client work against a healthy server, or leave that function out of --functions.' },
    )
  if (applied === 0)
    throw new UsageError('OTHER_KEY', `the client said ok to a ${f}, and the key is unchanged at the server`, {
      hint: 'a client must write the very key it is given, without a prefix',
    })
}
