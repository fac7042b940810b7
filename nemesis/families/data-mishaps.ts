/**
 * The faults `wipe` and `restore` bring a node back under its old name, but without data that it had synced. Raft assumes that this never
 * happens (Figure 2, "persistent state"): the node may vote twice in a term, and no longer has entries that it acknowledged.
 */
import type { AppliedFault } from '../../harness/contracts/nemesis.ts'
import { TARGETS } from '../../harness/core/faults/fault.ts'
import type { DataStep } from '../../harness/core/faults/mishaps.ts'
import { readParameter } from '../../harness/core/plan/declaration.ts'
import type { PlanFamily } from './built-in-family.ts'
import { kill } from './kill.ts'

const PARAMETERS = {
  folder: { example: '/data', needsRealFiles: true, help: 'Only the volumes at or below this path are changed.' },
}

function stepOf(what: DataStep['do'], { id, fault, hit }: AppliedFault): DataStep {
  const folder = 'folder' in fault.parameters && { folder: readParameter(fault, PARAMETERS, 'folder') }
  return { port: 'data', do: what, fault: id, nodes: hit, ...folder }
}

function onData(type: DataStep['do']): Omit<PlanFamily, 'summary' | 'apply' | 'heal'> {
  return {
    type,
    needs: ['data', 'process'],
    targets: TARGETS,
    plan: (_random, target) => ({ type, target, parameters: {} }),
    verify: ({ id, hit }) => [{ port: 'data', fault: id, nodes: hit }],
  }
}

function losingData(type: 'wipe' | 'restore'): Omit<PlanFamily, 'summary'> {
  return {
    ...onData(type),
    effects: ['stops-node'],
    beyondPromises: true,
    parameters: PARAMETERS,
    apply: (applied) => [...kill.apply(applied), stepOf(type, applied)],
    heal: kill.heal,
  }
}

export const wipe: PlanFamily = {
  ...losingData('wipe'),
  summary: 'kills servers, and restarts them on an empty disk',
  sentence: '{nodes} {was} down for a wipe of the data',
}

export const restore: PlanFamily = {
  ...losingData('restore'),
  summary: 'kills servers, and restarts them on the data of their latest backup',
  sentence: '{nodes} {was} down for the restore of a backup',
  comesAfter: 'backup',
}

/** The pause makes the copy show one moment, as a snapshot of the volume would. */
export const backup: PlanFamily = {
  ...onData('backup'),
  summary: 'copies the data of servers, which are frozen meanwhile',
  sentence: '{nodes} {was} paused for a backup',
  effects: ['pauses-node'],
  endsAtOnce: true,
  apply: (applied) => [{ port: 'process', do: 'pause', nodes: applied.hit }, stepOf('backup', applied)],
  heal: ({ hit }) => [{ port: 'process', do: 'resume', nodes: hit }],
}
