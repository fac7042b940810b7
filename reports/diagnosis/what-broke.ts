/** Describes one case of an anomaly, so that a reader can check it. */
import { TAKES } from '../../harness/core/outages/requests.ts'
import { spelledOut } from '../../harness/core/plain-words.ts'
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { Anomaly } from '../../harness/core/verdict.ts'
import { knownSystem } from '../declared.ts'
import { asSentence, seconds, value } from '../format.ts'
import { clipped, LONGEST_SENTENCE } from '../visible.ts'
import type { Contradiction } from './contradiction.ts'

export function whatBroke(record: RunRecord, anomaly: Anomaly, contradiction: Contradiction | undefined): string {
  const isTold = contradiction !== undefined && showsOrder(contradiction)
  const example = isTold ? contradictionText(anomaly.key, contradiction) : sentenceOf(record, anomaly)
  const { damage, sentence } = anomaly.replicas ?? {}
  // A checker's sentence about a loss already says that the write was not seen again.
  return sentence === undefined || (damage === 'lost' && !isTold) ? example : `${example} ${sentence}`
}

/** Returns true if the pair alone shows that the second value is the older one. Otherwise a concurrent write might explain it. */
function showsOrder({ newer, newerValue, oldValue, held }: Contradiction): boolean {
  return (newerValue.revision !== undefined && oldValue.revision !== undefined) || held.fromNs <= newer.startNs
}

/**
 * Returns a text such as 'Key k1: the write of 28 was acknowledged at 5.397 s. A read that began at 11.468 s still got
 * 11 from n2.'
 */
function contradictionText(key: string | undefined, contradiction: Contradiction): string {
  const { newer, newerValue, later, oldValue, isOlder, held } = contradiction
  const subject = key === undefined ? 'The register' : `Key ${clipped(key, 80)}`
  // A reader takes the higher number for the later write, so only that order needs no proof.
  const looksOlder = oldValue.value === null || (isOlder && Number(oldValue.value) < Number(newerValue.value))
  const namesRevisions = !looksOlder && newerValue.revision !== undefined && oldValue.revision !== undefined
  const [now, old] = [newerValue, oldValue].map((each) =>
    each.value === null
      ? 'no value'
      : `${value(each.value, 40)}${namesRevisions ? ` (revision ${each.revision})` : ''}`,
  )
  // Two times that are equal when rounded would hide which came first.
  const decimals = newer.endNs !== later.startNs && seconds(newer.endNs ?? 0) === seconds(later.startNs) ? 6 : 3
  const [answered, began] = [newer.endNs ?? 0, later.startNs].map((timeNs) => seconds(timeNs, decimals))
  const known =
    newer.wrote === undefined
      ? `a ${newer.noun} returned ${now} by ${answered}`
      : `the write of ${now} was acknowledged at ${answered}`
  const when = newer.endNs === later.startNs ? 'right after that' : `at ${began}`
  const place = later.node === undefined ? '' : ` from ${later.node}`
  const seen = `A ${later.noun} that began ${when} ${isOlder ? 'still got' : 'got'} ${old}${place}`
  const proof = `, which the key already held at ${seconds(held.fromNs, decimals)}, before that ${newer.noun} began`
  return `${subject}: ${known}. ${seen}${looksOlder || namesRevisions ? '' : proof}.`
}

function sentenceOf({ results, scenario, counts }: RunRecord, anomaly: Anomaly): string {
  const isOfMonitor = results.some(({ isMonitor, anomalies }) => isMonitor && anomalies.includes(anomaly))
  // A system's word for its logs, such as 'stream', is wrong for the Raft log of a queue.
  const hasQueues = Object.keys(counts.byFunction).some((f) => TAKES.test(f))
  const noun = hasQueues ? 'queue' : (knownSystem(scenario.system)?.logNoun ?? 'log')
  const sentence = isOfMonitor ? spelledOut(anomaly.sentence) : anomaly.sentence.replace(/^log(?= ')/, noun)
  return asSentence(clipped(sentence, LONGEST_SENTENCE))
}
