/**
 * With read_committed a broker sends aborted records too, and the consumer must leave them out. Each variant writes a few
 * transactions without any fault, and the chosen library's own consumer reads them. docs/findings/kafka-aborted-reads.md
 * has the results.
 */
import { fact, proved, refuted } from '../../../checkers/raft/facts/sentences.ts'
import { proofsOf } from '../../../checkers/raft/facts/transaction-facts.ts'
import type { DirectedScenario, Script, ScriptContext, ScriptEvidence } from '../../../harness/contracts/script.ts'
import { now } from '../../../harness/contracts/script-steps.ts'
import type { Fact } from '../../../harness/core/fact.ts'
import type { ScriptNotes } from '../../../harness/core/script-notes.ts'
import {
  advance,
  beginTransaction,
  end,
  fromSegments,
  guaranteeFacts,
  WITH_TRANSACTIONS,
  warmUp,
} from './transaction-steps.ts'

type Form = {
  readonly summary: string
  /** For each producer, the values that its transaction sends. All sends come before the first abort. */
  readonly sends: readonly (readonly number[])[]
  /** The producers in the order in which they abort. */
  readonly aborts: readonly number[]
  readonly key: 'none' | 'zero'
}

const FORMS: { readonly [name: string]: Form } = {
  nested: {
    summary: 'two producers send, and the later one aborts first',
    sends: [[1], [2]],
    aborts: [1, 0],
    key: 'none',
  },
  'zero-key': {
    summary: 'one producer aborts two records whose key is the integer 0',
    sends: [[1, 2]],
    aborts: [0],
    key: 'zero',
  },
  control: {
    summary: 'two producers send, and abort in the same order',
    sends: [[1], [2]],
    aborts: [0, 1],
    key: 'none',
  },
}

export const abortedRecordsStayHidden: DirectedScenario = {
  name: 'aborted-records-stay-hidden',
  summary:
    "a library's consumer with read_committed shows no record of an aborted transaction (Kafka, isolation.level)",
  upstream: 'two bugs of kafkajs that have not been reported upstream',
  ...WITH_TRANSACTIONS,
  forms: Object.entries(FORMS).map(([name, { summary, key }]) => ({
    name,
    summary,
    nodes: 1,
    by: 'clients',
    settings: { isolation: 'committed', polls: 'library', 'record-key': key },
  })),
  script,
  facts,
}

function* script({ nodes: [node = ''], form, tell }: ScriptContext): Script {
  const { sends, aborts } = FORMS[form] as Form
  yield* warmUp(node)
  const transactions: number[] = []
  for (const [i, values] of sends.entries()) {
    const records = values.map((value) => ['a', value] as const)
    transactions.push(yield* beginTransaction(node, `p${i + 1}`, records, 'abort'))
    for (const _ of values) yield* advance(node, `p${i + 1}`)
    tell.moment(
      `p${i + 1} sent`,
      yield* now(),
      `The producer p${i + 1} sends ${values.join(' and ')} in a transaction.`,
    )
  }
  for (const i of aborts) {
    yield* end(node, `p${i + 1}`, transactions[i] as number)
    // An abort returns before its marker is written. The producer's next send waits for the marker, so send one to keep aborts in order.
    const next = yield* beginTransaction(node, `p${i + 1}`, [['b', 10 + i]], 'commit')
    yield* advance(node, `p${i + 1}`)
    yield* end(node, `p${i + 1}`, next)
    tell.moment(`p${i + 1} aborted`, yield* now(), `The producer p${i + 1} aborts.`)
  }
}

function facts(_: ScriptNotes, evidence: ScriptEvidence, form: string): readonly Fact[] {
  const { sends, aborts } = FORMS[form] as Form
  const wanted = aborts.flatMap((i) => sends[i] ?? []).join(', ')
  const order = fromSegments(evidence, (records) => {
    const aborted = records.filter(({ log, marker }) => log === 'a' && marker?.request?.kind === 'abort')
    const found = aborted.toSorted((x, y) => (x.marker?.index ?? 0) - (y.marker?.index ?? 0)).map(({ value }) => value)
    const sentence = `abort markers end the records in the order ${found.join(', ') || 'none'}`
    return (found.join(', ') === wanted ? proved : refuted)(sentence, aborted.flatMap(proofsOf))
  })
  return [fact('reached', 'aborted-in-order', order), ...guaranteeFacts(evidence)]
}
