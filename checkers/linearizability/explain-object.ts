/**
 * Turns a violation into an anomaly for objects other than registers. The anomaly lists a few operations that already
 * contradict each other, with the function names and values of the history.
 */
import { explainViolation, type ListStep, type Violation } from 'porcupine-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import type { History } from '../../harness/core/history/history.ts'
import type { Json } from '../../harness/core/json.ts'
import type { KnownAnomaly } from '../../harness/core/results/anomaly-kinds.ts'
import { opsOf, whoWhen } from '../operation-text.ts'
import { duplicateElement } from './anomalies/duplicate-element.ts'
import { type Difference, listDifference, listExcerpt } from './anomalies/list-difference.ts'
import { lostElement } from './anomalies/lost-element.ts'
import { subject } from './anomalies/sentences.ts'
import type { HistoryModel, KeyHistory, KeyOperation } from './history-model.ts'
import { missedInLongKey } from './proven-loss.ts'
import { confirmsLoss } from './recheck-loss.ts'

/** The sentence names at most this many operations, the last ones. The witness lists all of them. */
const NAMED_MAX = 6
/** A value is cut to this many characters. */
const VALUE_MAX = 200
/** A list or a state of more characters than this is not printed whole. */
const STATE_MAX = 60

export function explainObject(
  history: History,
  historyModel: HistoryModel,
  keyHistory: KeyHistory,
  violation: Violation,
  budget: Budget,
  final: number,
): KnownAnomaly {
  const { model, explanationSteps = Number.POSITIVE_INFINITY } = historyModel
  const found =
    namedInObject(history, historyModel, keyHistory, final)[0] ?? missedInLongKey(history, historyModel, keyHistory)
  if (found !== undefined) return found
  const { key, operations } = keyHistory
  const { core, answers } = explainViolation(model, operations, violation, {
    ...budget,
    steps: Math.min(budget.steps, explanationSteps),
  })
  const calls = [...core, ...answers].map((index) => (operations[index] as KeyOperation).call).sort((a, b) => a - b)
  const reads = calls.filter((call) => listReadBy(history, call) !== undefined).slice(-2)
  const [earlier, later] = reads.map((call) => listReadBy(history, call))
  const difference = earlier && later && listDifference(earlier, later)
  // A report may cut the list of operations short, so the explanation comes before that list.
  const point = difference
    ? differenceText(history, keyHistory, reads, difference)
    : misfitText(history, keyHistory, violation)
  const named = calls
    .slice(-NAMED_MAX)
    .map((call) => `${callText(history, call, difference?.position)} by ${whoWhen(history, call)}`)
  const more = calls.length > NAMED_MAX ? `${calls.length - NAMED_MAX} others, ` : ''
  const why =
    calls.length === 1
      ? `the model ${model.name} never allows this operation`
      : `the model ${model.name} allows no order of these ${calls.length} operations`
  return {
    name: 'nonlinearizable',
    sentence: `${subject(key, 'object')}: ${point}${why}: ${more}${named.join('; ')}`,
    ops: opsOf(history, calls),
    ...(key === undefined ? {} : { key }),
  }
}

/** Returns the anomalies of a set or list that have their own name. The reads after the index `final` can prove a loss. */
export function namedInObject(
  history: History,
  historyModel: HistoryModel,
  keyHistory: KeyHistory,
  final: number,
): readonly KnownAnomaly[] {
  const collection = plainCollection(historyModel, keyHistory)
  const list = historyModel.model.name === 'list-append' ? collection : undefined
  const isLoss = collection !== undefined && confirmsLoss(final, historyModel, collection)
  return [isLoss && lostElement(history, collection), list && duplicateElement(history, list)].flatMap(
    (each) => each || [],
  )
}

