/**
 * The exit codes of the command. Each error of the harness carries its own code: 2 for usage, 3 for the environment, 4
 * for a plugin, and 70 for an internal error.
 */
import type { RunRecord } from '../core/results/record.ts'

export const EXIT = { valid: 0, invalid: 1, usage: 2, environment: 3, unknown: 5, internal: 70 } as const

/**
 * Returns 0 if the run is valid or meets `--expect`. A missed expectation counts as invalid, unless the verdict is
 * unknown.
 */
export function exitCodeOf({ verdict, expectationMet }: Pick<RunRecord, 'verdict' | 'expectationMet'>): number {
  if (expectationMet === true) return EXIT.valid
  if (expectationMet === false) return verdict === 'unknown' ? EXIT.unknown : EXIT.invalid
  return EXIT[verdict]
}

/** Combines the exit codes of several runs. Invalid takes precedence over unknown, and unknown over valid. */
export function worstExitCode(codes: readonly number[]): number {
  if (codes.includes(EXIT.invalid)) return EXIT.invalid
  return codes.includes(EXIT.unknown) ? EXIT.unknown : EXIT.valid
}

/** Returns the exit code that an error carries, or the code for an internal error if it has none. */
export function exitCodeOfError(error: unknown): number {
  const known = typeof error === 'object' && error !== null && 'exitCode' in error ? error.exitCode : undefined
  return typeof known === 'number' ? known : EXIT.internal
}
