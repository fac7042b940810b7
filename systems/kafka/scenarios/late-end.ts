/**
 * The request that ends one transaction is delayed, and reaches the broker during the producer's next transaction
 * (KAFKA-17754). The producer has meanwhile repeated it on a new connection, so every call returns without an error.
 * docs/findings/kafka-late-end.md has the results.
 */
import { operationOf } from '../../../checkers/raft/facts/client-facts.ts'
import { fact, proved, type Ruling, refuted, unknown } from '../../../checkers/raft/facts/sentences.ts'
import type { DirectedScenario, Script, ScriptContext, ScriptEvidence } from '../../../harness/contracts/script.ts'
import { now } from '../../../harness/contracts/script-steps.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import { momentOf } from '../../../nemesis/scenarios/evidence-of.ts'
import {
  advance,
  beginTransaction,
  end,
  guaranteeFacts,
  release,
  WITH_TRANSACTIONS,
  warmUp,
} from './transaction-steps.ts'

const CLIENT = 'producer'
/** The request timeout of the scenario's Kafka producer, after which it retries. */
const REQUEST_MS = 1_000

const FORMS = {
  abort: 'an abort arrives between the two sends of the next transaction, which commits',
  commit: 'a commit arrives between the two sends of the next transaction, which aborts',
  control: 'an abort is delayed in the same way, but arrives before the next transaction begins',
}

export const lateTransactionEnd: DirectedScenario = {
  name: 'late-transaction-end',
  summary: 'a transaction commits or aborts as a whole, even if the end of the one before arrives late (Kafka, KIP-98)',
  upstream: 'KAFKA-17754',
  ...WITH_TRANSACTIONS,
  forms: Object.entries(FORMS).map(([name, summary]) => ({ name, summary, nodes: 1, by: 'packets' })),
  script,
  facts,
}

function* script(context: ScriptContext): Script {
  const { nodes, form, tell, t } = context
  const [node = ''] = nodes
  const [firstEnd, secondEnd] = form === 'commit' ? (['commit', 'abort'] as const) : (['abort', 'commit'] as const)
  yield* warmUp(node)
  const first = yield* beginTransaction(node, CLIENT, [['a', 1]], firstEnd)
  yield* advance(node, CLIENT)
  yield* t.clientStall(node)
  const stalledNs = yield* now()
  tell.moment(
    'stalled',
    stalledNs,
    `The producer's connections stall, and it sends the ${firstEnd} of its first transaction.`,
  )
  tell.operation('first-end', yield* end(node, CLIENT, first))
  tell.moment('repeated', yield* now(), `It repeats the ${firstEnd} on a new connection, and the call returns.`)
  if (form === 'control') yield* release(context, stalledNs)
  const second = yield* beginTransaction(
    node,
    CLIENT,
    [
      ['a', 2],
      ['b', 3],
    ],
    secondEnd,
  )
  tell.operation('first-send', yield* advance(node, CLIENT))
  tell.moment('sent', yield* now(), "Its second transaction sends 2 to the log 'a'.")
  if (form !== 'control') yield* release(context, stalledNs)
  tell.operation('second-send', yield* advance(node, CLIENT))
  yield* end(node, CLIENT, second)
  tell.moment('ended', yield* now(), `It sends 3 to the log 'b', and its ${secondEnd} returns without an error.`)
}

function facts(notes: ScriptNotes, evidence: ScriptEvidence, form: string): readonly Fact[] {
  return [fact('reached', 'end-was-late', endWasLate(notes, evidence, form)), ...guaranteeFacts(evidence)]
}

function endWasLate(notes: ScriptNotes, { history }: ScriptEvidence, form: string): Ruling {
  const ended = operationOf(notes, history, 'first-end')
  const next = operationOf(notes, history, form === 'control' ? 'first-send' : 'second-send')?.invocation
  const healedNs = momentOf(notes, 'healed')
  if (ended?.completion === undefined || next === undefined || healedNs === undefined)
    return unknown('the end of the first transaction is not recorded')
  const tookMs = Math.round((ended.completion.time - ended.invocation.time) / 1e6)
  const proofs = [{ op: ended.completion.index, shows: 'the end of the first transaction' }]
  if (tookMs < REQUEST_MS)
    return refuted(`the first transaction ended within ${tookMs} ms, so no request was held up`, proofs)
  const waitedMs = Math.round((next.time - healedNs) / 1e6)
  const state = form === 'control' ? 'the next transaction began' : 'the next transaction, which was open, continued'
  return proved(
    `during the stall the first transaction took ${tookMs} ms to end, more than the request's timeout; ${state} ${waitedMs} ms after the stall`,
    proofs,
  )
}
