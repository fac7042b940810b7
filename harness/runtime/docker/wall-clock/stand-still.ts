/**
 * Stops a process for a few milliseconds. Stopped threads show their program counters in the last field of
 * /proc/PID/task/ID/syscall, so ptrace is not needed. The wait is synchronous, so that the harness does nothing else
 * meanwhile.
 */
import { readdirSync, readFileSync } from 'node:fs'
import { EnvironmentError } from '../../../core/errors.ts'

const STOP_DEADLINE_MS = 500

/**
 * Calls `act` with the threads' program counters while all threads are stopped. Throws EnvironmentError NOT_STOPPED if
 * stopping takes over half a second, as in a paused container, and ESRCH if the process is gone.
 */
export function whileStopped<Result>(pid: number, act: (counters: readonly number[]) => Result): Result {
  process.kill(pid, 'SIGSTOP')
  try {
    const end = performance.now() + STOP_DEADLINE_MS
    while (!isStopped(pid)) {
      if (performance.now() > end) throw new EnvironmentError('NOT_STOPPED', `process ${pid} does not stop`)
      sleepMs(1)
    }
    return act(threadsOf(pid).map((thread) => counterOf(pid, thread)))
  } finally {
    resume(pid)
  }
}

function isStopped(pid: number): boolean {
  return threadsOf(pid).every((thread) => {
    const stat = readFileSync(`/proc/${pid}/task/${thread}/stat`, 'latin1')
    // The process name is in parentheses and may itself contain spaces and parentheses.
    return 'TtZX'.includes(stat.charAt(stat.lastIndexOf(')') + 2))
  })
}

function threadsOf(pid: number): readonly string[] {
  return readdirSync(`/proc/${pid}/task`)
}

/** Reads a thread's program counter from its syscall file, which has the form `NUMBER ARGUMENTS... STACK COUNTER`. */
function counterOf(pid: number, thread: string): number {
  const text = readFileSync(`/proc/${pid}/task/${thread}/syscall`, 'latin1').trim()
  if (text === 'running') throw new EnvironmentError('NOT_STOPPED', `thread ${thread} of process ${pid} runs on`)
  return Number(text.split(' ').at(-1))
}

function resume(pid: number): void {
  try {
    process.kill(pid, 'SIGCONT')
  } catch {
    // The process exited meanwhile.
  }
}

function sleepMs(ms: number): void {
  Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms)
}
