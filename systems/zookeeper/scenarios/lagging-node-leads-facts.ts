/**
 * Judges the scenario lagging-node-leads. Two nodes must have missed an acknowledged write, one of them must then have
 * led, and in the end every node must return the write.
 */
import { named, operationOf, readsSaw, writtenValue } from '../../../checkers/raft/facts/client-facts.ts'
import { fact, proved, type Ruling, refuted, unknown } from '../../../checkers/raft/facts/sentences.ts'
import type { ScriptEvidence } from '../../../harness/contracts/script.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { History } from '../../../harness/core/history/history.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { momentOf } from '../../../nemesis/scenarios/evidence-of.ts'

export function facts(notes: ScriptNotes, { history }: ScriptEvidence): readonly Fact[] {
  // Check the reads without the log index at which the script expected its write. In ZooKeeper that index is wrong,
  // because sessions use up transaction ids (zxids) too.
  const withoutNumbers = { ...notes, numbers: {} }
  const reads = readsSaw(
    withoutNumbers,
    history,
    named(notes, 'final-'),
    writtenValue(notes, history),
    'every node has the write',
  )
  return [
    fact('reached', 'two-nodes-missed-the-write', missedTheWrite(notes, history)),
    fact('reached', 'lagging-node-led', laggingNodeLed(notes)),
    fact('held', 'every-node-has-the-write', reads),
  ]
}

function missedTheWrite(notes: ScriptNotes, history: History): Ruling {
  const { invocation, completion } = operationOf(notes, history, 'write') ?? {}
  const [killedNs, startedNs] = [momentOf(notes, 'killed A and B'), momentOf(notes, 'starting A')]
  if (invocation === undefined || completion === undefined || killedNs === undefined || startedNs === undefined)
    return unknown('the write or the kill is not recorded')
  const proofs = [{ op: completion.index, shows: `the write ends ${completion.type}` }]
  const when = `while ${notes.roles['A']} and ${notes.roles['B']} were dead`
  return completion.type === 'ok' && killedNs <= invocation.time && completion.time <= startedNs
    ? proved(`the write was acknowledged ${when}`, proofs)
    : refuted(`the write was not acknowledged ${when}`, proofs)
}

function laggingNodeLed({ roles: { A, B, W } }: ScriptNotes): Ruling {
  if (W === undefined) return unknown('the new leader is not recorded')
  return W === A ? proved(`${A} led when ${B} had returned`) : refuted(`${W} led when ${B} had returned, not ${A}`)
}
