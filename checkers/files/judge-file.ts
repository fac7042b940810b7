/** Finds out what a file of operations is about, and judges those whose guarantee is not linearizability. */
import {
  MalformedHistory,
  modelOf,
  type PairedOperation,
  type PairedOperations,
  problemWith,
  SHIPPED_MODELS,
  type ShippedModel,
  type Value,
} from 'porcupine-ts'
import type { Budget } from '../../harness/contracts/checker.ts'
import { COUNTER_FILES } from './counter.ts'
import { KAFKA_FILES } from './kafka.ts'
import { QUEUE_FILES } from './queue.ts'
import { SET_FILES } from './set.ts'
import { type FileOperation, type FileVerdict, type FileWorkload, isFinalRead } from './workload.ts'

/** The workloads whose checker `--checker` can name. */
export const FILE_WORKLOADS: readonly FileWorkload[] = [QUEUE_FILES, SET_FILES, KAFKA_FILES]

/** The models are first tried on this many operations, and on the first one of each function. */
const SAMPLE_OPERATIONS = 1_000

/** What a file shows about itself. `candidates` holds the options that would read it, and may be empty. */
export type Shown =
  | { readonly type: 'transactions' }
  | { readonly type: 'reads' }
  | { readonly type: 'workload'; readonly workload: FileWorkload }
  | { readonly type: 'model'; readonly model: string }
  | { readonly type: 'foreign'; readonly functions: readonly string[] }
  | { readonly type: 'candidates'; readonly candidates: readonly string[] }

/** Returns what the functions and values of a file show. `isModelWanted` leaves only linearizability to choose from. */
export function shownBy(paired: PairedOperations, isModelWanted: boolean): Shown {
  const all = [...paired.operations, ...paired.failed]
  if (all.length === 0) return { type: 'candidates', candidates: [] }
  if (!isModelWanted) {
    const isKafka = all.some(({ asked }) => stepsOf(asked).some(([kind]) => kind === 'send' || kind === 'poll'))
    if (isKafka) return { type: 'workload', workload: KAFKA_FILES }
    if (all.some(isTransaction)) return { type: 'transactions' }
    if (all.every(isEmptyRead)) return { type: 'reads' }
    const workload = workloadOf(paired)
    if (workload !== undefined) return { type: 'workload', workload }
  }
  const names = SHIPPED_MODELS.map(({ name }) => name)
  const readers = readersOf(paired, names)
  const functions = [...new Set(all.map(({ invocation }) => invocation.f))]
  // If no model reads the file, the one that knows its functions will say which line is wrong.
  const knowing = names.filter((name) => functions.every((f) => f in shipped(name).functions))
  // A model reads past failed operations, but their functions still show what the object is.
  const both = readers.filter((name) => knowing.includes(name))
  const fitting =
    [both, readers, knowing.filter((name) => name !== 'versioned-register')].find(({ length }) => length > 0) ?? []
  const models = distinct(fitting)
  if (models.length === 1) return { type: 'model', model: models[0] as string }
  const checkers = !isModelWanted && takes(QUEUE_FILES, paired) ? [`--checker ${QUEUE_FILES.name}`] : []
  if (models.length + checkers.length === 0) return { type: 'foreign', functions }
  return { type: 'candidates', candidates: [...models.map((name) => `--model ${name}`), ...checkers] }
}

function shipped(name: string): ShippedModel {
  return modelOf(name.replace(/N$/, '2'))
}

/** Without a compare-and-set, both registers give the same answer. */
function distinct(names: readonly string[]): readonly string[] {
  return names.filter((name) => name !== 'cas-register' || !names.includes('register'))
}

/**
 * Returns the models that can read the operations. If a sample leaves only one, that is not tried on the rest, since
 * its check will say which line is wrong.
 */
function readersOf(paired: PairedOperations, names: readonly string[]): readonly string[] {
  const seen = new Set<string>()
  const operations = paired.operations.filter(({ invocation: { f } }, at) => {
    const isFirst = !seen.has(f)
    seen.add(f)
    return isFirst || at < SAMPLE_OPERATIONS
  })
  const readerOf = (some: PairedOperations) => (name: string) => problemWith(some, shipped(name)) === undefined
  const possible = names.filter(readerOf({ ...paired, operations, failed: [] }))
  return distinct(possible).length > 1 ? possible.filter(readerOf(paired)) : possible
}

/** Returns true if the workload knows every function of the file. */
export function takes({ functions }: FileWorkload, { operations, failed }: PairedOperations): boolean {
  return [...operations, ...failed].every(({ invocation }) => functions.includes(invocation.f))
}

