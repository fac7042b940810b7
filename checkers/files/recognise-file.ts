/** Finds out which model or workload a file of operations belongs to. */
import {
  modelOf,
  type PairedOperation,
  type PairedOperations,
  problemWith,
  SHIPPED_MODELS,
  type ShippedModel,
  type Value,
} from 'porcupine-ts'
import { COUNTER_FILES } from './counter.ts'
import { fileOperations } from './judge-file.ts'
import { KAFKA_FILES } from './kafka.ts'
import { QUEUE_FILES } from './queue.ts'
import { SET_FILES } from './set.ts'
import { type FileWorkload, isFinalRead } from './workload.ts'

/** The workloads whose checker `--checker` can name. */
export const FILE_WORKLOADS: readonly FileWorkload[] = [QUEUE_FILES, SET_FILES, KAFKA_FILES]

/** To guess the model, try each on a sample: this many operations, plus the first operation of each type (`f`). */
const SAMPLE_OPERATIONS = 1_000

/** The kind of history that was detected in a file. `candidates` holds the options that would read it, and may be empty. */
export type Recognised =
  | { readonly type: 'transactions' }
  | { readonly type: 'reads' }
  | { readonly type: 'workload'; readonly workload: FileWorkload }
  | { readonly type: 'model'; readonly model: string }
  | { readonly type: 'foreign'; readonly functions: readonly string[] }
  | { readonly type: 'candidates'; readonly candidates: readonly string[] }

/** Guesses the kind of history from its function names and values. With `isModelWanted`, only linearizability models are considered. */
export function shownBy(paired: PairedOperations, isModelWanted: boolean): Recognised {
  const all = allOf(paired)
  if (all.length === 0) return { type: 'candidates', candidates: [] }
  const other = isModelWanted ? undefined : otherThanModel(paired)
  if (other !== undefined) return other
  const functions = [...new Set(all.map(({ invocation }) => invocation.f))]
  const models = distinct(fittingModels(paired, functions))
  if (models.length === 1) return { type: 'model', model: models[0] as string }
  const candidates = models.map((name) => `--model ${name}`)
  if (!isModelWanted && takes(QUEUE_FILES, paired)) candidates.push(`--checker ${QUEUE_FILES.name}`)
  return candidates.length === 0 ? { type: 'foreign', functions } : { type: 'candidates', candidates }
}

function allOf({ operations, failed }: PairedOperations): readonly PairedOperation[] {
  return [...operations, ...failed]
}

/** Tests for Kafka first, because its operations are lists of micro-operations and would otherwise be mistaken for transactions. */
function otherThanModel(paired: PairedOperations): Recognised | undefined {
  const all = allOf(paired)
  const isKafka = all.some(({ asked }) => stepsOf(asked).some(([kind]) => kind === 'send' || kind === 'poll'))
  if (isKafka) return { type: 'workload', workload: KAFKA_FILES }
  if (all.some(isTransaction)) return { type: 'transactions' }
  if (all.every(isEmptyRead)) return { type: 'reads' }
  const workload = workloadOf(paired)
  return workload && { type: 'workload', workload }
}

function fittingModels(paired: PairedOperations, functions: readonly string[]): readonly string[] {
  const names = SHIPPED_MODELS.map(({ name }) => name)
  const knowsFunctions = (name: string): boolean => functions.every((f) => f in shipped(name).functions)
  const readers = readersOf(paired, names)
  // A model skips failed operations, but their function names still help to identify the data type.
  if (readers.some(knowsFunctions)) return readers.filter(knowsFunctions)
  if (readers.length > 0) return readers
  // No model can read the file. Choose those that know its function names, so that the check reports the wrong line.
  return names.filter((name) => name !== 'versioned-register' && knowsFunctions(name))
}

function shipped(name: string): ShippedModel {
  return modelOf(name.replace(/N$/, '2'))
}

/** Drops `cas-register` if `register` fits too, because both give the same verdict on a history without compare-and-set. */
function distinct(names: readonly string[]): readonly string[] {
  return names.filter((name) => name !== 'cas-register' || !names.includes('register'))
}

/**
 * Returns the models that can read the operations. If only one model can read a sample of them, it is not tried on the
 * rest, since the check itself will say which line is wrong.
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

/** Returns true if the workload supports every operation type (`f`) in the history file. */
export function takes({ functions }: FileWorkload, paired: PairedOperations): boolean {
  return allOf(paired).every(({ invocation }) => functions.includes(invocation.f))
}

function workloadOf(paired: PairedOperations): FileWorkload | undefined {
  const has = (name: string) => allOf(paired).some(({ invocation }) => invocation.f === name)
  if (takes(QUEUE_FILES, paired)) return has('drain') ? QUEUE_FILES : undefined
  if (!takes(SET_FILES, paired) || !(has('add') || has('broadcast'))) return undefined
  const operations = fileOperations(paired, true)
  if (has('broadcast') || operations.some(({ f, answered }) => f !== 'add' && Array.isArray(answered))) return SET_FILES
  return operations.some((each) => isFinalRead({ ...each, outcome: 'ok' })) ? COUNTER_FILES : undefined
}

/** An empty read fits the initial state of every model, so it does not help to choose one. */
function isEmptyRead({ invocation: { f }, answered }: PairedOperation): boolean {
  return /^(?:read|final-read|get)$/.test(f) && (Array.isArray(answered) ? answered.length === 0 : !answered)
}

function isTransaction({ invocation: { f }, asked }: PairedOperation): boolean {
  return /^(?:txn|transaction|transfer)$/i.test(f) || stepsOf(asked).length > 0
}

function stepsOf(value: Value): readonly (readonly Value[])[] {
  return Array.isArray(value) && value.every((step) => Array.isArray(step) && typeof step[0] === 'string') ? value : []
}
