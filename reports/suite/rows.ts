/** Builds the rows that all reports of a suite share. Runs with the same cause share a row. */

import { inPlainWords, withPlainNotation } from '../../harness/core/plain-words.ts'
import { quoted } from '../../harness/core/replay-command.ts'
import { type ExplorationResult, folderOf, type Occurrence } from '../../harness/core/results/exploration.ts'
import {
  type CellChange,
  type CellResult,
  type Failure,
  isCovered,
  type NotRun,
  OUTCOMES,
  outageNsOf,
  outcomeOfRun,
  type RunOutcome,
  STATUSES,
  type Status,
  type SuiteResult,
  seedsText,
  shardText,
} from '../../harness/core/results/suite-result.ts'
import { addedTotals } from '../../harness/core/results/totals.ts'
import { capitalized, count, counted } from '../format.ts'
import type { Row } from '../labelled-rows.ts'
import { totalsText } from '../total-sentences.ts'
import { clipped } from '../visible.ts'
import { storedTryText } from './try-sentences.ts'

export const STATUS_SYMBOL: Readonly<Record<RunOutcome, string>> = {
  failed: '✗',
  unknown: '?',
  incomplete: '!',
  known: '≈',
  passed: '✓',
}

const SEEDS_LENGTH = 200

/** The runs of one suite entry that failed alike. The cause, counterexample and command come from one of them. */
export type FailureRow = Failure & {
  /** The labelled rows, which begin with the totals. */
  readonly rows: readonly Row[]
  readonly cell: CellResult
  readonly status: Status
  readonly seeds: readonly number[]
  readonly folder: string | undefined
  readonly isNew: boolean
  /** The anomalies of these runs that are new since the baseline. The worst one, `kind`, need not be among them. */
  readonly newKinds: readonly string[]
}

/** Returns the command of the next step, if the run's folder was kept. `out` is the path of the suite's folder. */
export function nextCommandOf({ nextCommand, folder }: FailureRow, out = ''): string | undefined {
  return folder === undefined ? undefined : nextCommand?.replace('FOLDER', () => quoted(out + folder))
}

export type NotRunRow = {
  readonly why: string
  readonly count: number
  /** One text for each affected cell, such as 'etcd kill, seeds 1,2'. */
  readonly runs: readonly string[]
  readonly line: number
}

/** Returns the failures of a suite. New failures come first, and the rest are ordered by severity. */
export function failureRows({ cells, changes = [] }: SuiteResult): readonly FailureRow[] {
  const rows = cells.flatMap((cell) => (cell.exploration ? rowsOfFindings(cell, changes) : rowsOfRuns(cell, changes)))
  return rows.sort(
    (a, b) => Number(b.isNew) - Number(a.isNew) || STATUSES.indexOf(a.status) - STATUSES.indexOf(b.status),
  )
}

/** One run of an exploration may have several findings, and each gets its row. */
function rowsOfFindings(cell: CellResult, changes: readonly CellChange[]): readonly FailureRow[] {
  const failing = cell.exploration?.findings.filter(({ isFailing }) => isFailing) ?? []
  return failing.map((finding) => {
    const { name, seeds, rows, example } = finding
    const ofTry = storedTryText(finding)
    const isNew = changes.some((each) => each.change === 'new failure' && each.cell === cell.name && each.kind === name)
    const failure = failureOfFinding(finding, example.command)
    return {
      ...failure,
      rows: ofTry === undefined ? rows : [...rows, { label: 'note', text: ofTry }],
      cell,
      status: 'failed',
      seeds,
      folder: folderOf(finding),
      ...(cell.exploration?.needsTrust && { needsTrust: true }),
      isNew,
      newKinds: isNew ? [name] : [],
    }
  })
}

export function failureOfFinding({ name, headline, rows, evidence }: Occurrence, repeat: string): Failure {
  const cause = [`${headline}.`, ...rows.map(({ text }) => text)].join(' ')
  return { kind: name, headline, cause, rows, witness: evidence, repeat }
}

