/** The subject of the client check: a client, its server, and optionally a way to see what the server really did. */
import type { CheckedFunction, PreparedOperation, ServerView } from '../contracts/checked-client.ts'
import type { AsyncClient } from '../contracts/client.ts'

export type TestedClient = {
  /** The host and port of a correct server. */
  readonly server: string
  readonly functions: readonly CheckedFunction[]
  /** Opens a new client that connects to `target` (host and port). */
  open(target: string): AsyncClient | Promise<AsyncClient>
  /**
   * Direct access to the server's data, to prepare keys and to count how often a write was applied. Without it, the
   * check knows only which requests reached the server.
   */
  readonly view?: ServerView
}

/**
 * The arguments of a write and a compare-and-set if the check cannot access the server's data directly. Any register
 * accepts them, but the results cannot be predicted, so every ok value is accepted.
 */
const UNSEEN: { readonly [f: string]: PreparedOperation['value'] } = { write: 7, cas: [7, 8] }

export async function prepare({ view }: TestedClient, f: string, key: string): Promise<PreparedOperation> {
  return view === undefined ? { value: UNSEEN[f] ?? null, isRight: () => true } : view.prepare(f, key)
}

/** Returns how many times operations changed the key, or undefined if that cannot be observed. */
export async function effectsOf(
  subject: TestedClient,
  { effect }: CheckedFunction,
  key: string,
): Promise<number | undefined> {
  return effect === 'counted' ? subject.view?.effects(key) : undefined
}

let keys = 0

/**
 * Returns a key that no other operation of this process uses. All keys have the same length, so no key contains
 * another. No key directly follows another in byte order either, because a prefix query contains the successor of its
 * key as the end of its range.
 */
export function freshKey(): string {
  return `check-${String(++keys).padStart(6, '0')}-k`
}
