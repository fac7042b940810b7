/**
 * Interprets the engine's error statuses. The engine returns an error when the requested state already holds: 304 for
 * starting a running container, 409 for killing a dead one, and 404 for removing one that is gone.
 */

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
