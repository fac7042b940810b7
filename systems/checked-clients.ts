/** Finds the systems that the client check can start, and loads their checked clients. */

import type { CheckedClient } from '../harness/contracts/checked-client.ts'
import type { ContainerSystem } from '../harness/contracts/container-system.ts'
import { isLocal } from '../harness/contracts/system.ts'
import { unknownName } from '../harness/core/nearest.ts'
import { SYSTEMS } from './index.ts'

/** Returns the registered systems that run in containers and bring a checked client. */
export function checkedSystems(): readonly ContainerSystem[] {
  return SYSTEMS.filter((system) => system.runtime === 'containers').filter(
    (system) => system.checkedClient !== undefined && !isLocal(system),
  )
}

/** Rejects with UsageError UNKNOWN_SYSTEM, which lists the valid names, if no such system brings a checked client. */
export async function checkedClientOf(name: string): Promise<CheckedClient & { readonly system: ContainerSystem }> {
  const systems = checkedSystems()
  const system = systems.find((candidate) => candidate.name === name)
  if (system?.checkedClient !== undefined) return { ...(await system.checkedClient()), system }
  const names = systems.map((candidate) => candidate.name)
  throw unknownName('UNKNOWN_SYSTEM', 'system in containers:', name, names)
}
