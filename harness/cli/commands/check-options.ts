/** The options of `ordeal check`, and the steps that all kinds of input share. */
import { assertNames, budgetIn, showProgress } from '../../../checkers/history-file.ts'
import { type Budget, DEFAULT_BUDGET } from '../../contracts/checker.ts'
import { UsageError } from '../../core/errors.ts'
import type { History } from '../../core/history/history.ts'
import type { ParsedHistory } from '../../core/history/history-file.ts'
import { say } from '../terminal/output.ts'

export type CheckOptions = {
  readonly checker?: readonly string[]
  readonly model?: string
  /** The level that transactions must keep. */
  readonly isolation?: string
  /** Of a file; see checkers/porcupine-ts/src/formats. Absent or `auto`: found out. */
  readonly format?: string
  readonly json?: boolean
  /** Of a run. The answer for a file is always whole. */
  readonly verbose?: boolean
  /** Executes the plugins in a run's folder, whoever wrote them. */
  readonly trustPlugins?: boolean
  /** What holds a model or checker of the user's. */
  readonly plugin?: readonly string[]
  /** Of a file: false leaves out the replay of a legal order. */
  readonly validate?: boolean
  /** Of a file: so many threads decide its keys. */
  readonly workers?: string
  /** Of a file: the first state, as JSON or EDN. */
  readonly initial?: string
  /** The budget, as it is typed. */
  readonly steps?: string
  readonly memory?: string
  readonly timeLimit?: string
}

/** Reports a misspelt model or format before a long history is read. */
export function assertOptionNames(options: CheckOptions, hasOwnModel: boolean): void {
  const { model: _, ...others } = options
  assertNames(hasOwnModel ? others : options)
}

/** Runs a check with the budget that the options give, and shows progress if it takes long. */
export async function withinBudget(
  given: string,
  options: CheckOptions,
  check: (budget: Budget) => Promise<number>,
): Promise<number> {
  const { deadline, ...limits } = budgetIn({
    steps: options.steps,
    memory: options.memory,
    timeLimit: options.timeLimit,
  })
  const budget = { ...DEFAULT_BUDGET, ...limits, ...(deadline === undefined ? {} : { signal: signalAfter(deadline) }) }
  const done = showProgress(`checking ${given}`)
  try {
    return await check(budget)
  } finally {
    done()
  }
}

function signalAfter(ms: number): { readonly aborted: boolean } {
  const end = performance.now() + ms
  return {
    get aborted() {
      return performance.now() >= end
    },
  }
}

export function refuseWorkers({ workers }: CheckOptions): void {
  if (workers === undefined) return
  throw new UsageError('WORKERS_OF_FILE', 'this history is judged by all checkers, on one thread', {
    hint: 'Leave out --workers: it is for files of another format, or of an object that is no register.',
  })
}

export function wholeLines(path: string, { history, tornBytes }: ParsedHistory): History {
  if (tornBytes > 0)
    say(
      `note: the last line of ${path} is torn (${tornBytes} bytes): the run was cut off. The ops before it are judged.`,
    )
  return history
}
