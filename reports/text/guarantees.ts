/**
 * Renders the results of directed scenarios for a terminal, with a summary and the facts for each form of a scenario.
 */

import type { Doubt } from '../../harness/core/doubts/doubt.ts'
import type { Fact, FactStatus, Proof } from '../../harness/core/fact.ts'
import { withPlainNotation } from '../../harness/core/plain-words.ts'
import { ASSERTION_FAILED, ASSERTIONS, areOnlyAssertions } from '../../harness/core/results/assertion.ts'
import { SERVERS } from '../../harness/core/results/exits.ts'
import {
  type AttemptSpec,
  CLOSING_READS,
  type ScriptRecord,
  STALLED,
} from '../../harness/core/results/script-record.ts'
import type { RecordedStep } from '../../harness/core/sequence.ts'
import type { Anomaly, Verdict } from '../../harness/core/verdict.ts'
import { diagnosisParagraphs } from '../diagnosis/raft-diagnosis.ts'
import { leadFinding } from '../doubt-sentences.ts'
import { findingLines } from '../finding-rows.ts'
import {
  type AttemptResult,
  countsOf,
  type FormAttempts,
  formCrashLines,
  formOf,
  type KeptTry,
  type Tries,
  totalsLines,
} from '../form-attempts.ts'
import { asSentence, counted, wrapped } from '../format.ts'
import {
  findingOf,
  firstGuess,
  formName,
  formsUnder,
  HEADINGS,
  type LeftOutForm,
  type ReportedForm,
  resultOf,
  systemName,
} from '../guarantee-cases.ts'
import { evidenceLine, evidenceOfForms, notTested } from '../guarantee-limits.ts'
import { VERDICT_SYMBOL, withMonitorsCounted } from '../run-sentences.ts'
import { withNodeNames } from '../script-roles.ts'
import { LOG_LINES } from '../server-log.ts'
import { clipped, LONGEST_SENTENCE, visibleLine } from '../visible.ts'

const SYMBOL: Readonly<Record<FactStatus, string>> = { proved: '✓', refuted: '✗', unknown: '?' }
const COLOUR: Readonly<Record<FactStatus, string>> = { proved: '32', refuted: '1;31', unknown: '1;33' }
const VERDICT_COLOUR: Readonly<Record<Verdict, string>> = { valid: '1;32', invalid: '1;31', unknown: '1;33' }
const SOURCES = new Map([
  ['raft-log', "members' logs"],
  [ASSERTIONS, 'your script'],
])
const PROOFS_SHOWN = 6
const REASONS_SHOWN = 3
/** The facts are limited to this many lines, so that they fit on a screen of 40 lines with the heading and the path. */
const FACT_LINES = 34
const WIDTH = 80

export function guaranteesText(plan: AttemptSpec, attempts: readonly Tries[], colour: boolean): string {
  return formText(formOf(plan, attempts), colour)
}

/** Renders the closing table. Under each guarantee, every scenario variant has a row with its result and a sentence of explanation. */
export function formsTable(
  forms: readonly ReportedForm[],
  colour: boolean,
  leftOut: readonly LeftOutForm[] = [],
): string {
  const widthOf = (text: (form: ReportedForm) => string) => Math.max(...forms.map((form) => text(form).length))
  const resultWidth = widthOf((form) => resultOf(form).phrase)
  const systemWidth = widthOf(({ plan }) => plan.system)
  const hasSeveralSystems = new Set(forms.map(({ plan }) => plan.system)).size > 1
  const rowOf = (form: ReportedForm) => {
    const { plan, results, shown } = form
    const { verdict, phrase } = resultOf(form)
    const result = painted(colour, VERDICT_COLOUR[verdict], `${VERDICT_SYMBOL[verdict]} ${phrase.padEnd(resultWidth)}`)
    const sentence = asSentence(clipped(findingOf(form) ?? form.summary, LONGEST_SENTENCE))
    const system = hasSeveralSystems ? `${plan.system.padEnd(systemWidth)}  ` : ''
    return [
      `${result}  ${system}${formName(plan)}  took ${countsOf(results).medianSeconds.toFixed(1)} s`,
      ...paragraph(sentence),
      ...serverLines(shown, shown && leadFinding(shown.record)).flatMap(folded),
      ...paragraph(shown && firstGuess(shown.record)),
      ...warningLines(shown).flatMap(folded),
      ...formCrashLines(form).flatMap(paragraph),
      // An outage that was too short for a stall shows only as the reason for another try.
      ...(shown?.record.evidence ? retryLines(results).flatMap(folded) : []),
    ]
  }
  const block = (title: string, rows: readonly string[]) =>
    rows.length === 0
      ? []
      : [`${[...wrapped(title, WIDTH).map((line) => painted(colour, '1', line)), ...rows].join('\n')}\n`]
  return [
    ...totalsLines(forms).map((line) => `${folded(line).join('\n')}\n`),
    ...HEADINGS.flatMap((heading) => block(heading.title, formsUnder(heading, forms).flatMap(rowOf))),
    ...block('Evidence', evidenceOfForms(forms).map(asSentence).flatMap(paragraph)),
    ...block('Not tested', notTested(forms, leftOut).flatMap(paragraph)),
    ...block('Diagnosis', diagnosisParagraphs(forms).flatMap(paragraph)),
  ].join('\n')
}

