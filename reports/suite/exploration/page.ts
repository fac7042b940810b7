/** Renders the analysis of an exploration: its findings, the worst first, and then what was tested and what never happened. */
import { drawsIn, type ExplorationResult, folderOf, type RunCounts } from '../../../harness/core/results/exploration.ts'
import type { CellResult, SuiteResult } from '../../../harness/core/results/suite-result.ts'
import { asSentence, count, counted, dateText } from '../../format.ts'
import { bulletList, card, cardFrame, details, keyFigure, note, scrollable } from '../../html/blocks.ts'
import { startCommands } from '../../html/browser/commands.ts'
import { htmlDocument } from '../../html/document.ts'
import { type Content, constantMarkup, html, type Markup, ownLines } from '../../html/markup.ts'
import { STYLE } from '../../html/style.ts'
import { type Column, table } from '../../html/table.ts'
import { type KeptFiles, PICTURE_STYLES, pictureIfKept } from '../failure-picture.ts'
import { notRunRows, STATUS_SYMBOL, seedLabel, sentenceLists } from '../rows.ts'
import { linked, TONE } from '../run-table.ts'
import { findingCard } from './finding-card.ts'
import {
  explorationHeadline,
  followUpText,
  frequencyText,
  groupsOf,
  minutesText,
  neverReachedSentences,
  type ShownFinding,
  untestedSentences,
} from './sentences.ts'

const SENTENCES_SHOWN = 200
const SCRIPT = constantMarkup(`(${startCommands})(document, window)\n`)

const ANALYSIS_STYLE = constantMarkup(`
.finding + .finding { margin-top: 26px; padding-top: 22px; } .finding .cause { margin: 10px 0; font-size: 15px; }
.finding-head h3 { font-size: 19px; } .finding-head h3 a { color: inherit; } .apart .finding-head h3 { color: var(--text); }
.finding-head code, .finding .cause code, .contents td { overflow-wrap: anywhere; } .finding .replay, .finding > details { margin-top: 10px; }
.finding summary { min-height: 24px; } .finding pre { max-height: 26em; overflow: auto; } .draft code { white-space: pre-wrap; }
.banner h2, .card h3.part { font-size: 15px; margin: 14px 0 4px; } :is(.banner, #never) ul { padding-left: 20px; }
.contents { margin-top: 14px; } .contents table { width: 100%; } .contents :is(td:not(.number), tbody th) { white-space: normal; }
.tested { display: grid; grid-template-columns: repeat(auto-fit, minmax(250px, 1fr)); gap: 8px 32px; align-items: start; }
.tested table { width: 100%; } .tested tbody th { font-weight: 400; white-space: normal; overflow-wrap: anywhere; }
`)

export type AnalysisOptions = {
  /** The words that start ordeal in the user's shell. */
  readonly command?: string
  /** Reads the files of a kept run, for its picture. */
  readonly filesOf?: (folder: string) => KeptFiles | undefined
}

export function analysisPage(
  result: SuiteResult,
  cell: CellResult,
  { command = 'ordeal', filesOf }: AnalysisOptions = {},
): string {
  const exploration = cell.exploration as ExplorationResult
  const { counting, unspecified, ofObservation } = groupsOf(exploration)
  const numbered = [...counting, ...unspecified, ...ofObservation]
  const cards = (findings: readonly ShownFinding[]): Content =>
    findings.map((finding) => {
      const [number, folder] = [numbered.indexOf(finding) + 1, folderOf(finding)]
      const picture =
        finding.kind === 'anomaly' ? pictureIfKept({ folder, kind: finding.name }, number, filesOf) : undefined
      return findingCard(finding, exploration, { number, command, picture })
    })
  const apart = (id: string, title: string, why: string, findings: readonly ShownFinding[]): Content =>
    findings.length > 0 && card(id, title, [note(why), html`<div class="apart">${cards(findings)}</div>`])
  return htmlDocument({
    title: explorationHeadline(exploration),
    brand: ['analysis', cell.name],
    styles: [STYLE, ...PICTURE_STYLES, ANALYSIS_STYLE],
    main: ownLines(
      banner(result, cell, counting),
      counting.length > 0 && card('findings', 'Findings', cards(counting)),
      apart('unspecified', 'Damage under unspecified conditions', UNSPECIFIED, unspecified),
      apart('observation', 'Crashes that only observation caused', OF_OBSERVATION, ofObservation),
      card('tested', 'What was tested', tested(exploration)),
      card('never', 'What never happened', neverHappened(exploration)),
    ),
    footer:
      'Runs are grouped by their symptom, so two bugs with one symptom are one finding. ' +
      'The search avoids tests that would show an old finding, which lowers its count. ' +
      'Relative paths begin in the folder of this page, and result.json lists every run.',
    script: SCRIPT,
  })
}

const UNSPECIFIED =
  'These break no promise that ordeal knows of, so they fail nothing. With --fail-on-unspecified they do.'
