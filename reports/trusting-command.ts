/** A run from CI is opened on a machine that has not signed it, so a command that executes the run's own code needs an option there. */

/** Adds `--trust-plugins` to a command that opens a stored run, and leaves any other as it is. */
export function withTrust(command: string): string {
  return /^ordeal (run|replay|shrink) [^-]/.test(command) ? `${command} --trust-plugins` : command
}