function paragraph(text: string | undefined): readonly string[] {
  return text === undefined ? [] : folded(`  ${visibleLine(text)}`)
}

function painted(colour: boolean, code: string, text: string): string {
  return colour ? `\u001b[${code}m${text}\u001b[0m` : text
}

/** The diagnosis rests on the forms in `diagnosed`. */
export function formText(
  attempts: FormAttempts,
  colour: boolean,
  namesReport = true,
  diagnosed: readonly FormAttempts[] = [attempts],
): string {
  const { plan, results, shown } = attempts
  const paint = (code: string, text: string) => painted(colour, code, text)
  const { plays: n, reached, firstTry, medianSeconds } = countsOf(results)
  const { verdict, phrase } = resultOf(attempts)
  const { scenario, form, version, image, nodes, seed } = plan
  const seeds = seed === undefined ? '' : n === 1 ? `, seed ${seed}` : `, seeds from ${seed}`
  const unit = seed === undefined ? 's' : 's simulated'
  const remarks = [
    // An assertion stops a script before anything says whether it reached its situation.
    ...(firstTry === n || results.some(({ kinds }) => kinds?.includes(ASSERTION_FAILED))
      ? []
      : [`  ${reached} of ${n} attempts reached the situation to test, ${firstTry} at the first try.`]),
    ...totalsLines([attempts]).flatMap(paragraph),
    ...serverLines(shown),
    ...warningLines(shown),
    ...formCrashLines(attempts).flatMap(paragraph),
    ...unreachedViolations(results),
    ...retryLines(results),
  ].flatMap(folded)
  const closing = [
    shown && firstGuess(shown.record),
    shown && evidenceLine(shown.record),
    ...diagnosisParagraphs(diagnosed),
  ].flatMap(paragraph)
  const lines = [
    `${paint('1', `${scenario}:${form}`)}  ${[systemName(plan), version ?? image ?? []].flat().join(' ')}, ${counted(nodes, 'node')}${seeds}`,
    `  ${paint(VERDICT_COLOUR[verdict], phrase)} · median time ${medianSeconds.toFixed(1)} ${unit}`,
    ...remarks,
    ...(shown === undefined ? [] : attemptLines(shown, paint, FACT_LINES - remarks.length)),
    ...closing,
    ...(shown !== undefined && namesReport ? [`  report   ${shown.folder}/report.html`] : []),
  ]
  return `${lines.join('\n')}\n`
}

/** An anomaly keeps its name for `expect` and `known`, so the label adds what the replicas showed if that is something else. */
function anomalyLabel({ name, headline }: Anomaly, checker: string, { damage }: ScriptRecord): string {
  if (checker === CLOSING_READS && headline) return `${name} (${headline.toLowerCase()})`
  return name === 'stale-read' && damage !== undefined && damage.kind !== 'stale'
    ? `${name} (a read missed a write)`
    : name
}

