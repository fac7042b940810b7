/** Describes the outages of a run, in the same words for the terminal, the run's page and the suite's page. */

import { formatDurationMs } from '../harness/core/duration.ts'
import type { History } from '../harness/core/history/history.ts'
import {
  boundsText,
  LONG_NS,
  LONG_OUTAGE,
  majorityText,
  type Outage,
  overlapNs,
  requestText,
} from '../harness/core/outages/outage.ts'
import { HELD_NS, outageKindAsked } from '../harness/core/outages/requests.ts'
import { kindsOf } from '../harness/core/results/expectation.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { actingBetween, type FaultView } from './fault-view.ts'
import { counted, listed, seconds } from './format.ts'
import type { Row } from './labelled-rows.ts'
import { isInvocation } from './operation-view.ts'
import { suspectFaults } from './suspects/suspect-faults.ts'
import { clipped } from './visible.ts'

const MOST_FAULTS = 3

/** Returns the outages of the cluster and of its topics or queues, the longest first. A short wait for the workload's set-up is none. */
export function sharedOutages({ service }: RunRecord): readonly Outage[] {
  return (
    service?.outages.filter(({ node, isSetUp, leastNs }) => node === undefined && !(isSetUp && leastNs < LONG_NS)) ?? []
  )
}

/** Returns the faults that acted during the outage or just before it. */
function faultsOfOutage(record: RunRecord, outage: Outage): readonly FaultView[] {
  return actingBetween(suspectFaults(record, outage), outage.fromNs - HELD_NS, outage.toNs)
}

/** Returns a text such as 'kill leader (n1) and pause one (n2)', which is empty without faults. */
export function outageFaultsText(record: RunRecord, outage: Outage): string {
  const labels = [...new Set(faultsOfOutage(record, outage).map(({ label }) => label))]
  const more = labels.length > MOST_FAULTS ? [counted(labels.length - MOST_FAULTS, 'other')] : []
  return listed([...labels.slice(0, MOST_FAULTS), ...more])
}

/** Says which faults acted during an outage. Faults that it has long outlasted hardly explain it, so the sentence says that too. */
export function outageFaultsSentence(record: RunRecord, outage: Outage): string {
  const named = clipped(outageFaultsText(record, outage), 300)
  if (named === '') return 'No fault was in force.'
  const healedNs = Math.max(...faultsOfOutage(record, outage).map(({ endNs = 0 }) => endNs))
  if (healedNs <= outage.fromNs) return `No fault was in force: ${named} had ended at ${seconds(healedNs, 1)}.`
  if (outage.toNs - healedNs < LONG_NS) return `It coincided with ${named}.`
  return `It lasted for ${seconds(outage.toNs - healedNs, 1)} after the end of ${named}.`
}

/** Returns the commonest error of the requests that an outage left unserved, with its message. */
export function outageError({ conditions }: RunRecord, history: History, outage: Outage): string | undefined {
  const { pair, error, key, keys } = history.columns
  const counts = new Map<string, number>()
  for (let index = outage.ops[0] ?? 0; index <= (outage.ops.at(-1) ?? -1); index++) {
    const found = isInvocation(history, index) ? error.get(pair[index] as number) : undefined
    if (found === undefined || (outage.key !== undefined && keys[key[index] as number] !== outage.key)) continue
    if (outageKindAsked(history, index, conditions?.rules) !== outage.of) continue
    const text = found.message || found.code
    counts.set(text, (counts.get(text) ?? 0) + 1)
  }
  return [...counts].sort((a, b) => b[1] - a[1])[0]?.[0]
}

