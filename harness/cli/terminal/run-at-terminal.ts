import { displayPath } from '../../execute/display-path.ts'
import { executeRun } from '../../execute/execute-run.ts'
import type { FinishedRun } from '../../execute/finished-run.ts'
import type { PreparedRun } from '../../scenario/prepare-run.ts'
import { openTerminal, removingAndKeptIn } from './interruptible.ts'
import { printMessage } from './output.ts'

/** Calls `executeRun` with a status line. After a signal it removes the cluster and ends the process. */
export async function executeAtTerminal(prepared: PreparedRun, out: string): Promise<FinishedRun> {
  let folder = out
  const onBegun = (directory: string) => {
    folder = directory
    printMessage(`running ${prepared.scenario.name}, seed ${prepared.scenario.seed}, in ${displayPath(directory)}`)
  }
  const terminal = openTerminal(() => removingAndKeptIn(folder))
  try {
    return await executeRun(prepared, out, { ...terminal, onBegun })
  } finally {
    await terminal.close()
  }
}