/** Names the servers that exited or stayed behind, and quotes their last lines. `headline` has been printed already. */
function serverLines(shown: KeptTry | undefined, headline?: Doubt): readonly string[] {
  const lines = shown === undefined ? [] : findingLines(shown.record, LOG_LINES.short, headline)
  return lines.map((line) => `  ${clipped(visibleLine(line), LONGEST_SENTENCE)}`)
}

function warningLines(shown: KeptTry | undefined): readonly string[] {
  const warnings = shown?.record.warnings ?? []
  return warnings.map((warning) => `  warning: ${clipped(visibleLine(warning), LONGEST_SENTENCE)}`)
}

/** Reports runs in which a checker found a violation but the scenario's set-up failed. They do not count against the tested guarantee. */
function unreachedViolations(results: readonly AttemptResult[]): readonly string[] {
  const count = results.filter(
    ({ outcome, verdict, violations, kinds = [] }) =>
      outcome === 'not reached' && verdict === 'invalid' && String(violations) !== STALLED && !areOnlyAssertions(kinds),
  ).length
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
    return `  retried ${counted(same.length, 'time')}${example}: ${clipped(visibleLine(same[0] ?? ''), LONGEST_SENTENCE)}`
  })
  const others = sorted.slice(REASONS_SHOWN).flat().length
  return others === 0 ? lines : [...lines, `  retried ${counted(others, 'time')} for other reasons`]
}

function attemptLines(
  { record }: KeptTry,
  paint: (code: string, text: string) => string,
  mostLines: number,
): readonly string[] {
  const stopped = record.stopped === undefined ? [] : [`  ${paint('1;33', 'stopped')}  ${visibleLine(record.stopped)}`]
  const checks = withMonitorsCounted(record.results).filter(({ checker }) => checker !== SERVERS)
  const clients = checks.flatMap(({ checker, verdict, reason, anomalies, isMonitor }) => {
    const symbol = verdict === 'valid' ? '✓' : verdict === 'invalid' ? '✗' : '?'
    const source = isMonitor ? "nodes' steps" : (SOURCES.get(checker) ?? "clients' history")
    return [
      `  ${symbol} ${source}, ${checker}: ${verdict}${reason === undefined ? '' : `, ${visibleLine(reason)}`}`,
      // Show only a monitor's first anomaly, because it reports the same defect again at each later log entry.
      ...(isMonitor ? anomalies.slice(0, 1) : anomalies).map(
        (anomaly) => `      ${anomalyLabel(anomaly, checker, record)}: ${visibleLine(anomaly.sentence)}`,
      ),
    ]
  })
  const facts = record.facts.map((fact) => ({ ...fact, sentence: withNodeNames(record, fact.sentence) }))
  const open = facts.filter(({ status }) => status !== 'proved')
  const steps = (record.sequence?.steps ?? []).map((step, i) => stepLine(step, i + 1, paint))
  const linesOf = (stepLines: readonly string[], shown: readonly Fact[]) =>
    [...stopped, ...stepLines, ...shown.flatMap((fact) => factLines(fact, paint)), ...clients].flatMap(folded)
  // The steps already tell what the proved facts say.
  const whole = linesOf(steps, steps.length > 0 ? open : facts)
  return whole.length <= mostLines ? whole : [...linesOf([], open), '  … the report has all facts']
}

/** A step that is not proved may not have happened, so it is only expected, as on the page. */
function stepLine(
  { status, sentence }: RecordedStep,
  number: number,
  paint: (code: string, text: string) => string,
): string {
  const expected = status === 'proved' ? '' : 'Expected: '
  return `  ${paint(COLOUR[status], SYMBOL[status])} ${number}. ${expected}${visibleLine(sentence)}`
}

/** Wraps a long line and indents its continuation lines. */
function folded(text: string): readonly string[] {
  const line = withPlainNotation(text)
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
  if (status === 'proved') return [line]
  return [line, ...proofs.slice(0, PROOFS_SHOWN).map((proof) => `      ${proofText(proof)}`)]
}

function proofText(proof: Proof): string {
  const shows = visibleLine(proof.shows)
  if ('trace' in proof) return `message ${proof.trace}: ${shows}`
  if ('op' in proof) return `op ${proof.op}: ${shows}`
  return `${proof.node} ${proof.file}:${proof.offset}: ${shows}`
}