/** Says for how much of the outage clients could reach a connected majority. It is undefined if the run did not record that. */
export function majorityShare(
  { conditions }: RunRecord,
  { fromNs, toNs, node, majorityNs = 0 }: Outage,
): string | undefined {
  const states = conditions?.majorities
    .filter(({ timeNs }, i, all) => timeNs < toNs && (all[i + 1]?.timeNs ?? Infinity) > fromNs)
    .map(({ nodes, possibly }) => (possibly ? undefined : nodes.some((each) => each === (node ?? each))))
  if (states === undefined) return undefined
  if (states.includes(undefined) && majorityNs < 1e8) return 'for an unknown part of that time'
  if (new Set(states).size === 1) return states[0] ? 'throughout' : 'at no time'
  return majorityNs < 1e8 ? 'for only a part of that time' : `for ${boundsText({ leastNs: majorityNs })} of that time`
}

/** Describes the longest outage, or else the one that deserves a warning. It is undefined if the run did not measure outages. */
export function outageLine(
  record: RunRecord,
): { readonly text: string; readonly isWarning: boolean; readonly outage?: Outage } | undefined {
  if (record.service === undefined) return undefined
  const all = sharedOutages(record)
  const long = all.find((each) => isLong(record, each))
  const outage = long ?? all[0]
  if (outage === undefined)
    return {
      text: `none was seen${record.service.outages.length > 0 ? ' that affected the whole cluster' : ''}`,
      isWarning: false,
    }
  const during = all.filter((each) => each !== outage && overlapNs(each, outage) > 0)
  const whole = outage.key !== undefined && during.find(({ of, key }) => of === outage.of && key === undefined)
  // One topic may have been unreadable for much longer than all of them together.
  const second = during.find(({ of, key }) => of !== outage.of && key === (outage.key ?? key))
  const others = [
    second && `no ${requestsOf(record, second)} for ${boundsText(second)}`,
    whole && `no ${whole.of} at all for ${boundsText(whole)}`,
  ].filter(Boolean)
  const beside = others.length === 0 ? '' : ` (${others.join(', ')})`
  const share = majorityShare(record, outage)
  const hasDeadServers = (record.disks?.down.length ?? 0) > 0
  const majority = share === undefined ? '' : `; ${majorityText(record.conditions, outage, hasDeadServers)} ${share}`
  return { text: `${outageText(record, outage)}${beside}${majority}`, isWarning: long !== undefined, outage }
}

/** Returns extra notes: a client's start, a healthy node that served nothing for long, exits, and when the limit did not apply. */
export function outageNotes(record: RunRecord): readonly string[] {
  const shared = sharedOutages(record)
  const isAlone = (own: Outage) => shared.every((each) => 2 * overlapNs(each, own) < own.toNs - own.fromNs)
  const node = record.service?.outages.find((each) => !each.isSetUp && isLong(record, each) && isAlone(each))
  const long = shared.find((each) => isLong(record, each))
  const isProven = kindsOf(record).includes(LONG_OUTAGE)
  const hasStart = long !== undefined && !isProven && mayBeClientStart(record, long)
  return [
    ...(hasStart ? [`a client may still have been starting during the outage at ${seconds(long.fromNs, 1)}`] : []),
    ...(node === undefined ? [] : [nodeNote(record, node)]),
    ...(isProven || (long === undefined && record.scenario.maxOutageMs === undefined) ? [] : exitNotes(record)),
    ...suspensionNotes(record),
    ...shortenedNotes(record),
  ]
}

/** Describes the outage of one node. Ordeal derives connectivity from the injected faults alone, so it must not call a dead node connected. */
function nodeNote(record: RunRecord, outage: Outage): string {
  const text = outageText(record, outage)
  const hasExited = record.exits?.some(({ node, timeNs }) => node === outage.node && timeNs <= outage.toNs)
  if (hasExited || record.disks?.down.some(({ node }) => node === outage.node)) return text
  return `${text}, although ${outage.node} was connected to a majority of the servers ${majorityShare(record, outage)}`
}

function shortenedNotes(record: RunRecord): readonly string[] {
  const shortened = record.declared?.shortened
  if (shortened === undefined || sharedOutages(record).length === 0) return []
  return [`to speed up failovers, ordeal shortened ${listed(shortened)}; with the defaults, outages may last longer`]
}

