/**
 * porcupine-ts/workers decides the parts of a history in parallel, in Node's worker threads. The results and their
 * order are those of `checkParts`, whatever the number of workers. Only the running time differs.
 */
export type { PartOutcome } from '../src/check-parts.ts'
export { checkOperationsInWorkers, checkPartsInWorkers, type WorkerOptions } from './check-in-workers.ts'
export { checkHistoryInWorkers, checkTextInWorkers } from './check-text.ts'
export type { ModelSource } from './model-source.ts'
export { showProgress } from './progress.ts'
export { readHistoryText } from './read-file.ts'
