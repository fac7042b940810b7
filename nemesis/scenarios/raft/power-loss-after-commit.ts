/**
 * A write is acknowledged when a bare majority has it, and then the power of that majority fails. The leader stays off,
 * so only the follower's disk can save the entry. Raft requires it to be on stable storage before the follower responds
 * (extended Raft paper, Figure 2). A kill cannot test this, because the kernel keeps what a killed process wrote.
 */

import type { DirectedScenario, Script, ScriptContext } from '../../../harness/contracts/script.ts'
import { NEW, opening, READ, write } from '../../../harness/contracts/script-opening.ts'
import { cut, leaderAmong, now, powerOff, type Step, start, succeed } from '../../../harness/contracts/script-steps.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { facts } from './power-loss-after-commit-facts.ts'
import { powerLossSequence } from './sequences.ts'

export const powerLossAfterCommit: DirectedScenario = {
  name: 'power-loss-after-commit',
  summary: 'an acknowledged entry survives a power loss on all nodes that have it (Raft paper, Figure 2)',
  systems: ['raft-kv', 'etcd'],
  uses: ['power'],
  forms: [
    {
      name: 'bare-majority',
      nodes: 3,
      by: 'packets',
      summary: 'both nodes that hold the entry lose power, and only the follower returns',
    },
  ],
  functions: ['read', 'write'],
  script,
  facts,
  guarantee: 'survives',
  sequence: powerLossSequence,
}

/**
 * An unsynced entry survives about one power loss in five by luck. It survives this many in a row less than once in
 * 10 000 attempts.
 */
const ROUNDS = 6

/** Stops at the first round that loses its write. Each round replaces the recorded evidence, so only the last round is judged. */
function* script(context: ScriptContext): Script {
  for (let number = 1; number <= ROUNDS; number++) {
    const { L, isKept, moments } = yield* round(context, number)
    if (!isKept || number === ROUNDS) {
      for (const { name, timeNs } of moments) context.tell.moment(name, timeNs)
      return
    }
    yield* cut({})
    yield* start(L)
  }
}

type Round = { readonly L: string; readonly isKept: boolean; readonly moments: ScriptNotes['moments'] }

function* round(context: ScriptContext, number: number): Step<Round> {
  const { tell } = context
  const { leader: L, others, term } = yield* opening(context)
  const [F = '', A = ''] = others
  tell.role('F', F)
  tell.role('A', A)
  const value = NEW + number - 1
  const moments: ScriptNotes['moments'][number][] = []
  const note = (name: string, timeNs: number) => moments.push({ name, timeNs })
  tell.number('round', number)

  // Keep A cut off from the leader even after the power loss, because the leader's last messages may still be in flight.
  note('cut off A', yield* cut({ [A]: [L] }))
  tell.operation('write', (yield* succeed(L, write(value), 5_000)).operation)
  note('acknowledged', yield* now())
  note('power lost', yield* powerOff(L, F))
  note('started F', yield* start(F))
  const { node: W } = yield* leaderAmong(others, term, 20_000)
  tell.role('W', W)
  note('new leader', yield* now())
  const { operation, completion } = yield* succeed(W, READ, 8_000)
  tell.operation('read', operation)
  const [, seen] = completion.value as readonly [revision: number, value: unknown]
  return { L, isKept: seen === value, moments }
}
