/**
 * Checks the messages that a test of the user's own code has recorded (harness/core/own-code.ts). Unlike `total-queue`
 * and `log`, it knows no offsets and no redelivery flags, but only ids. Time and memory are linear in the history.
 */

import type { Checker } from '../../harness/contracts/checker.ts'
import {
  fatesOf,
  IDS_SHOWN,
  idsOf,
  type Seen,
  type Sending,
  shareText,
  type Topic,
  topicsOf,
} from '../../harness/core/deliveries.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import { finalReadOf } from '../../harness/core/final-read.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { FinalReadOf } from '../../harness/core/own-code.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { type CheckResult, concluded, undecided } from '../../harness/core/verdict.ts'
import { namedDamage } from '../figures.ts'
import { opsOf } from '../operation-text.ts'
import { finalPhaseStart } from '../stats.ts'
import { DELIVERY_ANOMALIES } from './declared.ts'
import { doubtAbout, doubtAboutFinalRead } from './doubts.ts'
import { recheckDelivery } from './recheck.ts'

const NAME = 'delivery'

export const delivery: Checker = {
  name: NAME,
  summary:
    'every acknowledged message of your own code is received, and only once and in order if the test asks for that',
  anomalies: DELIVERY_ANOMALIES,
  applies: ({ schema }) => 'produce' in schema || 'no test of your own code recorded messages',
  twin: recheckDelivery,
  check(history, facts): CheckResult {
    const final = finalPhaseStart(history) ?? Infinity
    const fate = facts.mayHaveOutbox ? 'still missing' : 'lost'
    const judged = topicsOf(history).map((topic) => judge(history, topic, final, fate))
    if (judged.length === 0) return undecided(NAME, because('test-incomplete', 'no message was recorded'))
    const anomalies = judged.flatMap((each) => each.anomalies)
    // The recorders of one topic share their messages, each of which counts once.
    const all = (kind: keyof Judged['messages']) => [...new Set(judged.flatMap(({ messages }) => messages[kind]))]
    const kinds = ['sent', 'acknowledged', 'lost', 'notReceived', 'duplicated'] as const
    const stats = Object.fromEntries(kinds.map((kind) => [kind, all(kind).length]))
    const conclusion = concluded(anomalies, ...judged.flatMap(({ doubts }) => doubts))
    const lost = all('lost')
    const { acknowledged, notReceived: unread, duplicated } = stats
    const totals = { noun: 'message', acknowledged, lost: lost.length, unread, duplicated }
    return {
      checker: NAME,
      ...conclusion,
      anomalies,
      stats,
      totals,
      ...namedDamage(history, { lost, duplicated: all('duplicated') }),
    }
  },
}

type Judged = {
  readonly anomalies: readonly KnownAnomaly[]
  readonly doubts: readonly Doubt[]
  /** The index of one operation stands for each message. */
  readonly messages: Record<'sent' | 'acknowledged' | 'lost' | 'notReceived' | 'duplicated', readonly number[]>
}

/** If the kind of the final read is open, only what holds for both kinds counts. A list of results demands more. */
function judge(history: History, topic: Topic, final: number, fate: string): Judged {
  const kind = finalReadOf(topic)
  const judged = judgeAs(kind ?? 'broker', history, topic, final, fate)
  if (kind !== undefined) return judged
  const strict = judgeAs('results', history, topic, final, fate)
  const further = strict.anomalies.filter(({ name }) => !judged.anomalies.some((each) => each.name === name))
  const doubts = further.map(({ name, sentence }): Doubt => ({ ...doubtAboutFinalRead(topic, sentence), mayBe: name }))
  if (judged.doubts.length + doubts.length === 0)
    doubts.push(...strict.doubts.map(({ sentence }) => doubtAboutFinalRead(topic, sentence)))
  return { ...judged, doubts: [...judged.doubts, ...doubts] }
}

function judgeAs(kind: FinalReadOf, history: History, topic: Topic, final: number, fate: string): Judged {
  const { key, rules, read = topic.broker, sent, acknowledged } = topic
  const fates = fatesOf(topic, final, kind)
  const { due, arrivals, results, lost = [], waiting = [], unsure = [] } = fates
  const [firsts, again] = [nth(0, arrivals), nth(1, arrivals)]
  const repeated = again.length > 0 ? again : nth(1, results ?? [])
  const duplicated = repeated.map(({ id, invocation }) => sent.get(id)?.first ?? invocation)
  const unsent = firsts.filter(({ id }) => !sent.has(id))
  const swapped = rules.ordered
    ? firstSwap(
        firsts.flatMap(({ id }) => acknowledged.get(id) ?? []),
        sent,
      )
    : []

  const anomalies: KnownAnomaly[] = []
  const report = (name: KnownAnomaly['name'], found: readonly Seen[], sentence: string, more: number[] = []) => {
    const invocations = [...indices(found.slice(0, IDS_SHOWN)), ...more]
    if (found.length > 0) anomalies.push({ name, key, sentence, ops: opsOf(history, invocations) })
  }
  const found = `the final read of '${key}' found`
  const got = rules.consumer ? `the consumer of '${key}' received` : found
  const lacks =
    rules.consumer && results === undefined
      ? 'The consumer has not handled, and will not get,'
      : 'The final read did not find'
  report(
    'lost-message',
    lost,
    `${shareText(lost, due, key)} ${fate}. ${lacks} ${idsOf(lost)}`,
    read && [read.invocation],
  )
  report('unexpected-message', unsent, `${got} ${idsOf(unsent)}, which the test never recorded as sent`)
  if (!rules.duplicates)
    report(
      'duplicate-message',
      repeated,
      `${again.length > 0 ? got : found} ${idsOf(repeated)} more than once`,
      duplicated.slice(0, IDS_SHOWN),
    )
  report('reordered-message', swapped, `${got} '${swapped[0]?.id}' before '${swapped[1]?.id}', which was sent earlier`)

  const messages = {
    sent: [...sent.values()].map(({ first }) => first),
    acknowledged: indices(due),
    lost: indices(lost),
    notReceived: indices([...waiting, ...unsure]),
    duplicated,
  }
  const doubt = doubtAbout(history, topic, fates, final)
  return { anomalies, doubts: doubt === undefined ? [] : [doubt], messages }
}

function indices(messages: readonly Seen[]): readonly number[] {
  return messages.map(({ invocation }) => invocation)
}

/** Returns the first or a later copy of each id, in the order of the first copies. */
function nth(position: number, messages: readonly Seen[]): readonly Seen[] {
  return [...Map.groupBy(messages, ({ id }) => id).values()].flatMap((copies) => copies[position] ?? [])
}

/** Returns the first b and a of one group of which b arrived first, although the last send of a began before the first of b. */
function firstSwap(arrived: readonly Seen[], sent: Topic['sent']): readonly Seen[] {
  const latest = new Map<string | undefined, { readonly message: Seen; readonly first: number }>()
  for (const message of arrived) {
    const { group, first, last } = sent.get(message.id) as Sending
    const before = latest.get(group)
    if (before !== undefined && last < before.first) return [before.message, message]
    if (before === undefined || first > before.first) latest.set(group, { message, first })
  }
  return []
}
