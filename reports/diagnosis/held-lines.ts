/** Says which holds or kills at log lines may explain a violation, and names one as the cause if the evidence singles it out. */
import { TRANSACTION } from '../../harness/core/history/op.ts'
import { outageKindOf } from '../../harness/core/outages/requests.ts'
import { asksForSweep } from '../../harness/core/plan/log-points.ts'
import { rivalClaims } from '../../harness/core/raft/terms.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import { actingBetween, type FaultView } from '../fault-view.ts'
import { counted, seconds } from '../format.ts'
import type { OperationView } from '../operation-view.ts'
import { faultSentence } from './fault-sentence.ts'

/** A released thread acts on what it knew before its hold, and a killed node shows what it lost, within about this time. */
const AFTERMATH_NS = 2e9
const MOST = 3

type Blame = { readonly faults: readonly FaultView[]; readonly sentences: readonly string[] }
type Period = { readonly fromNs: number; readonly toNs: number }

/** Returns undefined if the usual search for faults should explain the violation, as in a plan that has other faults too. */
export function heldLineCause(
  record: RunRecord,
  views: readonly FaultView[],
  witness: readonly OperationView[],
): Blame | undefined {
  const periods = periodsOf(record, witness)
  const lastNs = Math.max(...periods.map(({ toNs }) => toNs))
  const earlier = views.filter(
    ({ summary, state, startNs = Infinity }) => summary.held !== undefined && state === 'in force' && startNs <= lastNs,
  )
  if (earlier.length === 0) return undefined
  const blame = falseLeader(record, earlier)
  if (blame !== undefined || !asksForSweep(record.scenario)) return blame
  return aroundWrite(record, views, witness) ?? suspects(record, earlier, periods)
}

/** Returns when the violation showed. If nothing says when, it may have been at any time. */
function periodsOf({ terms, exits, durationNs }: RunRecord, witness: readonly OperationView[]): readonly Period[] {
  if (witness.length > 0) return witness.map(({ startNs, endNs }) => ({ fromNs: startNs, toNs: endNs ?? startNs }))
  const timeNs = rivalClaims(terms)?.[1].fromNs ?? exits?.find(({ excuse }) => excuse === undefined)?.timeNs
  return [{ fromNs: timeNs ?? 0, toNs: timeNs ?? durationNs }]
}

/** A node that leads in another node's term just after its hold singles out that hold. */
function falseLeader(record: RunRecord, faults: readonly FaultView[]): Blame | undefined {
  const [first, second] = rivalClaims(record.terms) ?? []
  if (first === undefined || second === undefined) return undefined
  const fault = actingBetween(faults, second.fromNs - AFTERMATH_NS, second.fromNs).findLast(
    ({ summary }) => summary.type === 'hold' && summary.nodes.includes(second.node),
  )
  const led = `${second.node} then led in term ${second.term}, as ${first.node} did.`
  return fault && { faults: [fault], sentences: [faultSentence(fault, record), led] }
}

/**
 * A write that is missing later points to a hold or a kill at a line around it, or to a kill just after its acknowledgement, unless
 * there are several of these, or another fault was in force during the write. A read may only reveal older damage.
 */
function aroundWrite(
  record: RunRecord,
  views: readonly FaultView[],
  witness: readonly OperationView[],
): Blame | undefined {
  const [write, read, ...more] = witness.toSorted((a, b) => a.startNs - b.startNs)
  if (write?.outcome !== 'ok' || read === undefined || more.length > 0) return undefined
  if (write.f === TRANSACTION || outageKindOf({ f: write.f, value: null }) !== 'write') return undefined
  const ackNs = write.endNs ?? write.startNs
  const applied = views.filter(({ state }) => state === 'in force')
  const atLines = applied.filter(({ summary }) => summary.held !== undefined)
  const around = actingBetween(atLines, write.startNs - AFTERMATH_NS, ackNs)
  const untilNs = Math.min(ackNs + AFTERMATH_NS, read.endNs ?? read.startNs)
  const killsAfter = applied.filter(
    ({ summary, startNs = 0 }) => summary.type === 'kill' && startNs > ackNs && startNs <= untilNs,
  )
  const [fault, other] = new Set([...around, ...actingBetween(applied, write.startNs, ackNs), ...killsAfter])
  if (fault?.summary.held === undefined || other !== undefined) return undefined
  const since =
    around.length > 0
      ? `the write was in flight then or within ${seconds(AFTERMATH_NS, 0)} after it`
      : `the write was acknowledged ${seconds((fault.startNs ?? ackNs) - ackNs)} before it`
  return { faults: [fault], sentences: [faultSentence(fault, record), `That is the likeliest cause, since ${since}.`] }
}

function suspects(record: RunRecord, faults: readonly FaultView[], periods: readonly Period[]): Blame {
  const near = periods.flatMap(({ fromNs, toNs }) => actingBetween(faults, fromNs - AFTERMATH_NS, toNs))
  // Damage may stay unseen until its node leads, so an earlier hold that changed the leader is a suspect too.
  const moved = new Set(record.logPoints?.kinds.flatMap(({ pattern, leaderChanges }) => (leaderChanges ? pattern : [])))
  const latestFirst = faults.toReversed()
  const deposing = latestFirst.filter(({ summary }) => moved.has(summary.held?.pattern ?? ''))
  const shown = [...new Set([...near, ...deposing, ...latestFirst])].slice(0, MOST)
  const sentences = shown.map((fault) => faultSentence(fault, record))
  if (faults.length === 1)
    return { faults, sentences: [...sentences, 'No other fault at a log line came before the violation.'] }
  const others = faults.length - shown.length
  return {
    faults: shown,
    sentences: [
      'The evidence singles out no line, but these faults may explain it.',
      ...sentences,
      ...(others > 0 ? [`${counted(others, 'more fault')} at a log line came before it.`] : []),
    ],
  }
}
