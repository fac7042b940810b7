/**
 * The fault `members` removes some nodes from the running cluster and later adds them back (Raft dissertation, chapter
 * 4, and Jepsen's membership nemesis). A simulated node keeps running and keeps its data. A real node rejoins as a new
 * member without data.
 */
import type { BuiltInFamily } from './built-in-family.ts'

export const members: BuiltInFamily = {
  type: 'members',
  summary: 'removes members from the running cluster and adds them back',
  group: 'none',
  isProcedure: true,
  needs: ['admin'],
  targets: ['one', 'minority', 'leader'],
  minNodes: 2,
  plan: (_random, target) => ({ type: 'members', target, parameters: {} }),
  apply: ({ id, hit, nodes }) => [
    { port: 'admin', do: 'members', fault: id, nodes: nodes.filter((node) => !hit.includes(node)) },
  ],
  verify: ({ id }) => [{ port: 'admin', fault: id }],
  heal: ({ id, nodes }) => [
    { port: 'admin', do: 'end', fault: id },
    { port: 'admin', do: 'members', fault: id, nodes },
    { port: 'admin', do: 'end', fault: id },
  ],
}
