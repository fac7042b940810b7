/**
 * What happened inside the nodes. A simulated violation has a sentence, a picture, a list of events, logs and messages. Other
 * simulated runs have the roles of the nodes, and real runs have their final logs.
 */
import type { History } from '../../../harness/core/history/history.ts'
import type { InsideEventKind, InsideMoment, InsideRecord } from '../../../harness/core/results/inside-record.ts'
import { leadAnomaly } from '../../../harness/core/results/lead-anomaly.ts'
import type { RunRecord } from '../../../harness/core/results/record.ts'
import { actingBetween, type FaultView } from '../../fault-view.ts'
import { seconds } from '../../format.ts'
import { operationLabel } from '../../operation-view.ts'
import { clipped } from '../../visible.ts'
import type { BandColour } from '../lanes.ts'
import { type Content, html, type Markup } from '../markup.ts'
import type { MarkedEvent } from '../raft/diagram-rows.ts'
import { logSection, type ShownLogs } from '../raft/logs.ts'
import { messageSection } from '../raft/messages.ts'
import { finalLogsPicture, finalLogsSummary } from './final-logs.ts'
import { markedEvents, markSign } from './marks.ts'
import { picture } from './picture.ts'
import { roleWords } from './role-bars.ts'
import { wholeRun } from './whole-run.ts'

const MOST_MESSAGES = 100

const WORD: Readonly<Record<InsideEventKind, string>> = {
  fault: 'fault',
  election: 'election',
  operation: 'operation',
  log: 'log',
  finding: 'found',
}

/** Nothing if the record has no evidence from inside. */
export function insideSections(
  record: RunRecord,
  history: History,
  faults: readonly FaultView[],
  colour: BandColour,
): Content {
  const { inside: story, nodeRoles, finalLogs } = record
  if (finalLogs !== undefined) return [card(finalLogsSummary(finalLogs)), finalLogsPicture(finalLogs)]
  if (story === undefined)
    return (
      nodeRoles && card(html`<figure>${wholeRun(nodeRoles, history, faults, colour)}${key([], [], colour)}</figure>`)
    )
  const marked = markedEvents(story, record, history)
  const times = marked.flatMap(({ event, operation }) => [
    event.timeNs,
    ...(operation === undefined ? [] : [operation.startNs]),
  ])
  const fromNs = Math.min(story.violationNs, ...times)
  const name = leadAnomaly(record.results.flatMap(({ anomalies }) => anomalies))?.name ?? record.verdict
  return html`${card(html`${story.gist !== undefined && html`<p class="sentence">${clipped(story.gist, 800)}</p>`}
<figure><div class="scroll" tabindex="0" role="region" aria-label="Roles, terms and events around the violation">${picture(story, marked, faults, colour, name)}</div>
${key(marked, actingBetween(faults, fromNs, story.violationNs), colour)}</figure>
${eventList(marked)}
<figure class="whole"><h3>Over the whole run</h3>${wholeRun(nodeRoles ?? story.nodes, history, faults, colour, { fromNs, violationNs: story.violationNs })}</figure>`)}
${logSection(story.moments.map(logsAt))}
${messages(story, marked)}`
}

function card(content: Content): Markup {
  return html`<section class="card" id="inside" aria-labelledby="inside-title"><h2 id="inside-title">What happened inside</h2>
${content}
</section>`
}

function logsAt({ timeNs, title, of, indexes, logs }: InsideMoment): ShownLogs {
  return {
    title: `${seconds(timeNs)}: ${title}`,
    indexes,
    logs: logs.map((log) => ({
      ...log,
      name: log.node,
      notes: [roleWords(log), `commit ${log.commit}, applied ${log.applied}`],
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

/** Where the sections are, for the page's list of contents. */
export function insideContents({
  inside: story,
  nodeRoles,
  finalLogs,
}: RunRecord): readonly { id: string; title: string }[] {
  const inside = { id: 'inside', title: 'What happened inside' }
  if (story === undefined) return (nodeRoles ?? finalLogs) === undefined ? [] : [inside]
  return [
    inside,
    ...(story.moments.length === 0 ? [] : [{ id: 'logs', title: 'Logs' }]),
    ...(story.messages.length === 0 ? [] : [{ id: 'messages', title: 'Messages' }]),
  ]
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
  return html`<figcaption class="key">${bars.map(([role, y, height]) => html`<span><svg viewBox="0 0 22 12" aria-hidden="true"><rect class="${role} t-1" x="1" y="${y}" width="20" height="${height}"/></svg>${role}</span>`)}
<span><svg viewBox="0 0 22 12" aria-hidden="true"><path class="down-line" d="M1 6h20"/></svg>down</span><span>shades are terms</span>
${kinds.map((kind) => html`<span><svg viewBox="0 0 22 12" aria-hidden="true"><rect class="strip-${colour(kind)}" x="1" y="4" width="20" height="4"/></svg>${clipped(kind, 40)}</span>`)}
${marked.some(({ operation }) => operation !== undefined) && html`<span><svg viewBox="0 0 22 12" aria-hidden="true"><rect class="strong" x="1" y="1" width="20" height="10" rx="2.5"/></svg>operation of the witness, at the node it was sent to</span>`}
${marked.length > 0 && html`<span>letters are the events below; time is stretched where much happens</span>`}</figcaption>`
}

/** The few events that matter, as a list: what the picture shows, in words. */
function eventList(marked: readonly MarkedEvent[]): Markup {
  const decimals = decimalsOf(marked.map(({ event }) => event.timeNs))
  return html`<div class="scroll flowing" tabindex="0" role="region" aria-label="Events"><table class="events"><thead><tr><th scope="col">Sign</th><th scope="col" class="number">Time</th><th scope="col">What</th><th scope="col">Nodes</th><th scope="col">What happened</th></tr></thead><tbody>${marked.map((each) => eventRow(each, decimals))}</tbody></table></div>`
}

/** Milliseconds, or microseconds where they are needed to tell events apart. */
function decimalsOf(times: readonly number[]): number {
  const distinct = [...new Set(times)].sort((a, b) => a - b)
  return distinct.some((timeNs, i) => i > 0 && timeNs - (distinct[i - 1] as number) < 1e6) ? 6 : 3
}

function eventRow(each: MarkedEvent, decimals: number): Markup {
  const { event, operation } = each
  const { timeNs, kind, nodes, sentence, wrong } = event
  const did =
    operation !== undefined &&
    html`<span class="mono">${operationLabel(operation)}</span> by process ${operation.process}. `
  return html`<tr><th scope="row">${markSign(each)}</th><td class="number">${seconds(timeNs, decimals)}</td><td class="soft">${WORD[kind]}</td><td class="plain">${clipped(nodes.join(', '), 60)}</td><td>${did}${wrong ? html`<b>${clipped(sentence, 600)}</b>` : clipped(sentence, 600)}</td></tr>`
}
