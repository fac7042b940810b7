/**
 * Starts a run of `--nemesis all` again without clock faults if its servers refuse them. No trial can tell that
 * beforehand: compose gets its images only as it starts, and only a running server shows what kind of program it is.
 */
import { rmSync } from 'node:fs'
import { faultFamily } from '../../nemesis/index.ts'
import { HarnessError } from '../core/errors.ts'
import type { PreparedRun } from '../scenario/prepare-run.ts'
import type { FinishedRun } from './finished-run.ts'
import type { Observer } from './observer.ts'

/** Reruns without clock faults if servers refuse them and the user named none. The refusal comes before any op, so no history is lost. */
export async function retryingWithoutClocks(
  prepared: PreparedRun,
  observer: Observer,
  execute: (prepared: PreparedRun, observer: Observer) => Promise<FinishedRun>,
): Promise<FinishedRun> {
  let directory: string | undefined
  const onBegun = (begun: string): void => {
    directory = begun
    observer.onBegun?.(begun)
  }
  try {
    return await execute(prepared, { ...observer, onBegun })
  } catch (error) {
    const clocks = error instanceof HarnessError ? error.facts['clocks'] : undefined
    const again = typeof clocks === 'string' ? prepared.prepareWithout?.({ clocks }) : undefined
    if (again === undefined || clockFamilies(again).length > 0) throw error
    observer.onMessage?.(`note: ${clocks}, so the run starts again without ${clockFamilies(prepared).join(', ')}`)
    if (directory !== undefined) rmSync(directory, { recursive: true, force: true })
    return execute(again, observer)
  }
}

function clockFamilies({ scenario, families }: PreparedRun): readonly string[] {
  return scenario.nemeses
    .map(({ family }) => family)
    .filter((type) => faultFamily(type, families).needs.some((port) => port === 'wall-clock' || port === 'clock'))
}
