/**
 * Describes the evidence that corroborates an invalid verdict: one line for the recheck by an independent checker, and
 * one for the re-runs.
 */
import { areOnlyAssertions } from '../harness/core/results/assertion.ts'
import type { Recheck, Rerun } from '../harness/core/results/confirmation.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { count, listed, tally } from './format.ts'
import { anomaliesOf } from './run-sentences.ts'

/** The record of a run or of an attempt. */
export type Confirmed = Pick<RunRecord, 'verdict' | 'results' | 'confirmation'>

/**
 * Returns pairs of label and text. The list is empty unless the verdict is invalid and the record has a confirmation.
 */
export function confirmationRows(record: Confirmed): readonly (readonly [label: string, text: string])[] {
  const { confirmation } = record
  if (confirmation === undefined || record.verdict !== 'invalid') return []
  const isAsserted = areOnlyAssertions(anomaliesOf(record).map(({ anomaly }) => anomaly.name))
  const recheck = isAsserted ? [] : [['recheck', recheckSentence(confirmation.twin)] as const]
  const { reruns } = confirmation
  return reruns === undefined ? recheck : [...recheck, ['re-runs', rerunText(record, reruns)]]
}

function recheckSentence(opinions: readonly Recheck[]): string {
  if (opinions.length === 0) return 'ordeal has no independent checker to confirm this violation'
  const keysOf = (opinion: Recheck['opinion']) => opinions.filter((each) => each.opinion === opinion)
  const [disagree, agree, undecided] = [keysOf('disagrees'), keysOf('agrees'), keysOf('undecided')]
  const [denied, searched] = parted(disagree)
  const parts = [
    ...(searched.length === 0
      ? []
      : [
          `an independent checker DOES find a valid order for ${subjects(searched)}: one of the two is wrong, please report it`,
        ]),
    ...(denied.length === 0
      ? []
      : [
          `an independent checker does NOT find all of it in ${subjects(denied)}: one of the two is wrong, please report it`,
        ]),
    ...(agree.length === 0 ? [] : [`an independent checker confirms the violation in ${subjects(agree)}`]),
    ...(undecided.length === 0
      ? []
      : [
          `an independent checker could not decide ${subjects(undecided)} within ${count(undecided[0]?.steps ?? 0)} steps`,
        ]),
  ]
  return parts.join('; ')
}

/** Separates the rechecks of linearizability from the others, because only their sentences speak of a valid order. */
function parted(opinions: readonly Recheck[]): readonly [others: Recheck[], orders: Recheck[]] {
  const isOrder = ({ checker }: Recheck) => checker === 'linearizability'
  return [opinions.filter((each) => !isOrder(each)), opinions.filter(isOrder)]
}

/** For these checkers, the key of an operation names a topic, a queue or a set, and the report uses that word. */
const KEY_NOUNS: { readonly [checker: string]: string } = {
  log: 'topic',
  'total-queue': 'queue',
  'queue-order': 'queue',
  'set-full': 'set',
}

function subjects(opinions: readonly Recheck[]): string {
  const ofOps = opinions.filter(({ checker }) => checker !== 'terms')
  if (ofOps.length < opinions.length) return `the nodes’ terms${ofOps.length > 0 ? ` and ${subjects(ofOps)}` : ''}`
  const keys = [...new Set(opinions.map(({ key }) => key))]
  const noun = KEY_NOUNS[opinions[0]?.checker ?? ''] ?? 'key'
  if (keys.length > 1) return `${count(keys.length)} ${noun}s`
  return keys[0] === undefined ? 'the operations' : `${noun} ${keys[0]}`
}

function rerunText(record: Confirmed, reruns: readonly Rerun[]): string {
  const same = reruns.filter((rerun) => rerun.same).length
  const names = [...new Set(anomaliesOf(record).map(({ anomaly }) => anomaly.name))]
  const rate = `${same} of ${reruns.length}, same anomaly (${listed(names)})`
  const compared = reruns.flatMap(({ sameHistory }) => (sameHistory === undefined ? [] : [sameHistory]))
  if (compared.length > 0) {
    return compared.every(Boolean)
      ? `${rate}: the same history byte for byte, as a simulated run always repeats`
      : `${rate}, but NOT the same history: a simulated run must repeat, please report it`
  }
  const others = reruns.filter((rerun) => !rerun.same).map(({ verdict }) => verdict ?? 'no verdict')
  const rest = [...tally(others)].map(([word, n]) => `${n} ${word === 'invalid' ? 'invalid otherwise' : word}`)
  return rest.length === 0 ? rate : `${rate}; ${listed(rest)}`
}
