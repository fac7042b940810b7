/** A cluster is started with only those injection mechanisms (ports) that the run will use. */
import { needsTrap } from '../../nemesis/interpreter/traps.ts'
import type { FaultFamily } from '../contracts/nemesis.ts'
import type { Rehearsal } from '../contracts/rehearsal.ts'
import type { ActorParts } from './drive/actors.ts'

type Needing = Pick<ActorParts, 'families'> &
  Partial<Pick<ActorParts, 'scenario'>> & { readonly plans?: Pick<Rehearsal, 'triggers'> }

/** A plan step that stops a server at a file operation needs the nodes' disks, and one that stops it at a log line the launcher. */
export function portsNeeded({ families, plans, scenario }: Needing): FaultFamily['needs'] {
  const forTraps = plans?.triggers.filter(needsTrap).map(({ on }) => (on === 'file' ? 'disk' : 'lines')) ?? []
  // A compose project offers only the ports that are asked for, and the epilogue cuts links to make each node lead.
  const forTurns = scenario?.attached?.compose === undefined ? [] : (['links'] as const)
  return [...new Set([...families.flatMap(({ needs }) => needs), ...forTraps, ...forTurns])]
}
