import type { Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import { clockRate, kill, messages, rules, start } from '../../../../harness/contracts/script-steps.ts'
import { onlyMayCampaign } from '../../../../harness/core/faults/message-rule.ts'
import { opened } from './opened.ts'

/**
 * Lets node F win an election with node L's vote while node G learns nothing of it. L then restarts, and G asks for L's
 * vote in the same term.
 */
export function* secondVoteAfterRestart(context: ScriptContext): Script {
  const { L, F, G, term } = yield* opened(context)
  // L's clock is slowed, because L receives nothing for a long time after its restart and must not campaign before G
  // does.
  yield* clockRate(-500_000, L)
  const dropFromFToG = { from: [F], to: [G], action: { do: 'drop' } } as const
  yield* rules(
    ...onlyMayCampaign([F], context.nodes),
    dropFromFToG,
    { from: [L], to: [F], types: ['append', 'heartbeat'], action: { do: 'drop' } },
    { from: [F], types: ['append', 'heartbeat'], action: { do: 'drop' } },
  )
  yield* messages([{ type: 'vote-reply', from: [L], to: [F], termAtLeast: term + 1, reject: false }], 10_000)
  yield* kill(L)
  yield* start(L)
  yield* rules(...onlyMayCampaign([G], context.nodes), { from: [F], action: { do: 'drop' } })
  yield* messages([{ type: 'vote-reply', from: [L], to: [G], termAtLeast: term + 1, reject: false }], 10_000)
  yield* messages([{ type: 'append', from: [G], termAtLeast: term + 1 }], 10_000)
}
