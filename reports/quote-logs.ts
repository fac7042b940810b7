/** Decides in which period, and on which nodes, to look for the log lines of a finding, and adds the best ones to the record. */

import { CRASH } from '../harness/core/crash.ts'
import { type History, nemesisOps } from '../harness/core/history/history.ts'
import { isFaultOp } from '../harness/core/history/op.ts'
import { nodesOfScenario } from '../harness/core/node-names.ts'
import { LONG_OUTAGE, type Period } from '../harness/core/outages/outage.ts'
import { leadAnomaly } from '../harness/core/results/lead-anomaly.ts'
import type { LogQuote } from '../harness/core/results/log-quote.ts'
import type { RunRecord } from '../harness/core/results/record.ts'
import { EXITED, isStallName, type ScriptRecord, type Stall } from '../harness/core/results/script-record.ts'
import { instancesOf } from '../harness/core/service.ts'
import type { Anomaly } from '../harness/core/verdict.ts'
import {
  type Focus,
  inTurn,
  type Kinds,
  kindsIn,
  lastLines,
  linesOfKey,
  quoted,
  type RankedLine,
  rareLines,
  repeatedLines,
} from './choose-lines.ts'
import { diagnosisOf } from './diagnosis/diagnosis.ts'
import { findingsIn } from './doubt-sentences.ts'
import { caughtAt } from './log-window.ts'
import { operationsOf } from './operation-view.ts'
import { type NodeLog, readLogs } from './read-node-logs.ts'

const MOST_LINES = 3
/** A line reaches the engine a little after its event, and a follower applies a write a little after its acknowledgement. */
const MARGIN_NS = 0.1e9
/** If the nodes logged nothing during a witness, the search begins this much earlier. */
const REACH_NS = 10e9
/** In the last moments of the logs, ordeal stops the servers, and each logs that it has lost the others. */
const STOPPING_NS = 1e9

type Judged = RunRecord | ScriptRecord

/** `sign` says how the system stopped working. It is absent for a violation of safety. A period without an end lasts as long as the logs. */
export type LineSearch = Omit<Focus, 'faultFreeEndNs'> & {
  readonly about: string
  readonly sign?: Stall['sign'] | 'outage'
}

/** Returns the record with the lines for its leading anomaly and its first finding. It stays as it is if the folder has no such lines. */
export function withQuotes<Given extends Judged>(directory: string, record: Given, history: History): Given {
  // The findings of a service quote the logs of its own instances.
  if (record.verdict === 'valid' || record.zeroAt === undefined || 'app' in record) return record
  const searches = [searchOfAnomaly(record, history), searchOfFinding(record, history)].filter(
    (each) => each !== undefined,
  )
  if (searches.length === 0) return record
  const logs = serverLogs(directory, record, searches)
  const kinds = kindsIn(logs)
  const isPartial = logs.some(({ isWhole }) => !isWhole)
  const endNs = Math.max(endOf(history), ...logs.map(({ lines }) => (lines.at(-1)?.timeNs || 0) - STOPPING_NS))
  const quotes = searches.flatMap((search): LogQuote[] => {
    const { focus, choices } = choose(kinds, { ...search, toNs: Math.min(search.toNs, endNs) }, history)
    // Lines that a fault-free cluster logs too would only distract from those that it does not.
    const isNew = search.sign === undefined && choices[0]?.reason === 'new'
    const lines = quoted(isNew ? choices.filter(({ reason }) => reason === 'new') : choices, focus, MOST_LINES)
    if (lines.length === 0) return []
    return [{ about: search.about, fromNs: focus.fromNs, toNs: focus.toNs, lines, ...(isPartial && { isPartial }) }]
  })
  return quotes.length === 0 ? record : { ...record, quotes }
}

export function serverLogs(directory: string, record: Judged, periods: readonly Period[]): readonly NodeLog[] {
  const instances = 'scenario' in record ? instancesOf(record.scenario) : []
  const timesNs = periods.flatMap(({ fromNs, toNs }) => [fromNs, toNs])
  return readLogs(directory, record.zeroAt, timesNs).filter(({ node }) => !instances.includes(node))
}

/** Returns the lines of a search, the best first, and the period that they were chosen from. */
export function choose(
  kinds: Kinds,
  search: LineSearch,
  history: History,
): { focus: Focus; choices: readonly RankedLine[] } {
  const focus: Focus = { ...search, faultFreeEndNs: Math.min(faultFreeEndOf(history), search.fromNs) }
  const rare = rareLines(kinds, focus)
  if (search.sign === undefined) {
    if (rare.length > 0) return { focus, choices: rare }
    const wider = { ...focus, fromNs: Math.max(0, focus.fromNs - REACH_NS) }
    return { focus: wider, choices: rareLines(kinds, wider) }
  }
  const [last, repeated] = [lastLines(kinds, focus), repeatedLines(kinds, focus)]
  const ofSuspects = (search.sign === 'hang' ? last : repeated).filter(({ node }) => search.suspects?.includes(node))
  const first = search.sign === 'hang' || search.sign === 'lagging' ? ofSuspects : []
  // A healthy node may be quiet, and its last line would suggest a hang.
  const mayHang = last.filter(
    ({ node }) => search.sign !== 'lagging' && (!search.suspects?.length || search.suspects.includes(node)),
  )
  const choices = [...first, ...inTurn(repeated, mayHang, rare)]
  return { focus, choices: search.sign === 'lagging' ? inTurn(linesOfKey(kinds, focus), choices) : choices }
}

