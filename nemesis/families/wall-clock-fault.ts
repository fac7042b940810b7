/** The code that the wall-clock faults share. They differ only in the skew that they request. */

import type { Fault } from '../../harness/core/faults/fault.ts'
import type { WallSkew } from '../../harness/core/faults/wall-skew.ts'
import type { BuiltInFamily } from './built-in-family.ts'

/**
 * Returns the shared part of a wall-clock family. `skewOf` reads a fault's parameters, and throws PluginError
 * FAULT_PARAMETERS if they are out of range.
 */
export function wallClockFault(
  skewOf: (fault: Fault) => WallSkew,
): Pick<BuiltInFamily, 'group' | 'effects' | 'needs' | 'apply' | 'verify' | 'heal'> {
  return {
    group: 'wall-clock',
    effects: ['skews-clock'],
    needs: ['wall-clock'],
    apply: ({ id, fault, hit }) => [{ port: 'wall-clock', do: 'set', fault: id, nodes: hit, skew: skewOf(fault) }],
    verify: ({ id, fault, hit }) => [{ port: 'wall-clock', fault: id, nodes: hit, skew: skewOf(fault) }],
    heal: ({ id }) => [{ port: 'wall-clock', do: 'reset', fault: id }],
  }
}
