/**
 * A client in any language: a command that reads operations from stdin and answers on stdout, with one JSON object per
 * line.
 *
 *     { "id": 1, "f": "write", "key": "k", "value": 7, "deadlineMs": 1000 }
 *     { "id": 1, "type": "ok", "value": 7 }
 *
 * `type` is ok, fail or info. With fail and info, `error` may hold a message. Each client is a separate process, which
 * is killed together with its descendants (client-process.ts). If it dies, the end of its stderr is reported.
 */
import type { Readable } from 'node:stream'
import { setImmediate as immediate, setTimeout as later } from 'node:timers/promises'
import { type AsyncClient, CLIENT_DIED, type ClientRequest, type Completion } from '../contracts/client.ts'
import { PluginError, UsageError } from '../core/errors.ts'
import { hideInError, hideSecrets, noteSecrets } from '../core/hide-secrets.ts'
import { type ClientProcess, isComputing, startClient } from './client-process.ts'
import { commandAnswer, completionOf } from './command-answer.ts'
import { joinProcessLog, type ProcessListener } from './process-log.ts'

/**
 * The environment variable that gives the command the server's address and port. `{target}` in its arguments gets the
 * same value.
 */
const TARGET_VARIABLE = 'ORDEAL_TARGET'
/** The environment variable with the comma-separated addresses from which a client can find the leader by itself. */
export const SEEDS_VARIABLE = 'ORDEAL_TARGETS'

/**
 * The time that a client gets to exit after its input is closed. Including the kill, closing takes at most half a
 * second.
 */
const EXIT_GRACE_MS = 250
const STDERR_LINES = 20
/** Until a process gets its first request and joins a run's log, this many lines of its stderr are held for that log. */
const HELD_LINES = 1_000
/** A process of this age counts as started, because some programs never become idle. */
const LONGEST_START_MS = 20_000

type Waiting = {
  readonly request: ClientRequest
  readonly settle: (completion: Completion) => void
  readonly reject: (error: Error) => void
}

/**
 * Returns a function that opens a client by starting the command. That function waits for the longest startup time seen
 * so far before it returns the client, so that startup does not count against the deadline of the first operation.
 */
export function commandClients(
  command: readonly string[],
  environment: NodeJS.ProcessEnv,
): (target: string) => Promise<AsyncClient> {
  let startMs = 0
  return async (target) => {
    const client = new CommandClient(command, { ...environment, [SEEDS_VARIABLE]: target }, target, (tookMs) => {
      startMs = Math.max(startMs, tookMs)
    })
    await later(startMs)
    return client
  }
}

export class CommandClient implements AsyncClient {
  readonly #process: ClientProcess
  readonly #closed: Promise<void>
  readonly #waiting = new Map<number, Waiting>()
  readonly #stderrTail: string[] = []
  readonly #started: (tookMs: number) => void
  readonly #beganMs = performance.now()
  #listener: ProcessListener | undefined
  #isClosing = false
  #asked = 0
  #answered = 0
  /** The reason why the client takes no more requests: it died, or it broke the protocol, which the user must fix. */
  #died: string | undefined
  #broken: Error | undefined

