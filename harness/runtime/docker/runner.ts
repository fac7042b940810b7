/**
 * Runs ordeal in a container on the engine's host network. Its clients then reach the nodes through their network's
 * gateway, just as with a local engine, so faults and timestamps work in the same way.
 */
import type { Duplex } from 'node:stream'
import type Docker from 'dockerode'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import { undoLater } from '../host/cleanup.ts'
import { ownIdentity } from '../host/process-identity.ts'
import type { Engine } from './engine/engine.ts'
import { tolerating } from './engine/engine-errors.ts'
import { textIn } from './images/packages.ts'
import { runLabels } from './labels.ts'
import { logFrames } from './logs/log-frames.ts'
import { CONTAINER_KINDS, hostRights } from './rights.ts'
import { fetchFolder, sendFiles } from './runner-files.ts'
import { withContainer } from './with-container.ts'

export type RunnerJob = {
  readonly image: string
  readonly args: readonly string[]
  readonly variables: readonly string[]
  /** The absolute paths of the files to copy in. The files and the working folder keep their paths in the container. */
  readonly files: readonly string[]
  /** The absolute path of the folder that is copied back. */
  readonly out: string | undefined
  /** The path of the engine's socket on the engine's machine. */
  readonly socket: string
  readonly onOutput: (channel: 'stdout' | 'stderr', text: string) => void
}

const USUAL_SOCKET = '/var/run/docker.sock'
const STEP_SUMMARY = '/step-summary.md'
/**
 * This wrapper sends SIGTERM to ordeal in the container when stdin closes. So if this process is killed, the inner
 * ordeal still removes its cluster.
 */
const END_WITH_INPUT = 'exec 3<&0; (cat <&3 >/dev/null; kill -TERM $$) & exec "$@" </dev/null 3<&-'

/**
 * Returns the path of the engine's socket on the engine's machine. A local socket path is used as it is, unless it
 * leads into a virtual machine.
 */
export function engineSocket({
  host,
  traits,
}: Pick<Engine, 'host'> & { readonly traits: Pick<Engine['traits'], 'isVirtual'> }): string {
  const [, local, overSsh] = /^(?:unix:\/\/(.+)|ssh:\/\/[^/]+(\/.+))$/.exec(host) ?? []
  return overSsh ?? (traits.isVirtual ? undefined : local) ?? USUAL_SOCKET
}

/**
 * Runs the job in the runner container. If this process gets a signal, the command is signalled too, and its files are
 * still copied back.
 */
export async function runInRunner(
  docker: Docker,
  job: RunnerJob,
): Promise<{ readonly exitCode: number; readonly stepSummary: string }> {
  try {
    const { Config } = await docker.getImage(job.image).inspect()
    const options = {
      Image: job.image,
      Labels: runLabels(`beside-${process.pid}`, ownIdentity(), new Date().toISOString()),
      Entrypoint: ['sh', '-c', END_WITH_INPUT, 'sh', Config.Entrypoint ?? []].flat(),
      Cmd: [...job.args],
      Env: [...job.variables, `GITHUB_STEP_SUMMARY=${STEP_SUMMARY}`],
      WorkingDir: process.cwd(),
      OpenStdin: true,
      StdinOnce: true,
      HostConfig: {
        ...hostRights(CONTAINER_KINDS.runner),
        Init: true,
        NetworkMode: 'host',
        Mounts: [{ Type: 'bind' as const, Source: job.socket, Target: USUAL_SOCKET }],
        LogConfig: { Type: 'none', Config: {} },
      },
    }
    return await withContainer(docker, 'runner', options, (container) => runToEnd(container, job))
  } catch (cause) {
    throw new EnvironmentError('RUNNER_FAILED', `the container beside the nodes failed: ${messageOf(cause)}`, {
      hint: `It needs the socket of the engine. If that is not ${job.socket} on the engine's machine, name it with --socket.`,
      cause,
    })
  }
}

async function runToEnd(container: Docker.Container, job: RunnerJob) {
  if (job.files.length > 0) await sendFiles(container, job.files)
  const stream = (await container.attach({
    stream: true,
    stdin: true,
    stdout: true,
    stderr: true,
    hijack: true,
  })) as Duplex
  await container.start()
  const ended = collect(container, stream, job)
  const stop = undoLater(async () => {
    await tolerating([404, 409], container.kill({ signal: 'SIGTERM' }))
    await container.wait()
    await ended
  })
  return ended.finally(stop)
}

async function collect(container: Docker.Container, stream: Duplex, { out, onOutput }: RunnerJob) {
  const decoders = { stdout: new TextDecoder(), stderr: new TextDecoder() }
  for await (const { channel, bytes } of logFrames(stream))
    onOutput(channel, decoders[channel].decode(bytes, { stream: true }))
  const { StatusCode } = await container.wait()
  if (out !== undefined) await fetchFolder(container, out)
  return { exitCode: StatusCode as number, stepSummary: await textIn(container, STEP_SUMMARY) }
}
