/**
 * Lying disk: syncs of some nodes are answered at once and make nothing durable, as by a drive that keeps its cache to
 * itself. Shows only when power is lost, and no system can bear it on a majority.
 * After LazyFS, as Jepsen uses it.
 */

import { TARGETS } from '../harness/core/faults/fault.ts'
import type { BuiltInFamily } from './built-in-family.ts'

export const lyingDisk: BuiltInFamily = {
  type: 'lying-disk',
  summary: 'acknowledges fsync without persisting anything; takes effect when power is lost',
  group: 'none',
  needs: ['disk'],
  targets: TARGETS,
  beyondPromises: true,
  plan: (_random, target) => ({ type: 'lying-disk', target, parameters: {} }),
  apply: ({ id, hit }) => [{ port: 'disk', do: 'lie', fault: id, nodes: hit }],
  verify: ({ id, hit }) => [{ port: 'disk', fault: id, nodes: hit }],
  heal: ({ id }) => [{ port: 'disk', do: 'reset', fault: id }],
}