/** Takes the lost and the duplicated elements out of a set or list. That cannot create a violation, so one that remains has another cause. */
export function withoutNamedElements(historyModel: HistoryModel, keyHistory: KeyHistory, final: number): KeyHistory {
  const list = historyModel.model.name === 'list-append' ? asPlainList(keyHistory) : undefined
  const collection = list ?? keyHistory
  const all = collection.operations
  const reads = all.flatMap(({ call, output }) => (Array.isArray(output) ? { call, elements: output } : []))
  const kept = new Set(reads.flatMap(({ call, elements }) => (call > final ? elements : [])))
  const repeated = new Set<unknown>()
  for (const { elements } of list ? reads : [])
    for (const [element, { length }] of Map.groupBy(elements, (each) => each)) if (length > 1) repeated.add(element)
  const hasLoss = confirmsLoss(final, historyModel, collection)
  const added = all.flatMap(({ input }) => (input.f === 'read' ? [] : [input.value]))
  const named = new Set(added.filter((element) => repeated.has(element) || (hasLoss && !kept.has(element))))
  const operations = keyHistory.operations.flatMap((original, at) => {
    const { input, output } = all[at] as KeyOperation
    if (!Array.isArray(output)) return named.has(input.value) ? [] : original
    const rest = output.filter((element) => !named.has(element))
    return { ...original, output: list ? (original.output as ListStep[]).map(([f, key]) => [f, key, rest]) : rest }
  })
  return { ...keyHistory, operations }
}

/** Returns the operations of a set or a list as plain reads and writes, and undefined for other objects. */
export function plainCollection({ model }: HistoryModel, keyHistory: KeyHistory): KeyHistory | undefined {
  if (model.name === 'list-append') return asPlainList(keyHistory)
  return model.name === 'set' ? keyHistory : undefined
}

/** Turns the model's one-step list transactions back into reads and appends. Returns undefined if any has more steps. */
function asPlainList(keyHistory: KeyHistory): KeyHistory | undefined {
  const operations: KeyOperation[] = []
  for (const operation of keyHistory.operations) {
    const [step, another] = operation.input.value as readonly ListStep[]
    if (step === undefined || another !== undefined) return undefined
    const [answer] = (operation.output ?? []) as readonly ListStep[]
    const input = { f: step[0] === 'r' ? 'read' : 'append', value: step[2] }
    operations.push({ ...operation, input, output: answer && (answer[2] ?? []) })
  }
  return { ...keyHistory, operations }
}

function listReadBy({ columns }: History, call: number): readonly Json[] | undefined {
  const { f, functions, value, pair, type } = columns
  const answer = value[pair[call] as number]
  const isRead = functions[f[call] as number] === 'read' && type[pair[call] as number] === OK
  return isRead && Array.isArray(answer) ? answer : undefined
}

function differenceText(
  history: History,
  { operations }: KeyHistory,
  reads: readonly number[],
  { how, element }: Difference,
): string {
  const [earlier, later] = reads.map((call) => `the read by ${whoWhen(history, call)}`)
  const text = excerpt(element)
  if (how === 'moved') return `${later} has ${text} at another place than ${earlier}; `
  if (how === 'gained') return `${later} shows ${text}, which ${earlier} lacks; `
  const writes = operations.filter(({ input }) => input.value === element)
  const isOpen =
    writes.length > 0 && writes.every(({ call }) => history.columns.type[history.columns.pair[call] as number] !== OK)
  return `${later} lacks ${text}, which ${earlier} shows${isOpen ? ' and whose write was never acknowledged' : ''}; `
}

/** Names the first operation that cannot be linearized and the state before it, unless that state is unknown or too long. */
function misfitText(
  history: History,
  { operations }: KeyHistory,
  { failed, deepest, deepestState }: Violation,
): string {
  if (deepest.length === 0 || deepestState.length > STATE_MAX) return ''
  const call = callText(history, (operations[failed] as KeyOperation).call)
  return `${call} does not fit; the longest order of what came before ends with the state '${deepestState}'; `
}

/**
 * Describes a call, for example as `enqueue 3`, `dequeue -> 3` or `dequeue -> null`. An answer that only means "done"
 * is left out.
 */
function callText({ columns }: History, call: number, position?: number): string {
  const { f, functions, value, pair, type } = columns
  const asked = value[call] as Json
  const completion = pair[call] as number
  const name = functions[f[call] as number] as string
  const question = asked === null ? name : `${name} ${excerpt(asked)}`
  if (type[completion] !== OK) return `${question} -> ?`
  const answered = value[completion] as Json
  const isDone = asked !== null && (answered === null || answered === asked)
  return isDone ? question : `${question} -> ${excerpt(answered, position)}`
}

function excerpt(value: Json, position?: number): string {
  const whole = JSON.stringify(value)
  const text = Array.isArray(value) && whole.length > STATE_MAX ? listExcerpt(value, position) : whole
  return text.length > VALUE_MAX ? `${text.slice(0, VALUE_MAX)}...` : text
}

/** The code of `ok` in the history's type column, as in OP_TYPES of harness/core/history/history.ts. */
const OK = 1
