/**
 * Builds the section on what happened inside the nodes. A simulated run with a violation gets a summary, a picture, a
 * list of events, the logs and the messages. Other simulated runs get the roles of the nodes, and real runs get their
 * final logs.
 */

import type { History } from '../../../harness/core/history/history.ts'
import type { InsideEventKind, InsideMoment, InsideRecord } from '../../../harness/core/results/inside-record.ts'
import { leadAnomaly } from '../../../harness/core/results/lead-anomaly.ts'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { actingBetween, type FaultView } from '../../fault-view.ts'
import { seconds } from '../../format.ts'
import { operationLabel } from '../../operation-view.ts'
import { clipped } from '../../visible.ts'
import { card, note, scrollable } from '../blocks.ts'
import type { BandColour } from '../lanes.ts'
import { type Content, html, lines, type Markup, ownLines } from '../markup.ts'
import type { MarkedEvent } from '../raft/diagram-rows.ts'
import { logSection, type ShownLogs } from '../raft/logs.ts'
import { messageSection } from '../raft/messages.ts'
import { legend, legendEntry, path, rect } from '../svg.ts'
import { type Column, table } from '../table.ts'
import { finalLogsPicture, finalLogsSummary } from './final-logs.ts'
import { markedEvents, markSign } from './marks.ts'
import { picture } from './picture.ts'
import { roleText } from './role-bars.ts'
import { termSection } from './terms.ts'
import { wholeRun } from './whole-run.ts'

const MOST_MESSAGES = 100

const KIND_LABEL: Readonly<Record<InsideEventKind, string>> = {
  fault: 'fault',
  election: 'election',
  operation: 'operation',
  log: 'log',
  finding: 'found',
}

/** Returns nothing if the record has no data from inside the nodes. */
export function insideSections(
  record: RunRecord,
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
): Content {
  const { inside, nodeRoles, finalLogs, terms } = record
  if (terms !== undefined) return termSection(terms, history, faults, colour)
  if (finalLogs !== undefined) return [insideCard(finalLogsSummary(finalLogs)), finalLogsPicture(finalLogs)]
  if (inside === undefined) {
    if (nodeRoles === undefined) return undefined
    return insideCard(html`<figure>${wholeRun(nodeRoles, history, faults, colour)}${key([], [], colour)}</figure>`)
  }
  const marked = markedEvents(inside, record, history)
  const times = marked.flatMap(({ event, operation }) => [
    event.timeNs,
    ...(operation === undefined ? [] : [operation.startNs]),
  ])
  const fromNs = Math.min(inside.violationNs, ...times)
  const lead = leadAnomaly(record.results.flatMap(({ anomalies }) => anomalies))
  const enlarged = lines(
    scrollable('Roles, terms and events around the violation', picture(inside, marked, faults, colour, lead)),
    key(marked, actingBetween(faults, fromNs, inside.violationNs), colour),
  )
  const whole = wholeRun(nodeRoles ?? inside.nodes, history, faults, colour, {
    fromNs,
    violationNs: inside.violationNs,
  })
  const summary = insideCard(
    inside.gist !== undefined && html`<p class="sentence">${clipped(inside.gist, 800)}</p>`,
    html`<figure class="wide-only">${enlarged}</figure>`,
    eventList(marked),
    note(notation(inside)),
    html`<figure class="whole wide-only"><h3>Over the whole run</h3>${whole}</figure>`,
  )
  return lines(summary, logSection(inside.moments.map(logsAt)), messages(inside, marked))
}

function insideCard(...parts: readonly Content[]): Markup {
  return card('inside', 'What happened inside', ownLines(...parts))
}

function logsAt({ timeNs, title, of, indexes, logs }: InsideMoment): ShownLogs {
  return {
    title: `${seconds(timeNs)}: ${title}`,
    indexes,
    logs: logs.map((log) => ({
      ...log,
      name: log.node,
      notes: [roleText(log), `commit ${log.commit}, applied ${log.applied}`],
      isActor: of.includes(log.node),
    })),
  }
}

function messages({ nodes, messages: all, messagesLeftOut }: InsideRecord, marked: readonly MarkedEvent[]): Content {
  const shown = all.slice(0, MOST_MESSAGES)
  const firstNs = Math.min(...shown.map(({ sentNs }) => sentNs))
  return messageSection({
    nodes,
    messages: shown,
    events: marked.filter(({ event }) => event.timeNs >= firstNs),
    leftOut: messagesLeftOut + all.length - shown.length,
  })
}

export function hasInside({ inside, nodeRoles, finalLogs, terms }: RunRecord): boolean {
  return (inside ?? nodeRoles ?? finalLogs ?? terms) !== undefined
}

function key(marked: readonly MarkedEvent[], faults: readonly FaultView[], colour: BandColour): Markup {
  const kinds = [...new Set(faults.flatMap(({ summary }) => (summary.nodes.length === 0 ? [] : [summary.type])))].slice(
    0,
    8,
  )
  const bars = [
    ['leader', 1, 10],
    ['candidate', 3, 6],
    ['follower', 4, 4],
  ] as const
  const hasOperation = marked.some(({ operation }) => operation !== undefined)
  const strip = (kind: string) => rect(`strip-${colour(kind)}`, { x: 1, y: 4, width: 20, height: 4 })
  return legend(
    lines(
      bars.map(([role, y, height]) => legendEntry(rect(`${role} t-1`, { x: 1, y, width: 20, height }), role)),
      [legendEntry(path('down-line', 'M1 6h20'), 'down'), html`<span>colours are terms</span>`],
      kinds.map((kind) => legendEntry(strip(kind), clipped(kind, 40))),
      hasOperation && html`<span>numbers are the operations of the witness, at the node that they were sent to</span>`,
      marked.length > 0 && html`<span>letters are the events below; time is stretched where much happens</span>`,
    ),
  )
}

/** Lists the events of the picture in a table, in words. */
function eventList(marked: readonly MarkedEvent[]): Markup {
  const decimals = decimalsOf(marked.map(({ event }) => event.timeNs))
  const columns: readonly Column<MarkedEvent>[] = [
    { head: 'Sign', isRowHeader: true, cell: markSign },
    { head: 'Time', isNumber: true, cell: ({ event }) => seconds(event.timeNs, decimals) },
    { head: 'What', class: 'soft', cell: ({ event }) => KIND_LABEL[event.kind] },
    { head: 'Nodes', class: 'plain', cell: ({ event }) => clipped(event.nodes.join(', '), 60) },
    { head: 'What happened', cell: eventText },
  ]
  return scrollable('Events', table(columns, marked, { class: 'events' }), 'flowing')
}

function notation({ moments }: InsideRecord): string {
  const hasRegisters = moments.some(({ logs }) =>
    logs.some(({ entries }) => entries.some(({ what }) => what.startsWith('r/'))),
  )
  return `A log entry is written as (term, index) and its command.${hasRegisters ? ' r/k1=5 writes 5 to the register k1.' : ''}`
}

/** Returns the number of decimals for times in seconds: 3, or 6 if two events are less than a millisecond apart. */
function decimalsOf(times: readonly number[]): number {
  const distinct = [...new Set(times)].sort((a, b) => a - b)
  return distinct.some((timeNs, i) => i > 0 && timeNs - (distinct[i - 1] as number) < 1e6) ? 6 : 3
}

function eventText({ event, operation }: MarkedEvent): Content {
  const sentence = clipped(event.sentence, 600)
  return [
    operation && html`<span class="mono">${operationLabel(operation)}</span> by process ${operation.process}. `,
    event.wrong ? html`<b>${sentence}</b>` : sentence,
  ]
}
