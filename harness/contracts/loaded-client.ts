/** Loads clients lazily, because client libraries are large and most commands need none. */
import type { AsyncClient } from './client.ts'

/**
 * Returns a client at once, whose operations wait until `load` has produced the real client.
 * @example
 * const client = loadedClient(async () => (await import('./client.ts')).openClient('127.0.0.1:2379', 'linearizable'))
 */
export function loadedClient(load: () => Promise<AsyncClient>): AsyncClient {
  const client = load()
  // Ignore a load error here, so that it is no unhandled rejection if the client is never used. Each operation still
  // rejects with it.
  client.catch(() => {})
  return {
    invoke: async (request, deadlineMs) => (await client).invoke(request, deadlineMs),
    close: () =>
      client.then(
        (loaded) => loaded.close(),
        () => {},
      ),
  }
}
