/**
 * The fault `transfer` asks the leader to hand over to another node. This is a routine operation, not a failure, but
 * bugs hide in the handover (Raft dissertation, section 3.10).
 */
import type { BuiltInFamily } from './built-in-family.ts'

export const transfer: BuiltInFamily = {
  type: 'transfer',
  summary: 'asks the leader to transfer leadership to another node',
  group: 'none',
  needs: ['admin'],
  targets: ['one'],
  // When fault families rotate, always hand over to a follower. A leader refuses to hand over to itself, which would
  // waste one of perhaps only two turns.
  inTurns: ['follower'],
  minNodes: 2,
  plan: (_random, target) => ({ type: 'transfer', target, parameters: {} }),
  apply: ({ id, hit }) => [{ port: 'admin', do: 'transfer', fault: id, to: hit[0] as string }],
  verify: ({ id }) => [{ port: 'admin', fault: id }],
  heal: ({ id }) => [{ port: 'admin', do: 'end', fault: id }],
}
