/** The options of `ordeal check`, and the steps that all kinds of input share. */

import { assertNames, budgetIn, showProgress } from '../../../checkers/history-file.ts'
import { OWN_MODELS } from '../../../checkers/linearizability/models/own.ts'
import type { FileHead } from '../../../reports/checked-file.ts'
import { type Budget, DEFAULT_BUDGET } from '../../contracts/checker.ts'
import { parseDurationMs } from '../../core/duration.ts'
import { UsageError } from '../../core/errors.ts'
import type { HistorySource } from './history-source.ts'

export type CheckOptions = {
  readonly checker?: readonly string[]
  readonly model?: string
  /** The isolation level that the transactions must keep. */
  readonly isolation?: string
  /** The format of a file, as in checkers/porcupine-ts/src/formats. It is detected if this is absent or `auto`. */
  readonly format?: string
  readonly json?: boolean
  /**
   * With `--verbose`, checking the folder of a run prints the full report. It has no effect on a single history file,
   * whose result is always printed in full.
   */
  readonly verbose?: boolean
  /** This flag executes the plugins in a run's folder, even if another machine made the run. */
  readonly trustPlugins?: boolean
  /** The files or packages that hold a model or checker of the user's. */
  readonly plugin?: readonly string[]
  /** If this is false, the linearization found for a file is not replayed against the model. */
  readonly validate?: boolean
  /** The number of threads that check the keys of a file. */
  readonly jobs?: string
  /** The initial state of the model for a file, as JSON or EDN. */
  readonly initial?: string
  /**
   * `steps`, `memory` and `timeLimit` limit the checker's search. They hold the unparsed text of the options, such as
   * '50M', '1GB' and '30s'.
   */
  readonly steps?: string
  readonly memory?: string
  readonly timeLimit?: string
  /** The HTML file to write for the history of another tool. */
  readonly report?: string
}

/** The input for checking one history file. */
export type Check = {
  /** The file or folder that the user named. */
  readonly given: string
  readonly source: HistorySource
  readonly options: CheckOptions
  readonly budget: Budget
  /** This callback is called once, as soon as the verdict is known. */
  onVerdict(head: FileHead): void
}

/** Throws if `--model` or `--format` has an unknown name, so that a typo is reported before a long history is read. */
export function assertOptionNames(options: CheckOptions): void {
  const { model, ...others } = options
  assertNames(isOwnModel(model) ? others : options)
}

/** Calls `check` with the limits from `--steps`, `--memory` and `--time-limit`, and shows progress if it takes long. */
export async function withinBudget<Result>(
  given: string,
  options: CheckOptions,
  check: (budget: Budget) => Promise<Result>,
): Promise<Result> {
  const { steps, memory, timeLimit } = options
  const { deadline, ...limits } = budgetIn({ steps, memory, timeLimit: inMilliseconds(timeLimit) })
  const budget = { ...DEFAULT_BUDGET, ...limits, ...(deadline === undefined ? {} : { signal: signalAfter(deadline) }) }
  const done = showProgress(`checking ${given}`)
  try {
    return await check(budget)
  } finally {
    done()
  }
}

/** Without --steps and --time-limit, the search of a file stops after this long. */
const DEFAULT_TIME_LIMIT_MS = 50_000

/** Returns the time limit for checking a history file, in the format of `--time-limit`, or undefined if only `--steps` is given. */
export function timeLimitOf({ steps, timeLimit }: CheckOptions): string | undefined {
  return inMilliseconds(timeLimit) ?? (steps === undefined ? `${DEFAULT_TIME_LIMIT_MS}ms` : undefined)
}

/** porcupine-ts accepts fewer duration formats than ordeal. An invalid duration is passed on unchanged, for the library to refuse. */
function inMilliseconds(time: string | undefined): string | undefined {
  const ms = parseDurationMs(time ?? '')
  return ms === undefined ? time : `${ms}ms`
}

/** Adds the default time limit to the budget of a file's search, unless the user has set a limit. */
export function withinTime(budget: Budget, { steps, timeLimit }: CheckOptions): Budget {
  return steps === undefined && timeLimit === undefined
    ? { ...budget, signal: signalAfter(DEFAULT_TIME_LIMIT_MS) }
    : budget
}

export function signalAfter(ms: number): { readonly aborted: boolean } {
  const end = performance.now() + ms
  return {
    get aborted() {
      return performance.now() >= end
    },
  }
}

export function refuseJobs({ jobs }: CheckOptions): void {
  if (jobs === undefined) return
  throw new UsageError('WORKERS_OF_FILE', 'this history is judged by all checkers, on one thread', {
    hint: 'Leave out --jobs: it is for files of another format, or of an object that is no register.',
  })
}

export function namesNoJudge({ model, checker }: CheckOptions): boolean {
  return model === undefined && checker === undefined
}

export function namesOtherChecker({ checker = [] }: CheckOptions): boolean {
  return checker.some((name) => name !== 'linearizability')
}

/** Returns true if a plugin defined the model. */
export function isOwnModel(model: string | undefined): boolean {
  return OWN_MODELS.some(({ name }) => name === model)
}
