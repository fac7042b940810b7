import type { Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import { cut, invoke, leaderAmong, succeed } from '../../../../harness/contracts/script-steps.ts'
import { opened, READ, write } from './opened.ts'

/** Isolates the leader, lets the other nodes elect a new one and write, and then reads from the old leader. */
export function* readAtDeposedLeader(context: ScriptContext): Script {
  const { L, F, G, term } = yield* opened(context)
  yield* cut({ [F]: [L], [G]: [L], [L]: [F, G] })
  const { node } = yield* leaderAmong([F, G], term, 20_000)
  yield* succeed(node, write(2), 5_000)
  yield* invoke(L, READ, 1_000)
}