/** Names the servers that had exited without a fault by this time, each with its last exit. */
export function exitNotes({ conditions }: RunRecord, untilNs = Infinity): readonly string[] {
  const exits = conditions?.exits?.filter(({ timeNs }) => timeNs <= untilNs) ?? []
  const last = new Map(exits.map(({ node, timeNs }) => [node, `${node} exited at ${seconds(timeNs, 1)}`]))
  if (last.size === 0) return []
  return [`${listed([...last.values()])}; an exit excuses no outage unless ordeal killed the server`]
}

/** Returns true if a client finished starting during a long outage, and the rest of the outage is not long. */
function mayBeClientStart(record: RunRecord, outage: Outage): boolean {
  const { fromNs, toNs, majorityNs = 0 } = outage
  const { startingUntilNs = {}, clientStartNs = Infinity } = record.conditions ?? {}
  // A client that was replaced late in the outage explains only as much as a start takes, even a slow one.
  const restNs = (untilNs: number) => majorityNs - Math.min(untilNs - fromNs, 2 * clientStartNs)
  return Object.values(startingUntilNs).some(
    (untilNs) => untilNs <= toNs && !isLong(record, { ...outage, majorityNs: restNs(untilNs) }),
  )
}

export function suspensionNotes({ scenario: { maxOutageMs }, conditions, durationNs }: RunRecord): readonly string[] {
  const suspendedNs = (conditions?.majorities ?? []).reduce(
    (sum, { timeNs, nodes }, i, all) => (nodes.length > 0 ? sum : sum + (all[i + 1]?.timeNs ?? durationNs) - timeNs),
    0,
  )
  if (maxOutageMs === undefined || suspendedNs < 1e8) return []
  const share = `${seconds(suspendedNs, 1)} of the run's ${seconds(durationNs, 1)}`
  return [
    `the limit of ${formatDurationMs(maxOutageMs)} was not tested for ${share}, ` +
      'in which faults left no connected majority of the servers, or of a service that they may need',
  ]
}

/** Returns the terminal's rows on outages. If the run has an `anomaly` to explain, there is only one row. */
export function outageRows(record: RunRecord, anomaly?: string): readonly Row[] {
  // Outages are measured at ordeal's own client, and say nothing about a service.
  if (record.app !== undefined) return []
  const line = outageLine(record)
  if (line === undefined || anomaly === LONG_OUTAGE)
    return shortenedNotes(record).map((text) => ({ label: 'note', text }))
  const { text, isWarning, outage } = line
  if (anomaly !== undefined)
    return [
      { label: 'outage', text: [outage ? outageText(record, outage) : text, ...shortenedNotes(record)].join('; ') },
    ]
  const notes = outageNotes(record).map((note) => ({ label: 'note', text: note }))
  const isAskedFor = record.scenario.maxOutageMs !== undefined || record.scenario.probes === true
  return [
    { label: 'outage', text: isWarning ? `warning: ${text}` : text, isDetail: !isWarning && !isAskedFor },
    ...notes,
  ]
}

function isLong({ scenario: { maxOutageMs } }: RunRecord, { majorityNs = 0 }: Outage): boolean {
  return majorityNs > (maxOutageMs === undefined ? LONG_NS : maxOutageMs * 1e6)
}

/** Names the requests that failed, and says whether a name such as k0 is that of a topic or of a queue. */
function requestsOf({ counts }: RunRecord, outage: Outage): string {
  if (outage.key === undefined) return outage.node === undefined ? outage.of : `${outage.of} sent to ${outage.node}`
  const kind = ['send', 'poll', 'txn'].some((f) => f in counts.byFunction) ? 'topic' : 'queue'
  return requestText({ ...outage, key: `${kind} ${outage.key}` })
}

function outageText(record: RunRecord, outage: Outage): string {
  // Only the clients' requests show when an outage began and ended, so its length is known within a range.
  const length = boundsText(outage).replace(/^\d/, 'an estimated $&')
  return `starting at ${seconds(outage.fromNs, 1)}, no ${requestsOf(record, outage)} succeeded for ${length}`
}
