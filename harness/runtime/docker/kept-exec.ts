/**
 * Keeps a program running in a container, and exchanges lines with it over one stream of the engine. A request then
 * costs a write and a read, where a new exec costs three calls of the engine and a start of runc. The program must exit
 * at the end of its input, so that it never outlives this process.
 */
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'
import type Docker from 'dockerode'
import { until } from '../../contracts/until.ts'
import { within } from '../../contracts/within.ts'
import { messageOf } from '../../core/errors.ts'
import { statusOf } from './engine/engine-errors.ts'
import { type LogFrame, logFrames } from './logs/log-frames.ts'

export type Line = { readonly channel: LogFrame['channel']; readonly text: string }

export type ExecRequest = {
  /** The line to send. It must be safe to repeat, because it is sent again if the program ends before it answers. */
  readonly line: string
  /** The name of the request in an error message. */
  readonly name: string
  /** Says whether a line is part of the answer. Each line goes to the oldest request that takes it. */
  takes(line: Line): boolean
  isLast(text: string): boolean
}

/** The programs answer within seconds, so one counts as hung after this much silence. */
const ANSWER_SECONDS = 20
/** How long to retry an exec. A sidecar is down for about a second when it follows a user's container into a new network namespace. */
const DURING_RESTART = { withinMs: 10_000, everyMs: 50 }
const CLOSE_MS = 2_000

type Waiting = { readonly request: ExecRequest; readonly lines: string[]; end(lines: string[] | Error): void }

export class KeptExec {
  readonly #container: Docker.Container
  readonly #command: readonly string[]
  readonly #asked = new Set<Promise<unknown>>()
  #session: Promise<ExecSession> | undefined
  #latest: ExecSession | undefined
  #isClosed = false

  constructor(container: Docker.Container, command: readonly string[]) {
    this.#container = container
    this.#command = command
  }

  /** The last line of the program that was part of no answer, such as an error message. */
  get stray(): string {
    return this.#latest?.stray ?? ''
  }

  /** True if the program's most recent exec was ended because it did not reply in time. */
  get isHung(): boolean {
    return this.#latest?.isHung === true
  }

  /** Resolves with the lines of the answer. The program is started first if it does not run. */
  ask(request: ExecRequest): Promise<readonly string[]> {
    const answer = this.#ask(request).finally(() => this.#asked.delete(answer))
    this.#asked.add(answer)
    return answer
  }

  /** Refuses further requests, gives those under way a moment to finish, and ends the program. It awaits the exit for up to `exitMs`. */
  async close(exitMs = 0): Promise<void> {
    this.#isClosed = true
    await within(CLOSE_MS, Promise.allSettled(this.#asked), undefined)
    if (exitMs > 0) await within(exitMs, this.#latest?.endInput(), undefined)
    this.#session?.then((session) => session.stop()).catch(() => {}) // A start that failed has left nothing to stop.
  }

  async #ask(request: ExecRequest): Promise<readonly string[]> {
    // While a container restarts, Docker may accept any number of execs that end at once, so retries are limited by time and not by count.
    let failure: Error | undefined
    const lines = await until(DURING_RESTART, async () => {
      this.#session ??= this.#start()
      const session = await this.#session
      this.#latest = session
      this.#requireOpen()
      const answer = await session.send(request)
      if (!(answer instanceof Error)) return answer
      if (session.isHung) throw answer
      failure = answer
      return undefined
    })
    return lines ?? Promise.reject(failure)
  }

  async #start(): Promise<ExecSession> {
    const forget = () => {
      this.#session = undefined
    }
    return this.#openWithRetries().then(
      (stream) => new ExecSession(stream, forget),
      (error: unknown) => {
        forget()
        throw error
      },
    )
  }

  async #openWithRetries(): Promise<Duplex> {
    const streams = { AttachStdin: true, AttachStdout: true, AttachStderr: true }
    let failure: unknown
    const stream = await until(DURING_RESTART, async () => {
      this.#requireOpen()
      try {
        const exec = await this.#container.exec({ Cmd: [...this.#command], ...streams })
        return await exec.start({ hijack: true, stdin: true })
      } catch (error) {
        if (!(await this.#mayBeRestarting(error))) throw error
        failure = error
        return undefined
      }
    })
    return stream ?? Promise.reject(failure)
  }

  /** Engines differ in the status with which they refuse an exec in a stopped container, but 404 may mean that it is gone. */
  async #mayBeRestarting(error: unknown): Promise<boolean> {
    const status = statusOf(error)
    if (status !== 404) return status !== undefined
    return this.#container.inspect().then(
      () => true,
      () => false,
    )
  }

  #requireOpen(): void {
    if (this.#isClosed) throw new Error('the cluster has stopped')
  }
}

/** One exec of the long-running program in the container, with the requests that await its replies. */
export class ExecSession {
  isHung = false
  stray = ''
  readonly #stream: Duplex
  readonly #waiting = new Set<Waiting>()
  readonly #exit: Promise<void>
  #ended: Error | undefined

  constructor(stream: Duplex, onEnd: () => void) {
    this.#stream = stream
    stream.on('error', () => {}) // `#listen` gets the same errors and reports them.
    const socket = stream as Partial<Socket>
    socket.setNoDelay?.(true)
    socket.unref?.() // Only a pending request's timer may keep this process alive.
    this.#exit = this.#listen().then((why) => {
      this.#ended = new Error([why, this.stray].filter((text) => text !== '').join(': '))
      onEnd()
      stream.destroy()
      for (const { end } of this.#waiting) end(this.#ended)
    })
  }

  /** Resolves with the answer, or with the reason why the program ended without one. */
  send(request: ExecRequest): Promise<string[] | Error> {
    if (this.#ended !== undefined) return Promise.resolve(this.#ended)
    return new Promise((resolve) => {
      const timer = setTimeout(() => {
        this.isHung = true
        this.#stream.destroy(new Error(`it did not answer '${request.name}' in ${ANSWER_SECONDS} s`))
      }, ANSWER_SECONDS * 1_000)
      const end = (answer: string[] | Error) => {
        clearTimeout(timer)
        this.#waiting.delete(waiting)
        resolve(answer)
      }
      const waiting: Waiting = { request, lines: [], end }
      this.#waiting.add(waiting)
      this.#stream.write(`${request.line}\n`)
    })
  }

  /** Resolves when the program's output has ended too. */
  endInput(): Promise<void> {
    this.#stream.end()
    return this.#exit
  }

  stop(): void {
    this.#stream.destroy()
  }

  /** Hands each line to its request, and resolves with the reason why the output ended. */
  async #listen(): Promise<string> {
    const unfinished = { stdout: '', stderr: '' }
    const decoders = { stdout: new TextDecoder(), stderr: new TextDecoder() }
    try {
      for await (const { channel, bytes } of logFrames(this.#stream)) {
        const texts = (unfinished[channel] + decoders[channel].decode(bytes, { stream: true })).split('\n')
        unfinished[channel] = texts.pop() ?? ''
        for (const text of texts) this.#deliver({ channel, text })
      }
      return 'it ended'
    } catch (error) {
      return messageOf(error)
    }
  }

  #deliver(line: Line): void {
    const waiting = [...this.#waiting].find(({ request }) => request.takes(line))
    if (waiting === undefined) this.stray = line.text.trim()
    else {
      waiting.lines.push(line.text)
      if (waiting.request.isLast(line.text)) waiting.end(waiting.lines)
    }
  }
}
