/**
 * The conformance tests (laws) that every system with versioned registers must pass under its default settings. The
 * same tests run on the simulator and on containers.
 * @example
 * systemLaws('raft-kv', () => ({ ...cluster, wait, deadlineMs, graceMs }))
 */
import { describe, it } from 'vitest'
import { LAWS_UNDER_FAULTS } from './system-laws-faults.ts'
import { LAWS_WHILE_HEALTHY } from './system-laws-healthy.ts'
import { type SystemLaw, type SystemRig, SystemSession } from './system-session.ts'

export const SYSTEM_LAWS: readonly SystemLaw[] = [...LAWS_WHILE_HEALTHY, ...LAWS_UNDER_FAULTS]

/** Defines one Vitest test for each conformance law. Each runs on the cluster that `makeRig` returns. */
export function systemLaws(system: string, makeRig: () => SystemRig): void {
  describe(`${system} obeys the laws of systems`, () => {
    it.each(SYSTEM_LAWS)('$name', (law) => runLaw(law, makeRig()))
  })
}

/**
 * Waits for a leader, runs one conformance test on the cluster, and rejects if it fails. In either case it then heals
 * all faults and closes the clients.
 */
export async function runLaw({ holds }: SystemLaw, rig: SystemRig): Promise<void> {
  const session = new SystemSession(rig)
  try {
    await session.leaderOtherThan()
    await holds(session)
  } finally {
    await session.heal()
    await session.close()
  }
}
