/**
 * Pauses a server with SIGSTOP, for an engine that has no freezer. The engine signals process 1, which ignores SIGSTOP
 * from inside its own namespace. A temporary container in that namespace signals the other processes, resumes all, and
 * reads the state of every thread. The server's image therefore needs no shell. The same container ends the children of
 * a server that cannot die before them. Unlike in a freeze, process 1 stops first, and a parent may notice that its child was stopped.
 */
import type Docker from 'dockerode'
import { EnvironmentError } from '../../../core/errors.ts'
import type { Labels } from '../labels.ts'
import { CONTAINER_KINDS } from '../rights.ts'
import { engineOf, runOnce } from '../run-once.ts'

/** The image and labels of a helper container, which the temporary container gets too. */
export type HelperKind = { readonly image: string; readonly labels: Labels }

const DEADLINE_MS = 20_000

/**
 * `count` sets `stopped` and `running` to numbers of threads, and lists the processes of those threads. It looks only at
 * processes that have the mounts of process 1, because other containers may share the process namespace. A thread in
 * the state `t` is not paused: the clock helper holds it for a moment.
 */
const COUNT = `
[ -e /proc/1/ns/mnt ] || { echo 'the processes of the server cannot be read' >&2; exit 1; }
count() {
  stopped=0 running=0 awake= asleep=
  for process in /proc/[0-9]*; do
    [ "$process/ns/mnt" -ef /proc/1/ns/mnt ] || continue
    for thread in "$process"/task/*; do
      read -r stat 2>/dev/null <"$thread/stat" || continue
      case \${stat##*) } in
        T*) stopped=$((stopped + 1)) asleep="$asleep \${process#/proc/}" ;;
        [ZX]*) ;;
        *) running=$((running + 1)) awake="$awake \${process#/proc/}" ;;
      esac
    done
  done
}
count`

const SCRIPTS = {
  // The signal is repeated, because a process may fork before it arrives, and a thread stops only after its disk write.
  stop: 'for _ in {1..200}; do [ $running = 0 ] && break; kill -STOP $awake 2>/dev/null; sleep 0.01; count; done',
  // SIGCONT wakes process 1 even from inside its namespace.
  resume: '[ $stopped = 0 ] || kill -CONT $asleep $awake 2>/dev/null',
  // Kill every process, as all die with PID 1 anyway. Selecting the server's own would need PID 1's mount namespace, which may be gone.
  kill: 'kill -KILL -1',
  look: '',
}

export type Threads = { readonly stopped: number; readonly running: number }

/** Stops all processes of a running container. */
export async function stopProcesses(server: Docker.Container, helper: HelperKind): Promise<void> {
  const { Name, HostConfig } = await server.inspect()
  if (sharesProcesses(HostConfig))
    throw new EnvironmentError('PROCESS_FAILED', `${Name.replace(/^\//, '')} has no process namespace of its own`, {
      hint: 'This engine has no freezer, so it can pause only a container that was started without the option `pid`.',
    })
  await server.kill({ signal: 'SIGSTOP' })
  await runScript(server, helper, 'stop')
}

/** Resumes the stopped processes of a container. It sends no signal if none is stopped. */
export async function resumeProcesses(server: Docker.Container, helper: HelperKind): Promise<void> {
  await runScript(server, helper, 'resume')
}

/** Kills all processes of a container but process 1, which only the engine can kill. */
export async function killChildren(server: Docker.Container, helper: HelperKind): Promise<void> {
  await runScript(server, helper, 'kill')
}

/** Counts the container's threads. Returns undefined if it does not run, or if it shares its process namespace. */
export function countThreads(server: Docker.Container, helper: HelperKind): Promise<Threads | undefined> {
  return runScript(server, helper, 'look')
}

/** In a shared namespace, process 1 belongs to somebody else, and must never be signalled. */
export function sharesProcesses({ PidMode = '' }: Docker.HostConfig): boolean {
  return PidMode !== '' && PidMode !== 'private'
}

async function runScript(
  server: Docker.Container,
  helper: HelperKind,
  script: keyof typeof SCRIPTS,
): Promise<Threads | undefined> {
  const { State, HostConfig } = await server.inspect()
  if (!State.Running || sharesProcesses(HostConfig)) return undefined
  try {
    const { exitCode, stdout, stderr } = await runOnce(engineOf(server), {
      ...helper,
      command: [
        'bash',
        '-c',
        [script === 'kill' ? 'stopped=0 running=0' : COUNT, SCRIPTS[script], 'echo $stopped $running'].join('\n'),
      ],
      rights: CONTAINER_KINDS.signals,
      place: { PidMode: `container:${server.id}`, NetworkMode: 'none' },
      deadlineMs: DEADLINE_MS,
    })
    const [, stopped, running] = /^(\d+) (\d+)$/m.exec(stdout) ?? []
    if (stopped !== undefined) return { stopped: Number(stopped), running: Number(running) }
    const why = stderr.trim() || `exit code ${exitCode}`
    throw new EnvironmentError('PROCESS_FAILED', `the processes of a server could not be reached: ${why}`)
  } catch (error) {
    if (!(await server.inspect()).State.Running) return undefined // The server's end also ended the script.
    throw error
  }
}
