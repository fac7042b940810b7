/** This part of `ordeal check` judges a file of transactions against the level that `--isolation` names. */
import { type Anomaly, type History, type Initial, MalformedHistory, nameOf } from 'isolation-ts'
import { initialIn } from '../../../checkers/history-file.ts'
import { anomalyName } from '../../../checkers/isolation/anomalies.ts'
import { type Judgement, judgeTransactions } from '../../../checkers/isolation/judge.ts'
import { VERDICT_SYMBOL } from '../../../reports/run-sentences.ts'
import { visibleLine } from '../../../reports/visible.ts'
import type { Budget } from '../../contracts/checker.ts'
import { EnvironmentError, UsageError } from '../../core/errors.ts'
import { guaranteeNamed, isolationName } from '../../core/isolation.ts'
import { readTransactions } from '../../execute/check/read-transactions.ts'
import { EXIT } from '../exit-codes.ts'
import { print } from '../terminal/output.ts'
import type { CheckOptions } from './check-options.ts'

/** The text for an anomaly without a cycle names at most this many transactions. */
const TRANSACTIONS_NAMED = 12

/** Prints the answer and returns the exit code. */
export function checkTransactions(path: string, isolation: string, options: CheckOptions, budget: Budget): number {
  const guarantee = guaranteeNamed(isolation)
  const level = isolationName(guarantee)
  const other =
    options.validate === false
      ? 'no-validate'
      : (['model', 'checker', 'plugin', 'workers'] as const).find((name) => options[name] !== undefined)
  if (other !== undefined)
    throw new UsageError('BAD_OPTION', `--isolation and --${other} exclude each other`, {
      hint: `Leave out --${other}.`,
    })
  try {
    const { history, initial, notes } = readTransactions(path, options.format, initialValues(options))
    const judgement = judgeTransactions(history, guarantee, budget, initial)
    const lines = () => [
      headline(path, level, history, judgement),
      ...[...details(history, judgement), ...notes].map((line) => `  ${line}`),
    ]
    if (options.json === true)
      print(`${JSON.stringify({ level, transactions: history.length, ...judgement, notes })}\n`)
    else print(`${lines().map(visibleLine).join('\n')}\n`)
    return EXIT[judgement.verdict]
  } catch (cause) {
    if (cause instanceof MalformedHistory)
      throw new UsageError('HISTORY_MALFORMED', `${path}: ${cause.message}`, { facts: { path } })
    if (cause instanceof Error && 'syscall' in cause)
      throw new EnvironmentError('UNREADABLE', `cannot read ${path}`, { cause, facts: { path } })
    throw cause
  }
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

function headline(path: string, level: string, history: History, { verdict }: Judgement): string {
  const count = (wanted: string) => history.filter(({ status = 'committed' }) => status === wanted).length
  const counts = ['committed', 'aborted', 'unknown'].map((status) => `${count(status)} ${status}`).join(', ')
  return `${VERDICT_SYMBOL[verdict]} ${verdict.toUpperCase()}  ${path} at ${level}: ${counts}`
}

function details(
  history: History,
  { verdict, reason, anomalies, strongestKept, undecided }: Judgement,
): readonly string[] {
  if (verdict === 'unknown') return [`No verdict: ${reason}.`]
  const title = (anomaly: Anomaly) => {
    const name = anomalyName(anomaly)
    return `${name}${name === anomaly.name ? '' : ` (${anomaly.name})`}, which breaks ${isolationName(anomaly.breaks)}`
  }
  const found = anomalies.flatMap((anomaly) =>
    verdict === 'valid'
      ? [`Allowed at this level: ${title(anomaly)}.`]
      : [`Found: ${title(anomaly)}.`, ...proof(history, anomaly).map((line) => `  ${line}`)],
  )
  return [
    ...found,
    ...(anomalies[0]?.name === 'garbage-read'
      ? ['If keys do not start empty, give their first values with --initial.']
      : []),
    `Strongest levels kept: ${strongestKept.join(', ') || 'none'}.`,
    ...(undecided.length === 0 ? [] : [`Not decided: ${undecided.join(', ')}.`]),
  ]
}

function proof(history: History, { name, cycle, sentence, transactions, isMinimal }: Anomaly): readonly string[] {
  const sentences = [...cycle.map((edge) => edge.sentence), sentence]
  if (name !== 'no-order' && (cycle.length === 0 || cycle.length === transactions.length)) return sentences
  const names = transactions.slice(0, TRANSACTIONS_NAMED).map((txn) => nameOf(history, txn))
  const more = transactions.length > names.length ? ` and ${transactions.length - names.length} more` : ''
  return [...sentences, `${isMinimal ? 'The proof needs' : 'The search ended near'} ${names.join(', ')}${more}.`]
}
