/** This callback receives the exit code of the command that ran. */
export type Ended = (exitCode: number) => void
