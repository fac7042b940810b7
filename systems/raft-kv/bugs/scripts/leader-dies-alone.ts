import type { Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import { cut, invoke, kill } from '../../../../harness/contracts/script-steps.ts'
import { opened, readAtNext, write } from './opened.ts'

/** Sends a write to an isolated leader, kills that leader, and reads from its successor. */
export function* leaderDiesAlone(context: ScriptContext): Script {
  const { L, F, G, term } = yield* opened(context)
  yield* cut({ [F]: [L], [G]: [L], [L]: [F, G] })
  yield* invoke(L, write(2), 500)
  yield* kill(L)
  yield* readAtNext([F, G], term)
}