function rowsOfRuns(cell: CellResult, changes: readonly CellChange[]): readonly FailureRow[] {
  return [...Map.groupBy(cell.runs, ({ status, failure }) => `${status} ${failure?.kind}`).values()].flatMap((runs) => {
    const shown = runs.find(({ folder }) => folder !== undefined) ?? runs[0]
    if (shown?.failure === undefined) return []
    const kinds = new Set<string | undefined>(runs.flatMap(({ found, failure }) => found ?? failure?.kind))
    const newKinds = changes
      .filter((each) => each.change === 'new failure' && each.cell === cell.name && kinds.has(each.kind))
      .flatMap(({ kind }) => kind ?? [])
    const { failure } = shown
    const added = totalsOfRuns(runs)
    const totals = added && `${runs.length > 1 ? `In ${count(runs.length)} runs together: ` : ''}${added}`
    const seed = runs.length > 1 ? `Seed ${shown.seed}: ` : ''
    const cause = seed + inPlainWords(failure.cause)
    const own = failure.rows?.map(({ label, text }) => ({ label, text: withPlainNotation(inPlainWords(text)) }))
    return {
      ...failure,
      cause,
      ...(failure.headline && { headline: seed + failure.headline }),
      rows: [{ label: 'totals', text: totals }, ...(own ?? [{ label: 'cause', text: cause }])].filter(
        ({ text }) => text,
      ),
      repeat: failure.suiteCommand ?? failure.repeat,
      cell,
      status: shown.status,
      seeds: runs.map(({ seed }) => seed),
      folder: shown.folder,
      isNew: newKinds.length > 0,
      newKinds,
    }
  })
}

export function notRunRows({ cells }: SuiteResult): readonly NotRunRow[] {
  const all = cells.flatMap(({ name, line, notRun }) => notRun.map((each) => ({ name, line, ...each })))
  return [...Map.groupBy(all, ({ why }) => why)].map(([why, group]) => ({
    why,
    count: countNotRun(group),
    runs: group.map(({ name, seeds }) => `${name}, ${seedLabel(seeds)}`),
    line: group[0]?.line ?? 1,
  }))
}

function countNotRun(entries: readonly NotRun[]): number {
  return entries.reduce((sum, { seeds }) => sum + Math.max(1, seeds.length), 0)
}

export function seedLabel(seeds: readonly number[]): string {
  if (seeds.length <= 1) return seeds.length === 0 ? 'a drawn seed' : `seed ${seeds[0]}`
  const text = seedsText(seeds)
  return text.length <= SEEDS_LENGTH
    ? `seeds ${text}`
    : `${counted(seeds.length, 'seed')}: ${clipped(text, SEEDS_LENGTH / 4).replace(/[^,]*$/, '…')}`
}

export function failureTitle({ cell, seeds, kind, isNew, newKinds }: FailureRow): string {
  const note = newKinds.includes(kind) ? ' (new)' : ` (known), with ${newKinds.join(', ')} (new)`
  return `${cell.name}, ${seedLabel(seeds)}: ${kind}${isNew ? note : ''}`
}

export function failureText({ cause, headline, rows, witness, repeat, suiteCommand = repeat }: Failure): string {
  const labelled = rows?.map(({ label, text }) => `${capitalized(label)}: ${text}`) ?? [cause]
  return [headline, ...labelled.map(inPlainWords), witness, `Repeat: ${suiteCommand}`].filter(Boolean).join('\n')
}

export type Analysis = { readonly cell: CellResult; readonly exploration: ExplorationResult; readonly page: string }

/** Returns the explorations of a suite, each with the name of its page. If the suite has nothing else, that is its only page. */
export function analysesOf({ cells }: SuiteResult): readonly Analysis[] {
  return cells
    .flatMap((cell) => (cell.exploration ? { cell, exploration: cell.exploration } : []))
    .map((each, i) => ({ ...each, page: cells.length === 1 ? 'index.html' : `analysis-${i + 1}.html` }))
}

export function suiteTitle({ name, shard }: SuiteResult): string {
  return shard === undefined ? name : `${name}, shard ${shardText(shard)}`
}

/** Returns each outcome that some run has, with a text such as '2 failed'. */
export function outcomeCounts(
  cells: readonly CellResult[],
): readonly { readonly outcome: RunOutcome; readonly text: string }[] {
  const runs = cells.flatMap((cell) => cell.runs)
  return OUTCOMES.flatMap((outcome) => {
    const isMissing = outcome === 'incomplete'
    const number = isMissing
      ? countNotRun(cells.flatMap(({ notRun }) => notRun))
      : runs.filter((run) => outcomeOfRun(run) === outcome).length
    const words = isMissing ? 'not run' : outcome === 'known' ? 'with a known bug' : outcome
    return number === 0 ? [] : { outcome, text: `${count(number)} ${words}` }
  })
}

/** Counts the runs by outcome, such as '2 failed, 6 not run, 10 passed'. */
export function countText(cells: readonly CellResult[]): string {
  return (
    outcomeCounts(cells)
      .map(({ text }) => text)
      .join(', ') || 'no run'
  )
}

/** Adds up the totals of these runs. The text is empty for directed scenarios, and for the results of earlier releases. */
export function totalsOfRuns(runs: CellResult['runs']): string {
  const totals = addedTotals(runs.map(({ figures }) => figures?.totals))
  return totals === undefined ? '' : totalsText(totals)
}

export function secondsOf(runs: CellResult['runs']): number {
  return runs.reduce((sum, { seconds }) => sum + seconds, 0)
}

export const LONG_OUTAGES = 'Long outages (the longest of each cell)'

