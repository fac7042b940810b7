/**
 * Provides the common opening of the bug scripts: three nodes, with a leader L and followers F and G, that all hold a
 * first value.
 */

import type { ScriptContext } from '../../../../harness/contracts/script.ts'
import { opening, READ, write } from '../../../../harness/contracts/script-opening.ts'
import { leaderAmong, type Step, succeed } from '../../../../harness/contracts/script-steps.ts'

export type Lineup = {
  readonly L: string
  readonly F: string
  readonly G: string
  readonly term: number
  readonly index: number
}

export function* opened(context: ScriptContext): Step<Lineup> {
  const { leader: L, others, term, index } = yield* opening(context)
  const [F = '', G = ''] = others
  context.tell.role('F', F)
  context.tell.role('G', G)
  return { L, F, G, term, index }
}

/** Waits for a leader of a later term among these nodes, and reads from it. */
export function* readAtNext(among: readonly string[], term: number): Step<string> {
  const { node } = yield* leaderAmong(among, term, 20_000)
  yield* succeed(node, READ, 8_000)
  return node
}

export { READ, write }
