/**
 * The laws that every system with versioned registers must obey under its default settings. The same laws run on the
 * simulator and on containers.
 *
 *     systemLaws('raft-kv', () => ({ ...cluster, wait, deadlineMs, graceMs }))
 */
import { describe, it } from 'vitest'
import { LAWS_UNDER_FAULTS } from './system-laws-faults.ts'
import { LAWS_WHILE_HEALTHY } from './system-laws-healthy.ts'
import { Session, type SystemLaw, type SystemRig } from './system-session.ts'

/** The client functions that these laws cover. Other functions need tests of their own. */
export const FUNCTIONS_WITH_LAWS: readonly string[] = ['read', 'write', 'cas']

/**
 * Returns whether these laws apply to the system. A system without registers, such as a broker, is tested by running
 * its own workload.
 */
export function hasRegisters({ functions }: { readonly functions: readonly string[] }): boolean {
  return functions.some((f) => FUNCTIONS_WITH_LAWS.includes(f))
}

export const SYSTEM_LAWS: readonly SystemLaw[] = [...LAWS_WHILE_HEALTHY, ...LAWS_UNDER_FAULTS]

/** Defines one test for each law, which runs on a rig from `makeRig`. */
export function systemLaws(system: string, makeRig: () => SystemRig): void {
  describe(`${system} obeys the laws of systems`, () => {
    it.each(SYSTEM_LAWS)('$name', (law) => runLaw(law, makeRig()))
  })
}

/** Rejects if the law is broken. It heals all faults at the end in either case. */
export async function runLaw({ holds }: SystemLaw, rig: SystemRig): Promise<void> {
  const session = new Session(rig)
  try {
    await session.leaderOtherThan()
    await holds(session)
  } finally {
    await session.heal()
    await session.close()
  }
}
