/** The entry point of a child process of `--jobs` (see jobs.ts). It removes its cluster and exits when its parent hangs up or dies. */
import { flushCompileCache } from 'node:module'
import { Worker } from 'node:worker_threads'
import { EnvironmentError } from '../core/errors.ts'
import type { Observer } from '../execute/observer.ts'
import { adoptTrialResults, trialResults } from '../runtime/docker/engine-trial.ts'
import { undoAll, undoOnSignals, unlessEnding } from '../runtime/host/cleanup.ts'
import { dataOf } from '../simulator/campaign/pool-message.ts'
import { type JobNews, type JobOrder, NOT_REMOVED } from './jobs.ts'
import { endOnErrors, printNotRemoved } from './terminal/interruptible.ts'
import { tolerateClosedOutput } from './terminal/output.ts'

const PROGRESS_MS = 100
/** A job has this long to clean up after its parent has died. */
const ORPHAN_MS = 60_000
/** A job in an endless loop, such as a plugin's, never sees its parent hang up, and no Ctrl-C reaches it. So a thread ends it. */
const WATCHDOG = `setInterval(() => {
  if (process.ppid !== ${process.ppid}) setTimeout(() => process.kill(process.pid, 'SIGKILL'), ${ORPHAN_MS})
}, 1000)`

let doTask: ((task: unknown, observer: Observer) => Promise<unknown>) | undefined
let current = { stopping: new AbortController(), runsAtOnce: 1, shownAtMs: 0 }

const send = (news: JobNews) => process.send?.(news, () => {}) // The parent may be gone.
const abort = () => current.stopping.abort(new EnvironmentError('INTERRUPTED', 'the job was stopped'))

const observer: Observer = {
  runsAtOnce: () => current.runsAtOnce,
  onBegun: (text) => send({ kind: 'begun', text }),
  onStarted(text) {
    // More jobs may start now, and they need not repeat what this one has compiled and tried.
    flushCompileCache()
    send({ kind: 'trials', trials: trialResults() })
    send({ kind: 'started', text })
  },
  onMessage: (text) => send({ kind: 'message', text }),
  onViolation: () => send({ kind: 'violation' }),
  onInterim: (soFar) => send({ kind: 'interim', soFar }),
  onStep: (text) => send({ kind: 'progress', text }),
  onProgress(text, isUrgent = false) {
    if (!isUrgent && performance.now() - current.shownAtMs < PROGRESS_MS) return
    current.shownAtMs = performance.now()
    send({ kind: 'progress', text: text(), isUrgent })
  },
}

new Worker(WATCHDOG, { eval: true, execArgv: [] }).unref()
tolerateClosedOutput()
endOnErrors()
undoOnSignals(abort, printNotRemoved)
process.on('disconnect', async () => {
  abort()
  const left = await undoAll()
  printNotRemoved(left)
  process.exit(left.length > 0 ? NOT_REMOVED : 0)
})
process.on('message', async (order: JobOrder) => {
  if ('abort' in order && order.isOutOfTime) current.stopping.abort(new DOMException('the time is up', 'TimeoutError'))
  else if ('abort' in order) abort()
  if ('runsAtOnce' in order) current.runsAtOnce = Math.max(current.runsAtOnce, order.runsAtOnce)
  if (!('task' in order) || !process.connected) return
  adoptTrialResults(order.trials)
  current = { stopping: new AbortController(), runsAtOnce: 1, shownAtMs: 0 }
  const work = async () => {
    doTask ??= await (await import(order.module)).prepareJob(...order.args)
    return { result: await doTask?.(order.task, { ...observer, signal: current.stopping.signal }) }
  }
  const answer = await work().catch((error: unknown) => ({ error: dataOf(error) }))
  // A process that is ending has pulled the cluster from under its run, so the outcome must not count.
  await unlessEnding()
  send(answer)
})