  constructor(
    command: readonly string[],
    environment: NodeJS.ProcessEnv,
    target: string,
    started: (tookMs: number) => void = () => {},
    folder?: string,
  ) {
    const [program = '', ...args] = command.map((word) => word.replaceAll('{target}', target))
    this.#started = started
    noteSecrets(environment, [command])
    this.#process = startClient(program, args, { ...environment, [TARGET_VARIABLE]: target }, folder)
    const { child } = this.#process
    child.stdin.on('error', () => {}) // Ignore a failed write to a dead client. The 'close' event reports its death.
    this.#closed = new Promise((resolve) => {
      child.on('error', (error) => {
        this.#break(
          'CLIENT_NOT_STARTED',
          `cannot start '${program}': ${error.message}`,
          'is it spelt right, and in PATH?',
        )
        resolve()
      })
      child.on('exit', () => void closeOutput(child))
      child.on('close', (code, signal) => {
        this.#die(code === null ? `ended by ${signal}` : `ended with exit code ${code}`)
        resolve()
      })
    })
    onLine(child.stdout, ANSWER_MAX, (line) => this.#receive(line))
    onLine(child.stderr, LOG_LINE_MAX, (printed) => {
      const line = hideSecrets(printed).replace(PASSWORD, '$1{secret:password}')
      this.#stderrTail.push(line)
      this.#listener?.onStderr(line)
      if (this.#stderrTail.length > HELD_LINES) this.#stderrTail.shift()
    })
  }

  /** True once the client's process has ended. Every further operation then has an unknown outcome. */
  get hasEnded(): boolean {
    return this.#died !== undefined
  }

  /** A client does not announce that it is ready. It counts as starting while it is busy and has not answered any request. */
  get isStarting(): boolean {
    const { pid } = this.#process.child
    if (pid === undefined || this.hasEnded || this.#answered > 0) return false
    // Read /proc twice, because all threads can seem idle if one wakes another between two of the reads.
    return performance.now() - this.#beganMs < LONGEST_START_MS && (isComputing(pid) || isComputing(pid))
  }

  invoke(request: ClientRequest, deadlineMs: number): Promise<Completion> {
    if (this.#broken !== undefined) return Promise.reject(this.#broken)
    if (this.#listener === undefined) this.#joinLog()
    if (this.#died !== undefined) return Promise.resolve(dead(request, this.#died))
    const id = ++this.#asked
    this.#process.child.stdin.write(`${JSON.stringify({ id, ...request, deadlineMs: Math.round(deadlineMs) })}\n`)
    return new Promise((settle, reject) => {
      this.#waiting.set(id, { request, settle, reject })
    })
  }

  /**
   * Closes the client's input, which asks it to exit, and kills it if it does not. Its descendants are always killed.
   */
  async close(): Promise<void> {
    if (!this.#isClosing) this.#listener?.onClose()
    this.#isClosing = true
    this.#process.child.stdin.end()
    const stays = new AbortController()
    const timeUp = later(EXIT_GRACE_MS, undefined, { signal: stays.signal }).then(
      () => this.#process.kill(),
      () => {},
    )
    await this.#closed
    stays.abort()
    await timeUp
  }

  #joinLog(): void {
    this.#listener = joinProcessLog()
    if (this.#listener === undefined) return
    for (const line of this.#stderrTail) this.#listener.onStderr(line)
    if (this.#died !== undefined) this.#listener.onCrash(this.#died)
  }

  #receive(line: string): void {
    if (line.length > ANSWER_MAX) this.#break('CLIENT_THREW', "the client's line is longer than 32 MiB", LOGS_HINT)
    if (this.#broken !== undefined || line.trim() === '') return
    const answer = commandAnswer(line)
    if (typeof answer === 'string') {
      this.#break('CLIENT_ANSWER', `the client ${answer}: ${hideSecrets(line)}`, LOGS_HINT)
      return
    }
    const waiting = this.#waiting.get(answer.id)
    if (waiting === undefined) {
      const why = answer.id >= 1 && answer.id <= this.#asked ? 'answered twice' : 'answered what was not asked'
      this.#break('CLIENT_ANSWER', `the client ${why}: ${hideSecrets(line)}`)
      return
    }
    if (this.#answered++ === 0) this.#started(performance.now() - this.#beganMs)
    this.#waiting.delete(answer.id)
    waiting.settle(hideInError(completionOf(answer, waiting.request)))
  }

  #die(how: string): void {
    this.#died = hideSecrets([how, ...this.#stderrTail.slice(-STDERR_LINES)].join('\n'))
    if (!this.#isClosing) this.#listener?.onCrash(this.#died)
    for (const { request, settle } of this.#waiting.values()) settle(dead(request, this.#died))
    this.#waiting.clear()
  }

  #break(code: string, message: string, hint?: string): void {
    const Kind = code === 'CLIENT_THREW' ? PluginError : UsageError
    this.#broken = new Kind(code, message, hint === undefined ? {} : { hint })
    for (const { reject } of this.#waiting.values()) reject(this.#broken)
    this.#waiting.clear()
  }
}

/**
 * Splits a stream into lines. Node's readline would also split at U+2028 and U+2029, which JSON allows inside a string.
 * A line is passed on as soon as it is longer than `max`, and its remainder is dropped.
 */
function onLine(stream: Readable, max: number, receive: (line: string) => void): void {
  let rest = ''
  stream.setEncoding('utf8')
  stream.on('data', (text: string) => {
    for (const piece of text.split(/(\n)/)) {
      const isOpen = rest.length <= max
      if (isOpen && piece !== '\n') rest += piece
      if (isOpen && (piece === '\n' || rest.length > max)) receive(rest)
      if (piece === '\n') rest = ''
    }
  })
  stream.on('end', () => {
    if (rest !== '' && rest.length <= max) receive(rest)
  })
}

/**
 * Closes the pipes of a client that has exited. A descendant that cannot be killed may keep them open forever, and
 * 'close' would never fire. The client's own output has been read by then, because the event loop polls between a timer
 * and setImmediate.
 */
async function closeOutput({ stdout, stderr }: ClientProcess['child']): Promise<void> {
  await later(EXIT_GRACE_MS, undefined, { ref: false })
  await immediate()
  stdout.destroy()
  stderr.destroy()
}

const [ANSWER_MAX, LOG_LINE_MAX] = [2 ** 25, 2 ** 16]
/** A client may print a password that ordeal has never seen, as in password=x or 'sasl.password': 'x'. */
const PASSWORD = /((?:passw(?:or)?d|(?<!\{)secret|api.?key)["']? ?[=:] ?)(?!["']?\{secret:)("[^"]*"|'[^']*'|\S+)/gi
const LOGS_HINT = 'one JSON object a line: { "id": 1, "type": "ok", "value": 7 }; logs belong on stderr'

/** A request to a dead client has an unknown outcome. */
function dead({ value }: ClientRequest, how: string): Completion {
  return { type: 'info', value, error: { code: CLIENT_DIED, message: how } }
}
