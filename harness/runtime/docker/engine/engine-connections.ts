/**
 * Adds timeouts to requests to the container engine, so that an unresponsive engine cannot hang a run. dockerode's own
 * timeout is the same for all calls, aborts streams that are legitimately idle, and never settles a call whose response
 * stops halfway.
 * - A call fails if the engine does not answer a ping meanwhile, and after 2 min at the latest.
 * - A stream (logs, archives, output) has the same limits, counted from its last byte. An image build may be idle for
 *   30 min.
 * - Commands with an open stdin, waits for a container's exit, events and followed logs may be idle indefinitely.
 */
import type * as http from 'node:http'
import type { Socket } from 'node:net'
import type { Readable } from 'node:stream'
import { setImmediate as nextTurn } from 'node:timers/promises'
import type Docker from 'dockerode'
import { EnvironmentError } from '../../../core/errors.ts'
import { engineFailed, statusOf } from './engine-errors.ts'

export type EngineTimeouts = {
  /**
   * The interval at which idle requests are checked. An engine that does not answer a ping within this time counts as
   * dead.
   */
  readonly pingMs: number
  readonly callMs: number
  readonly buildMs: number
}

export const ENGINE_TIMEOUTS: EngineTimeouts = { pingMs: 5_000, callMs: 120_000, buildMs: 1_800_000 }

/** A request that dockerode passes to `dial` of docker-modem. */
type Call = {
  readonly path: string
  readonly method: string
  readonly isStream?: boolean
  readonly hijack?: boolean
  readonly file?: Buffer
  readonly openStdin?: boolean
  readonly abortSignal?: AbortSignal
  readonly options?: { readonly follow?: boolean }
}
type Answered = (error: unknown, answer: unknown) => void
type Modem = { dial(call: Call, answered: Answered): void }

/**
 * Patches the client so that its calls and streams fail with EnvironmentError ENGINE_SILENT when the engine stops
 * responding, and with ENGINE_FAILED when it returns an error or breaks the connection. Every request passes here, so
 * no error of the engine can be mistaken for a bug in ordeal.
 */
export function withDeadlines(docker: Docker, timeouts: EngineTimeouts = ENGINE_TIMEOUTS): Docker {
  const modem = docker.modem as Modem
  const dial = modem.dial.bind(modem)
  modem.dial = (call, answered) => {
    const allowedMs = allowedSilenceMs(call, timeouts)
    const isPing = call.path === PING
    const silence = { what: `${call.method} ${call.path.replace(/\?.*/, '')}`, allowedMs, pingMs: timeouts.pingMs }
    const isAlive = isPing ? async () => true : () => answersPing(docker)
    const abort = new AbortController()
    const signals = call.abortSignal === undefined ? [] : [call.abortSignal]
    let isOver = false
    const settle: Answered = (error, answer) => {
      if (isOver) return
      isOver = true
      stopWatching()
      if (error === null && call.isStream === true) {
        blameBreaks(answer as Readable, silence.what)
        if (call.openStdin !== true) watchStream(answer as Readable, silence, isAlive)
      }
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
    dial({ ...withoutStrayBody(call), abortSignal: AbortSignal.any([abort.signal, ...signals]) }, (error, answer) => {
      const isOfEngine = error !== null && call.abortSignal?.aborted !== true
      settle(isOfEngine ? engineFailed(silence.what, error) : error, answer)
    })
  }
  return docker
}

/**
 * dockerode repeats the options of an attach as its body (apocas/dockerode#777). The engine reads no body before it
 * takes over the connection of an attach or a session, so those bytes could become the start of a container's stdin.
 */
function withoutStrayBody(call: Call): Call {
  return call.hijack === true && /\/(attach\?|session)$/.test(call.path) ? { ...call, file: Buffer.alloc(0) } : call
}

/** Awaits `work`, which uses its own engine client, but rejects with ENGINE_SILENT if the engine stops responding. */
export function whileAnswering<Result>(
  docker: Docker,
  what: string,
  work: Promise<Result>,
  { pingMs, callMs: allowedMs }: EngineTimeouts = ENGINE_TIMEOUTS,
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
    return statusOf(error) !== undefined // An HTTP error, for example from a proxy, still counts as an answer.
  }
}

function allowedSilenceMs({ path, options }: Call, { pingMs, callMs, buildMs }: EngineTimeouts): number {
  if (path === PING) return pingMs
  if (path.startsWith('/build?')) return buildMs
  return options?.follow === true || /\/(wait|events)\b/.test(path) ? Number.POSITIVE_INFINITY : callMs
}

type Silence = { readonly what: string; readonly allowedMs: number; readonly pingMs: number }

/** Calls `fail` if no data has moved for too long or the engine is dead. Returns a function that stops watching. */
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
    // First let the event loop read any data that arrived while this process was busy, so that the engine is not
    // wrongly considered silent.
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

/** Makes a stream fail with ENGINE_FAILED if its connection breaks. Node reports that by destroying the stream. */
function blameBreaks(stream: Readable, what: string): void {
  const destroy = stream.destroy.bind(stream)
  stream.destroy = (error?: NodeJS.ErrnoException) =>
    destroy(BROKEN.has(error?.code) ? engineFailed(what, `the connection to the engine broke (${error?.code})`) : error)
}

const BROKEN: ReadonlySet<string | undefined> = new Set(['ECONNRESET', 'EPIPE', 'ETIMEDOUT'])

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
