/**
 * From the words of a command line to an exit code; errors become text for a person on the way.
 */
import { CommanderError } from 'commander'
import { undoAll, unlessEnding } from '../runtime/docker/cleanup.ts'
import { closeEngineConnections } from '../runtime/docker/engine/close-connections.ts'
import { EXIT, exitCodeOfError } from './exit-codes.ts'
import { createProgram } from './program/program.ts'
import { endOnErrors, ignoreSignals, sayLeft } from './terminal/interruptible.ts'
import { sayError, tolerateClosedOutput } from './terminal/output.ts'

/** Runs the command and resolves with its exit code; never rejects. */
export async function main(argv: readonly string[]): Promise<number> {
  tolerateClosedOutput()
  let exitCode: number = EXIT.valid
  const program = createProgram((code) => {
    exitCode = code
  })
  try {
    await program.parseAsync(argv, { from: 'user' })
    return exitCode
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.valid : EXIT.usage
    sayError(error)
    return exitCodeOfError(error)
  } finally {
    closeEngineConnections()
  }
}

/**
 * The same as a process of its own, which ends when this has resolved: nothing that the command made may be left by then. If
 * something is, the exit code is that of an environment that failed.
 */
export async function mainOfProcess(argv: readonly string[]): Promise<number> {
  endOnErrors()
  const exitCode = await main(argv)
  const left = await undoAll()
  await unlessEnding()
  ignoreSignals()
  sayLeft(left)
  const isVerdict = exitCode === EXIT.valid || exitCode === EXIT.invalid || exitCode === EXIT.unknown
  return left.length > 0 && isVerdict ? EXIT.environment : exitCode
}
