/**
 * A send fails, but its request reaches the broker late, and its transaction is aborted. A library that gives the same
 * sequence number to its next record has that record acknowledged as a repetition, although it is never stored.
 * docs/findings/kafka-late-end.md has the results.
 */
import { fact, proved, refuted } from '../../../checkers/raft/facts/sentences.ts'
import { proofsOf } from '../../../checkers/raft/facts/transaction-facts.ts'
import type { DirectedScenario, Script, ScriptContext, ScriptEvidence } from '../../../harness/contracts/script.ts'
import { invoke, now } from '../../../harness/contracts/script-steps.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import {
  advance,
  advanceInVain,
  beginTransaction,
  end,
  fromSegments,
  guaranteeFacts,
  release,
  WITH_TRANSACTIONS,
  warmUp,
} from './transaction-steps.ts'

const CLIENT = 'producer'
/** The value of the record whose send fails. */
const LATE = 2

const FORMS = {
  'same-producer': 'a send fails but arrives late, and the same producer aborts and then commits another record',
  control: 'the same, but a new producer commits the other record',
}

export const writeAfterFailedSend: DirectedScenario = {
  name: 'write-after-failed-send',
  summary: 'a committed record is in the log, even if a send of the transaction before failed (Kafka, KIP-98)',
  upstream: 'a bug of kafkajs that has not been reported upstream',
  ...WITH_TRANSACTIONS,
  forms: Object.entries(FORMS).map(([name, summary]) => ({ name, summary, nodes: 1, by: 'packets' })),
  script,
  facts,
}

function* script(context: ScriptContext): Script {
  const { nodes, form, tell, t } = context
  const [node = ''] = nodes
  yield* warmUp(node)
  // The first send registers the partition with the transaction, so the request that the cut delays is the second record's Produce.
  const sends = [1, LATE].map((value) => ['a', value] as const)
  const first = yield* beginTransaction(node, CLIENT, sends, 'abort')
  yield* advance(node, CLIENT)
  yield* t.clientCut(node)
  const cutNs = yield* now()
  tell.moment('cut', cutNs, `The producer is cut off, and sends ${LATE} to the log 'a'.`)
  yield* advanceInVain(node, CLIENT)
  tell.moment('failed', yield* now(), 'The send fails.')
  yield* release(context, cutNs)
  yield* end(node, CLIENT, first)
  tell.moment('aborted', yield* now(), 'The producer aborts its transaction.')
  if (form === 'control') yield* invoke(node, { f: 'txn', key: CLIENT, value: [['abandon']] }, 5_000)
  const second = yield* beginTransaction(node, CLIENT, [['a', 3]], 'commit')
  yield* advance(node, CLIENT)
  yield* end(node, CLIENT, second)
  const who = form === 'control' ? 'A new' : 'The same'
  tell.moment('committed', yield* now(), `${who} producer sends 3 to the log 'a', and commits without an error.`)
}

function facts(_: ScriptNotes, evidence: ScriptEvidence): readonly Fact[] {
  const stored = fromSegments(evidence, (records) => {
    const late = records.find(({ value }) => value === LATE)
    return late === undefined
      ? refuted(`the record ${LATE}, whose send failed, never reached the log`, [])
      : proved(`the record ${LATE} is in the log, although its send failed`, proofsOf(late))
  })
  return [fact('reached', 'failed-send-was-stored', stored), ...guaranteeFacts(evidence)]
}
