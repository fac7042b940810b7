/**
 * Retries a directed scenario until its script forces the intended situation. A try (one execution of the script) that
 * misses the situation shows nothing about the guarantee, and timing differs from one cluster to the next.
 */
import { isRetried, type ScriptRecord } from '../../core/results/script-record.ts'

/** The fields of a record that decide whether the script must be run again. */
type Decisive = Pick<ScriptRecord, 'outcome' | 'verdict' | 'triesMax'>

/**
 * Runs the script until no retry is needed or allowed, numbering the executions from 1, and returns all of them. The
 * last one decides the outcome.
 */
export async function tryUntilReached<Try extends { readonly record: Decisive }>(
  tryOnce: (attempt: number) => Promise<Try>,
): Promise<readonly Try[]> {
  const tries: Try[] = []
  for (let attempt = 1; ; attempt++) {
    const result = await tryOnce(attempt)
    tries.push(result)
    if (!isRetried(result.record, attempt)) return tries
  }
}

/** This is the synchronous version of `tryUntilReached`, for the simulator. It returns only the last execution. */
export function simulateUntilReached<Try extends Decisive>(tryOnce: (attempt: number) => Try): Try {
  let result = tryOnce(1)
  for (let attempt = 1; isRetried(result, attempt); attempt++) result = tryOnce(attempt + 1)
  return result
}
