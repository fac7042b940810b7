/**
 * Checks history files in any format that porcupine-ts reads against any model that it ships, as the command
 * `porcupine-ts` does. Errors of that package are translated into ordeal's UsageError.
 */
import {
  type CheckedHistory,
  type CheckOptions,
  type CommandOptions,
  checkHistory,
  detectFormat,
  type FirstState,
  type Format,
  formatOf,
  historyIn,
  historyOptions,
  MalformedHistory,
  modelOf,
  type NemesisEvent,
  nemesisInText,
  operationsInText,
  type ParsedText,
  problemWith,
  SHIPPED_MODELS,
  type ShippedModel,
  shortened,
  type Value,
  WrongOption,
  WrongValue,
} from 'porcupine-ts'
import { checkHistoryInWorkers, readHistoryText } from 'porcupine-ts/workers'
import { EnvironmentError, UsageError } from '../harness/core/errors.ts'
import { unknownName } from '../harness/core/nearest.ts'
import { countsOf } from './files/workload.ts'
import { noWriteDoubt, showsWrite } from './no-writes.ts'

export { showProgress } from 'porcupine-ts/workers'
export { type CheckedHistory, type NemesisEvent, nemesisInText, shortened }

/** An error or a finding is shortened to this many characters at each end, which affects only those that quote a long name or value. */
export const REFUSAL_END = 250

/** Shortens a line of a result only if it quotes a huge value, so that an ordinary finding stays whole. */
export function shortenedFinding(line: string): string {
  return shortened(line, REFUSAL_END)
}

/**
 * The models that `--model` accepts. Each has a summary, the form of its initial state, and the value shapes of its
 * functions.
 */
export const FILE_MODELS: readonly {
  readonly name: string
  readonly summary: string
  readonly initial: FirstState | undefined
  readonly details: string
}[] = SHIPPED_MODELS.map(({ name, summary }) => {
  const shipped = modelOf(name.replace(/N$/, '2'))
  return { name, summary, initial: shipped.initial, details: detailsOf(shipped) }
})

function detailsOf({ functions, initial }: ShippedModel): string {
  const lines = Object.entries(functions).map(
    ([f, { asked, answered }]) => `  ${f}: invoked with ${asked.says}; ok with ${answered.says}\n`,
  )
  const first = initial === undefined ? '' : `first state\n  --initial '${initial.example}': ${initial.says}\n`
  return `functions\n${lines.join('')}${first}`
}

/**
 * Validates the options, so that a mistyped one is reported before a long file is read. Throws UsageError
 * UNKNOWN_MODEL, UNKNOWN_FORMAT or OPTION_VALUE.
 */
export function assertNames(options: CommandOptions): void {
  refusing('', () => {
    if (options.model !== undefined) modelOf(options.model)
    historyOptions(options)
  })
}

/** Returns the budget limits that the user gave on the command line. `deadline` is in milliseconds. */
export function budgetIn(options: CommandOptions): Pick<CheckOptions, 'steps' | 'bytes' | 'deadline'> {
  const { steps, bytes, deadline } = refusing('', () => historyOptions(options))
  return {
    ...(steps === undefined ? {} : { steps }),
    ...(bytes === undefined ? {} : { bytes }),
    ...(deadline === undefined ? {} : { deadline }),
  }
}

/** Detects the format from the beginning of a file. The fallback is ordeal's own format. */
export function formatOfFile(start: string): Format {
  try {
    return detectFormat(start)
  } catch (error) {
    if (error instanceof MalformedHistory) return 'jsonl'
    throw error
  }
}

/** Reads a history file, unless its `contents` are given. Throws UsageError HISTORY_MALFORMED if it is not text. */
export function readFileText(path: string, contents?: Uint8Array): string {
  return reading(path, () => refusing(path, () => readHistoryText(path, contents)))
}

