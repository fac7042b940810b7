/**
 * Upgrade: each fault is one step of a rolling upgrade, or of the downgrade that follows it. Healing does not undo a step, so the
 * other families hit a cluster with mixed versions.
 */

import { Random } from '../../harness/core/random.ts'
import type { BuiltInFamily } from './built-in-family.ts'
import { integerParameter } from './parameters.ts'

const ORDER_MAX = 2 ** 32 - 1

export const upgrade: BuiltInFamily = {
  type: 'upgrade',
  summary:
    'restarts the next node on the version of --upgrade-to; when all run it, finalizes the upgrade or takes them back one by one',
  group: 'none',
  needs: ['version'],
  targets: ['all'],
  plan: (random, target) => ({ type: 'upgrade', target, parameters: { order: random.integer(0, ORDER_MAX) } }),
  apply({ id, fault, hit }) {
    const nodes = Random.stream(integerParameter(fault, 'order', 0, ORDER_MAX), 'order').shuffle(hit)
    return [{ port: 'version', do: 'next', fault: id, nodes }]
  },
  verify: ({ id }) => [{ port: 'version', fault: id }],
  heal: ({ id }) => [{ port: 'version', do: 'end', fault: id }],
}
