/**
 * Manages a client's process and all its descendants. They are killed together when the client ends or is killed, and
 * when ordeal ends in any way, even by SIGKILL.
 *
 * On every system, the client leads a process group, and that group is killed. On Linux, descendants that left the
 * group are killed too: they are found by a marker that they inherit in their environment. Only processes of other
 * users, and those that left the group and dropped the marker, survive.
 */
import { type ChildProcessWithoutNullStreams, spawn } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { endByWatchdog, keep } from '../runtime/host/watchdog.ts'

export type ClientProcess = {
  readonly child: ChildProcessWithoutNullStreams
  /** Kills the client and all its descendants. It is safe to call this more than once. */
  kill(): void
}

/**
 * The environment variable that marks a client and its descendants. Its value is `OWN`, followed by the client's
 * number.
 */
const MARK = 'ORDEAL_CLIENT'
/** Identifies this process among all that ever ran on this machine, even if process ids are reused. */
const OWN = `${process.pid}-${Date.now()}`
let started = 0

/**
 * Starts a client in `folder`, or in the current directory. If the program cannot be started, `child` emits 'error'.
 */
export function startClient(
  program: string,
  args: readonly string[],
  environment: NodeJS.ProcessEnv,
  folder?: string,
): ClientProcess {
  const mark = `${OWN}.${++started}.`
  // The marker is kept before the start, since ordeal may be killed before it learns the client's process id.
  if (started === 1) keep({ mark: `${MARK}=${OWN}.` })
  const child = spawn(program, args, { env: { ...environment, [MARK]: mark }, detached: true, cwd: folder })
  const { pid } = child
  if (pid === undefined) return { child, kill: () => {} }
  const release = keep({ leader: pid })
  let hasEnded = false
  child.on('exit', () => {
    hasEnded = true
    killGroup(pid)
    release()
    endByWatchdog({ mark: `${MARK}=${mark}` })
  })
  return {
    child,
    // Do not kill a client that has ended, because its process id may belong to another process by now.
    kill: () => {
      if (!hasEnded) killGroup(pid)
    },
  }
}

/** Returns true if a thread of this process or of a descendant is runnable or waits for the disk. Returns false without /proc. */
export function isComputing(pid: number): boolean {
  try {
    return readdirSync(`/proc/${pid}/task`).some((thread) => {
      const read = (file: string): string => readFileSync(`/proc/${pid}/task/${thread}/${file}`, 'utf8')
      return /\) [RD] [^)]*$/.test(read('stat')) || read('children').match(/\d+/g)?.map(Number).some(isComputing)
    })
  } catch {
    return false
  }
}

function killGroup(leader: number): void {
  try {
    process.kill(-leader, 'SIGKILL')
  } catch {
    // Ignore the error, which means that no process is left in the group.
  }
}
