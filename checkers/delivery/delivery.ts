/**
 * Checks the messages that a test of the user's own code has recorded (harness/core/own-code.ts). Unlike `total-queue`
 * and `log`, it knows no offsets and no redelivery flags, but only ids. Time and memory are linear in the history.
 */

import type { Checker } from '../../harness/contracts/checker.ts'
import { because, type Doubt } from '../../harness/core/doubts/doubt.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { ClientOp } from '../../harness/core/history/op.ts'
import type { DeliveryRules } from '../../harness/core/own-code.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { type CheckResult, concluded, undecided } from '../../harness/core/verdict.ts'
import { lossTimes } from '../figures.ts'
import { opsOf } from '../operation-text.ts'
import { finalPhaseStart } from '../stats.ts'
import { DELIVERY_ANOMALIES } from './declared.ts'
import { recheckDelivery } from './recheck.ts'

const NAME = 'delivery'
const IDS_SHOWN = 5

export const delivery: Checker = {
  name: NAME,
  summary:
    'every acknowledged message of your own code is received, and only once and in order if the test asks for that',
  anomalies: DELIVERY_ANOMALIES,
  applies: ({ schema }) => 'produce' in schema || 'no test of your own code recorded messages',
  twin: recheckDelivery,
  check(history): CheckResult {
    const final = finalPhaseStart(history) ?? Infinity
    const judged = topicsOf(history).map((topic) => judge(history, topic, final))
    if (judged.length === 0) return undecided(NAME, because('test-incomplete', 'no message was recorded'))
    const anomalies = judged.flatMap((each) => each.anomalies)
    const stats: Record<string, number> = {}
    for (const [name, count] of judged.flatMap(({ counts }) => Object.entries(counts)))
      stats[name] = (stats[name] ?? 0) + count
    const conclusion = concluded(anomalies, ...judged.map(({ doubt }) => doubt))
    const lost = judged.flatMap((each) => each.lost).map(({ invocation }) => invocation)
    const { acknowledged, notReceived: unread, duplicated } = stats
    const totals = { noun: 'message', acknowledged, lost: lost.length, unread, duplicated }
    return { checker: NAME, ...conclusion, anomalies, stats, totals, ...lossTimes(history, lost) }
  },
}

/** A message as one operation has it. `invocation` is the index of that operation. */
type Seen = { readonly id: string; readonly invocation: number }
type Sent = Seen & { readonly group: string | undefined; readonly completion: number }

type Topic = {
  readonly key: string
  rules: DeliveryRules
  readonly sent: Set<string>
  readonly acknowledged: Map<string, Sent>
  readonly received: Seen[]
  sendError?: string | undefined
  /** Only the last final read counts, because messages may still have been on their way during an earlier one. */
  read?: { readonly invocation: number; readonly ids: readonly string[] | undefined; readonly error: string }
}

function topicsOf(history: History): readonly Topic[] {
  const topics = new Map<string, Topic>()
  for (const { invocation, completion = invocation, outcome } of history.operations()) {
    const { f, key = '', value, error } = history.op(completion) as ClientOp
    if (f === 'declare')
      topics.set(key, { key, rules: value as DeliveryRules, sent: new Set(), acknowledged: new Map(), received: [] })
    const topic = topics.get(key)
    if (topic === undefined) continue
    const isOk = outcome === 'ok'
    if (f === 'receive' && isOk) topic.received.push({ id: value as string, invocation })
    if (f === 'read-all')
      topic.read = { invocation, ids: isOk ? (value as string[]) : undefined, error: error?.message ?? 'no answer' }
    if (f !== 'produce') continue
    const [id = '', group] = [value as string | string[]].flat()
    topic.sent.add(id)
    topic.sendError ??= error?.message
    if (isOk && !topic.acknowledged.has(id)) topic.acknowledged.set(id, { id, group, invocation, completion })
  }
  return [...topics.values()]
}

type Judged = {
  readonly anomalies: readonly KnownAnomaly[]
  readonly doubt: Doubt | undefined
  readonly lost: readonly Sent[]
  readonly counts: Record<string, number>
}

