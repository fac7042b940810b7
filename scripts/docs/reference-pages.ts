/**
 * Generates the pages of docs/generated/ from the registries, so that they cannot disagree with the code. `npm run
 * docs` writes the pages, and a house test checks that they are up to date.
 */

import type { Command } from 'commander'
import { FILE_MODELS } from '../../checkers/history-file.ts'
import { CHECKERS } from '../../checkers/index.ts'
import { MONITOR_MEANINGS } from '../../checkers/raft/monitor/declared.ts'
import { anomalyRows } from '../../harness/cli/commands/anomaly-rows.ts'
import { createProgram } from '../../harness/cli/program/program.ts'
import { type Checker, DEFAULT_BUDGET } from '../../harness/contracts/checker.ts'
import { unsupported, type Workload } from '../../harness/contracts/workload.ts'
import { ANOMALY_GROUPS } from '../../harness/core/results/anomaly-groups.ts'
import { ANOMALY_KINDS } from '../../harness/core/results/anomaly-kinds.ts'
import { WORKLOADS } from '../../harness/workloads/index.ts'
import { PRODUCER_WORKLOADS } from '../../harness/workloads/producer.ts'
import { FAULT_FAMILIES } from '../../nemesis/index.ts'
import { STYLES } from '../../nemesis/schedule/intensity.ts'
import { DEFAULT_PACE, type Span } from '../../nemesis/schedule/pace.ts'
import { SYSTEMS } from '../../systems/index.ts'
import { BUGS } from '../../systems/raft-kv/bugs/index.ts'
import { CAUGHT_BY_FORM } from '../../test/support/caught-by-form.ts'
import { caughtPage } from './caught-page.ts'
import { clustersPage } from './clusters-page.ts'
import { code, codes, markdownTable, plain } from './markdown.ts'
import { optionsPage } from './option-files.ts'
import { parametersSection, shippedPlansSection } from './plan-sections.ts'
import { rightsPage } from './rights-page.ts'
import { shapeText } from './shape-text.ts'
import { settingsTable, systemsPage } from './systems-page.ts'
import { unknownPage } from './unknown-page.ts'

const NOTE = '<!-- Printed from the registries by `npm run docs`; changes here are overwritten. -->\n\n'

/** Returns the text of each page by its file name in docs/generated/. */
export function referencePages(): ReadonlyMap<string, string> {
  const pages = Object.entries({
    'bugs.md': bugsPage(),
    'caught-from-outside.md': caughtPage(),
    'checkers.md': checkersPage(),
    'clusters.md': clustersPage(),
    'commands.md': commandsPage(),
    'models.md': modelsPage(),
    'nemeses.md': nemesesPage(),
    'options.md': optionsPage(),
    'rights.md': rightsPage(SYSTEMS),
    'systems.md': systemsPage(SYSTEMS),
    'unknown.md': unknownPage(),
    'workloads.md': workloadsPage(),
  })
  return new Map(pages.map(([name, text]) => [name, `${NOTE}${text.trimEnd()}\n`]))
}

function nemesesPage(): string {
  const rows = FAULT_FAMILIES.map(({ type, summary, targets, needs, minNodes = 1, beyondPromises }) => [
    code(type),
    plain(beyondPromises === true ? `${summary} (beyond promises)` : summary),
    codes(targets),
    codes(needs),
    String(minNodes),
  ])
  const { firstQuiet, fault, quiet } = DEFAULT_PACE
  return [
    '# Fault families\n\nAs in `--nemesis kill,partition:leader`. Without a target a family takes each in turn, and kills,\n',
    'pauses and partitions favour the leader; what can hit the leader can on\n',
    'request hit a `follower`, too. Targets are [the words of plans](../reference/plans.md#choose-the-nodes): a family that can hit `one` also takes\n',
    '`random`, a role or a node such as `n1`, and one that can hit a `majority` also takes `followers`. A random `majority` may be any\n',
    'number of nodes above half. A family of your own:\n',
    '[adding a nemesis](../extend/adding-a-nemesis.md).\n\n',
    markdownTable(['family', 'what it does', 'targets', 'ports', 'fewest nodes'], rows),
    `\nA family's first fault begins after ${seconds(firstQuiet)}, lasts ${seconds(fault)}, and the next begins ${seconds(quiet)} after it has\n`,
    'ended. A run too short for two such rounds goes through them faster. Faults also\n',
    '[wait for failovers and recoveries](../reference/random-faults.md), and options can change these times.\n\n',
    'Not every family works on [every kind of cluster](clusters.md).\n',
    '\nNo system promises anything under a family *beyond promises*: such faults come on request alone, to see what is noticed.\n',
    parametersSection(),
    shippedPlansSection(),
    rotationSection(),
  ].join('')
}

