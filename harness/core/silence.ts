/** That something has not shown up proves its loss only after a time that the user or the system has stated, in the setting `quiet`. */
import { parseDurationMs } from './duration.ts'

/** Without such a bound, ordeal looks this long for what is missing. */
export const PATIENCE_MS = 120_000

/** Returns the stated bound, Infinity if nobody has stated one, or undefined if the run has no such setting. */
export function silenceMsOf({ quiet }: { readonly [setting: string]: string } = {}): number | undefined {
  return quiet === undefined ? undefined : (parseDurationMs(quiet) ?? Infinity)
}