/** The period lasts from the first operation of the witness until the one that contradicts it. Without operations, it is all but the fault-free start. */
export function searchOfWitness(history: History, anomaly: Anomaly): LineSearch {
  const [first] = operationsOf(history, anomaly.ops.slice(0, 1)).operations
  const fromNs = first?.startNs ?? faultTimes(history)[0] ?? 0
  const toNs = caughtAt(history, anomaly) ?? endOf(history)
  return { about: anomaly.name, key: anomaly.key, fromNs: Math.min(fromNs, toNs) - MARGIN_NS, toNs: toNs + MARGIN_NS }
}

function searchOfAnomaly(record: Judged, history: History): LineSearch | undefined {
  if (record.verdict !== 'invalid') return undefined
  if ('scenario' in record) {
    const anomaly = diagnosisOf(record, history)?.lead.anomaly
    return anomaly && { ...searchOfWitness(history, anomaly), ...(anomaly.name === LONG_OUTAGE && { sign: 'outage' }) }
  }
  const anomaly = leadAnomaly(record.results.flatMap(({ anomalies }) => anomalies)) ?? refutedFactOf(record)
  if (anomaly === undefined || !isStallName(anomaly.name)) return anomaly && searchOfWitness(history, anomaly)
  const { sign = 'outage', outage, suspects = outage?.nodes } = record.closingStall ?? record.stall ?? {}
  // The finding on an exit quotes the last lines of that server.
  if (sign === 'exit') return undefined
  const toNs = outage?.untilNs ?? Infinity
  const fromNs = outage === undefined ? (faultTimes(history).at(-1) ?? 0) : toNs - outage.seconds * 1e9
  return { about: anomaly.name, sign, suspects, fromNs, toNs }
}

/** An attempt may be invalid by its own facts alone. Their proofs then serve as the witness. */
function refutedFactOf({ facts }: ScriptRecord): Anomaly | undefined {
  const fact = facts.find(({ kind, status }) => kind === 'held' && status === 'refuted')
  const ops = (fact?.proofs ?? []).flatMap((proof) => ('op' in proof ? proof.op : [])).sort((a, b) => a - b)
  return fact && { name: fact.name, sentence: fact.sentence, ops }
}

function searchOfFinding(record: Judged, history: History): LineSearch | undefined {
  const { liveness, service, scenario } = record as Partial<RunRecord>
  const instances = scenario === undefined ? [] : instancesOf(scenario)
  // An exit and a crash come with their own lines.
  const finding = findingsIn(record).find(
    ({ code, log }) => code !== EXITED && code !== CRASH && !instances.includes(log?.node ?? ''),
  )
  if (finding === undefined) return undefined
  const about = finding.code
  const suspects = firstNodesIn(finding.sentence, nodesOfScenario('scenario' in record ? record.scenario : record.plan))
  const unended = service?.outages.find(({ mostNs }) => mostNs === undefined)
  const fromNs = faultTimes(history).at(-1) ?? unended?.fromNs ?? 0
  const restart = about === 'needed-restart' ? liveness?.steps[0] : undefined
  if (restart !== undefined) return { about, sign: 'outage', suspects: [restart.node], fromNs, toNs: restart.timeNs }
  const sign = about === 'replica-behind' ? 'lagging' : 'outage'
  return { about, sign, suspects, key: finding.key, ...(finding.period ?? { fromNs, toNs: Infinity }) }
}

/** A finding names its own nodes first, as in 'n1 and n2 still differed from n3'. A wrong guess only changes the order of the lines. */
function firstNodesIn(sentence: string, nodes: readonly string[]): readonly string[] {
  const words = sentence.split(/[\s,:;()]+/).filter((word) => word !== 'and')
  const first = words.findIndex((word) => nodes.includes(word))
  const end = words.findIndex((word, i) => i > first && !nodes.includes(word))
  return first < 0 ? [] : words.slice(first, end < 0 ? undefined : end)
}

/** The fault-free start includes the start-up of the servers, and ends with the first fault. */
export function faultFreeEndOf(history: History): number {
  return faultTimes(history)[0] ?? Infinity
}

function faultTimes(history: History): readonly number[] {
  return [...nemesisOps(history)].filter(isFaultOp).map(({ time }) => time)
}

function endOf(history: History): number {
  return history.columns.time[history.length - 1] ?? 0
}
