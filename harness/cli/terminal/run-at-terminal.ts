import { displayPath } from '../../execute/display-path.ts'
import { executeRun } from '../../execute/execute-run.ts'
import type { FinishedRun } from '../../execute/finished-run.ts'
import type { PreparedRun } from '../../scenario/prepare-run.ts'
import { interruptible, removingAndKeptIn } from './interruptible.ts'
import { printMessage } from './output.ts'

/** Calls `executeRun` with a status line. After a signal it removes the cluster and ends the process. */
export function executeAtTerminal(plan: PreparedRun, out: string): Promise<FinishedRun> {
  let folder = out
  const onBegun = (directory: string) => {
    folder = directory
    printMessage(`running ${plan.scenario.name}, seed ${plan.scenario.seed}, in ${displayPath(directory)}`)
  }
  return interruptible(
    (terminal) => executeRun(plan, out, { ...terminal, onBegun }),
    () => removingAndKeptIn(folder),
  )
}
