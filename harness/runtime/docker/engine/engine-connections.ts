/**
 * The connections to engines, and how long they may say nothing: an engine that no longer answers must not keep a run from
 * its end. dockerode's own timeout is one for all calls, destroys what is silent for good reason, and never settles a call
 * whose answer stops halfway.
 *
 *     a call                                  fails when the engine does not answer a ping meanwhile, at the latest after 2 min
 *     a stream: logs, archives, output        the same, counted from the last byte; an image build may be silent for 30 min
 *     a command with an open stdin, the wait  may be silent forever
 *     for a container's end, events, followed logs
 */
import * as http from 'node:http'
import * as https from 'node:https'
import type { Socket } from 'node:net'
import type { Readable } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type Docker from 'dockerode'
import { EnvironmentError } from '../../../core/errors.ts'
import { statusOf } from './engine-errors.ts'

/** Closes them all. Requests under way end with an error; a later one opens another connection. */
export function closeEngineConnections(): void {
  http.globalAgent.destroy()
  https.globalAgent.destroy()
}

export type Patience = {
  /** Between two looks at what is silent. An engine that answers no ping for as long is taken to be dead. */
  readonly pingMs: number
  readonly callMs: number
  readonly buildMs: number
}

export const PATIENCE: Patience = { pingMs: 5_000, callMs: 120_000, buildMs: 1_800_000 }

/** What dockerode asks its modem for; see docker-modem, `dial`. */
type Call = {
  readonly path: string
  readonly method: string
  readonly isStream?: boolean
  readonly openStdin?: boolean
  readonly abortSignal?: AbortSignal
  readonly options?: { readonly follow?: boolean }
}
type Answered = (error: unknown, answer: unknown) => void
type Modem = { dial(call: Call, answered: Answered): void }

/** The same client, whose calls reject and whose streams break with EnvironmentError ENGINE_SILENT. */
export function withDeadlines(docker: Docker, patience: Patience = PATIENCE): Docker {
  const modem = docker.modem as Modem
  const dial = modem.dial.bind(modem)
  modem.dial = (call, answered) => {
    const allowedMs = allowedSilenceMs(call, patience)
    const isPing = call.path === PING
    const silence = { what: `${call.method} ${call.path.replace(/\?.*/, '')}`, allowedMs, pingMs: patience.pingMs }
    const isAlive = isPing ? async () => true : () => answersPing(docker)
    const abort = new AbortController()
    const signals = call.abortSignal === undefined ? [] : [call.abortSignal]
    let isOver = false
    const settle: Answered = (error, answer) => {
      if (isOver) return
      isOver = true
      stopWatching()
      if (error === null && call.isStream === true && call.openStdin !== true)
        watchStream(answer as Readable, silence, isAlive)
      answered(error, answer)
    }
    const stopWatching = watch(
      silence,
      () => 0,
      isAlive,
      (error) => {
        settle(error, null)
        abort.abort()
      },
    )
    dial({ ...call, abortSignal: AbortSignal.any([abort.signal, ...signals]) }, settle)
  }
  return docker
}

/** Settles as `work` does, which talks to the engine by a client of its own; rejects with ENGINE_SILENT as a call does. */
export function whileAnswering<Result>(
  docker: Docker,
  what: string,
  work: Promise<Result>,
  { pingMs, callMs: allowedMs }: Patience = PATIENCE,
): Promise<Result> {
  const { promise: silent, reject } = Promise.withResolvers<never>()
  const stopWatching = watch(
    { what, allowedMs, pingMs },
    () => 0,
    () => answersPing(docker),
    reject,
  )
  return Promise.race([work, silent]).finally(stopWatching)
}

const PING = '/_ping'

async function answersPing(docker: Docker): Promise<boolean> {
  try {
    await docker.ping()
    return true
  } catch (error) {
    return statusOf(error) !== undefined // refused, by a proxy say, is answered
  }
}

function allowedSilenceMs({ path, options }: Call, { pingMs, callMs, buildMs }: Patience): number {
  if (path === PING) return pingMs
  if (path.startsWith('/build?')) return buildMs
  return options?.follow === true || /\/(wait|events)\b/.test(path) ? Number.POSITIVE_INFINITY : callMs
}

type Silence = { readonly what: string; readonly allowedMs: number; readonly pingMs: number }

/** Calls `fail` when nothing has moved for too long, or the engine is dead. Returns what ends the watch. */
function watch(
  { what, allowedMs, pingMs }: Silence,
  moved: () => number,
  isAlive: () => Promise<boolean>,
  fail: (error: EnvironmentError) => void,
): () => void {
  let before = moved()
  let silentMs = 0
  let isOver = false
  const look = async (): Promise<void> => {
    // What came while this process was busy is read first: a late look is not the engine's fault.
    for (let turn = 1; turn <= 2; turn++) await nextTurn()
    const now = moved()
    silentMs = now === before ? silentMs + pingMs : 0
    before = now
    const isFine = silentMs === 0 || (silentMs < allowedMs && (await isAlive()))
    if (isOver) return
    if (isFine) timer = setTimeout(look, pingMs).unref()
    else fail(engineSilent(what, silentMs))
  }
  let timer = setTimeout(look, pingMs).unref()
  return () => {
    isOver = true
    clearTimeout(timer)
  }
}

function watchStream(stream: Readable, silence: Silence, isAlive: () => Promise<boolean>): void {
  const { socket = stream as Socket } = stream as Partial<http.IncomingMessage>
  const moved = () => socket.bytesRead + socket.bytesWritten
  stream.once(
    'close',
    watch(silence, moved, isAlive, (error) => stream.destroy(error)),
  )
}

function engineSilent(what: string, silentMs: number): EnvironmentError {
  return new EnvironmentError('ENGINE_SILENT', `the container engine does not answer: ${what}`, {
    hint: `No response for ${Math.round(silentMs / 1_000)} s. Check it with: docker info`,
    facts: { what, silentMs },
  })
}
