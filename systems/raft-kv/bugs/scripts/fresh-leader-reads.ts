import type { Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import { begin, finish, kill, leaderAmong, rules, sleep, succeed } from '../../../../harness/contracts/script-steps.ts'
import { opened, READ, write } from './opened.ts'

/**
 * Reads from a new leader while its own first entry is blocked, after the old leader died as the only node that knew of
 * its last commit.
 */
export function* freshLeaderReads(context: ScriptContext): Script {
  const { L, F, G, term, index } = yield* opened(context)
  const hideCommit = { from: [L], when: { commitAtLeast: index }, action: { do: 'drop' } } as const
  yield* rules(hideCommit)
  yield* succeed(L, write(2), 5_000)
  yield* kill(L)
  yield* rules(hideCommit, { from: [F, G], types: ['append'], action: { do: 'cut', afterIndex: index } })
  const { node } = yield* leaderAmong([F, G], term, 20_000)
  const read = yield* begin(node, READ, 5_000)
  yield* sleep(300)
  yield* rules()
  yield* finish(read)
}
