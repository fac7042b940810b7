/** Shows one finding of an exploration: what was seen, how often, its smallest plan, and how to repeat and report it. */
import { type ExplorationResult, folderOf, type OtherRun } from '../../../harness/core/results/exploration.ts'
import { capitalized } from '../../format.ts'
import { definition, details, tag } from '../../html/blocks.ts'
import { type Content, html, type Markup, ownLines } from '../../html/markup.ts'
import { typedCommand } from '../../trusting-command.ts'
import { commandBox } from '../failure-card.ts'
import { seedLabel } from '../rows.ts'
import { linked } from '../run-table.ts'
import { tryText } from '../try-sentences.ts'
import { bugReport } from './bug-report.ts'
import {
  bugsText,
  companionsText,
  diskText,
  followUpSentences,
  frequencyText,
  minutesText,
  promiseText,
  repeatingCommand,
  type ShownFinding,
  testText,
} from './sentences.ts'

/** `command` has the words that start ordeal in the user's shell. */
type FindingPlace = { readonly number: number; readonly command: string; readonly picture: Content }

export function findingCard(
  finding: ShownFinding,
  exploration: ExplorationResult,
  { number, command, picture }: FindingPlace,
): Markup {
  const { name, headline, evidence, example, followUp, known } = finding
  const { smallest } = followUp ?? {}
  const folder = folderOf(finding)
  const typed = (line: string): string => typedCommand(line, command, exploration.needsTrust)
  const body = ownLines(
    html`<div class="finding-head"><h3>${number}. ${linked(headline, folder)}</h3><code>${name}</code>${known !== undefined && tag('setting', 'known')}</div>`,
    html`<dl class="cause">${rowsOf(finding, exploration)}</dl>`,
    picture,
    smallest && details('The smallest plan', html`<pre>${smallest.plan}</pre>`, undefined, smallest.faults > 0),
    evidence !== '' &&
      details('Operations and log lines', html`<pre>${evidence}</pre>`, undefined, picture === undefined),
    folder === undefined
      ? commandBox(`again-${number}`, 'Make the same test again', typed(example.command))
      : commandBox(`again-${number}`, 'Run it again from its files', typed(repeatingCommand(folder)), folder),
    details(
      'Draft of a bug report',
      commandBox(`draft-${number}`, 'Markdown', bugReport(finding, exploration)),
      'draft',
    ),
  )
  return html`<div class="finding" id="finding-${number}">${body}</div>`
}

function rowsOf(finding: ShownFinding, exploration: ExplorationResult): Content {
  const { rows, seeds, example, followUp, firstAfterSeconds, unspecified, known, otherWorkloads = [] } = finding
  const { smallest } = followUp ?? {}
  const settings = smallest?.settings ?? example.test.settings
  const often = `${frequencyText(finding, exploration)} (${seedLabel(seeds)}), first after ${minutesText(firstAfterSeconds)} of runs.`
  const ofVersion = example.subject === exploration.subject ? '' : ` It ran on ${example.subject}.`
  const all: readonly (readonly [string, Content])[] = [
    ...rows.map(({ label, text }) => [capitalized(label), text] as const),
    ['With it', companionsText(finding)],
    [unspecified ? 'Unspecified' : 'Promises', promiseText(finding)],
    ['Disks', diskText(finding)],
    ['Known bug', bugsText(finding)],
    ['Listed as known', known],
    ['How often', often],
    [
      'Found by',
      html`${linked(`Seed ${example.seed}`, example.folder)}: ${testText(example.test)}.${ofVersion} ${tryText(finding)}`,
    ],
    ...otherWorkloads.map((other) => ['Also in', otherRun(other)] as const),
    ['Repeated', followUpSentences(followUp)],
    ['Settings', settings.length > 0 && settings.map((each) => html`${tag('setting', each)} `)],
  ]
  return all.map(([term, description]) => description && definition(term, description))
}

function otherRun(other: OtherRun): Content {
  const { workload, seed, folder, what, unspecified, ofTry } = other
  const run = ofTry === undefined ? `Seed ${seed}` : `A try after seed ${seed}`
  return html`${linked(run, folder)}, with ${workload}: ${what} ${unspecified} ${bugsText(other)}`
}
