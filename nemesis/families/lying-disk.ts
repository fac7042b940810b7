/**
 * The fault `lying-disk` makes some nodes' disks acknowledge fsync without persisting anything, like a drive that does
 * not flush its cache. The damage appears only after a power loss, and no system tolerates it on a majority. It follows
 * Jepsen's use of LazyFS.
 */

import { TARGETS } from '../../harness/core/faults/fault.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { FILES, filesOf } from './real-files.ts'

export const lyingDisk: BuiltInFamily = {
  type: 'lying-disk',
  summary: 'acknowledges fsync without persisting anything; takes effect when power is lost',
  group: 'none',
  needs: ['disk'],
  targets: TARGETS,
  beyondPromises: true,
  plan: (_random, target) => ({ type: 'lying-disk', target, parameters: {} }),
  moreParameters: FILES,
  apply: ({ id, fault, hit }) => [{ port: 'disk', do: 'lie', fault: id, nodes: hit, ...filesOf(fault) }],
  verify: ({ id, hit }) => [{ port: 'disk', fault: id, nodes: hit }],
  heal: ({ id }) => [{ port: 'disk', do: 'reset', fault: id }],
}
