/** Rechecks the terms by comparing each period of leadership with every later span. */
import type { RecheckFinding, RunFacts } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import { isClientOp } from '../../harness/core/history/op.ts'
import { outageKindOf } from '../../harness/core/outages/requests.ts'
import type { TermSpan } from '../../harness/core/raft/terms.ts'

export function recheckTerms(history: History, { terms }: RunFacts): readonly RecheckFinding[] {
  const spans = terms?.spans.filter((span) => span.answers >= 2 && span.fromNs < (terms.untilNs ?? Infinity)) ?? []
  const tookWrite = ({ node, fromNs, toNs }: TermSpan) => {
    const ops = [...history.ops()].filter(isClientOp).filter(({ time }) => fromNs <= time && time <= toNs)
    return [...Map.groupBy(ops, ({ process }) => process).values()].some((own) =>
      own.some((op, i) => op.node === node && outageKindOf(op) === 'write' && own[i + 1]?.type === 'ok'),
    )
  }
  const found = (name: string, breaks: (led: TermSpan, later: TermSpan) => boolean) =>
    spans.some((led, i) => led.role === 'leader' && spans.slice(i).some((later) => breaks(led, later)))
      ? [{ name }]
      : []
  return [
    ...found('two-leaders', (a, b) => b.role === 'leader' && a.term === b.term && a.node !== b.node),
    ...found('term-went-back', (a, b) => a.node === b.node && b.term < a.term && (b.role === 'leader' || tookWrite(b))),
  ]
}
