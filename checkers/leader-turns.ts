/**
 * Judges the reads of a run's epilogue, in which each node leads in turn. A turn's reads stand in for the final reads, so the workload's own
 * checkers decide what the system has promised. A turn that gave the same answers as before can show nothing new, and is not checked.
 */

import type { RunFacts } from '../harness/contracts/checker.ts'
import { doubting } from '../harness/core/doubts/doubt.ts'
import { beforeEpilogue, phaseMarks } from '../harness/core/history/before-closing.ts'
import type { History } from '../harness/core/history/history.ts'
import { valuesReadBy } from '../harness/core/history/keys-of-op.ts'
import { isClientOp, TRANSACTION } from '../harness/core/history/op.ts'
import { outageKindOf } from '../harness/core/outages/requests.ts'
import { shownInTurn, turnText } from '../harness/core/results/shown-in-turn.ts'
import type { Anomaly, CheckResult } from '../harness/core/verdict.ts'

/** The `history` ends with the reads that began at the index `start`, after `leader` had been made to lead. */
export type LeaderTurn = { readonly leader: string; readonly start: number; readonly history: History }

/** Returns the turns in which some key had another value than at its last read before. */
export function turnsThatDiffer(whole: History, { schema }: RunFacts): readonly LeaderTurn[] {
  const marks = phaseMarks(whole)
  if (marks.every(({ value }) => value.leader === undefined)) return []
  const known = new Map<string, string>()
  const turns: LeaderTurn[] = []
  for (const [place, { index: start, value }] of marks.entries()) {
    if (value.phase === 'main') continue
    let differs = false
    for (let index = start; index < (marks[place + 1]?.index ?? whole.length); index++) {
      const op = whole.op(index)
      if (!isClientOp(op) || op.type !== 'ok') continue
      if (op.f !== TRANSACTION && outageKindOf(op, { functions: schema }) !== 'read') continue
      for (const [key, found] of valuesReadBy(op)) {
        const text = JSON.stringify(found)
        differs ||= (known.get(key) ?? text) !== text
        known.set(key, text)
      }
    }
    if (differs && value.leader !== undefined)
      turns.push({ leader: value.leader, start, history: beforeEpilogue(whole, start) })
  }
  return turns
}

/** Returns the history up to the end of the last turn, or up to the epilogue if that has no turns. */
export function withAllTurns(whole: History): History {
  return beforeEpilogue(whole, phaseMarks(whole).findLast(({ value }) => value.leader !== undefined)?.index)
}

/** Returns the result with the replica's name in each finding of this turn, or undefined if the turn has none. */
export function foundInTurn(result: CheckResult, { leader, start }: LeaderTurn): CheckResult | undefined {
  const isOfTurn = ({ ops }: Anomaly): boolean => ops.some((index) => index > start)
  if (result.anomalies.some(isOfTurn))
    return { ...result, anomalies: result.anomalies.map((each) => (isOfTurn(each) ? shownInTurn(each, leader) : each)) }
  // A missing final read is no finding here. The writes that elect a node are never read, and the run itself reports a turn's failed reads.
  const doubts = result.doubts?.filter(({ code }) => code !== 'no-final-read') ?? []
  if (result.verdict !== 'unknown' || doubts.length === 0) return undefined
  return {
    ...result,
    ...doubting(...doubts.map((each) => ({ ...each, sentence: `${turnText(leader)}, ${each.sentence}` }))),
  }
}
