/**
 * Repeats a stored case and checks that every event, every op and every checker result is identical. If not, it names
 * the first event at which the two runs diverge. This detects nondeterminism in a simulated system.
 */
import type { Case } from '../../core/case.ts'
import type { History } from '../../core/history/history.ts'
import { encodeOp } from '../../core/history/history-file.ts'
import type { CaseResult } from '../../core/results/case-result.ts'
import type { CaseParts } from './case-parts.ts'
import { printOf } from './event-prints.ts'
import { EventText } from './event-text.ts'
import { type CaseRun, runCase } from './run-case.ts'

/** The data that was stored from the first run. */
export type StoredRunOfCase = {
  readonly planned: Case
  readonly result: CaseResult
  readonly prints: Int32Array
  /** The history in the format of history.jsonl. */
  readonly historyText: string
}

/**
 * The first simulator event, such as a message or a timer, at which the replay differs from the stored run. `event` is
 * its number, counted from 0.
 */
export type Divergence = {
  readonly event: number
  /** A description of this event in the replay. It is empty if the replay ended before this event. */
  readonly words: readonly string[]
}

export type Replay = {
  readonly run: CaseRun
  readonly sameEvents: boolean
  readonly sameHistory: boolean
  readonly sameVerdict: boolean
  /** The point at which the runs diverge. It is absent if all events are identical. */
  readonly parting?: Divergence
}

export function replayCase(stored: StoredRunOfCase, parts: CaseParts): Replay {
  const { planned, result, prints, historyText } = stored
  const describer = new EventText(parts.system.raft)
  let event = 0
  let parting: Divergence | undefined
  const run = runCase(planned, {
    ...parts,
    observe: describer,
    onEvent: (cluster) => {
      const lines = describer.take()
      if (parting === undefined && printOf(cluster) !== prints[event]) parting = { event, words: lines }
      event += 1
    },
  })
  const isShorter = parting === undefined && event < prints.length
  const divergence = isShorter ? { event, words: [] } : parting
  return {
    run,
    sameEvents: divergence === undefined && run.result.eventHash === result.eventHash,
    sameHistory: textOf(run.history) === historyText,
    sameVerdict: isSameVerdict(result, run.result),
    ...(divergence === undefined ? {} : { parting: divergence }),
  }
}

/** A checker that was added after the case was stored has no result to compare, but must not change the verdict. */
function isSameVerdict(stored: CaseResult, now: CaseResult): boolean {
  const compared = now.results.filter(({ checker }) => stored.results.some((row) => row.checker === checker))
  return now.verdict === stored.verdict && findingsOf(compared) === findingsOf(stored.results)
}

/** Figures and sentences are left out, because a later release may count more, or word a finding better. */
function findingsOf(results: CaseResult['results']): string {
  return JSON.stringify(
    results.map(({ checker, verdict, anomalies }) => [
      checker,
      verdict,
      anomalies.map(({ name, key, ops }) => [name, key, ops]),
    ]),
  )
}

function textOf(history: History): string {
  let text = ''
  for (const op of history.ops()) text += encodeOp(op)
  return text
}
