import type { Script, ScriptContext } from '../../../../harness/contracts/script.ts'
import { powerOff, ready, start, succeed } from '../../../../harness/contracts/script-steps.ts'
import { opened, READ, write } from './opened.ts'

/** The script repeats several rounds of several writes, because a power loss discards unsynced data at random. */
const ROUNDS = 6
const WRITES = 8

/**
 * Cuts the power of all nodes after acknowledged writes. Only two nodes restart before the read, so the third cannot
 * restore what they lost.
 */
export function* powerAfterAcknowledgement(context: ScriptContext): Script {
  const { L, F, G } = yield* opened(context)
  for (let round = 1; round <= ROUNDS; round++) {
    for (let i = 1; i <= WRITES; i++) yield* succeed(F, write(100 * round + i), 5_000)
    yield* powerOff(L, F, G)
    yield* start(L, F)
    yield* ready([L, F], 20_000)
    yield* succeed(L, READ, 5_000)
    yield* start(G)
    yield* ready(context.nodes, 20_000)
  }
}