/**
 * Returns the suite's problems, its new, known and vanished failures, and its notes as titled lists. Empty lists are
 * omitted, and each list is cut to `most` lines.
 */
export function sentenceLists(
  { cells, problems, changes, notes }: SuiteResult,
  most: number,
): readonly { readonly title: string; readonly lines: readonly string[] }[] {
  const of = (...kinds: readonly CellChange['change'][]) =>
    (changes ?? []).filter(({ change }) => kinds.includes(change)).map(changeText)
  const added = of('new failure', 'no longer complete', 'new cell')
  return Object.entries({
    Problems: problems,
    'New since the baseline': changes !== undefined && added.length === 0 ? ['nothing'] : added,
    Known: [...knownLines(cells), ...of('still fails')],
    'Gone since the baseline': of('no longer fails', 'removed cell'),
    Crashes: crashLines(cells),
    'Risky settings': cells.flatMap(({ name, runs }) =>
      [...new Set(runs.flatMap(({ figures }) => figures?.risks ?? []))].map((line) => `${name}: ${line}`),
    ),
    [LONG_OUTAGES]: cells.flatMap(({ name, runs }) => {
      const [run] = runs
        .filter(({ figures }) => figures?.warning !== undefined)
        .sort((a, b) => outageNsOf(b) - outageNsOf(a))
      return run === undefined ? [] : `${name}, seed ${run.seed}: ${run.figures?.warning}`
    }),
    'Not checked': cells.flatMap(({ name, runs }) => notCheckedLines(runs).map((line) => `${name}: ${line}`)),
    Notes: notes,
  })
    .filter(([, lines]) => lines.length > 0)
    .map(([title, lines]) => ({ title, lines: firstOf(lines, most) }))
}

/** Says what these runs left unchecked. The time in which a limit on outages was not tested differs by seed, so one run stands for all. */
export function notCheckedLines(runs: CellResult['runs']): readonly string[] {
  const lines = [...new Set(runs.flatMap(({ figures }) => figures?.notChecked ?? []))]
  const [shown, ...others] = runs
    .filter(({ figures }) => figures?.untestedLimit !== undefined)
    .sort((a, b) => outageNsOf(b) - outageNsOf(a))
  if (shown === undefined) return lines
  const more =
    others.length === 0 ? '' : ` It was also not tested for a part of ${counted(others.length, 'other run')}.`
  return [`With seed ${shown.seed}, ${shown.figures?.untestedLimit}.${more}`, ...lines]
}

/** Names each crash once, with the first run that has it. */
function crashLines(cells: readonly CellResult[]): readonly string[] {
  const all = cells.flatMap(({ name: cell, runs }) =>
    runs.flatMap(({ seed, figures }) => (figures?.crashes ?? []).map((crash) => ({ ...crash, cell, seed }))),
  )
  return [...Map.groupBy(all, ({ name }) => name).values()].map((same) => {
    const { name, text, cell, seed } = same[0] as (typeof all)[number]
    return `${name} in ${counted(same.length, 'run')}, first in ${cell}, seed ${seed}: ${text}`
  })
}

function knownLines(cells: readonly CellResult[]): readonly string[] {
  const all = cells.flatMap((cell) =>
    Object.entries(cell.known ?? {}).map(([kind, reason]) => ({ cell, kind, reason })),
  )
  return [...Map.groupBy(all, ({ kind, reason }) => `${kind} ${reason}`).values()].map((group) => {
    const { cell, kind, reason } = group[0] as (typeof all)[number]
    const runs = group.flatMap((each) => each.cell.runs)
    const hits = runs.filter(({ found }) => found?.some((each) => isCovered(each, [kind]))).length
    const where = group.length === 1 ? cell.name : counted(group.length, 'cell')
    return `${kind} in ${count(hits)} of ${counted(runs.length, 'run')} (${where}): ${reason}`
  })
}

/**
 * Splits a line of a list so that every second part is a web address. Only known bugs get links, because the suite's author wrote
 * their reasons, whereas other lines may quote the system under test.
 */
export function splitAtLinks(title: string, line: string): readonly string[] {
  return title === 'Known' ? line.split(/(https?:\/\/[\w./?=&%#:~+-]*[\w/])/) : [line]
}

function changeText({ change, cell, kind, baselineCell, reason }: CellChange): string {
  const text = `${change}: ${cell}${kind === undefined ? '' : ` (${kind})`}`
  if (reason !== undefined) return `${text}, because ${reason}`
  return change === 'still fails' ? `${text}, as in the baseline's cell '${baselineCell ?? cell}'` : text
}

export function firstOf(lines: readonly string[], most: number): readonly string[] {
  return lines.length <= most
    ? lines
    : [...lines.slice(0, most), `and ${count(lines.length - most)} more, see result.json`]
}
