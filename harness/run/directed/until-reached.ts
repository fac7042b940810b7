/**
 * Retries a directed scenario until it reaches its situation. A try that misses the situation shows nothing about the
 * guarantee, and timing differs from one cluster to the next.
 */
import type { ScriptRecord } from '../../core/results/script-record.ts'

/** An attempt takes at most this many tries, each on a fresh cluster. */
const TRIES_MAX = 5

/** These fields of a record decide whether another try follows. */
type Decisive = Pick<ScriptRecord, 'outcome' | 'verdict'>

/** Makes tries in sequence, numbered from 1, and returns all of them. The last one decides the outcome. */
export async function tryUntilReached<Try extends { readonly record: Decisive }>(
  tryOnce: (attempt: number) => Promise<Try>,
): Promise<readonly Try[]> {
  const tries: Try[] = []
  for (let attempt = 1; attempt <= TRIES_MAX; attempt++) {
    const result = await tryOnce(attempt)
    tries.push(result)
    if (settles(result.record)) break
  }
  return tries
}

/** This is the synchronous form of `tryUntilReached`, for the simulator. It returns only the deciding try. */
export function simulateUntilReached<Try extends Decisive>(tryOnce: (attempt: number) => Try): Try {
  let result = tryOnce(1)
  for (let attempt = 2; attempt <= TRIES_MAX && !settles(result); attempt++) result = tryOnce(attempt)
  return result
}

/** A try is final if it reached its situation. A violation in the clients' history is final even if it did not. */
function settles({ outcome, verdict }: Decisive): boolean {
  return outcome !== 'not reached' || verdict === 'invalid'
}
