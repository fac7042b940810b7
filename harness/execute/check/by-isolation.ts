/** Judges a file of transactions against the level that `--isolation` names, or against all levels. */
import { type Anomaly, type Guarantee, type History, type Initial, MalformedHistory, nameOf } from 'isolation-ts'
import { initialIn, REFUSAL_END, shortened } from '../../../checkers/history-file.ts'
import { adviceFor, withoutOutsideValues } from '../../../checkers/isolation/advice.ts'
import { anomalyName } from '../../../checkers/isolation/anomalies.ts'
import { type LevelJudgement, type Survey, surveyTransactions } from '../../../checkers/isolation/judge.ts'
import { levelNotes } from '../../../checkers/isolation/level-names.ts'
import { OUTCOMES, outcomeCounts } from '../../../checkers/isolation/outcomes.ts'
import { judgeRecorded, type RecordedFile } from '../../../checkers/isolation/recorded-orders.ts'
import type { CheckedFile, ShownAnomaly } from '../../../reports/checked-file.ts'
import { capitalized } from '../../../reports/format.ts'
import { anomalyText, type DrawnTransaction, levelText, relationText } from '../../../reports/isolation-sentences.ts'
import { clipped } from '../../../reports/visible.ts'
import type { Budget } from '../../contracts/checker.ts'
import { because } from '../../core/doubts/doubt.ts'
import { EnvironmentError, UsageError } from '../../core/errors.ts'
import { elleName, guaranteeNamed, isolationName } from '../../core/isolation.ts'
import type { Verdict } from '../../core/verdict.ts'
import { type Check, type CheckOptions, signalAfter } from './check-options.ts'
import { readTransactions, type TransactionFile } from './read-transactions.ts'

const NO_LEVEL = because('nothing-checked', 'no isolation level was named', 'Name one with --isolation')

/** The text for an anomaly without a cycle names at most this many transactions. */
const TRANSACTIONS_NAMED = 12
/** A file with more transactions than this is not treated as an excerpt of a longer history. */
const EXCERPT_MAX = 1000
const EXCERPT_STEPS = 100_000
/** In an output line longer than this, long keys are shortened to KEY_END characters at each end. */
const LINE_MAX = 400
const KEY_END = 30

/** Without `--isolation` the verdict is unknown, since a file does not say which level was promised. */
export function byIsolation(check: Check): CheckedFile {
  const { options } = check
  const { path } = check.source
  const guarantee = options.isolation === undefined ? undefined : guaranteeNamed(options.isolation)
  const other =
    options.validate === false
      ? 'no-validate'
      : (['model', 'checker', 'plugin', 'jobs'] as const).find((name) => options[name] !== undefined)
  const conflict = guarantee
    ? `--isolation and --${other} exclude each other`
    : `--${other} does not apply to a file of transactions`
  if (other !== undefined) throw new UsageError('BAD_OPTION', conflict, { hint: `Leave out --${other}.` })
  try {
    return judged(check, guarantee)
  } catch (cause) {
    if (cause instanceof MalformedHistory)
      throw new UsageError('HISTORY_MALFORMED', `${path}: ${shortened(cause.message, REFUSAL_END)}`, {
        facts: { path },
      })
    if (cause instanceof Error && 'syscall' in cause)
      throw new EnvironmentError('UNREADABLE', `cannot read ${path}`, {
        hint: 'Check its permissions.',
        cause,
        facts: { path },
      })
    throw cause
  }
}

