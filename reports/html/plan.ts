/** Builds the section that shows what the plans of a run did, and when. A long list of steps is summarized by the lines of its plan. */
import type { RunRecord } from '../../harness/core/results/record.ts'
import type { StepRecord } from '../../harness/core/results/step-record.ts'
import { count, counted, duration, seconds } from '../format.ts'
import type { PlanSource } from '../plan-sources.ts'
import {
  latenessNs,
  latenessText,
  lateSteps,
  momentsText,
  placeOf,
  planNames,
  stepNotes,
  stepSummary,
  stepTitle,
} from '../plan-steps.ts'
import { clipped } from '../visible.ts'
import { card, details, note, scrollable } from './blocks.ts'
import { type Content, constantMarkup, html, type Markup, ownLines } from './markup.ts'
import { sourceTables } from './plan-source.ts'
import { type Column, table } from './table.ts'

const MOST_UNFOLDED = 24
const MOST_GROUPS = 16
const MOST_STEPS = 1000
/** This many of the most delayed steps are always shown, however many steps there are. */
const MOST_LATE = 5

/** On a narrow screen a row becomes a paragraph, so its cells repeat their column headings. */
export const PLAN_STYLE: Markup = constantMarkup(`
.plan-steps { margin-top: 10px; } .plan-steps td, .plan-steps th { padding-top: 4px; padding-bottom: 4px; }
.plan-steps .event th { font-weight: 400; font-style: italic; } .plan-steps .unit { display: none; }
.plan-steps tbody th, .plan-steps code { overflow-wrap: anywhere; }
.plan-steps .number + th { padding-left: 14px; } #plan details, #plan .plan-steps + p { margin-top: 10px; }
@media screen and (max-width: 640px) {
  .plan-steps .unit { display: inline; } .plan-steps td:empty { display: none; }
  .scroll.plan-steps tbody th { flex: 1 0 100%; order: -1; } .scroll.plan-steps tr > * { padding-left: 0; }
}
`)

const STEP_COLUMNS: readonly Column<StepRecord>[] = [
  { head: 'Planned', isNumber: true, cell: (step) => acts(step) && [unit('planned'), seconds(step.plannedNs)] },
  {
    head: 'Began',
    isNumber: true,
    cell: (step) => [unit(acts(step) ? 'began' : 'at'), seconds(step.beganNs)],
  },
  { head: 'Lateness', isNumber: true, cell: (step) => acts(step) && latenessText(latenessNs(step)) },
  {
    head: 'Took',
    title: 'The time until the cluster had carried out the action',
    isNumber: true,
    cell: (step) => acts(step) && step.doneNs > step.beganNs && [unit('took'), duration(step.doneNs - step.beganNs)],
  },
  {
    head: 'Step',
    isRowHeader: true,
    cell: (step) => [
      stepTitle(step),
      stepNotes(step).map((text) => html`<div class="soft small remark">${text}</div>`),
    ],
  },
  { head: 'Nodes', cell: ({ nodes }) => nodesCell(nodes) },
  { head: 'Fault', isNumber: true, cell: ({ fault }) => fault !== undefined && [unit('fault'), fault] },
  { head: 'Where', cell: where },
]

/** The repeated executions of one step, which have the same plan line and the same text. */
type Rounds = { readonly first: StepRecord; readonly all: readonly StepRecord[] }

const ROUND_COLUMNS: readonly Column<Rounds>[] = [
  { head: 'Times', isNumber: true, cell: ({ all }) => `${count(all.length)} ×` },
  { head: 'First', isNumber: true, cell: ({ first }) => [unit('first'), seconds(first.beganNs)] },
  {
    head: 'Last',
    isNumber: true,
    cell: ({ all }) => [unit('last'), seconds(Math.max(...all.map(({ beganNs }) => beganNs)))],
  },
  {
    head: 'At worst',
    isNumber: true,
    cell: ({ first, all }) => acts(first) && [unit('at worst'), latenessText(Math.max(...all.map(latenessNs)))],
  },
  { head: 'Step', isRowHeader: true, cell: ({ first }) => stepTitle(first) },
  { head: 'Nodes', cell: ({ all }) => nodesCell([...new Set(all.flatMap(({ nodes }) => nodes))].sort()) },
  { head: 'Where', cell: ({ first }) => where(first) },
]

export function planSection(record: RunRecord, sources: readonly PlanSource[] = []): Content {
  const { steps = [] } = record
  const summary = stepSummary(record)
  if (summary === undefined) return undefined
  const names = planNames(record)
  const moments = momentsText(record)
  const body = ownLines(
    moments !== undefined && html`<p>Moments at which an aimed fault was in force: ${moments}.</p>`,
    html`<p>${names.length > 0 && html`<code>${clipped(names.join(', '), 200)}</code>: `}${summary}.</p>`,
    sources.length > 0 && sourceTables(record, sources),
    steps.length > MOST_UNFOLDED ? longList(steps) : steps.length > 0 && stepTable('Table of the steps', steps),
  )
  return card('plan', 'Steps of the plan', body)
}

function longList(steps: readonly StepRecord[]): Content {
  const groups = Map.groupBy(steps, (step) => JSON.stringify([step.plan, step.place, step.did, step.text]))
  const rounds = [...groups.values()].map((all): Rounds => ({ first: all[0] as StepRecord, all }))
  const late = lateSteps(steps).slice(0, MOST_LATE)
  const rest = steps.length - MOST_STEPS
  const byLine = table(ROUND_COLUMNS, rounds.slice(0, MOST_GROUPS), { rowAttributes: ({ first }) => rowClass(first) })
  return [
    scrollable('Steps by line of the plan', byLine, 'flowing plan-steps'),
    rounds.length > MOST_GROUPS && note(`And ${counted(rounds.length - MOST_GROUPS, 'more different step')}.`),
    late.length > 0 && [html`<h3 class="after">The greatest delays</h3>`, stepTable('The greatest delays', late)],
    details(
      rest > 0 ? `The first ${count(MOST_STEPS)} steps` : `Each of the ${count(steps.length)} steps`,
      [
        stepTable('Each step in order of time', steps.slice(0, MOST_STEPS)),
        rest > 0 && note(`And ${count(rest)} more in record.json.`),
      ],
      'long-table',
    ),
  ]
}

function stepTable(label: string, steps: readonly StepRecord[]): Markup {
  return scrollable(label, table(STEP_COLUMNS, steps, { rowAttributes: rowClass }), 'flowing plan-steps')
}

function rowClass(step: StepRecord): Content {
  return !acts(step) && html` class="event"`
}

function acts({ did }: StepRecord): boolean {
  return did !== 'trigger'
}

function unit(word: string): Markup {
  return html`<span class="unit soft">${word} </span>`
}

function nodesCell(nodes: readonly string[]): Content {
  return nodes.length > 0 && [unit('on'), clipped(nodes.join(', '), 120)]
}

/** A page may be shared, so it leaves out the folder of the plan. */
function where(step: StepRecord): Markup {
  return html`<code>${placeOf(step)}</code>`
}
