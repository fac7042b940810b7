/**
 * Upgrade: each fault is one step of a rolling upgrade, or of the downgrade that follows it. Healing does not undo a step, so the
 * other families hit a cluster with mixed versions.
 */

import type { BuiltInFamily } from './built-in-family.ts'
import { ORDER, ORDER_MAX, shuffleNodes } from './order.ts'

export const upgrade: BuiltInFamily = {
  type: 'upgrade',
  summary:
    'restarts the next node on the version of --upgrade-to; when all run it, finalizes the upgrade or takes them back one by one',
  group: 'none',
  isProcedure: true,
  needs: ['version'],
  targets: ['all'],
  parameters: ORDER,
  plan: (random, target) => ({ type: 'upgrade', target, parameters: { order: random.integer(0, ORDER_MAX) } }),
  apply: ({ id, fault, hit }) => [{ port: 'version', do: 'next', fault: id, nodes: shuffleNodes(fault, hit) }],
  verify: ({ id }) => [{ port: 'version', fault: id }],
  heal: ({ id }) => [{ port: 'version', do: 'end', fault: id }],
}
