/**
 * Decides the parts of a history in worker threads. It starts the threads, collects their results, and always
 * terminates them.
 */
import { Worker } from 'node:worker_threads'
import { mergedOutcome, type PartOutcome, partOutcome } from '../src/check-parts.ts'
import { assertOperation, type Operation } from '../src/operation.ts'
import { refuseWrongOptions } from '../src/options.ts'
import type { CheckOptions, CheckOutcome } from '../src/result.ts'
import { splitOperations } from '../src/split.ts'
import { columnsOf, stop } from './columns.ts'
import { type ModelSource, modelFrom } from './model-source.ts'
import type { PartMessage, WorkerTask } from './part-worker.ts'

/** The members of an AbortSignal that this code uses. */
type Abortable = {
  readonly aborted: boolean
  addEventListener(type: 'abort', listener: () => void): void
  removeEventListener(type: 'abort', listener: () => void): void
}

export type WorkerOptions = Pick<CheckOptions, 'steps' | 'bytes' | 'decide'> & {
  /** The number of threads, a positive integer. No more threads are started than there are parts. */
  readonly workers: number
  /** When this signal fires, all unfinished parts become undecided. Use AbortSignal.timeout to set a deadline. */
  readonly signal?: Abortable
}

/**
 * Checks each independent part of a history (such as a key) in worker threads, smallest first, and returns one outcome
 * for each, as `checkParts` does. Each part gets the whole budget. Inputs and outputs must be copyable to a thread. The
 * promise rejects with whatever `checkOperations` throws in any part, and no thread is left running once it settles.
 */
export async function checkPartsInWorkers(
  source: ModelSource,
  operations: readonly Operation<unknown, unknown>[],
  given: WorkerOptions,
): Promise<readonly PartOutcome[]> {
  refuseWrongOptions(given, ['workers', 'steps', 'bytes', 'deadline', 'signal', 'decide'])
  const { workers, signal, ...options } = given
  if (!(Number.isInteger(workers) && workers > 0)) throw new RangeError(`${workers} workers`)
  const model = await modelFrom(source)
  operations.forEach(assertOperation)
  const parts = splitOperations(model, operations)
  const columns = columnsOf(model, operations, parts)
  const outcomes: PartOutcome[] = []
  const note = ({ part, outcome }: PartMessage) => {
    const split = parts[part]
    if (split !== undefined) outcomes[part] = partOutcome(split, outcome)
  }
  const onAbort = () => stop(columns)
  if (signal?.aborted === true) onAbort()
  signal?.addEventListener('abort', onAbort)
  const workerData: WorkerTask = { source, columns, options }
  const threads: Worker[] = []
  try {
    while (threads.length < Math.min(workers, parts.length)) threads.push(new Worker(workerUrl(), { workerData }))
    await Promise.all(threads.map((thread) => ended(thread, note)))
  } finally {
    signal?.removeEventListener('abort', onAbort)
    await Promise.all(threads.map((thread) => thread.terminate()))
  }
  return outcomes
}

/**
 * Checks the parts in threads and merges their outcomes with `mergedOutcome`. It rejects as `checkPartsInWorkers` does.
 */
export async function checkOperationsInWorkers(
  source: ModelSource,
  operations: readonly Operation<unknown, unknown>[],
  options: WorkerOptions,
): Promise<CheckOutcome> {
  return mergedOutcome(operations, await checkPartsInWorkers(source, operations, options))
}

/** Returns the worker's TypeScript source if this file runs from source, and otherwise its compiled file. */
function workerUrl(): URL {
  return new URL(import.meta.url.endsWith('.ts') ? './part-worker.ts' : '../workers/part-worker.js', import.meta.url)
}

function ended(thread: Worker, note: (message: PartMessage) => void): Promise<void> {
  return new Promise((resolve, reject) => {
    thread.on('message', note)
    thread.on('error', reject)
    thread.on('exit', (code) => (code === 0 ? resolve() : reject(new Error(`a worker ended with ${code}`))))
  })
}