function workloadsPage(): string {
  return `# Workloads\n\n${WORKLOADS.map(workloadSection).join('\n')}`
}

function workloadSection(workload: Workload): string {
  const { name, summary, schema, checkers, model, options } = workload
  const rows = Object.entries(schema).map(([f, { invoke, ok, keyed, optional }]) => [
    `${code(f)}${optional === true ? ' (optional)' : ''}`,
    keyed ? 'one key' : 'the whole system',
    code(shapeText(invoke)),
    code(shapeText(ok)),
  ])
  const against = model === undefined ? '' : ` against the model ${code(model)}`
  return [
    `## ${name}\n\n${plain(summary)}\n\n`,
    `Judged by ${codes(checkers)}${against}. ${runsOn(workload)}\n\n`,
    markdownTable(['function', 'acts on', 'value of `invoke`', 'value of `ok`'], rows),
    options === undefined ? '' : `\n${settingsTable(options)}`,
  ].join('')
}

function runsOn(workload: Workload): string {
  if (PRODUCER_WORKLOADS.includes(workload)) return 'Runs with [your producer](../guide/test-a-producer.md).'
  if (workload.plainValues) return 'Runs on every system whose client has its functions and answers with plain values.'
  const systems = SYSTEMS.filter((system) => unsupported(workload, system) === undefined).map(({ name }) => name)
  return `Runs on ${codes(systems)}, whose clients have its functions.`
}

function checkersPage(): string {
  const rows = CHECKERS.map(({ name, summary }) => [code(name), plain(summary)])
  return [
    '# Checkers\n\n',
    markdownTable(['checker', 'what it says when valid'], rows),
    `\nEach may spend ${DEFAULT_BUDGET.steps / 1e6} million steps and hold ${DEFAULT_BUDGET.bytes / 2 ** 30} GiB; `,
    'where that is not enough its verdict is unknown.\n',
    '\n## Anomalies\n\nAs in `--expect invalid:stale-read`. A report is headed by the first one in this table that a run has.\n\n',
    markdownTable(
      ['headline', 'anomalies'],
      ANOMALY_KINDS.map(({ headline, names }) => [plain(headline), codes(names)]),
    ),
    '\n### Any loss or any duplicate\n\n`expect` and `known` also take these names, as in `--expect invalid:any-loss`. ',
    "A baseline compares exact names. A plugin's anomaly belongs to a group if it declares that `damage`, except in `ordeal explore`.\n\n",
    markdownTable(
      ['name', 'stands for'],
      [...ANOMALY_GROUPS].map(([name, members]) => [code(name), codes(members)]),
    ),
    ...CHECKERS.map(anomaliesSection),
    "\n### Only the simulator's monitors\n\n",
    markdownTable(
      ['anomaly', 'what was seen'],
      [...MONITOR_MEANINGS].map(([name, meaning]) => [code(name), plain(meaning)]),
    ),
  ].join('')
}

function anomaliesSection(checker: Checker): string {
  const rows = anomalyRows(checker).map(({ name, meaning, sample }) => [
    code(name),
    plain(meaning),
    sample.map(code).join(', '),
  ])
  return rows.length === 0
    ? ''
    : `\n### ${checker.name}\n\n${markdownTable(['anomaly', 'what was seen', 'sample'], rows)}`
}

function modelsPage(): string {
  const rows = FILE_MODELS.map(({ name, summary, initial }) => [
    code(name),
    plain(summary),
    initial === undefined ? '' : `${code(initial.example)}: ${plain(initial.says)}`,
  ])
  const head = '# Models\n\nWhat `--model` takes; see [checking a history](../reference/checking-a-history.md).\n\n'
  return head + markdownTable(['model', 'object: functions', '`--initial`, an example'], rows)
}

