import { EnvironmentError } from '../harness/core/errors.ts'

/** Returns the error for a client check that cannot ask its server what was applied. */
export function serverLost(message: string, cause?: unknown): EnvironmentError {
  const hint = "Check the server's address, and that the server is still running."
  return new EnvironmentError('SERVER_LOST', message, { hint, cause })
}