function judged({ source, options, budget, onVerdict }: Check, guarantee: Guarantee | undefined): CheckedFile {
  const file = readTransactions(source, initialValues(options))
  source.release()
  const { history, initial } = file
  const level = guarantee === undefined ? null : isolationName(guarantee)
  const counts = outcomeCounts(history)
  const head = { path: source.path, level, checked: level ? levelText(level) : 'every isolation level', counts }
  const hooks = {
    onVerdict: (verdict: Verdict) => onVerdict({ ...head, verdict }),
    // A limit that the user chose replaces the default time limits.
    ...(options.steps === undefined && { signalAfter }),
  }
  const judgement =
    guarantee === undefined
      ? surveyTransactions(history, budget, initial, hooks)
      : judgeRecorded(file, guarantee, budget, hooks)
  const { verdict } = judgement
  const advice = adviceFor(judgement.anomalies[0], history, initial)
  const rest = judgement.anomalies[0]?.name === 'garbage-read' ? restOfExcerpt(file, guarantee, budget) : []
  const notes = [...advice, ...rest, ...(file.hasSessions ? levelNotes(guarantee) : []), ...file.notes]
  const anomalies = judgement.anomalies.map((each) => ({ ...each, elleName: elleName(each.name, each.cycle) }))
  const released = { level, transactions: history.length, ...judgement, anomalies, notes }
  return {
    ...head,
    verdict,
    reasons: isSurvey(judgement) ? levelList(judgement) : strongestLevels(judgement),
    doubts: judgement.doubts ?? (isSurvey(judgement) ? [NO_LEVEL] : undefined),
    findings: anomalies.map((anomaly) => findingOf(file, anomaly, verdict, level)),
    notes,
    reading: file.hasSessions ? undefined : 'transactions',
    shortened: (line) => withShortKeys(line, history),
    jsonWith: (common) => `${JSON.stringify({ ...released, ...common })}\n`,
  }
}

/** Rechecks a short history without its reads of values that it never writes. In an excerpt, such reads hide the real anomaly. */
function restOfExcerpt(file: RecordedFile, guarantee: Guarantee | undefined, budget: Budget): readonly string[] {
  if (guarantee === undefined || file.history.length > EXCERPT_MAX) return []
  const { initial, lacksRealTime, lacksSessions } = file
  const history = withoutOutsideValues(file.history, initial)
  const quick = { ...budget, steps: Math.min(budget.steps, EXCERPT_STEPS) }
  const { verdict, anomalies } = judgeRecorded({ history, initial, lacksRealTime, lacksSessions }, guarantee, quick, {})
  const without = 'Without the reads of values that the file does not write'
  if (verdict === 'valid') return [`${without}, it keeps ${isolationName(guarantee)}.`]
  return anomalies.flatMap((each) => [
    `${without}, it has ${title(each)}:`,
    ...proof(history, each).map((line) => `  ${line}`),
  ])
}

function withShortKeys(line: string, history: History): string {
  if (line.length <= LINE_MAX) return line
  const keys = new Set<string>()
  for (const { ops } of history)
    for (const [, key] of ops) if (typeof key === 'string' && key.length > 4 * KEY_END) keys.add(key)
  const longestFirst = [...keys].sort((a, b) => b.length - a.length)
  return longestFirst.reduce((text, key) => text.replaceAll(key, () => shortened(key, KEY_END)), line)
}

/** Parses `--initial`. A list gives the initial values of the keys 0, 1, 2 and so on. */
function initialValues({ initial: text }: CheckOptions): Initial | undefined {
  const initial = initialIn(text)
  if (typeof initial !== 'object' || initial === null) return initial
  if (Object.values(initial).every((value) => typeof value !== 'object' || value === null))
    return { ...initial } as Initial
  throw new UsageError('OPTION_VALUE', `--initial ${text}: lists and sets start empty`, {
    hint: 'Give the first values of registers and counters, such as 0 or {"x": 100}.',
  })
}

function isSurvey(judgement: LevelJudgement): judgement is Survey {
  return 'broken' in judgement
}

function levelList({ kept, broken, undecided, reason }: Survey): readonly string[] {
  return [
    'A file does not show which isolation level was promised. For a verdict, add --isolation LEVEL.',
    `Kept: ${kept.join(', ') || 'none'}.`,
    `Broken: ${broken.join(', ') || 'none'}.`,
    ...(undecided.length === 0 ? [] : [`Not decided: ${undecided.join(', ')}.`]),
    ...(undecided.length === 0
      ? []
      : [`Why not: ${reason ?? 'the file does not record the sessions or times that they need'}.`]),
  ]
}

