/** A run from CI is opened on a machine that has not signed it, so a command that executes the run's own code needs an option there. */

const OPENS_RUN = /^ordeal (run|replay|shrink) [^-]/

/** Returns the line as the user types it, with `command` for `ordeal`. With `needsTrust`, a line that opens a stored run gets `--trust-plugins`. */
export function typedCommand(line: string, command: string, needsTrust = false): string {
  const trust = needsTrust && OPENS_RUN.test(line) ? ' --trust-plugins' : ''
  return line.replace(/^ordeal(?= )/, () => command) + trust
}
