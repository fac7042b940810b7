/** Shows progress on stderr while a check blocks the main thread. A separate thread writes a line at intervals. */
import { Worker } from 'node:worker_threads'

const FIRST_S = 2
const NEXT_S = 5

/**
 * The code of the thread, which ends when `control[0]` becomes 1. It is plain JavaScript, because a thread that loads
 * TypeScript takes longer to start than a small check takes to finish. It writes to the descriptor directly, because
 * process.stderr passes through the blocked main thread.
 */
const THREAD = `
const { what, control } = process.getBuiltinModule('node:worker_threads').workerData
let seconds = 0
for (let wait = ${FIRST_S}; Atomics.wait(control, 0, 0, wait * 1000) === 'timed-out'; wait = ${NEXT_S}) {
  seconds += wait
  process.getBuiltinModule('node:fs').writeSync(2, what + ': ' + seconds + ' s\\n')
}`

/** Starts printing `what` with the elapsed time, after 2 s and then every 5 s. Call the returned function to stop. */
export function showProgress(what: string): () => void {
  const control = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  const worker = new Worker(THREAD, { eval: true, execArgv: [], workerData: { what, control } })
  worker.unref()
  return () => {
    Atomics.store(control, 0, 1)
    Atomics.notify(control, 0)
  }
}
