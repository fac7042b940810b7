/**
 * Figure 8 of the Raft paper, from (c) to (d): server S1 dies before an entry of its current term reaches a majority.
 * Server S5 is elected and overwrites the old entry, although a majority had it. No client may ever have seen that
 * entry.
 */

import type { DirectedScenario, Script, ScriptContext } from '../../../harness/contracts/script.ts'
import { READ } from '../../../harness/contracts/script-opening.ts'
import { kill, now, ready, rules, start, succeed } from '../../../harness/contracts/script-steps.ts'
import { onlyMayCampaign } from '../../../harness/core/faults/message-rule.ts'
import { electedTerm, figure8 } from './figure-8.ts'
import { figure8dSequence } from './figure-8-sequences.ts'
import { facts } from './old-term-entry-overwritten-facts.ts'

export const oldTermEntryOverwritten: DirectedScenario = {
  name: 'old-term-entry-overwritten',
  summary: 'an entry of an old term, on a majority but not committed, is overwritten and never seen (Figure 8 d)',
  forms: [
    {
      name: 'figure-8d',
      nodes: 5,
      by: 'messages',
      summary: 'an old entry is on a majority, and a rival still overwrites it',
    },
  ],
  functions: ['read', 'write', 'read-local'],
  script,
  facts,
  guarantee: 'figure-8-overwritten',
  sequence: figure8dSequence,
}

function* script(context: ScriptContext): Script {
  const { tell, nodes } = context
  const { S1, S2, S5, secondTerm, ofSecond } = yield* figure8(context)
  tell.moment('killed S1 again', yield* kill(S1))
  yield* rules(...onlyMayCampaign([S5], nodes), ...ofSecond)
  tell.moment('started S5', yield* start(S5))
  tell.number('T3', yield* electedTerm(S5, secondTerm))
  tell.moment('S5 leads', yield* now())
  // Read at S2, because the restarted S5 serves no client until it has announced its client address through the Raft
  // log. S2 may not know the new leader yet, so wait for it.
  yield* ready([S2], 10_000)
  const { operation } = yield* succeed(S2, READ, 10_000)
  tell.operation('read', operation)
}
