import { HarnessError, PluginError } from '../core/errors.ts'

/** Reports an error thrown by a generator as a bug in that plugin, as drive-async.ts does for clients. */
export function generatorError(error: unknown): HarnessError {
  if (error instanceof HarnessError) return error
  const text = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
  return new PluginError('GENERATOR_THREW', `a generator threw an error: ${text}`, {
    hint: 'Contract: harness/contracts/generator.ts',
    cause: error,
  })
}
