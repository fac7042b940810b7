/**
 * From a violation of an object that is no register to an anomaly: the few operations that contradict each other already, in the
 * words of the history.
 */
import { explainViolation, type Violation } from 'porcupine-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { Json } from '../../harness/core/json.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { opsOf, whoWhen } from '../operation-text.ts'
import { subject } from './anomalies/sentences.ts'
import type { HistoryModel, KeyHistory, KeyOperation } from './history-model.ts'

/** Of more operations only the last ones are in the sentence; the witness has all. */
const TOLD_MAX = 6
/** Letters of a value, such as a whole list. */
const VALUE_MAX = 200

export function explainObject(
  history: History,
  { model, explanationSteps = Number.POSITIVE_INFINITY }: HistoryModel,
  { key, operations }: KeyHistory,
  violation: Violation,
  budget: Budget,
): KnownAnomaly {
  const { core, answers } = explainViolation(model, operations, violation, {
    ...budget,
    steps: Math.min(budget.steps, explanationSteps),
  })
  const calls = [...core, ...answers].map((index) => (operations[index] as KeyOperation).call).sort((a, b) => a - b)
  const told = calls.slice(-TOLD_MAX).map((call) => `${said(history, call)} by ${whoWhen(history, call)}`)
  const more = calls.length > TOLD_MAX ? `${calls.length - TOLD_MAX} others, ` : ''
  const why =
    calls.length === 1
      ? `the model ${model.name} never allows this operation`
      : `the model ${model.name} allows no order of these ${calls.length} operations`
  return {
    name: 'nonlinearizable',
    sentence: `${subject(key, 'object')}: ${why}: ${more}${told.join('; ')}`,
    ops: opsOf(history, calls),
    ...(key === undefined ? {} : { key }),
  }
}

/** `enqueue 3`, `dequeue -> 3`, `dequeue -> null`; an answer that only says "done" is left out. */
function said({ columns }: History, call: number): string {
  const { f, functions, value, pair, type } = columns
  const asked = value[call] as Json
  const completion = pair[call] as number
  const name = functions[f[call] as number] as string
  const question = asked === null ? name : `${name} ${excerpt(asked)}`
  if (type[completion] !== OK) return `${question} -> ?`
  const answered = value[completion] as Json
  const isDone = asked !== null && (answered === null || answered === asked)
  return isDone ? question : `${question} -> ${excerpt(answered)}`
}

function excerpt(value: Json): string {
  const text = JSON.stringify(value)
  return text.length > VALUE_MAX ? `${text.slice(0, VALUE_MAX)}...` : text
}

/** Code of the type column: harness/core/history/history.ts, OP_TYPES. */
const OK = 1
