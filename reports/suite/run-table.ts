/** Builds the tables of a suite's page, which show what each cell and each run tried and found. */
import {
  type CellResult,
  OUTCOMES,
  outageNsOf,
  outcomeOfRun,
  type RunOutcome,
  type TimedRun,
} from '../../harness/core/results/suite-result.ts'
import { count, counted, duration } from '../format.ts'
import { note, scrollable, tag } from '../html/blocks.ts'
import { type Content, html, type Markup } from '../html/markup.ts'
import { outageChart } from '../html/outage-chart.ts'
import { type Column, table } from '../html/table.ts'
import { countText, STATUS_SYMBOL, secondsOf, totalsOfRuns } from './rows.ts'

export const TONE: Readonly<Record<RunOutcome, string>> = {
  failed: 'invalid',
  unknown: 'unknown',
  incomplete: 'unknown',
  known: 'setting',
  passed: 'valid',
}
const MOST_RUNS = 2_000

/** A table row shows either one run with its seed, or all runs of one test configuration (`cell`), the most notable first. */
type Row = {
  readonly cell: CellResult
  readonly outcome: RunOutcome
  readonly runs: readonly TimedRun[]
  readonly seed?: number
}

const COLUMNS: readonly Column<Row>[] = [
  { head: 'Result', cell: ({ outcome }) => outcomeTag(outcome) },
  { head: 'Name', isRowHeader: true, cell: (row) => fewLines(nameCell(row)) },
  { head: 'Totals', class: 'sums small', cell: totalsCell },
  { head: 'Failovers', isNumber: true, isLabelled: true, cell: (row) => total(row, 'failovers') },
  { head: 'Took', isNumber: true, isLabelled: true, cell: ({ runs }) => runs.length > 0 && timeText(runs) },
  { head: 'Longest outage', isLabelled: true, class: 'down', cell: outageCell },
  { head: 'Successes', class: 'spark', cell: chartCell },
]

export function cellTable(cells: readonly CellResult[]): Markup {
  const rows = cells.map((cell): Row => {
    const runs = cell.runs.toSorted(byNotability)
    return { cell, runs, outcome: cell.status === 'passed' && runs[0] ? outcomeOfRun(runs[0]) : cell.status }
  })
  return tableOf('Table of the cells', rows)
}

export function runTable(cells: readonly CellResult[]): Content {
  const all = cells.flatMap((cell) => cell.runs.map((run) => ({ cell, run })))
  const shown = new Set(all.toSorted((a, b) => byNotability(a.run, b.run)).slice(0, MOST_RUNS))
  const rows = all
    .filter((each) => shown.has(each))
    .map(({ cell, run }) => ({ cell, runs: [run], outcome: outcomeOfRun(run), seed: run.seed }))
  const rest = all.length - rows.length
  return [
    rest > 0 &&
      note(`The table and the search leave out ${counted(rest, 'run')} with better results or shorter outages.`),
    tableOf('Table of the runs', rows),
  ]
}

function byNotability(a: TimedRun, b: TimedRun): number {
  return OUTCOMES.indexOf(outcomeOfRun(a)) - OUTCOMES.indexOf(outcomeOfRun(b)) || outageNsOf(b) - outageNsOf(a)
}

function tableOf(label: string, rows: readonly Row[]): Markup {
  const rowAttributes = ({ outcome, runs, seed }: Row) => [
    html` data-results="${[...new Set([outcome, ...runs.map(outcomeOfRun)])].join()}" data-seed="${seed}"`,
    html` data-outage="${outageNsOf(withLongestOutage(runs))}" data-time="${secondsOf(runs).toFixed(3)}"`,
  ]
  const worstFirst = rows.toSorted((a, b) => OUTCOMES.indexOf(a.outcome) - OUTCOMES.indexOf(b.outcome))
  return scrollable(label, table(COLUMNS, worstFirst, { rowAttributes, lineBreaks: 'rows' }), 'runs')
}

function nameCell({ cell, runs, seed }: Row): Content {
  const [first] = runs
  const kept = runs.find(({ folder }) => folder !== undefined)
  const { figures, found, failure, verdict } = first ?? {}
  const headline = figures?.headline ?? failure?.cause
  const tally = seed === undefined ? countText([cell]) : `seed\u00a0${seed}`
  const place = seed !== undefined && first?.machine !== undefined && ` on ${first.machine}`
  const isAsExpected = verdict !== 'valid' && (found ?? failure) === undefined
  return [
    linked(cell.name, kept?.folder),
    html` <span class="soft small remark tally">${tally}${cell.drawsSeeds && ' (drawn)'}${place}</span> `,
    kept?.guarantees !== undefined &&
      html`<div class="remark small">${link('Page of the guarantees', kept.guarantees)}</div>`,
    headline !== undefined && html`<div class="remark">${headline}${isAsExpected && ', as expected'} </div>`,
    // The search finds a run by the names of its anomalies.
    html`<span hidden="">${found?.join(', ') ?? failure?.kind}</span>`,
  ]
}

/** The search also finds the text that does not fit, and the list of failures shows it. */
function fewLines(content: Content): Markup {
  return html`<div class="brief">${content}</div>`
}

function totalsCell(row: Row): Content {
  const operations = total(row, 'operations')
  return fewLines(totalsOfRuns(row.runs) || (operations && html`${operations} operations`))
}

function total({ runs }: Row, figure: 'operations' | 'failovers'): Content {
  const numbers = runs.flatMap(({ figures }) => figures?.[figure] ?? [])
  return numbers.length > 0 && count(numbers.reduce((sum, each) => sum + each))
}

export function withLongestOutage(runs: readonly TimedRun[]): TimedRun | undefined {
  return runs.reduce((longest, run) => (outageNsOf(run) > outageNsOf(longest) ? run : longest), runs[0])
}

function outageCell({ runs, seed }: Row): Content {
  const run = withLongestOutage(runs)
  const outage = run?.figures?.outage
  if (!outage) return outage === null && html`<span class="soft">none seen</span>`
  const length = seed === undefined ? linked(`${outage.length}, seed ${run?.seed}`, run?.folder) : outage.length
  const warned = runs.find(({ figures }) => figures?.warning !== undefined)
  const warning =
    warned && html`<div class="small warned" title="${warned.figures?.warning}">Warning for seed ${warned.seed}</div>`
  return html`<span title="${outage.cause}">${length}</span> ${warning}`
}

function chartCell({ runs }: Row): Content {
  const run = withLongestOutage(runs)
  return run?.figures?.chart && outageChart(run.figures.chart, `Successes over time with seed ${run.seed}`)
}

export function timeText(runs: readonly TimedRun[]): string {
  const seconds = Math.round(secondsOf(runs))
  return seconds < 100 ? duration(secondsOf(runs) * 1e9) : `${count(Math.floor(seconds / 60))} min ${seconds % 60} s`
}

export function outcomeTag(outcome: RunOutcome): Markup {
  return tag(TONE[outcome], `${STATUS_SYMBOL[outcome]} ${outcome}`)
}

/** Links the text to the page of a run, if its files were kept. */
export function linked(text: string, folder: string | undefined): Content {
  return folder === undefined ? text : link(text, `${folder}/report.html`)
}

function link(text: string, path: string): Markup {
  return html`<a href="${addressOf(path)}">${text}</a>`
}

/** Returns the relative URL of a path below the suite's page. */
export function addressOf(path: string): string {
  const segments = path.split('/').map((segment) => encodeURIComponent(segment.toWellFormed()))
  return `./${segments.join('/')}`
}
