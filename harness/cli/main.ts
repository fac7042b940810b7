/** Runs a command line and turns its result into an exit code. Errors are printed as readable text. */

import { CommanderError } from 'commander'
import { closeEngineConnections } from '../runtime/docker/engine/close-connections.ts'
import { undoAll, unlessEnding } from '../runtime/host/cleanup.ts'
import { EXIT, exitCodeOfError } from './exit-codes.ts'
import { createProgram } from './program/program.ts'
import { withRemedy } from './remedies.ts'
import { endOnErrors, ignoreSignals, printNotRemoved } from './terminal/interruptible.ts'
import { printError, tolerateClosedOutput } from './terminal/output.ts'

/** Runs the command and resolves with its exit code. It never rejects. */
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
    printError(withRemedy(error, argv))
    return exitCodeOfError(error)
  } finally {
    closeEngineConnections()
  }
}

/**
 * Runs the command for a process that exits afterwards, and then removes everything that the command left behind. If
 * something cannot be removed, the exit code for an environment error replaces that of the verdict.
 */
export async function mainOfProcess(argv: readonly string[]): Promise<number> {
  endOnErrors()
  const exitCode = await main(argv)
  const left = await undoAll()
  await unlessEnding()
  ignoreSignals()
  printNotRemoved(left)
  const isVerdict = exitCode === EXIT.valid || exitCode === EXIT.invalid || exitCode === EXIT.unknown
  return left.length > 0 && isVerdict ? EXIT.environment : exitCode
}
