/** Reads the histories of Jepsen's and Maelstrom's kafka workloads as operations of the checker log (log/steps.ts). */

import type { Value } from 'porcupine-ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import { lowerBound } from '../../harness/core/lower-bound.ts'
import { severityOf } from '../../harness/core/results/anomaly-kinds.ts'
import type { Totals } from '../../harness/core/results/totals.ts'
import type { Figures } from '../figures.ts'
import { totalDamage } from '../log/damage.ts'
import { type JudgedSteps, judgeSteps } from '../log/judge-steps.ts'
import { logChecker } from '../log/log.ts'
import { findingsOf, type LogFinding } from '../log/oddity.ts'
import { recheckSteps } from '../log/recheck-steps.ts'
import {
  areKeys,
  areSteps,
  KEY_FUNCTIONS,
  type LogStep,
  NONE,
  REBALANCES,
  STEP_FUNCTIONS,
  type StepOperation,
} from '../log/steps.ts'
import { lacksPollAnswer } from './poll-answers.ts'
import {
  damagedPlaces,
  type FileOperation,
  type FileVerdict,
  type FileWorkload,
  Numbering,
  notUnderstood,
  verdictOf,
  witnessOf,
} from './workload.ts'

const STEPS = 'a list of [:send key value] and [:poll {key [[offset value] ...]}]'
/** Added to an event's time to search for strictly later events. It is smaller than the gap between any two distinct times. */
const TICK = 1 / 64
const COMMIT: LogStep = ['commit']
const GIVE_FOLDER = "Maelstrom writes them to history.txt, so give the test's folder with both files."

export const KAFKA_FILES: FileWorkload = {
  name: logChecker.name,
  promise: 'every acknowledged record stays at its offset, consumers skip none, and transactions are atomic',
  functions: [...STEP_FUNCTIONS, ...KEY_FUNCTIONS, 'crash', 'debug-topic-partitions'],
  judge,
}

function judge(given: readonly FileOperation[]): FileVerdict {
  // Operations invoked at the same time are sorted as in the file, because those of one process must stay in order.
  const inFile = given.toSorted((a, b) => a.call - b.call || a.recorded.call - b.recorded.call)
  const values = new Numbering()
  const operations = operationsOf(inFile, values)
  const judged = judgeSteps(operations)
  const { logs, figures, doubt } = judged
  const findings = worstFirst(logs.flatMap(findingsOf))
  const placeOf = ({ name, key }: { name: string; key?: string }) => `${name} ${key}`
  const rechecked = new Set(findings.length === 0 ? [] : recheckSteps(operations).map(placeOf))
  const anomalies = findings
    .filter((finding) => rechecked.has(placeOf(finding)))
    .map(({ name, sentence, invocations }) => ({
      name,
      sentence: values.restore(sentence),
      ...witnessOf([...new Set(invocations)].sort((a, b) => a - b).map((nth) => asEnded(inFile[nth] as FileOperation))),
    }))
  const disputed = findings.find((finding) => !rechecked.has(placeOf(finding)))
  const dispute =
    disputed &&
    because('checker-failed', `the checker found ${disputed.name}, but the recheck does not; please report this`)
  const unanswered = given.filter(({ recorded }) => lacksPollAnswer(recorded)).length
  const notes = [
    ...(unanswered === 0 ? [] : [`Polls that are ok, but whose answers the file lacks: ${unanswered}. ${GIVE_FOLDER}`]),
    ...notesOn(new Set(operations.map(({ f }) => f)), figures),
    ...(dispute && anomalies.length > 0 ? [`Left out: ${dispute.sentence}.`] : []),
  ]
  const damaged = damagedPlaces(totalDamage(logs), (nth) => inFile[nth] as FileOperation)
  return { ...verdictOf(anomalies, dispute ?? doubt, notes), totals: dispute ? undefined : totalsIn(judged), damaged }
}

/** A file has no final polls that would say which of two records at one offset was lost, so any anomaly makes the counts lower bounds. */
export function totalsIn({ logs, figures, doubt }: JudgedSteps): Totals {
  const { lost, undecided, duplicated } = totalDamage(logs)
  const isExact = doubt === undefined && logs.every(({ oddities }) => oddities.length === 0)
  return {
    noun: 'record',
    verb: 'acknowledged',
    acknowledged: { count: figures['acknowledged'] ?? 0, isExact: true },
    lost: { count: lost.length, isExact },
    unread: undecided,
    duplicated: { count: duplicated.length, isExact },
  }
}

/** The text shows only a few anomalies, so one of each kind comes before all the others. */
function worstFirst(findings: readonly LogFinding[]): readonly LogFinding[] {
  const rank = ({ name }: LogFinding) => (name === 'torn-transaction' ? -1 : severityOf(name))
  const kinds = [
    ...Map.groupBy(
      findings.toSorted((a, b) => rank(a) - rank(b)),
      ({ name }) => name,
    ).values(),
  ]
  return [...kinds.flatMap((kind) => kind.slice(0, 1)), ...kinds.flatMap((kind) => kind.slice(1))]
}

export function notesOn(
  functions: ReadonlySet<string>,
  { judgedCommits, excusedRepeats = 0 }: Figures,
): readonly string[] {
  const notes: string[] = []
  if (functions.has('txn'))
    notes.push('Kafka does not isolate writes, so G0, and G1c with write-write edges, are allowed.')
  if (judgedCommits !== undefined && functions.has('subscribe'))
    notes.push(
      judgedCommits > 0
        ? `Commits that were judged for their group: ${judgedCommits}.`
        : 'The offsets of the consumer group were not judged. That takes transactions, and rebalances with their :type.',
    )
  if (excusedRepeats > 0)
    notes.push(
      `Records polled by more than one committed transaction of subscribers: ${excusedRepeats}. ` +
        'Rebalances or commits from outside the group may explain them, so they are not violations.',
    )
  return notes
}

