/** Writes each exception of a simulated system, with its stack, to `failures.txt` for the system's author. */
import type { SystemFailure } from '../../core/results/system-failure.ts'
import type { RunStore } from './store.ts'

const FILE = 'failures.txt'

/** Writes no file if there were no failures. */
export function storeFailures(store: RunStore, failures: readonly SystemFailure[]): void {
  if (failures.length === 0) return
  store.writeText(FILE, failures.map(({ sentence, stack }) => `${sentence}\n${stack ?? ''}\n`).join('\n'))
}
