/**
 * Checks the terms that nodes report (Raft paper, 5.1 and 5.2). A single answer proves nothing, since a node may read its role and
 * its term at different moments. Only a term that a node has led must survive, since it may report any other before storing it.
 */
import type { AnomalySample, Checker } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import { isClientOp } from '../../harness/core/history/op.ts'
import { outageKindOf } from '../../harness/core/outages/requests.ts'
import type { TermSpan } from '../../harness/core/raft/terms.ts'
import { type Anomaly, concluded } from '../../harness/core/verdict.ts'
import { recheckTerms } from './recheck.ts'

export const termChecker: Checker = {
  name: 'terms',
  summary: 'by the nodes’ own status, a term has one leader, and no node serves below a term that it has led',
  anomalies: {
    'two-leaders': { meaning: 'two nodes said that they led the same term', samples: [sample('n2', 2)] },
    'term-went-back': { meaning: 'a node served in a term below one that it had led', samples: [sample('n1', 1)] },
  },
  applies: ({ terms }) => terms !== undefined || 'the client does not report the status of the nodes',
  check(history, { terms }) {
    const { spans = [], untilNs = Infinity, problem, roles } = terms ?? {}
    const firstOfTerm = new Map<number, TermSpan>()
    const highestOfNode = new Map<string, TermSpan>()
    let twice: Anomaly | undefined
    let fallen: Anomaly | undefined
    for (const span of spans.filter(({ answers, fromNs }) => answers > 1 && fromNs < untilNs)) {
      const [first = span, highest = span] = [firstOfTerm.get(span.term), highestOfNode.get(span.node)]
      if (span.term < highest.term) fallen ??= servedBelow(highest, span, history)
      if (span.role !== 'leader') continue
      if (first.node !== span.node)
        twice ??= { name: 'two-leaders', sentence: `${ledText(first)}, and ${ledText(span)}`, ops: [] }
      firstOfTerm.set(span.term, first)
      if (span.term >= highest.term) highestOfNode.set(span.node, span)
    }
    const anomalies = [twice ?? [], fallen ?? []].flat()
    const result = { checker: 'terms', anomalies, stats: { termsLed: firstOfTerm.size } }
    if (firstOfTerm.size > 0) return { ...result, ...concluded(anomalies, undefined) }
    if (untilNs < Infinity && spans.length > 0)
      return { ...result, verdict: 'not-applicable', reason: 'a fault took synced data before any node had led' }
    const failure = problem === undefined ? '' : `, and a request failed: ${problem}`
    const said = roles === undefined ? '' : ` (the nodes said '${roles.join("', '")}')`
    const reason = `no node answered two status requests in a row with the role 'leader'${said}${failure}`
    return { ...result, ...concluded([], because('missing-evidence', reason)) }
  },
  twin: recheckTerms,
}

/** A node that starts may report a term, and answer a local read, before it has loaded its state. So it must lead or take a write. */
function servedBelow(led: TermSpan, span: TermSpan, history: History): Anomaly | undefined {
  const found = (later: string, ops: number[]) => ({
    name: 'term-went-back',
    sentence: `${ledText(led)}, but ${later}`,
    ops,
  })
  if (span.role === 'leader') return found(ledText(span), [])
  for (const { invocation, completion = invocation } of history.operations()) {
    const [call, answer] = [history.op(invocation), history.op(completion)]
    const isWithin = call.time >= span.fromNs && answer.time <= span.toNs && answer.type === 'ok'
    if (isWithin && isClientOp(call) && call.node === span.node && outageKindOf(call) === 'write')
      return found(`later it acknowledged a write in term ${span.term}`, [invocation, completion])
  }
  return undefined
}

function ledText({ node, term, fromNs }: TermSpan): string {
  return `${node} led term ${term} at ${(fromNs / 1e9).toFixed(3)} s`
}

/** n1 leads term 2, and then this node claims to lead this term: twice in the invalid sample, and once in the valid one. */
function sample(node: string, term: number): AnomalySample {
  const first: TermSpan = { node: 'n1', term: 2, role: 'leader', fromNs: 0, toNs: 1, answers: 2 }
  const claimed = (answers: number) => ({ spans: [first, { ...first, node, term, fromNs: 2, toNs: 3, answers }] })
  return { invalid: [{ f: 'read' }], valid: [{ f: 'read' }], terms: { invalid: claimed(2), valid: claimed(1) } }
}
