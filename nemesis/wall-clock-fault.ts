/** What the faults of wall clocks have in common: all but what they ask for. */

import type { Fault } from '../harness/core/faults/fault.ts'
import type { WallSkew } from '../harness/core/faults/wall-skew.ts'
import type { BuiltInFamily } from './built-in-family.ts'

/** `skewOf` reads a fault's parameters, and throws PluginError FAULT_PARAMETERS for those out of bounds. */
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
