/**
 * Compares what each of the user's producers acknowledged with what its log or queue holds at the end. Ordeal's own client has sent
 * control messages to the same place, which help to tell the producer's fault from the broker's. The cost is O(sends + copies).
 */

import type { Checker, RunFacts } from '../../harness/contracts/checker.ts'
import { because, type Doubt, doubting } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import { isFaultOp } from '../../harness/core/history/op.ts'
import { CONTROL } from '../../harness/core/producers.ts'
import type { AnomalyName, KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { PRODUCER_CHECKER, type ProducerFigures } from '../../harness/core/results/client-record.ts'
import { concluded, mergeVerdicts, undecided } from '../../harness/core/verdict.ts'
import { namedDamage } from '../figures.ts'
import { failureText, opsOf } from '../operation-text.ts'
import { PRODUCER_ANOMALIES } from './declared.ts'
import { type Copy, type ProducerHistory, type ProducerSend, producerHistories } from './producer-history.ts'
import { recheckProducers } from './recheck.ts'

export const producer: Checker = {
  name: PRODUCER_CHECKER,
  summary: 'every message that your producer acknowledged is stored; if you ask for it, only once and in order',
  anomalies: PRODUCER_ANOMALIES,
  applies: ({ schema }) => CONTROL in schema || 'the workload has no producers',
  twin: recheckProducers,
  check(history, run) {
    let lastFault = Infinity
    for (const op of history.ops()) if (isFaultOp(op) && op.value.phase === 'applied') lastFault = op.index
    const judged = producerHistories(history)
      .map((each) => judge(history, each, run, lastFault))
      .sort((a, b) => a.key.localeCompare(b.key, 'en', { numeric: true }))
    if (judged.length === 0) return undecided(PRODUCER_CHECKER, because('too-few-operations', 'nothing was sent'))
    const doubts = judged.map(({ key, doubt }) => doubt && { ...doubt, sentence: `${key}: ${doubt.sentence}` })
    const lost = judged.flatMap((each) => each.lost)
    const total = (name: 'acknowledged' | 'lost' | 'duplicated') =>
      judged.reduce((sum, { figures }) => sum + (figures[name] ?? 0), 0)
    return {
      checker: PRODUCER_CHECKER,
      verdict: mergeVerdicts(judged.map(({ figures }) => figures.verdict)),
      ...doubting(...doubts),
      anomalies: judged.flatMap(({ anomalies }) => anomalies),
      stats: Object.fromEntries(judged.map(({ key, figures }) => [key, figures])),
      totals: {
        noun: 'message',
        acknowledged: total('acknowledged'),
        lost: total('lost'),
        duplicated: total('duplicated'),
      },
      ...namedDamage(history, { lost, duplicated: judged.flatMap((each) => each.duplicated) }),
    }
  },
}

type Damage = {
  readonly acknowledged: readonly ProducerSend[]
  readonly lost: readonly ProducerSend[]
  readonly duplicated: readonly ProducerSend[]
  readonly storedThoughFailed: readonly ProducerSend[]
}

/** The producer got `earlier` first, but `later` is stored before it. */
type Reordering = { readonly earlier: ProducerSend; readonly later: ProducerSend }

/** `invocations` are the operations that show the first case of the anomaly. */
type Finding = { name: AnomalyName; sentence: string; cause?: string; invocations: readonly number[] }

function judge(history: History, sent: ProducerHistory, run: RunFacts, lastFault: number) {
  const { key, sends, copies } = sent
  const [own, control] = [damageOf(sent, false), damageOf(sent, true)]
  const reordered = reorderingsOf(sent)
  const findings = [
    lossOf(key, own, control),
    failureOf(history, key, [...control.storedThoughFailed, ...own.storedThoughFailed]),
    garbageOf(
      key,
      copies.find(({ message }) => !sends.has(message)),
    ),
    run.forbidsDuplicates && duplicateOf(key, own, control),
    run.forbidsReordering && reorderingOf(key, reordered),
  ]
  const anomalies = findings
    .filter((finding) => finding !== undefined)
    .map(({ invocations, ...finding }): KnownAnomaly => ({ ...finding, key, ops: opsOf(history, invocations) }))
  const unread = sent.doubt === undefined ? undefined : because('no-final-read', sent.doubt)
  const doubt = whyUntested(own.acknowledged, lastFault) ?? unread
  const figures: ProducerFigures = {
    verdict: concluded(anomalies, doubt).verdict,
    acknowledged: own.acknowledged.length,
    late: own.acknowledged.filter(({ outcome }) => outcome === 'late').length,
    lost: sent.doubt === undefined ? own.lost.length : null,
    duplicated: own.duplicated.length,
    reordered: reordered.length,
  }
  const lost = own.lost.map(({ invocation }) => invocation)
  return { key, anomalies, doubt, figures, lost, duplicated: own.duplicated.map(({ invocation }) => invocation) }
}

function isAcknowledged({ outcome }: ProducerSend): boolean {
  return outcome === 'ok' || outcome === 'late'
}

function whyUntested(acknowledged: readonly ProducerSend[], lastFault: number): Doubt | undefined {
  if (acknowledged.length === 0) return because('no-success', 'the producer acknowledged no message')
  if (acknowledged.some(({ outcome, invocation }) => outcome === 'ok' && invocation < lastFault)) return undefined
  return because(
    'too-few-operations',
    'the producer may have started after the faults, since it acknowledged no earlier message within --deadline',
  )
}

function damageOf({ sends, copies, doubt }: ProducerHistory, ofControls: boolean): Damage {
  const stored = new Set<number>()
  const twice = new Set<number>()
  for (const { message, isRedelivered } of copies) {
    // A redelivery to ordeal's consumer is no second copy in the queue.
    if (stored.has(message) && !isRedelivered) twice.add(message)
    stored.add(message)
  }
  const chosen = [...sends.values()].filter(({ isControl }) => isControl === ofControls)
  const acknowledged = chosen.filter(isAcknowledged)
  return {
    acknowledged,
    lost: doubt === undefined ? acknowledged.filter(({ message }) => !stored.has(message)) : [],
    duplicated: chosen.filter(({ message }) => twice.has(message)),
    storedThoughFailed: chosen.filter(({ message, outcome }) => outcome === 'fail' && stored.has(message)),
  }
}

/** Only the first copy of a message counts, so that a repeated batch is a duplicate and nothing else. */
function reorderingsOf({ sends, copies }: ProducerHistory): readonly Reordering[] {
  const seen = new Set<number>()
  const found: Reordering[] = []
  let before: ProducerSend | undefined
  for (const { message, isRedelivered } of copies) {
    const send = seen.has(message) || isRedelivered ? undefined : sends.get(message)
    seen.add(message)
    if (send === undefined || send.isControl || !isAcknowledged(send)) continue
    if (before !== undefined && before.invocation > send.invocation) found.push({ earlier: send, later: before })
    before = send
  }
  return found
}

function lossOf(key: string, own: Damage, control: Damage): Finding | undefined {
  const { lost, acknowledged } = own.lost.length > 0 ? own : control
  const [first] = lost
  if (first === undefined) return undefined
  const how = first.outcome === 'late' ? ', which was acknowledged after its deadline' : ''
  const sentence =
    `the final read of ${key} lacks ${lost.length} of the ${acknowledged.length} messages that ${senderOf(first)} acknowledged. ` +
    `The first is ${first.message}${how}`
  return { name: 'lost-write', sentence, cause: causeOfLoss(own, control), invocations: [first.invocation] }
}

function causeOfLoss(own: Damage, { lost, acknowledged }: Damage): string {
  if (lost.length > 0)
    return `The broker or its settings are at fault: it lost ${lost.length} of the ${acknowledged.length} messages that it confirmed to ordeal’s own client.`
  // Some libraries report the offset 0 if they did not wait for the broker.
  const advice = own.lost.some(({ offset }) => offset !== null && offset > 0)
    ? 'A lost message had got an offset, so check that the producer waits for all replicas.'
    : 'Check that the producer waits for the broker’s acks or confirms.'
  if (!hasControlWithinLoss(own, acknowledged)) return `The producer or the broker may be at fault. ${advice}`
  const evidence = `all ${acknowledged.length} messages that it confirmed to ordeal’s own client`
  return `The broker kept ${evidence}, even during the loss. ${advice}`
}

/**
 * A broker's short loss may fall between two control messages. So a control speaks for the broker only if it was sent and
 * confirmed within an unbroken series of lost messages. All lists are in the order of invocation.
 */
function hasControlWithinLoss(own: Damage, controls: readonly ProducerSend[]): boolean {
  const lost = new Set(own.lost)
  let first: ProducerSend | undefined
  let next = 0
  for (const send of own.acknowledged) {
    if (!lost.has(send)) first = undefined
    else if (send.outcome === 'ok') first ??= send
    if (first === undefined) continue
    while ((controls[next]?.invocation ?? Infinity) < first.completion) next += 1
    if ((controls[next]?.completion ?? Infinity) < send.invocation) return true
  }
  return false
}

function duplicateOf(key: string, own: Damage, control: Damage): Finding | undefined {
  const { duplicated } = control.duplicated.length > 0 ? control : own
  const [first] = duplicated
  if (first === undefined) return undefined
  return {
    name: 'duplicate',
    sentence: `the final read of ${key} has ${duplicated.length} of the messages of ${senderOf(first)} more than once. The first is ${first.message}`,
    cause: first.isControl
      ? 'The broker is at fault: ordeal’s own client never sends a message twice.'
      : 'No message of ordeal’s own client is stored twice. Check whether the producer retries without idempotence.',
    invocations: [first.invocation],
  }
}

function reorderingOf(key: string, [first]: readonly Reordering[]): Finding | undefined {
  if (first === undefined) return undefined
  const { earlier, later } = first
  return {
    name: 'nonmonotonic-send',
    sentence: `the producer got ${earlier.message} before ${later.message} and acknowledged both, but ${key} has them in the opposite order`,
    cause: 'Check whether the producer retries one request while a later one is in flight.',
    invocations: [earlier.invocation, later.invocation],
  }
}

function failureOf(history: History, key: string, [first]: readonly ProducerSend[]): Finding | undefined {
  if (first === undefined) return undefined
  return {
    name: 'aborted-read',
    sentence: `the final read of ${key} has ${first.message}, for which ${senderOf(first)} answered fail${failureText(history, first.invocation)}`,
    ...(!first.isControl && {
      cause: 'The producer’s answer was wrong. If a message may be stored, it must answer info.',
    }),
    invocations: [first.invocation],
  }
}

function garbageOf(key: string, copy: Copy | undefined): Finding | undefined {
  if (copy === undefined) return undefined
  const sentence = `the final read of ${key} has ${copy.message}, which nobody was asked to send there`
  return { name: 'garbage-read', sentence, invocations: [copy.read] }
}

function senderOf({ isControl }: ProducerSend): string {
  return isControl ? 'ordeal’s own client' : 'the producer'
}
