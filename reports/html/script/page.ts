/**
 * Renders the page of one attempt of a directed scenario: what was proved, the members' logs side by side, their
 * messages, and what clients saw. The page depends only on the attempt's files.
 */

import type { Fact, FactKind, FactStatus, Proof } from '../../../harness/core/fact.ts'
import type { History } from '../../../harness/core/history/history.ts'
import { type ClientOp, isClientOp } from '../../../harness/core/history/op.ts'
import { hasServerFinding, outcomeWord, type ScriptRecord } from '../../../harness/core/results/script-record.ts'
import type { CheckResult } from '../../../harness/core/verdict.ts'
import { expectedRows } from '../../crash-sentences.ts'
import { notCheckedRows } from '../../doubt-sentences.ts'
import { excusedRows } from '../../exit-sentences.ts'
import { asSentence, counted, seconds, value } from '../../format.ts'
import { guessText } from '../../guarantee-cases.ts'
import type { StepLines } from '../../log-window.ts'
import type { PlanSource } from '../../plan-sources.ts'
import { headerText, testFacts, VERDICT_SYMBOL } from '../../run-sentences.ts'
import { membersOf, withNodeNames } from '../../script-roles.ts'
import { clipped, LONGEST_SENTENCE } from '../../visible.ts'
import { bulletList, card, details, factList, note, scrollable, tag } from '../blocks.ts'
import { htmlDocument } from '../document.ts'
import { INSIDE_STYLE } from '../inside/inside-style.ts'
import { termSection } from '../inside/terms.ts'
import { type Content, constantMarkup, html, type Markup, ownLines } from '../markup.ts'
import { SOURCE_STYLE, sourceTables } from '../plan-source.ts'
import { RAFT_STYLE } from '../raft/raft-style.ts'
import { settingsSection } from '../settings.ts'
import { STYLE } from '../style.ts'
import { type Column, table } from '../table.ts'
import { scriptLogs, scriptMessages } from './diagrams.ts'
import { citedOps, resultText } from './history-steps.ts'
import { scriptBanner, scriptTitle } from './script-banner.ts'
import { stepLog } from './step-logs.ts'
import { STEPPER_SCRIPT } from './stepper.ts'
import { STEPPER_STYLE } from './stepper-style.ts'

const FILES: readonly (readonly [string, string])[] = [
  ['record.json', 'everything on this page, and more'],
  ['history.jsonl', 'every operation, one JSON object a line'],
  ['play.json', 'how the attempt went, with its notes'],
  ['script.json', 'what was run'],
]

const FACT_LABEL: Readonly<Record<FactStatus, string>> = {
  proved: '✓ proved',
  refuted: '✗ refuted',
  unknown: '? unknown',
}
const FACT_TONE: Readonly<Record<FactStatus, string>> = { proved: 'valid', refuted: 'invalid', unknown: 'unknown' }
const PROOFS_SHOWN = 12
const OUTCOME_LABEL = { ok: 'ok', fail: 'failed', info: 'unknown' } as const
const OPERATIONS_SHOWN = 150

const SCRIPT_STYLE = constantMarkup(`
.fact-group + .fact-group { margin-top: 22px; }
.sequence { margin: 0; padding-left: 22px; }
.proofs { padding-left: 18px; margin-top: 4px; font-size: 13px; }
`)

export function scriptReport(
  record: ScriptRecord,
  history: History,
  logs: readonly StepLines[] = [],
  sources: readonly PlanSource[] = [],
): string {
  // Steps that are drawn from the Raft logs have no times, so only the section of all lines has theirs.
  const ofSteps = record.sequence?.indexes.length === 0 ? logs.slice(1) : []
  const underSteps = ofSteps.map((step) => stepLog('What the nodes logged meanwhile', step, record.plan, history, true))
  const banner = scriptBanner(record, history, underSteps, sources)
  const source =
    sources.length > 0 && card('source', 'The script and the times of its steps', sourceTables(record, sources))
  return htmlDocument({
    title: `${VERDICT_SYMBOL[record.verdict]} ${outcomeWord(record)} · ${[...testFacts(record), scriptTitle(record)].join(' · ')}`,
    brand: ['scenario', headerText(record, record.plan.scenario)],
    styles: [
      STYLE,
      RAFT_STYLE,
      STEPPER_STYLE,
      SCRIPT_STYLE,
      ...(record.terms ? [INSIDE_STYLE] : []),
      ...(sources.length === 0 ? [] : [SOURCE_STYLE]),
    ],
    main: html`${banner}${source}${record.terms && termSection(record.terms, history)}${logSection(record, history, logs)}
${factSection(record)}
${record.sequence === undefined && scriptLogs(record)}
${scriptMessages(record, history)}
${operationSection(record, history)}
${momentSection(record)}
${checks(record)}${settingsSection(record.plan.configuration, record.declared)}
${files(record)}`,
    script: STEPPER_SCRIPT,
    footer:
      'Times are seconds since the script\u2019s start. ' +
      'The page is made from the attempt\u2019s files alone; making it again never changes a verdict.',
  })
}

