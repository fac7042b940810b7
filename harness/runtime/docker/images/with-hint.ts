import { EnvironmentError } from '../../../core/errors.ts'

/** Returns the same error with more lines of advice. */
export function withHint(error: EnvironmentError, ...lines: readonly string[]): EnvironmentError {
  const { code, message, hint = [], facts, cause } = error
  return new EnvironmentError(code, message, { hint: [hint, lines].flat().join('\n'), facts, cause })
}
