/**
 * Runs a system's client program in a container, and exchanges JSON lines with it over the engine's API. It shares the
 * network of the engine's host, or that of the tunnel's relay. The nodes thus see it come from the same address as all
 * other clients, and the faults between clients and nodes hit it too.
 */
import { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type Docker from 'dockerode'
import type { ClientProgram, ProgramAnswer } from '../../contracts/container-system.ts'
import { EnvironmentError, messageOf } from '../../core/errors.ts'
import { quickRemoval } from './engine/engine.ts'
import { type Labels, RUN_LABEL } from './labels.ts'
import { type LogFrame, logFrames } from './logs/log-frames.ts'
import { CONTAINER_KINDS, hostRights } from './rights.ts'
import type { Way } from './routes.ts'

export type RunningProgram = ClientProgram & {
  /** Resolves with the name and version of the client library, once the program takes requests. */
  readonly started: Promise<string>
  /** This signal is aborted with EnvironmentError CLIENT_PROGRAM_ENDED when the program ends. */
  readonly lost: AbortSignal
}

const STDERR_KEPT = 1_000

/**
 * Starts the client program, unless `image` is undefined. The container is removed with the cluster, by its labels, and
 * the program exits by itself when this process dies.
 */
export async function startClientProgram(
  docker: Docker,
  image: string | undefined,
  labels: Labels,
  { tunnel }: Way,
): Promise<RunningProgram | undefined> {
  if (image === undefined) return undefined
  const prefix = `ordeal-${labels[RUN_LABEL]}`
  const container = await docker.createContainer({
    name: `${prefix}-clients`,
    Image: image,
    Labels: { ...labels },
    User: '65534:65534',
    OpenStdin: true,
    StdinOnce: true,
    ...quickRemoval(docker),
    HostConfig: {
      ...hostRights(CONTAINER_KINDS.clients),
      NetworkMode: tunnel === undefined ? 'host' : `container:${prefix}-relay`,
      LogConfig: { Type: 'none', Config: {} },
    },
  })
  const streams = { stdin: true, stdout: true, stderr: true }
  const stream = (await container.attach({ stream: true, hijack: true, ...streams })) as Duplex
  if (stream instanceof Socket) stream.setNoDelay(true)
  const program = programOn((line) => stream.write(line), logFrames(stream))
  await container.start().catch((error: unknown) => {
    stream.destroy()
    throw ended(messageOf(error))
  })
  return program
}

/** Matches the answers in `output` to the requests by their ids. It is exported for its tests. */
export function programOn(write: (line: string) => void, output: AsyncIterable<LogFrame>): RunningProgram {
  const waiting = new Map<number, PromiseWithResolvers<ProgramAnswer>>()
  const losing = new AbortController()
  let asked = 0
  const answerTo = (id: number) => {
    const answer = Promise.withResolvers<ProgramAnswer>()
    waiting.set(id, answer)
    return answer.promise
  }
  const started = answerTo(0).then(({ value }) => String(value))
  started.catch(() => {}) // This avoids an unhandled rejection, because the promise is awaited only later.
  const receive = (line: string) => {
    const { id, ...answer } = JSON.parse(line) as ProgramAnswer & { readonly id: number }
    waiting.get(id)?.resolve(answer)
    waiting.delete(id)
  }
  void readLines(output, receive).then((why) => {
    losing.abort(ended(why))
    for (const { reject } of waiting.values()) reject(losing.signal.reason)
  })
  return {
    started,
    lost: losing.signal,
    async ask(request) {
      losing.signal.throwIfAborted()
      write(`${JSON.stringify({ ...request, id: ++asked })}\n`)
      return answerTo(asked)
    },
  }
}

/** Resolves with the reason why the output has ended. */
async function readLines(output: AsyncIterable<LogFrame>, receive: (line: string) => void): Promise<string> {
  const decoder = new TextDecoder()
  let [rest, stderr] = ['', '']
  try {
    for await (const { channel, bytes } of output) {
      if (channel === 'stderr') stderr = `${stderr}${Buffer.from(bytes)}`.slice(-STDERR_KEPT)
      else {
        const lines = (rest + decoder.decode(bytes, { stream: true })).split('\n')
        rest = lines.pop() ?? ''
        for (const line of lines) receive(line)
      }
    }
    return stderr.trim() || 'it printed no error'
  } catch (error) {
    return messageOf(error)
  }
}

function ended(why: string): EnvironmentError {
  return new EnvironmentError('CLIENT_PROGRAM_ENDED', `the container with the clients is not running: ${why}`, {
    hint: 'Check that the engine has memory to spare, and that it lets a container share the network of its host.',
  })
}