function workloadOf(paired: PairedOperations): FileWorkload | undefined {
  const has = (name: string) => [...paired.operations, ...paired.failed].some(({ invocation }) => invocation.f === name)
  if (takes(QUEUE_FILES, paired)) return has('drain') ? QUEUE_FILES : undefined
  if (!takes(SET_FILES, paired) || !(has('add') || has('broadcast'))) return undefined
  const operations = fileOperations(paired, true)
  if (has('broadcast') || operations.some(({ f, answered }) => f !== 'add' && Array.isArray(answered))) return SET_FILES
  return operations.some((each) => isFinalRead({ ...each, outcome: 'ok' })) ? COUNTER_FILES : undefined
}

/** Such reads alone do not show what the object is, and a fresh one explains them. */
function isEmptyRead({ invocation: { f }, answered }: PairedOperation): boolean {
  return /^(?:read|final-read|get)$/.test(f) && (Array.isArray(answered) ? answered.length === 0 : !answered)
}

function isTransaction({ invocation: { f }, asked }: PairedOperation): boolean {
  return /^(?:txn|transaction|transfer)$/i.test(f) || stepsOf(asked).length > 0
}

function stepsOf(value: Value): readonly (readonly Value[])[] {
  return Array.isArray(value) && value.every((step) => Array.isArray(step) && typeof step[0] === 'string') ? value : []
}

/** Judges the operations. Throws MalformedHistory if they are not those of the workload. */
export function judgeFile(workload: FileWorkload, paired: PairedOperations, budget: Budget): FileVerdict {
  const operations = fileOperations(paired, workload !== KAFKA_FILES)
  const foreign = operations.find(({ f }) => !workload.functions.includes(f))
  if (foreign !== undefined)
    throw new MalformedHistory(
      foreign.recorded.invocation.line,
      `the checker ${workload.name} knows no function '${foreign.f}' (${workload.functions.join(', ')})`,
    )
  const judged = workload.judge(operations, budget)
  if (paired.lacksRealTime !== true || judged.verdict === 'invalid') return judged
  return {
    ...judged,
    verdict: 'unknown',
    reason: 'the file does not say when each operation began, so a loss could not be seen',
  }
}

function isPair(value: Value | undefined): value is readonly Value[] {
  return Array.isArray(value) && value.length === 2 && !Array.isArray(value[0])
}

/**
 * With Jepsen's independent keys every value is [key value]. Elements may be pairs too, but then a read of all of them
 * would be a list of pairs, and no invocation would be [key nil].
 */
function hasIndependentKeys(operations: readonly PairedOperation[]): boolean {
  const showsKey = ({ invocation: { f }, asked, answered }: PairedOperation) =>
    (isPair(asked) && asked[1] === null) || (/read$|^drain$/.test(f) && isPair(answered))
  return (
    operations.every(({ asked }) => asked === null || isPair(asked)) &&
    operations.some(({ asked }) => isPair(asked)) &&
    operations.some(showsKey)
  )
}

/** Lists all operations in order of invocation, with only what is certain about their order. */
function fileOperations({ operations, failed }: PairedOperations, mayHaveTuples: boolean): readonly FileOperation[] {
  const hasTuples = mayHaveTuples && hasIndependentKeys([...operations, ...failed])
  const located = (recorded: PairedOperation, hasFailed: boolean): FileOperation => {
    const { invocation, asked, answered } = recorded
    const { call, return: end = Number.POSITIVE_INFINITY } = recorded.sure ?? recorded
    const outcome = hasFailed ? 'fail' : Number.isFinite(end) ? 'ok' : 'info'
    const whole = asked ?? answered
    const key = hasTuples && isPair(whole) ? whole[0] : invocation.key
    const inner = (value: Value) => {
      if (!hasTuples) return value
      if (isPair(value) && String(value[0]) === String(key)) return value[1] ?? null
      throw new MalformedHistory((recorded.completion ?? invocation).line, `its value is not [${key ?? 'key'}, value]`)
    }
    const answer = outcome === 'ok' ? inner(answered ?? null) : undefined
    return {
      f: invocation.f,
      key: key?.toString(),
      asked: asked === null ? null : inner(asked),
      answered: answer,
      outcome,
      call,
      end,
      recorded,
    }
  }
  return [...operations.map((each) => located(each, false)), ...failed.map((each) => located(each, true))].sort(
    (a, b) => a.call - b.call,
  )
}