function judge(history: History, topic: Topic, final: number): Judged {
  const { key, rules, read, sent } = topic
  const stored = new Set(read?.ids)
  const arrivals = rules.consumer ? topic.received : (read?.ids?.map((id) => ({ ...read, id })) ?? [])
  const byId = Map.groupBy(arrivals, ({ id }) => id)
  // A producer may still be running during the check, and its latest messages cannot have arrived.
  const due = [...topic.acknowledged.values()].filter(({ invocation }) => invocation < final)
  const isLost = ({ id, completion }: Sent) =>
    read?.ids !== undefined && read.invocation > Math.max(final, completion) && !stored.has(id)
  const missing = due.filter(({ id }) => !byId.has(id))
  const [lost, late] = [missing.filter(isLost), missing.filter((message) => !isLost(message))]
  const firsts = [...byId.values()].map(([first]) => first as Seen)
  const repeated = [...byId.values()].flatMap(([, second]) => second ?? [])
  const unsent = firsts.filter(({ id }) => !sent.has(id))
  const swapped = rules.ordered ? firstSwap(firsts.flatMap(({ id }) => topic.acknowledged.get(id) ?? [])) : []

  const anomalies: KnownAnomaly[] = []
  const report = (name: KnownAnomaly['name'], found: readonly Seen[], sentence: string, more: number[] = []) => {
    const invocations = [...found.slice(0, IDS_SHOWN).map(({ invocation }) => invocation), ...more]
    if (found.length > 0) anomalies.push({ name, key, sentence, ops: opsOf(history, invocations) })
  }
  const share = ({ length }: readonly Seen[]) =>
    `${length} of ${due.length} acknowledged messages of '${key}' ${length === 1 ? 'was' : 'were'}`
  const got = rules.consumer ? `the consumer of '${key}' received` : `the final read of '${key}' found`
  const lacks = rules.consumer ? 'Neither the consumer nor the final read got' : 'The final read did not find'
  report('lost-message', lost, `${share(lost)} lost. ${lacks} ${idsOf(lost)}`, read && [read.invocation])
  report('unexpected-message', unsent, `${got} ${idsOf(unsent)}, which the test never recorded as sent`)
  if (!rules.duplicates) report('duplicate-message', repeated, `${got} ${idsOf(repeated)} more than once`)
  report('reordered-message', swapped, `${got} '${swapped[0]?.id}' before '${swapped[1]?.id}', which was sent earlier`)

  let doubt: Doubt | undefined
  if (due.length === 0)
    doubt = because(
      'no-success',
      `no message of '${key}' was acknowledged, so nothing was tested${topic.sendError ? ` (${topic.sendError})` : ''}`,
    )
  else if (late.length > 0) {
    const code = late.every(({ id }) => stored.has(id)) ? 'delivery-pending' : 'no-final-read'
    doubt = because(code, `${share(late)} not received: ${idsOf(late)}`, whereabouts(topic, late, stored))
  }
  const counts = { acknowledged: due.length, lost: lost.length, notReceived: late.length, duplicated: repeated.length }
  return { anomalies, doubt, lost, counts: { sent: sent.size, ...counts } }
}

/** Returns the first two messages of one group that arrived in the opposite order of their sends, or an empty list. */
function firstSwap(arrived: readonly Sent[]): readonly Sent[] {
  const latest = new Map<string | undefined, Sent>()
  for (const message of arrived) {
    const before = latest.get(message.group)
    if (before !== undefined && before.invocation > message.invocation) return [before, message]
    latest.set(message.group, message)
  }
  return []
}

function whereabouts({ read, received }: Topic, late: readonly Sent[], stored: ReadonlySet<string>): string {
  if (read === undefined) return 'Only a final read can tell lost messages from late ones'
  if (read.ids === undefined) return `The final read failed: ${read.error}`
  if (!late.every(({ id }) => stored.has(id))) return 'An acknowledgement came only after the final read had begun'
  const advice = received.length === 0 ? '. If the test has no consumer, pass { consumer: false } to messages()' : ''
  return `The final read found each, so the consumer is slow, is stuck or skips messages${advice}`
}

function idsOf(messages: readonly Seen[]): string {
  const shown = messages.slice(0, IDS_SHOWN).map(({ id }) => `'${id}'`)
  return `${shown.join(', ')}${messages.length > IDS_SHOWN ? ` and ${messages.length - IDS_SHOWN} more` : ''}`
}
