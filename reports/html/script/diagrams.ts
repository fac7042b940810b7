/** Converts the record of an attempt into the diagrams of the nodes' logs and messages. */
import type { History } from '../../../harness/core/history/history.ts'
import { isFaultOp } from '../../../harness/core/history/op.ts'
import { arrived, type MessageFate, type TraceRecord } from '../../../harness/core/raft/message.ts'
import type { InsideSpan } from '../../../harness/core/results/inside-record.ts'
import type { LogMoment, ScriptRecord } from '../../../harness/core/results/script-record.ts'
import { membersOf, roleOf, withNodeNames } from '../../script-roles.ts'
import type { Content } from '../markup.ts'
import type { ShownMessage } from '../raft/diagram-rows.ts'
import { logSection, type ShownLog, type ShownLogs } from '../raft/logs.ts'
import { messageSection } from '../raft/messages.ts'

export function scriptLogs(record: ScriptRecord): Content {
  const { T = 0, i = 0 } = record.story.numbers
  const how = record.logs.some(({ isCopy }) => isCopy)
    ? 'Each picture shows a copy of the log files, which was taken at that moment.'
    : 'Logs have no clock: each picture shows every log at the point where that log itself entered the term, before it wrote anything more.'
  return logSection(
    record.logs.map((moment) => logsAt(record, moment)),
    `The entry in question is (${T}, ${i}). ${how}`,
  )
}

function logsAt(record: ScriptRecord, { title, members }: LogMoment): ShownLogs {
  const { T, i } = record.story.numbers
  const all = members.flatMap(({ entries, commit = 0 }) =>
    entries.map((entry) => ({ ...entry, isCommitted: entry.index <= commit })),
  )
  const logs = membersOf(record).map((node): ShownLog => {
    const role = [roleOf(record, node) ?? []].flat()
    const log = members.find((member) => member.node === node)
    if (log === undefined) return { name: node, notes: role, commit: 0, applied: 0, snapshotIndex: 0 }
    const { term, commit = 0 } = log
    const entries = log.entries.map((entry) => {
      const rivals = all.filter((other) => other.index === entry.index && other.term !== entry.term)
      return {
        ...entry,
        subject: entry.term === T && entry.index === i,
        differs: rivals.length > 0,
        contradicts: entry.index <= commit && rivals.some(({ isCommitted }) => isCommitted),
      }
    })
    const notes = [...role, `term ${term}, commit ${log.commit ?? 'none'}`]
    return { name: node, notes, commit, applied: 0, snapshotIndex: 0, entries }
  })
  return {
    title: withNodeNames(record, title),
    indexes: [...new Set(all.map(({ index }) => index))].sort((a, b) => a - b),
    logs,
  }
}

export function scriptMessages(record: ScriptRecord, history: History): Content {
  const { messages, messagesLeftOut, story } = record
  return messageSection({
    nodes: membersOf(record).map((node) => ({
      node,
      name: [node, roleOf(record, node) ?? []].flat().join(', '),
      spans: downTimes(history, node),
    })),
    messages: messages.map(shownMessage),
    events: story.moments.map(({ name, timeNs }) => ({
      event: { timeNs, kind: 'fault', nodes: [], sentence: withNodeNames(record, name), wrong: false },
      mark: withNodeNames(record, name),
      isNamed: true,
    })),
    leftOut: messagesLeftOut,
  })
}

/** A node is down from its kill or its power loss until that fault is healed. */
function downTimes(history: History, node: string): readonly InsideSpan[] {
  const ops = [...history.ops()]
    .filter(isFaultOp)
    .filter(({ f, value }) => (f === 'kill' || f === 'power') && value.nodes.includes(node))
  return ops
    .filter(({ value }) => value.phase === 'verified')
    .map(({ time, value: { fault } }) => {
      const healed = ops.find(({ value }) => value.fault === fault && value.phase === 'healed')
      return { fromNs: time, toNs: healed?.time ?? Number.POSITIVE_INFINITY, role: 'down', term: 0, paused: false }
    })
}

const LOST: Readonly<Partial<Record<MessageFate, NonNullable<ShownMessage['lost']>>>> = {
  'link-cut': 'cut',
  held: 'held',
}

/**
 * The trace has only one time for each message, at which the rules decided its fate. That time is used for both ends of
 * the arrow.
 */
function shownMessage(record: TraceRecord): ShownMessage {
  const { n, timeNs, message, fate, delivered } = record
  return {
    id: `message-${n}`,
    sentNs: timeNs,
    ...(arrived(record) ? { arrivedNs: timeNs } : { lostNs: timeNs, lost: LOST[fate] ?? 'dropped' }),
    message,
    ...(delivered === undefined ? {} : { delivered }),
  }
}
