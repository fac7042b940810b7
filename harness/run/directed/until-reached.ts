/**
 * Retries a directed scenario until its script forces the intended situation. A try (one execution of the script) that
 * misses the situation shows nothing about the guarantee, and timing differs from one cluster to the next.
 */
import type { ScriptRecord } from '../../core/results/script-record.ts'

/** The script of a directed scenario is executed at most this many times per attempt, each time on a fresh cluster. */
const TRIES_MAX = 5

/** The fields of a record that decide whether the script must be run again. */
type Decisive = Pick<ScriptRecord, 'outcome' | 'verdict'>

/**
 * Runs the script until no retry is needed or allowed, numbering the executions from 1, and returns all of them. The
 * last one decides the outcome.
 */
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

/** This is the synchronous version of `tryUntilReached`, for the simulator. It returns only the last execution. */
export function simulateUntilReached<Try extends Decisive>(tryOnce: (attempt: number) => Try): Try {
  let result = tryOnce(1)
  for (let attempt = 2; attempt <= TRIES_MAX && !settles(result); attempt++) result = tryOnce(attempt)
  return result
}

/**
 * No retry is needed if the script forced its intended situation, or if a checker found a violation anyway.
 */
function settles({ outcome, verdict }: Decisive): boolean {
  return outcome !== 'not reached' || verdict === 'invalid'
}