function logSection(record: ScriptRecord, history: History, logs: readonly StepLines[]): Content {
  // If the script stopped early, the reason is in the lines after its last step.
  const steps = logs.map((step) =>
    stepLog(
      withNodeNames(record, clipped(step.title, 300)),
      step,
      record.plan,
      history,
      !!record.stopped && step === logs.at(-1),
    ),
  )
  return logs.length > 0 && card('logged', 'What the nodes logged', [note(`Time 0 is ${record.zeroAt}.`), steps])
}

/** Lists the events that the script noted, with their times. It is shown only with the step-by-step section, which cites them. */
function momentSection(record: ScriptRecord): Content {
  let steps = 0
  const moments = record.story.moments.map(({ name, timeNs, scene }): [string, string] => [
    seconds(timeNs),
    scene ? `step ${++steps} ended` : withNodeNames(record, name),
  ])
  return (
    record.sequence &&
    card('script', 'What the script did', [
      factList(moments),
      note('history.jsonl also has each fault, with the measurement that confirmed it.'),
    ])
  )
}

const CHECK_COLUMNS: readonly Column<CheckResult>[] = [
  { head: 'Checker', isRowHeader: true, cell: ({ checker }) => checker },
  { head: 'Verdict', cell: ({ verdict }) => tag(verdict, `${VERDICT_SYMBOL[verdict]} ${verdict}`) },
  { head: 'Found', cell: foundCell },
]

function checks(record: ScriptRecord): Markup {
  const { results, versions } = record
  const notes = [...excusedRows(record), ...expectedRows(record), ...notCheckedRows(record)].map(({ text }) =>
    note(asSentence(text)),
  )
  const versionList = factList(Object.entries(versions).map(([name, version]) => [name, clipped(version, 200)]))
  const body = ownLines(
    [scrollable('Checks', table(CHECK_COLUMNS, results), 'stacked'), notes],
    html`<h3 class="lead">Versions</h3>${versionList}`,
  )
  const isInside = hasServerFinding(record) || results.some(({ isMonitor }) => isMonitor)
  return card('checks', isInside ? 'Checks' : 'Checks of what clients saw', body)
}

function foundCell({ reason, anomalies }: CheckResult): Content {
  if (anomalies.length === 0) return reason === undefined ? 'nothing' : clipped(reason, 600)
  return anomalies.map(({ name, sentence }) => html`<p><b>${name}</b>: ${clipped(sentence, 600)}</p>`)
}

function files(record: ScriptRecord): Markup {
  const nodes = membersOf(record)
  const isSimulated = record.plan.seed !== undefined
  const linked = (folder: string) =>
    nodes.map((node, i) => [i > 0 && ', ', html`<a href="${folder}/${node}/">${node}</a>`])
  const facts = FILES.map(([name, what]): [Content, Content] => [html`<a href="${name}">${name}</a>`, what])
  if (record.hasNoLogs !== true)
    facts.push([isSimulated ? "The members' logs" : "Copies of the members' logs", linked('evidence')])
  if (!isSimulated) facts.push(['What their servers wrote', linked('nodes')])
  return card('files', 'Files of this attempt', ownLines(factList(facts)))
}

/** Lists the facts of the attempt with their proofs. */
function factSection(record: ScriptRecord): Markup {
  const facts = record.facts.map((fact) => ({ ...fact, sentence: withNodeNames(record, fact.sentence) }))
  const of = (kind: FactKind) => facts.filter((fact) => fact.kind === kind)
  const body = ownLines(
    facts.length === 0 && html`<p class="soft">The attempt stopped early, so no fact was judged.</p>`,
    [group('The situation', of('reached'), record), group('The guarantee', of('held'), record)],
  )
  return card('facts', 'What was proved', body)
}

function group(title: string, facts: readonly Fact[], record: ScriptRecord): Content {
  if (facts.length === 0) return undefined
  const shown = new Set(record.messages.map(({ n }) => n))
  const found = (fact: Fact) => {
    const guess = guessText(record, fact)
    return [clipped(fact.sentence, LONGEST_SENTENCE), guess !== undefined && note(guess), proofList(fact.proofs, shown)]
  }
  const columns: readonly Column<Fact>[] = [
    { head: 'Fact', isRowHeader: true, cell: ({ name }) => name },
    { head: 'Status', cell: ({ status }) => tag(FACT_TONE[status], FACT_LABEL[status]) },
    { head: 'Found', cell: found },
  ]
  return scrollable(
    title,
    table(columns, facts, { caption: title, rowAttributes: ({ name }) => html` id="fact-${name}"` }),
    'stacked fact-group',
  )
}

