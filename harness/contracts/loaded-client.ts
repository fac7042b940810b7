/** Loads clients lazily, because client libraries are large and most commands need none. */
import type { AsyncClient } from './client.ts'

/**
 * Returns a client at once, whose operations wait until `load` has produced the real client.
 * @example
 * const client = loadedClient(async () => (await import('./client.ts')).openClient('127.0.0.1:2379', 'linearizable'))
 */
export function loadedClient(load: () => Promise<AsyncClient>): AsyncClient {
  const client = load()
  // A load error rejects the first operation. If no operation comes, it must not become an unhandled rejection.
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
