import type { Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import { begin, finish, rules, sleep, succeed } from '../../../../harness/contracts/script-steps.ts'
import { opened, READ, write } from './opened.ts'

/** Makes the follower F forward a write and get no reply, so that F retries the write long after it was overwritten. */
export function* retryBehindCut(context: ScriptContext): Script {
  const { L, F } = yield* opened(context)
  yield* rules({ from: [L], to: [F], action: { do: 'drop' } })
  const operation = yield* begin(F, write(2), 5_000)
  yield* sleep(200)
  yield* succeed(L, write(3), 5_000)
  yield* sleep(700)
  yield* rules()
  yield* finish(operation)
  yield* succeed(F, READ, 5_000)
}
