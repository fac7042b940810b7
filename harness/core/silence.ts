/** A missing write or message may only be late. It counts as lost only after the time that the user or the system has stated in `quiet`. */
import { parseDurationMs } from './duration.ts'

/** If nobody has stated such a bound, ordeal keeps reading for this long, and the verdict is then unknown. */
export const PATIENCE_MS = 120_000

/** Returns the stated bound, Infinity if nobody has stated one, or undefined if the run has no such setting. */
export function silenceMsOf({ quiet }: { readonly [setting: string]: string } = {}): number | undefined {
  return quiet === undefined ? undefined : (parseDurationMs(quiet) ?? Infinity)
}