function strongestLevels({ verdict, reason, strongestKept, undecided }: LevelJudgement): readonly string[] {
  const levels = [
    `Strongest levels kept: ${strongestKept.join(', ') || (undecided.length === 0 ? 'none' : 'none of those decided')}.`,
    ...(undecided.length === 0 ? [] : [`Not decided: ${undecided.join(', ')}.`]),
  ]
  return verdict === 'unknown'
    ? [`No verdict: ${reason}.`, ...levels.slice(strongestKept.length === 0 ? 1 : 0)]
    : levels
}

function title(anomaly: Anomaly): string {
  const name = anomalyName(anomaly)
  return `${name}${name === anomaly.name ? '' : ` (${elleName(anomaly.name, anomaly.cycle)})`}, which breaks ${isolationName(anomaly.breaks)}`
}

/** Every level forbids G0 among committed transactions, so this explains why a G0 cycle was allowed: one transaction may have aborted. */
function allowanceOf(history: History, anomaly: Anomaly): readonly string[] {
  const unsure = anomaly.cycle.find(({ from }) => history[from]?.status === 'unknown')
  if (anomaly.name !== 'G0' || unsure === undefined) return []
  return [`${nameOf(history, unsure.from)} may have aborted, which would explain why no read shows its other appends.`]
}

function findingOf(file: TransactionFile, anomaly: Anomaly, verdict: Verdict, level: string | null): ShownAnomaly {
  const { history } = file
  const { cycle, keys, isMinimal, sentence: conclusion } = anomaly
  const all = [...new Set([...anomaly.transactions, ...cycle.map(({ from }) => from)])].map((index) => {
    const { ops = [], status = 'committed', session } = history[index] ?? {}
    const facts =
      session === undefined ? [] : [`${file.hasSessions ? 'session' : 'process'} ${clipped(String(session), 40)}`]
    const statements = ops as DrawnTransaction['statements']
    return { index, name: nameOf(history, index), outcome: OUTCOMES[status], facts, statements }
  })
  const [name, breaks] = [anomalyName(anomaly), isolationName(anomaly.breaks)]
  const text = anomalyText({ name, isolation: { phenomenon: anomaly.name, cycle } })
  const relation = level === null || verdict !== 'invalid' ? '' : relationText(level, breaks)
  const why = [
    cycle.length > 0 && conclusion,
    level && relation && `The file was checked for ${levelText(level)}${relation}.`,
  ]
  const edges = cycle.map(({ op, ...edge }) => ({ ...edge, ...(op !== undefined && { read: op }) }))
  return {
    name,
    sentence: cycle.length === 0 ? conclusion : cycle.map((edge) => edge.sentence).join(' '),
    why: why.filter(Boolean).join(' ') || undefined,
    title: `${text}, which breaks ${levelText(breaks)}`,
    headline: level === null ? undefined : `${capitalized(levelText(level))} is broken: ${text}`,
    label: title(anomaly),
    proof: verdict === 'valid' ? allowanceOf(history, anomaly) : proof(history, anomaly),
    operations: all.map((each) => each.name),
    transactions: { witness: { cycle: edges, keys, isMinimal }, all },
  }
}

function proof(history: History, { name, cycle, sentence, transactions, isMinimal }: Anomaly): readonly string[] {
  const sentences = [...cycle.map((edge) => edge.sentence), sentence]
  if (name !== 'no-order' && (cycle.length === 0 || cycle.length === transactions.length)) return sentences
  const names = transactions.slice(0, TRANSACTIONS_NAMED).map((txn) => nameOf(history, txn))
  const more = transactions.length > names.length ? ` and ${transactions.length - names.length} more` : ''
  return [...sentences, `${isMinimal ? 'The proof needs' : 'The search ended near'} ${names.join(', ')}${more}.`]
}
