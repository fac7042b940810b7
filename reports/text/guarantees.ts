/**
 * Renders the results of directed scenarios for a terminal, with a summary and the facts for each form of a scenario.
 */

import type { Fact, FactStatus, Proof } from '../../harness/core/fact.ts'
import { type ScriptPlan, type ScriptRecord, whyNotReached } from '../../harness/core/results/script-record.ts'
import { counted, wrapped } from '../format.ts'
import { clipped, visibleLine } from '../visible.ts'

/** A try whose files were kept. `folder` holds these files and the report. */
export type KeptTry = { readonly record: ScriptRecord; readonly folder: string }

/** All tries of one attempt. Only the last try counts. */
export type Tries = readonly KeptTry[]

/** The result of one attempt, with the number of tries that it needed. */
export type AttemptResult = Pick<ScriptRecord, 'outcome' | 'verdict'> & {
  readonly tries: number
  readonly seconds: number
  /** For each try that was repeated, this has the reason why it did not reach the situation. */
  readonly missed?: readonly string[]
}

/** The attempts of one form of a scenario. Only the try in `shown` is printed in detail. */
export type FormAttempts = {
  /** The plan of the first attempt. */
  readonly plan: ScriptPlan
  readonly results: readonly AttemptResult[]
  readonly shown: KeptTry | undefined
}

const SYMBOL: Readonly<Record<FactStatus, string>> = { proved: '✓', refuted: '✗', unknown: '?' }
const COLOUR: Readonly<Record<FactStatus, string>> = { proved: '32', refuted: '1;31', unknown: '1;33' }
const PROOFS_SHOWN = 6
const REASONS_SHOWN = 3
/** The facts are limited to this many lines, so that they fit on a screen of 40 lines with the heading and the path. */
const FACT_LINES = 34
const WIDTH = 80

export function guaranteesText(plan: ScriptPlan, attempts: readonly Tries[], colour: boolean): string {
  return formText(formOf(plan, attempts), colour)
}

/**
 * Summarizes the runs of one variant (form) of a directed scenario. Each attempt may have been retried, and only its
 * last try counts. Every try must still have its files.
 */
export function formOf(plan: ScriptPlan, attempts: readonly Tries[]): FormAttempts {
  const last = attempts.flatMap((tries) => tries.at(-1) ?? [])
  return {
    plan,
    results: attempts.flatMap((tries) => {
      const record = tries.at(-1)?.record
      if (record === undefined) return []
      const { outcome, verdict, timings } = record
      const seconds = (timings.startMs + timings.scriptMs + timings.evidenceMs) / 1000
      const missed = tries.slice(0, -1).flatMap((each) => whyNotReached(each.record) ?? [])
      return [{ outcome, verdict, tries: tries.length, seconds, missed }]
    }),
    shown: last.find(({ record }) => record.verdict !== 'valid') ?? last.at(-1),
  }
}

/** Renders the closing table, which shows for each form how often the guarantee held and the median time. */
export function formsTable(forms: readonly FormAttempts[], colour: boolean): string {
  const width = Math.max(...forms.map(({ plan }) => nameOf(plan).length))
  return forms
    .map(({ plan, results, shown }) => {
      const { plays: total, held, violated, reached, medianSeconds } = countsOf(results)
      const [code, symbol] = violated > 0 ? ['1;31', '✗'] : held === total ? ['1;32', '✓'] : ['1;33', '?']
      const outcome =
        violated > 0
          ? `violated ${violated}/${total}`
          : reached < total
            ? `reached ${reached}/${total}`
            : `held ${held}/${total}`
      const head = `${painted(colour, code, `${symbol} ${outcome}`)}${' '.repeat(Math.max(1, 20 - outcome.length))}`
      const row = `${head}${nameOf(plan).padEnd(width)}  ${medianSeconds.toFixed(1)} s`
      return `${[row, ...warningLines(shown).flatMap(folded)].join('\n')}\n`
    })
    .join('')
}