function proofList(proofs: readonly Proof[], shown: ReadonlySet<number>): Content {
  if (proofs.length === 0) return undefined
  const items = proofs.slice(0, PROOFS_SHOWN).map((proof) => html`${place(proof, shown)} ${clipped(proof.shows, 300)}`)
  if (proofs.length > PROOFS_SHOWN) items.push(html`and ${proofs.length - PROOFS_SHOWN} more in record.json`)
  return details(proofs.length === 1 ? 'where' : `${proofs.length} places`, bulletList(items, 'proofs'))
}

/**
 * Names the source of a proof. An operation, or a message that the diagram shows, becomes a link to its place on the
 * page.
 */
function place(proof: Proof, shown: ReadonlySet<number>): Content {
  if ('op' in proof) return html`<a class="mono" href="#op-${proof.op}">op ${proof.op}</a>:`
  if ('trace' in proof) {
    const label = `message ${proof.trace}`
    return shown.has(proof.trace)
      ? html`<a class="mono" href="#message-${proof.trace}">${label}</a>:`
      : html`<span class="mono">${label}</span>:`
  }
  return html`<span class="mono">${proof.node} ${proof.file}:${proof.offset}</span>:`
}

/** `name` is the name that the script gave to the operation. */
type OperationRow = {
  readonly begun: ClientOp
  readonly ended: ClientOp | undefined
  readonly name: string | undefined
}

const OPERATION_COLUMNS: readonly Column<OperationRow>[] = [
  {
    head: 'Op',
    isLabelled: true,
    isRowHeader: true,
    cell: ({ begun, ended }) => [anchor(begun), anchor(ended), begun.index],
  },
  { head: 'Called', cell: ({ name }) => name },
  { head: 'Node', cell: ({ begun }) => begun.node },
  { head: 'Function', cell: ({ begun }) => [begun.f, begun.key !== undefined && ` ${begun.key}`] },
  { head: 'Value', isLabelled: true, cell: ({ begun }) => value(begun.value, 60) },
  { head: 'Outcome', cell: outcomeCell },
  { head: 'From', isLabelled: true, isNumber: true, cell: ({ begun }) => timeOf(begun) },
  { head: 'To', isLabelled: true, isNumber: true, cell: ({ ended }) => ended && timeOf(ended) },
]

function operationSection(record: ScriptRecord, history: History): Markup {
  const names = new Map(
    Object.entries(record.story.operations).map(([name, index]) => [index, withNodeNames(record, name)]),
  )
  const all = [...history.operations()]
  // Under a workload there are too many operations to list, so those that the page refers to come before the others.
  const cited = citedOps(record)
  const rank = ({ invocation, completion = -1 }: (typeof all)[number]) =>
    cited.has(invocation) || cited.has(completion) ? 0 : 1
  const shown = all
    .toSorted((a, b) => rank(a) - rank(b))
    .slice(0, OPERATIONS_SHOWN)
    .sort((a, b) => a.invocation - b.invocation)
  const rows = shown.flatMap(({ invocation, completion }): OperationRow[] => {
    const begun = history.op(invocation)
    const ended = completion === undefined ? undefined : history.op(completion)
    if (!isClientOp(begun)) return []
    return [{ begun, ended: ended !== undefined && isClientOp(ended) ? ended : undefined, name: names.get(invocation) }]
  })
  const { main = [], filler = [] } = Object.groupBy(rows, ({ begun, ended }) =>
    cited.size === 0 || cited.has(begun.index) || cited.has(ended?.index ?? -1) ? 'main' : 'filler',
  )
  const others = scrollable('Other operations', table(OPERATION_COLUMNS, filler), 'flowing')
  const body = ownLines(
    scrollable('Operations', table(OPERATION_COLUMNS, main), 'flowing'),
    filler.length > 0 && details(`${counted(filler.length, 'other request')}, which no finding cites`, others),
    all.length > OPERATIONS_SHOWN && note(`And ${all.length - OPERATIONS_SHOWN} more in history.jsonl.`),
  )
  return card('operations', 'What clients saw', body)
}

function anchor(op: ClientOp | undefined): Content {
  return op && html`<span id="op-${op.index}"></span>`
}

function timeOf(op: ClientOp): string {
  return `${(op.time / 1e9).toFixed(3)} s`
}

function outcomeCell({ ended }: OperationRow): Content {
  const type = ended?.type === 'ok' || ended?.type === 'fail' ? ended.type : 'info'
  const error = ended?.error
  return [
    OUTCOME_LABEL[type],
    type === 'ok' && html` <span class="mono">${resultText(ended)}</span>`,
    error && html`<div class="soft small">${clipped(`${error.code}: ${error.message}`, 200)}</div>`,
  ]
}