const OF_OBSERVATION = 'Ordeal calls this code only to observe or manage the cluster, so these crashes fail nothing.'

function banner(result: SuiteResult, cell: CellResult, findings: readonly ShownFinding[]): Markup {
  const exploration = cell.exploration as ExplorationResult
  const status = result.cells.length === 1 ? result.status : cell.status
  const { seconds, concluded, stopped } = exploration
  const facts = [
    result.startedAt && dateText(result.startedAt),
    `${minutesText(seconds.search + seconds.followUps)} of runs`,
  ]
  const symbol = html`<span class="symbol" aria-hidden="true">${STATUS_SYMBOL[status]}</span>`
  const title = html`<div><h1>${explorationHeadline(exploration)}</h1><p>${facts.filter(Boolean).join(' · ')}</p></div>`
  const share = Math.round((100 * seconds.clients) / Math.max(1, seconds.search))
  const figures = [
    keyFigure(
      'Reached a conclusion',
      `${count(concluded)} of ${count(drawsIn(exploration))}`,
      stopped > 0 ? `The budget stopped ${count(stopped)} more.` : undefined,
    ),
    keyFigure('Operations', count(cell.runs.reduce((sum, { figures }) => sum + (figures?.operations ?? 0), 0))),
    exploration.confirmed ? keyFigure('Confirmed faults', count(exploration.confirmed)) : undefined,
    keyFigure('Search', minutesText(seconds.search), `Clients were at work for ${share}% of it.`),
    keyFigure('Repeating and shrinking', minutesText(seconds.followUps)),
  ]
  return cardFrame({ class: `banner ${TONE[status]}` }, [
    html`<div class="verdict">${symbol}${title}</div>`,
    findings.length > 0 &&
      scrollable('List of the findings', table(contentsColumns(exploration, findings), findings), 'contents'),
    html`<dl class="figures">${figures}</dl>`,
    remarks(
      { ...result, cells: [cell], changes: result.changes?.filter((each) => each.cell === cell.name) ?? [] },
      result.changes !== undefined,
    ),
  ])
}

function contentsColumns(
  exploration: ExplorationResult,
  findings: readonly ShownFinding[],
): readonly Column<ShownFinding>[] {
  const numberOf = (finding: ShownFinding): number => findings.indexOf(finding) + 1
  return [
    {
      head: 'Finding',
      isRowHeader: true,
      cell: (each) => html`<a href="#finding-${numberOf(each)}">${numberOf(each)}. ${each.headline}</a>`,
    },
    { head: 'Came in', isNumber: true, cell: (each) => frequencyText(each, exploration) },
    { head: 'Repeated', cell: ({ followUp }) => followUpText(followUp) },
  ]
}

function remarks({ changes, ...result }: SuiteResult, hasBaseline: boolean): Content {
  const notRun = notRunRows(result).map(({ why }) => why)
  const lists = [
    ...sentenceLists({ ...result, ...(hasBaseline && { changes }) }, SENTENCES_SHOWN),
    { title: 'Ended early', lines: notRun },
  ]
  return lists.map(({ title, lines }) => lines.length > 0 && html`<h2>${title}</h2>${bulletList(lines)}`)
}

function tested({ tested, inconclusive }: ExplorationResult): Content {
  const tally = (head: string, runs: RunCounts = {}): Content => {
    const columns: readonly Column<readonly [string, number]>[] = [
      { head, isRowHeader: true, cell: ([name]) => name },
      { head: 'Runs', isNumber: true, cell: ([, number]) => count(number) },
    ]
    return Object.keys(runs).length > 0 && table(columns, Object.entries(runs))
  }
  const open = inconclusive.map(({ code, sentence, seeds, folder }) => [
    `${counted(seeds.length, 'draw')} with ${code} (${seedLabel(seeds)}). `,
    linked('One of them', folder),
    `: ${asSentence(sentence)}`,
  ])
  return [
    note(
      'These tables count the runs that reached a conclusion. A fault family counts only if a measurement confirmed it.',
    ),
    html`<div class="tested"><div>${tally('Workload', tested.workloads)}${tally('Scenario', tested.forms)}
${tally('Nodes', tested.sizes)}${tally('Event', tested.events)}</div>
${tally('Fault', tested.faults)}${tally('Setting', tested.settings)}</div>`,
    open.length > 0 && details('Draws without a conclusion', bulletList(open), undefined, true),
  ]
}

function neverHappened(exploration: ExplorationResult): Content {
  const [never, untested] = [neverReachedSentences(exploration), untestedSentences(exploration)]
  return [
    never.length === 0
      ? html`<p>Every workload, fault and event that ordeal could reach came in some run.</p>`
      : bulletList(never),
    untested.length > 0 && html`<h3 class="part">Never drawn</h3>${bulletList(untested)}`,
  ]
}