export function isHeld({ results }: FormAttempts): boolean {
  return countsOf(results).held === results.length
}

function nameOf({ scenario, form }: ScriptPlan): string {
  return `${scenario}:${form}`
}

function painted(colour: boolean, code: string, text: string): string {
  return colour ? `\u001b[${code}m${text}\u001b[0m` : text
}

export function formText(
  { plan, results, shown }: FormAttempts,
  colour: boolean,
  mostLines: number = FACT_LINES,
): string {
  const paint = (code: string, text: string) => painted(colour, code, text)
  const { plays: n, reached, firstTry, held, violated, medianSeconds } = countsOf(results)
  const result = violated > 0 ? `VIOLATED ${violated}/${n}` : `held ${held}/${n}`
  const code = violated > 0 ? '1;31' : held === n ? '1;32' : '1;33'
  const { scenario, form, system, version, image, nodes, seed } = plan
  const seeds = seed === undefined ? '' : n === 1 ? `, seed ${seed}` : `, seeds from ${seed}`
  const unit = seed === undefined ? 's' : 's simulated'
  const remarks = [...warningLines(shown), ...unreachedViolations(results), ...retryLines(results)].flatMap(folded)
  const lines = [
    `${paint('1', `${scenario}:${form}`)}  ${[system, version ?? image ?? []].flat().join(' ')}, ${counted(nodes, 'node')}${seeds}`,
    `  reached ${reached}/${n} (first try ${firstTry}) · ${paint(code, result)} · median ${medianSeconds.toFixed(1)} ${unit}`,
    ...remarks,
    ...(shown === undefined ? [] : attemptLines(shown, paint, mostLines - remarks.length)),
  ]
  return `${lines.join('\n')}\n`
}

function warningLines(shown: KeptTry | undefined): readonly string[] {
  const warnings = shown?.record.warnings ?? []
  return warnings.slice(0, REASONS_SHOWN).map((warning) => `  warning: ${clipped(visibleLine(warning), 300)}`)
}

/** Explains why more attempts can be violated than reached. */
function unreachedViolations(results: readonly AttemptResult[]): readonly string[] {
  const count = results.filter(({ outcome, verdict }) => outcome === 'not reached' && verdict === 'invalid').length
  if (count === 0) return []
  return [`  In ${counted(count, 'attempt')} that did not reach the situation, a checker found a violation.`]
}

/** Lists the most frequent reasons why tries were repeated. */
function retryLines(results: readonly AttemptResult[]): readonly string[] {
  // Reasons that differ only in nodes and numbers are counted together, and the first one stands for them.
  const groups = Map.groupBy(
    results.flatMap(({ missed = [] }) => missed),
    (reason) => reason.replaceAll(/\d+/g, ''),
  )
  const sorted = [...groups.values()].sort((a, b) => b.length - a.length)
  const lines = sorted.slice(0, REASONS_SHOWN).map((same) => {
    const example = same.some((reason) => reason !== same[0]) ? ', for example' : ''
    return `  retried ${counted(same.length, 'time')}${example}: ${clipped(visibleLine(same[0] ?? ''), 200)}`
  })
  const others = sorted.slice(REASONS_SHOWN).flat().length
  return others === 0 ? lines : [...lines, `  retried ${counted(others, 'time')} for other reasons`]
}

export type AttemptCounts = {
  /** The number of attempts. The name is part of the output of `--json`. */
  readonly plays: number
  readonly reached: number
  /** The number of attempts that reached the situation on their first try. */
  readonly firstTry: number
  /** The number of attempts in which the guarantee held and the clients' history was valid. */
  readonly held: number
  /** The number of attempts that a refuted fact or a checker made invalid. */
  readonly violated: number
  /** The median duration of each attempt's last try, from starting the cluster to collecting the evidence. */
  readonly medianSeconds: number
}

