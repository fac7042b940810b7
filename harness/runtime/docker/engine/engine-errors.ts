/**
 * Turns the engine's errors into errors of the environment, and interprets their statuses. The engine returns an error
 * when the requested state already holds: 304 for starting a running container, 409 for killing a dead one, and 404 for
 * removing one that is gone.
 */
import { EnvironmentError, messageOf } from '../../../core/errors.ts'

/** The errors that have a known remedy. */
const REMEDIES: readonly (readonly [RegExp, string])[] = [
  [
    /cgroups in hybrid mode/i,
    'crun refuses a machine that mixes both versions of control groups. Set runtime = "runc" under [engine] in containers.conf.',
  ],
  [
    /rlimit/i,
    `The engine's default ulimits are above this machine's hard limits (ulimit -Ha). Lower them:
default_ulimits under [containers] in Podman's containers.conf, or default-ulimits in Docker's daemon.json.`,
  ],
  [
    /no space left on device/i,
    "The engine's disk is full. `ordeal clean --images` removes the unused images of ordeal.",
  ],
  [/exec format error/i, "The image was built for another processor than the engine's."],
  [/\/dev\/net\/tun/, 'An engine without root needs the right to open /dev/net/tun.'],
  [
    /ECONNREFUSED|ECONNRESET|EPIPE|socket hang up|connect ENOENT/,
    'The engine has stopped or restarted. Check it with: docker info',
  ],
]

/** Returns what to do about an error of the engine, if that is known. */
export function remedyFor(error: unknown): string | undefined {
  return REMEDIES.find(([pattern]) => pattern.test(messageOf(error)))?.[1]
}

/** Returns EnvironmentError ENGINE_FAILED for a request that the engine refused or dropped. `statusOf` works on it. */
export function engineFailed(request: string, cause: unknown): EnvironmentError {
  // Podman 4 answers 500 to the kill of a dead container, where Docker answers 409.
  const statusCode = messageOf(cause).includes('can only kill running containers') ? 409 : statusOf(cause)
  const reason = messageOf(cause)
    .replace(/^\(HTTP code \d+\) .*? - /, '')
    .trim()
  const error = new EnvironmentError('ENGINE_FAILED', reason, {
    hint: remedyFor(cause) ?? `The container engine gave this error for ${request}. Its log may say more.`,
    facts: { request, status: statusCode ?? null },
  })
  return Object.assign(error, { statusCode })
}

/** Returns the HTTP status of an engine error, or undefined for any other error. */
export function statusOf(error: unknown): number | undefined {
  if (typeof error !== 'object' || error === null || !('statusCode' in error)) return undefined
  return typeof error.statusCode === 'number' ? error.statusCode : undefined
}

/** Awaits an engine call and treats these HTTP statuses as success. */
export async function tolerating(statuses: readonly number[], call: Promise<unknown>): Promise<void> {
  try {
    await call
  } catch (error) {
    const status = statusOf(error)
    if (status === undefined || !statuses.includes(status)) throw error
  }
}
