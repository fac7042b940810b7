/** The worker thread's side of a pool. It receives and answers one task at a time. */
import { parentPort } from 'node:worker_threads'
import { dataOf, type PoolAnswer } from './pool-message.ts'

/**
 * A worker's module calls this once. If `serve` throws, only that task fails, and the worker continues with the next.
 */
export function serveTasks<Task, Result>(serve: (task: Task) => Result | Promise<Result>): void {
  parentPort?.on('message', async (task: Task) => {
    parentPort?.postMessage(await answer(serve, task))
  })
}

async function answer<Task, Result>(serve: (task: Task) => Result | Promise<Result>, task: Task): Promise<PoolAnswer> {
  try {
    return { result: await serve(task) }
  } catch (error) {
    return { error: dataOf(error) }
  }
}
