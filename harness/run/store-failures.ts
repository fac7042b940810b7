/** Keeps where a simulated system's own code threw, for its author: `failures.txt`, each failure with its stack. */
import type { SystemFailure } from '../core/results/system-failure.ts'
import type { RunStore } from './store.ts'

const FILE = 'failures.txt'

/** Writes nothing where nothing failed. */
export function storeFailures(store: RunStore, failures: readonly SystemFailure[]): void {
  if (failures.length === 0) return
  store.writeText(FILE, failures.map(({ sentence, stack }) => `${sentence}\n${stack ?? ''}\n`).join('\n'))
}