function operationsOf(inFile: readonly FileOperation[], values: Numbering): readonly StepOperation[] {
  const calls = inFile.map(({ call }) => call)
  const habit = new CommitHabit()
  const steps = inFile.map((operation) => stepsIn(operation, values, habit))
  return inFile.map((operation, nth) => {
    const end = operation.outcome === 'ok' ? operation.end : (operation.recorded.ended?.at ?? Number.POSITIVE_INFINITY)
    // Invocations are numbered 0, 1, 2 and so on, and a completion gets the half-step between the two around it.
    const completion = Number.isFinite(end) ? lowerBound(calls, end + TICK) - 0.5 : end
    return stepOperationOf(operation, steps[nth] ?? NONE, habit.commitsPolls, nth, completion)
  })
}

/**
 * Infers which offsets a history's clients committed. Jepsen's client commits what a transaction polled without recording that.
 * Outside transactions it commits too, but hides the outcome. Only ordeal's extra micro-operations record commits explicitly.
 */
export class CommitHabit {
  #hasTransactions = false
  #hasOwnSteps = false

  note(f: string, steps: readonly LogStep[]): void {
    this.#hasTransactions ||= f === 'txn' || steps.length > 1
    this.#hasOwnSteps ||= steps.some((step) => step[0] !== 'send' && step[0] !== 'poll')
  }

  get commitsPolls(): boolean {
    return this.#hasTransactions && !this.#hasOwnSteps
  }
}

export function stepsIn(operation: FileOperation, values: Numbering, habit: CommitHabit): readonly LogStep[] {
  const steps = STEP_FUNCTIONS.includes(operation.f) ? stepsOf(asEnded(operation), values) : NONE
  habit.note(operation.f, steps)
  return steps
}

export function stepOperationOf(
  operation: FileOperation,
  steps: readonly LogStep[],
  commitsPolls: boolean,
  began: number,
  end: number,
): StepOperation {
  const { f, outcome, asked, recorded } = operation
  const { invocation, ended, completion = ended?.event } = recorded
  const keys = KEY_FUNCTIONS.includes(f) ? (asked ?? NONE) : NONE
  if (!areKeys(keys)) throw notUnderstood(operation, 'a list of keys')
  const more = rebalancesIn(completion?.rebalances ?? invocation.rebalances)
  if (commitsPolls && steps.some((step) => step[0] === 'poll')) more.push(COMMIT)
  return {
    f: f === 'assign' && (invocation.seeksToBeginning ?? completion?.seeksToBeginning) ? 'assign-from-beginning' : f,
    process: invocation.process,
    outcome,
    invocation: began,
    completion: end,
    steps: more.length === 0 ? steps : [...steps, ...more],
    keys,
  }
}

/** A transaction that did not end ok still reports what it polled, and which offsets its sends got. */
function asEnded(operation: FileOperation): FileOperation {
  const { recorded } = operation
  const completion = recorded.ended?.event
  if (completion === undefined || completion.mayBeCut === true) return operation
  const answered = Array.isArray(completion.value) ? completion.value : recorded.asked
  return { ...operation, recorded: { ...recorded, completion, answered } }
}

function stepsOf(operation: FileOperation, values: Numbering): readonly LogStep[] {
  const { asked, answered = asked } = operation.recorded
  if (!Array.isArray(answered)) throw notUnderstood(operation, STEPS)
  // After an error, some clients omit the sends and polls that got no response. Take those from the invocation.
  const isShort = operation.outcome !== 'ok' && Array.isArray(asked) && answered.length < asked.length
  const whole: readonly Value[] = isShort ? answered.concat(asked.slice(answered.length)) : answered
  const steps: unknown = areSteps(whole) ? whole : whole.map((step) => numbered(step, values))
  if (steps !== whole && !areSteps(steps)) throw notUnderstood(operation, STEPS)
  return steps as readonly LogStep[]
}

/** Replaces each record value in a send or a poll with a numeric id. */
function numbered(step: Value, values: Numbering): unknown {
  if (!Array.isArray(step)) return step
  const [kind, first, sent, ...rest] = step as readonly Value[]
  const isPair = (value: Value): value is readonly [Value, Value] => Array.isArray(value) && value.length === 2
  const record = (value: Value) => (isPair(value) ? [value[0], values.of(value[1])] : value)
  if (kind === 'send' && sent !== undefined)
    return [kind, first, isPair(sent) ? record(sent) : values.of(sent), ...rest]
  if (kind !== 'poll' || typeof first !== 'object' || first === null || Array.isArray(first)) return step
  const byKey = Object.entries(first).map(([key, all]) => [key, Array.isArray(all) ? all.map(record) : all])
  return [kind, Object.fromEntries(byKey)]
}

/** Parses a rebalance log, also in the older form `{:before [...], :during [...]}`. An event without `:keys` may affect any key. */
function rebalancesIn(log: Value | undefined): LogStep[] {
  if (typeof log !== 'object' || log === null) return []
  const steps: LogStep[] = []
  // Nested loops are used because `Array.flat` would take longer than the rest of this function.
  for (const part of Array.isArray(log) ? log : Object.values(log))
    for (const event of Array.isArray(part) ? part : [part]) {
      const { type, keys } = (event ?? {}) as { readonly [name: string]: Value }
      steps.push([REBALANCES.find((name) => name === type) ?? 'rebalanced', areKeys(keys) ? keys : null])
    }
  return steps
}