function bugsPage(): string {
  const rows = BUGS.map(({ name, story, breaks }) => [code(name), plain(story), plain(breaks)])
  return [
    '# Deliberate bugs of raft-kv\n\nSwitched on by `--set bug=NAME`; see [adding a bug](../extend/adding-a-bug.md).\n\n',
    markdownTable(['bug', 'story', 'what it breaks'], rows),
    '\n## Which form catches which bug\n\n',
    'Each form of a [scenario](../guide/directed-scenarios.md) holds on the correct store. With one of the bugs beside it, the\n',
    'form reaches its situation and is violated. `npm run acceptance raft-kv-catches` checks both for the seeds 1 to 100.\n',
    'Other bugs may violate a form too.\n\n',
    '    npx ordeal guarantees power-loss-after-commit:bare-majority --system raft-kv --set bug=log-before-fsync\n\n',
    markdownTable(
      ['form', 'bugs'],
      Object.entries(CAUGHT_BY_FORM).map(([form, bugs]) => [code(form), codes(bugs)]),
    ),
  ].join('')
}

const COLUMNS = 100

/** Returns the page that shows the `--help` text of every command. */
function commandsPage(): string {
  const program = createProgram(() => {})
  const sections = [program, ...commandsIn(program)].map(
    (command) => `## ${pathOf(command)}\n\n${indented(helpOf(command))}`,
  )
  return `# Commands\n\n${sections.join('\n')}`
}

/** Lists the commands depth first, in the order of the help. A command that only groups other commands is left out. */
function commandsIn(command: Command): readonly Command[] {
  return command.commands.flatMap((child) => (child.commands.length > 0 ? commandsIn(child) : [child]))
}

function pathOf(command: Command): string {
  return command.parent === null ? command.name() : `${pathOf(command.parent)} ${command.name()}`
}

/** Returns the command's help at a fixed width, so that the page does not depend on the terminal. */
function helpOf(command: Command): string {
  const help = command.createHelp()
  help.prepareContext({ helpWidth: COLUMNS })
  return help.formatHelp(command, help)
}

function indented(text: string): string {
  return text
    .trimEnd()
    .replaceAll(/^(?=.)/gm, '    ')
    .concat('\n')
}

/** Returns the section that describes how fault families are rotated. The figures come from nemesis/schedule/intensity.ts. */
function rotationSection(): string {
  const rows = Object.entries(STYLES).map(([name, { pace, atOnce, outagePercent, isTolerable }]) => [
    code(name),
    between(Math.min(...atOnce), Math.max(...atOnce)),
    seconds(pace.fault),
    seconds(pace.quiet),
    outagePercent === 0 ? 'never, where a family can hit fewer' : `${outagePercent} % of the windows in which it can`,
    isTolerable ? 'with which a cluster can continue, where a family has such' : 'any',
  ])
  return [
    '\n## Taking turns\n\n`--nemesis all` takes every family that the runtime has ports for and under which every promise of the system holds, with the\n',
    'chosen settings (`ordeal list systems NAME`). The run names the other families when it starts. A run is a sequence of windows. In each\n',
    'window a random subset is in force, and a quiet time follows in which the system recovers. Each family comes at least once, and twice\n',
    'if there is time: at normal intensity, 180 s are enough for two turns of 20 families. A family that was never in force makes the run\n',
    'unknown. Named families, as in `--nemesis kill,pause`, take turns in the same way; a single family keeps its own pace.\n\n',
    markdownTable(
      ['`--intensity`', 'faults at once', 'a window', 'the quiet after it', 'a majority or all nodes hit', 'magnitude'],
      rows,
    ),
    '\nA run too short for two turns of each at this pace goes faster, up to twice; one too short for that has one turn of each, as fast as\n',
    'it must be. No two families of a window use one port, since they would spoil each other’s measurement. A run of only kills,\n',
    'pauses and partitions that aim at the leader does not go faster for a second turn.\n\n',
    'What is wrong at once is limited, not for safety, which systems promise however many nodes are dead or cut off, but for use: where no\n',
    'majority works together nothing is acknowledged, so there is nothing to lose. Nodes that are killed, paused, cut off, badly heard or\n',
    'without a disk are together a minority, whatever the faults; a fault that hits more has the window to itself among those. Faults that\n',
    'take nobody out go to nodes that are there. `--beyond-promises` lifts these limits, and adds the families that are beyond promises.\n',
  ].join('')
}

function seconds({ minNs, maxNs }: Span): string {
  return `${between(minNs / 1e9, maxNs / 1e9)} s`
}

function between(min: number, max: number): string {
  return min === max ? String(min) : `${min} to ${max}`
}