/** Calls `act`, and turns an error of the file system into EnvironmentError UNREADABLE. */
export function reading<Read>(path: string, act: () => Read): Read {
  try {
    return act()
  } catch (cause) {
    if (cause instanceof UsageError) throw cause
    throw new EnvironmentError('UNREADABLE', `cannot read ${path}`, {
      hint: 'Check its permissions.',
      cause,
      facts: { path },
    })
  }
}

/** If poll results were missing, `answersFrom` names the other history file of the same test from which they were taken. */
export type FileOperations = ParsedText & { readonly answersFrom?: string }

/**
 * Parses the operations of a file without applying a model. Throws UsageError HISTORY_MALFORMED with the line number.
 */
export function readFileOperations(path: string, text: string, format?: string): FileOperations {
  return refusing(path, () => operationsInText(text, formatOf(format)))
}

/** Parses the value of `--initial`. Throws UsageError OPTION_VALUE. */
export function initialIn(initial: string | undefined): Value | undefined {
  return refusing('', () => historyOptions({ initial }).initial)
}

/** Checks a file's operations for linearizability, in `workers` threads if given. Pass its errors to `refuse` to get UsageErrors. */
export async function checkAgainstModel(
  read: FileOperations,
  { model, initial, steps, memory, timeLimit, validate }: CommandOptions,
  workers: number | undefined,
): Promise<CheckedHistory> {
  const options = { model, initial, steps, memory, timeLimit, validate }
  const checked =
    workers === undefined
      ? checkHistory(read, modelOf(model), historyOptions(options))
      : await checkHistoryInWorkers(read, { ...options, workers })
  if (checked.verdict !== 'linearizable' || hasWrite(read, options)) return checked
  const { order: _, validated: __, ...figures } = checked
  return { ...figures, verdict: 'undecided', budget: 'none', reason: noWriteDoubt(countsOf(read)).sentence }
}

/** Look for an acknowledged write among this many operations first, which nearly always avoids converting the whole history again. */
const FIRST_OPERATIONS = 1_000

function hasWrite(read: FileOperations, options: CommandOptions): boolean {
  const shipped = modelOf(options.model)
  const isIn = (some: FileOperations) => showsWrite(historyIn(some, shipped, historyOptions(options)))
  const first = { ...read, operations: read.operations.slice(0, FIRST_OPERATIONS), failed: [] }
  const isSampled = read.operations.length > FIRST_OPERATIONS && options.initial === undefined
  return (isSampled && problemWith(first, shipped) === undefined && isIn(first)) || isIn(read)
}

/** Returns true if the model can read the text of a history. */
export function fitsModel(text: string, model: string | undefined): boolean {
  try {
    return historyIn(text, modelOf(model), {}).operations.length > 0
  } catch (error) {
    if (error instanceof MalformedHistory) return false
    throw error
  }
}

/** Calls `act`, and turns an input error of porcupine-ts into a UsageError that names the file. */
function refusing<Answer>(path: string, act: () => Answer): Answer {
  try {
    return act()
  } catch (error) {
    return refuse(path, error)
  }
}

/** Rethrows an input error of porcupine-ts as a UsageError, and any other error unchanged. */
export function refuse(path: string, error: unknown): never {
  if (error instanceof MalformedHistory)
    throw new UsageError('HISTORY_MALFORMED', `${path}: ${shortened(error.message, REFUSAL_END)}`, {
      facts: { path, line: error.line ?? null },
    })
  if (error instanceof WrongValue)
    throw new UsageError('OPTION_VALUE', error.message, { hint: `Give a value such as ${error.examples.join(', ')}` })
  if (!(error instanceof WrongOption)) throw error
  const { option, got, legal } = error
  if (got !== undefined) throw unknownName(`UNKNOWN_${option.toUpperCase()}`, option, got, legal)
  throw new UsageError('MODEL_MISSING', 'a history of this format is held against a model', {
    hint: `Add --model, one of: ${legal.join(', ')}\nFor transactions add --isolation, such as --isolation serializable`,
  })
}