export function countsOf(results: readonly AttemptResult[]): AttemptCounts {
  const of = (matches: (result: AttemptResult) => boolean) => results.filter(matches).length
  return {
    plays: results.length,
    reached: of(({ outcome }) => outcome !== 'not reached'),
    firstTry: of(({ outcome, tries }) => outcome !== 'not reached' && tries === 1),
    held: of(({ outcome, verdict }) => outcome === 'held' && verdict === 'valid'),
    violated: of(({ verdict }) => verdict === 'invalid'),
    medianSeconds: median(results.map(({ seconds }) => seconds)),
  }
}

function attemptLines(
  { record, folder }: KeptTry,
  paint: (code: string, text: string) => string,
  mostLines: number,
): readonly string[] {
  const stopped = record.stopped === undefined ? [] : [`  ${paint('1;33', 'stopped')}  ${visibleLine(record.stopped)}`]
  const clients = record.results.flatMap(({ checker, verdict, reason, anomalies }) => {
    const symbol = verdict === 'valid' ? '✓' : verdict === 'invalid' ? '✗' : '?'
    const source = checker === 'raft-log' ? "members' logs" : "clients' history"
    return [
      `  ${symbol} ${source}, ${checker}: ${verdict}${reason === undefined ? '' : `, ${visibleLine(reason)}`}`,
      ...anomalies.map(({ name, sentence }) => `      ${name}: ${visibleLine(sentence)}`),
    ]
  })
  const linesOf = (facts: readonly Fact[]) =>
    [...stopped, ...facts.flatMap((fact) => factLines(fact, paint)), ...clients].flatMap(folded)
  // If the output is too long, the proofs of proved facts are dropped first, and then the proved facts themselves.
  const bare = record.facts.map((fact) => (fact.status === 'proved' ? { ...fact, proofs: [] } : fact))
  const open = record.facts.filter(({ status }) => status !== 'proved')
  const shown = [record.facts, bare].map(linesOf).find(({ length }) => length <= mostLines) ?? [
    ...linesOf(open).slice(0, mostLines - 1),
    '  … the report has all facts',
  ]
  return [...shown, `  report   ${folder}/report.html`]
}

/** Wraps a long line and indents its continuation lines. */
function folded(line: string): readonly string[] {
  if (line.length <= WIDTH) return [line]
  const indent = ' '.repeat(line.length - line.trimStart().length)
  return wrapped(line.trimStart(), WIDTH - indent.length - 2).map((part, i) => `${indent}${i === 0 ? '' : '  '}${part}`)
}

/** A proved fact takes one line. Any other fact also lists its evidence, with one line for each proof. */
function factLines(
  { name, kind, status, sentence, proofs }: Fact,
  paint: (code: string, text: string) => string,
): readonly string[] {
  const label = status === 'proved' ? kind : status === 'refuted' && kind === 'reached' ? 'missed' : status
  const line = `  ${paint(COLOUR[status], SYMBOL[status])} ${label.padEnd(7)} ${name}: ${visibleLine(sentence)}`
  if (status === 'proved')
    return [
      `${line}${proofs[0] === undefined ? '' : `  [${proofText(proofs[0])}${proofs.length > 1 ? `, +${proofs.length - 1}` : ''}]`}`,
    ]
  return [line, ...proofs.slice(0, PROOFS_SHOWN).map((proof) => `      ${proofText(proof)}`)]
}

function proofText(proof: Proof): string {
  const shows = visibleLine(proof.shows)
  if ('trace' in proof) return `message ${proof.trace}: ${shows}`
  if ('op' in proof) return `op ${proof.op}: ${shows}`
  return `${proof.node} ${proof.file}:${proof.offset}: ${shows}`
}

function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b)
  const middle = sorted.length >> 1
  const upper = sorted[middle] ?? 0
  return sorted.length % 2 === 1 ? upper : ((sorted[middle - 1] ?? 0) + upper) / 2
}
