/** Judges the closing reads: whether a node lacks a write after a later commit, or the cluster never served again. */

import { retracted } from '../../../checkers/checker-recheck.ts'
import { SCRIPT_KEY } from '../../contracts/script-steps.ts'
import { because } from '../../core/doubts/doubt.ts'
import { CHECKERS_FACT, type Fact } from '../../core/fact.ts'
import { beyondRaft } from '../../core/faults/mishaps.ts'
import type { History } from '../../core/history/history.ts'
import { isClientOp, isFaultOp } from '../../core/history/op.ts'
import { ANY_LOSS } from '../../core/results/anomaly-groups.ts'
import type { Recheck } from '../../core/results/confirmation.ts'
import { brokenIn } from '../../core/results/expectation.ts'
import { damageHeadline } from '../../core/results/missed-write.ts'
import {
  type AttemptDamage,
  type AttemptSpec,
  CLOSING_READS,
  isMissExcused,
  isStallName,
  type ScriptRecord,
  STALLED,
  type Stall,
  TERM_VIOLATIONS,
  type Violation,
} from '../../core/results/script-record.ts'
import { type Anomaly, type CheckResult, concluded } from '../../core/verdict.ts'
import { bySeverity, type DamagedKey, damageOfKey } from './attempt-damage.ts'
import { type ClosingReads, unservedIn } from './closing-reads.ts'
import { confirmedFamilies } from './default-facts.ts'
import { missedBy, type RegisterCall, registerCalls } from './register-calls.ts'

export type JudgedClosing = {
  readonly result: CheckResult
  /** The keys on which a read missed a write, with the worst first. */
  readonly damaged: readonly DamagedKey[]
  /** The earlier reads that missed a write. Every closing read showed that write, and one of them was at the same node. */
  readonly staleReads: readonly number[]
  /** These reads missed a write that every closing read showed, but the closing reads ended before their node answered one. */
  readonly undecidedReads: readonly number[]
}

export function judgeClosing(
  closingReads: ClosingReads,
  history: History,
  replicas: readonly string[],
  hasWeakReads = false,
): JudgedClosing {
  const { reads = [], problem } = closingReads
  // If a node never got to lead, its miss proves no loss while the others have the write. A weak read follows a proof that it had caught up.
  const hasEndedEarly = problem !== undefined && !hasWeakReads
  const unserved = unservedIn(closingReads)
  const damaged: (DamagedKey & { readonly anomaly?: Anomaly })[] = []
  const staleReads: number[] = []
  const undecidedReads: number[] = []
  for (const calls of registerCalls(history.ops()).values()) {
    const closing = calls.filter(({ index }) => reads.includes(index))
    const misses = calls.filter((call) => missedBy(call, calls))
    const lacking = closing.find((read) => misses.includes(read))
    const miss = lacking ?? misses.at(-1)
    const found = miss && damageOfKey(miss, calls, closingReads, replicas)
    if (found) {
      const isAnomaly = lacking !== undefined || found.damage.kind === 'lost'
      damaged.push({ ...found, ...(isAnomaly && { anomaly: anomalyOf(miss, calls, found.damage) }) })
    }
    for (const { node, index } of lacking ? [] : misses) {
      if (closing.some((read) => read.node === node)) staleReads.push(index)
      else if (hasEndedEarly && closing.length > 0) undecidedReads.push(index)
    }
  }
  // If several keys are equally damaged, the one that the script has tested makes the best example.
  damaged.sort((a, b) => bySeverity(a.damage, b.damage) || Number(b.key === SCRIPT_KEY) - Number(a.key === SCRIPT_KEY))
  const anomalies = ['lost-write', 'vanished-effect'].flatMap(
    (name) => damaged.find(({ anomaly }) => anomaly?.name === name)?.anomaly ?? [],
  )
  if (unserved && beyondRaft(confirmedFamilies(history)) === undefined)
    anomalies.push({ name: 'no-write-served', sentence: `after every fault had healed, ${unserved.sentence}`, ops: [] })
  const isUnread = anomalies.length === 0 && reads.length === 0
  const doubt = isUnread ? because('no-final-read', 'no read followed a committed write') : undefined
  // These reads cover only a sample of the writes.
  const totals = { lost: 0, isLowerBound: true }
  const stats = { reads: reads.length }
  const result = { checker: CLOSING_READS, ...concluded(anomalies, doubt), anomalies, totals, stats }
  return { result: unknownIfNoStall(result, unserved?.outage, history), damaged, staleReads, undecidedReads }
}

/** Up to 0.8.0, a simulated history could leave out the closing reads. If nothing else names the loss that they proved, a known stale read would excuse it. */
export function unnamedLoss(
  damage: AttemptDamage | undefined,
  judged: Pick<ScriptRecord, 'facts' | 'results'>,
): readonly CheckResult[] {
  if (damage?.kind !== 'lost' || brokenIn(judged).some(({ group }) => group === ANY_LOSS)) return []
  const anomalies = [{ name: 'lost-write', sentence: damage.sentence, ops: [] }]
  return [{ checker: CLOSING_READS, verdict: 'invalid', anomalies, stats: {} }]
}

