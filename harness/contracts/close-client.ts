import type { AsyncClient } from './client.ts'
import { within } from './within.ts'

const CLOSE_DEADLINE_MS = 2_000

/**
 * Closes a client, and never rejects. A client whose last call was never answered may not close either, so the wait is limited.
 *
 * @example
 * await closeClient(cluster.open('n1'))
 */
export async function closeClient(client: AsyncClient, deadlineMs: number = CLOSE_DEADLINE_MS): Promise<void> {
  try {
    await within(deadlineMs, client.close(), undefined)
  } catch {
    // The client is not used again, so its error changes no outcome.
  }
}
