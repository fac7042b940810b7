/** Runs one command in a temporary container, either alone or in a server's namespaces. */
import Docker from 'dockerode'
import type { ExecResult } from './exec.ts'
import type { Labels } from './labels.ts'
import { logFrames } from './logs/log-frames.ts'
import { type CONTAINER_KINDS, hostRights } from './rights.ts'
import { withContainer } from './with-container.ts'

export type OneOffCommand = {
  readonly image: string
  readonly labels: Labels
  readonly command: readonly string[]
  readonly rights: (typeof CONTAINER_KINDS)[keyof typeof CONTAINER_KINDS]
  /**
   * The container's network (`NetworkMode`) and, optionally, another container whose process namespace it joins
   * (`PidMode`), its mounts and its kernel settings.
   */
  readonly place: Pick<Docker.HostConfig, 'NetworkMode' | 'PidMode' | 'Mounts' | 'VolumesFrom' | 'Sysctls'>
  /** The security option that sets the container's SELinux level. */
  readonly level?: string
  /** The time after which the command is killed. */
  readonly deadlineMs: number
}

/** The most output that is kept from each of stdout and stderr. The rest is read and discarded. */
const KEPT_BYTES_MAX = 1 << 20

/**
 * Rejects only if the engine cannot run the command. A command that fails or is killed at the deadline gives a result.
 */
export async function runOnce(docker: Docker, job: OneOffCommand): Promise<ExecResult> {
  const { image, labels, command, rights, place, level = [] } = job
  const granted = hostRights(rights)
  const SecurityOpt = granted.SecurityOpt.concat(level)
  const options = {
    Image: image,
    Labels: labels,
    Entrypoint: command.slice(0, 1),
    Cmd: command.slice(1),
    // The output is read from the attached stream, so a copy in the engine's log would only use disk space.
    HostConfig: { ...granted, SecurityOpt, ...place, LogConfig: { Type: 'none', Config: {} } },
  }
  return withContainer(docker, 'command', options, (container) => runToEnd(container, job.deadlineMs))
}

/** Starts a container that was only created, and kills it at the deadline. */
export async function runToEnd(container: Docker.Container, deadlineMs: number): Promise<ExecResult> {
  const stream = await container.attach({ stream: true, stdout: true, stderr: true })
  await container.start()
  let isStopped = false
  const timer = setTimeout(() => {
    isStopped = true
    container.kill().catch(() => {}) // The command may have just exited.
  }, deadlineMs)
  try {
    const { stdout, stderr } = await outputOf(stream as AsyncIterable<Uint8Array>)
    const { StatusCode } = await container.wait()
    const stopped = `stopped, since it did not end within ${deadlineMs / 1000} s; `
    return { exitCode: StatusCode, stdout, stderr: isStopped ? `${stopped}${stderr || stdout}` : stderr }
  } finally {
    clearTimeout(timer)
  }
}

/** Collects stdout and stderr from an engine stream, up to the size limit. It is exported for its tests. */
export async function outputOf(stream: AsyncIterable<Uint8Array>): Promise<Pick<ExecResult, 'stdout' | 'stderr'>> {
  const kept = { stdout: [] as Uint8Array[], stderr: [] as Uint8Array[] }
  const left = { stdout: KEPT_BYTES_MAX, stderr: KEPT_BYTES_MAX }
  for await (const { channel, bytes } of logFrames(stream)) {
    if (left[channel] === 0) continue
    const part = bytes.subarray(0, left[channel])
    kept[channel].push(part)
    left[channel] -= part.length
  }
  const text = (parts: readonly Uint8Array[]) => Buffer.concat(parts).toString('utf8')
  return { stdout: text(kept.stdout), stderr: text(kept.stderr) }
}

/** Returns a client for the engine that runs this container. */
export function engineOf({ modem }: Docker.Container): Docker {
  return new Docker({ modem } as Docker.DockerOptions)
}