/** A stall that the user accepts, or that was not waited out, gets no result but a warning. */
export function judgeStall(stall: Stall | undefined, plan: AttemptSpec, history: History): readonly CheckResult[] {
  if (stall === undefined || isMissExcused({ plan, stall })) return []
  const { status, sentence } = stall
  const isProved = status === 'found' && beyondRaft(confirmedFamilies(history)) === undefined
  const anomalies = isProved ? [{ name: STALLED, sentence, ops: [] }] : []
  const doubt = isProved ? undefined : because('missing-evidence', sentence)
  const result = { checker: 'progress', ...concluded(anomalies, doubt), anomalies, stats: {} }
  return [unknownIfNoStall(result, stall.outage, history)]
}

/** Makes the result unknown if its only anomaly is a stall, and the recheck does not confirm that stall. */
function unknownIfNoStall(result: CheckResult, outage: Stall['outage'], history: History): CheckResult {
  const isRefuted = result.anomalies.length === 1 && recheckStall(outage, history, [result])[0]?.opinion === 'disagrees'
  return isRefuted ? retracted(result) : result
}

/** The watch finds a stall while the attempt runs. This reads the stored history instead: every node got writes, none succeeded, and no fault changed. */
export function recheckStall(
  outage: Stall['outage'],
  history: History,
  results: readonly CheckResult[],
): readonly Recheck[] {
  const reported = results.find(({ anomalies }) => anomalies.some(({ name }) => isStallName(name)))
  if (outage === undefined || reported === undefined) return []
  const { nodes, seconds, untilNs } = outage
  const during = [...history.ops()].filter(({ time }) => time > untilNs - seconds * 1e9 && time < untilNs)
  const writes = during.filter(isClientOp).filter(({ f }) => f === 'write')
  const isConfirmed =
    nodes.every((node) => writes.some((op) => op.node === node)) &&
    writes.every(({ type }) => type !== 'ok') &&
    !during.some(isFaultOp)
  return [{ checker: reported.checker, opinion: isConfirmed ? 'agrees' : 'disagrees', steps: history.length }]
}

/** `expect` and `known` match the name, so it stays the same whether or not other replicas have the write. */
function anomalyOf(read: RegisterCall, calls: readonly RegisterCall[], damage: AttemptDamage): Anomaly {
  const due = missedBy(read, calls) as RegisterCall
  return {
    name: due.f === 'write' ? 'lost-write' : 'vanished-effect',
    ...(damage.kind !== 'lost' && { headline: damageHeadline(damage) }),
    sentence: damage.sentence,
    ops: [due.index, due.end, read.index, read.end],
    key: read.key,
  }
}

/**
 * A stale read does not refute that a write survived, and the linearizability checker reports it instead. If reads may be weak,
 * the attempt is repeated, because its script may have ended at that read.
 */
export function withoutStaleness(stated: Fact, closing: JudgedClosing | undefined, hasWeakReads: boolean): Fact {
  const { symptom, ...rest } = stated
  if (symptom !== 'old-value' || closing === undefined) return stated
  const restsOn = (reads: readonly number[]) => stated.proofs.some((proof) => 'op' in proof && reads.includes(proof.op))
  if (restsOn(closing.undecidedReads)) {
    const doubt =
      'other nodes have the write, but the closing reads ended before they could show whether that node has it too'
    return { ...rest, sentence: `${stated.sentence}; ${doubt}`, status: 'unknown' }
  }
  if (!restsOn(closing.staleReads)) return stated
  const sentence = `${stated.sentence}; but the closing reads did not miss that write`
  return { ...rest, sentence, ...(hasWeakReads ? { kind: 'reached' } : { status: 'proved' }) }
}

/** The read that shows a loss is stale as well, so staleness is a result only where nothing worse explains it. */
export function violationsOf({ facts, results }: Pick<ScriptRecord, 'facts' | 'results'>): readonly Violation[] {
  const names = results.flatMap(({ anomalies }) => anomalies.map(({ name }) => name))
  const isLost = names.includes('lost-write') || facts.some(({ symptom }) => symptom === 'old-value')
  const found: Violation[] = isLost ? ['lost-write'] : []
  // Monitors and parsed logs use these names too, but are no evidence from outside.
  const reported = results.find(({ checker }) => checker === 'terms')?.anomalies ?? []
  found.push(...TERM_VIOLATIONS.filter((each) => reported.some(({ name }) => name === each)))
  const refuted = facts.filter(
    ({ kind, status, name }) => kind === 'held' && status === 'refuted' && name !== CHECKERS_FACT,
  )
  const hasWorse = isLost || names.includes('vanished-effect') || refuted.some(({ symptom }) => symptom !== 'stale')
  if (!hasWorse && (names.includes('stale-read') || refuted.length > 0)) found.push('stale-read')
  if (names.includes('no-write-served')) found.push('no-write-served')
  // A stall must not become the headline of a violation that has no name here.
  else if (names.includes(STALLED) && (found.length > 0 || (!hasWorse && names.length === 1))) found.push(STALLED)
  return found
}
