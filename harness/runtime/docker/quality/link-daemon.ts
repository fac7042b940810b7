/**
 * Controls the daemon in a node's helper that degrades and measures links. The daemon starts on first use, takes one
 * command per line on stdin, and exits when stdin closes. helpers/links/ordeal-links.c documents the commands.
 */
import type { Duplex } from 'node:stream'
import type Docker from 'dockerode'
import { EnvironmentError, messageOf } from '../../../core/errors.ts'
import { logFrames } from '../log-frames.ts'

export type DaemonNode = { readonly name: string; readonly address: string; readonly helper: Docker.Container }

/** The daemon answers every command at once, so it counts as hung after this much silence. */
const ANSWER_SECONDS = 20

type Answered = { readonly resolve: (line: string) => void; readonly reject: (error: unknown) => void }

export class LinkDaemon {
  readonly #node: DaemonNode
  #stream: Promise<Duplex> | undefined
  /** The callers that wait for a reply, in the order of their commands. */
  #waiting: Answered[] = []
  #lastStderr = ''

  constructor(node: DaemonNode) {
    this.#node = node
  }

  /**
   * Sends one command and returns the parsed reply. Rejects with EnvironmentError LINK_DAEMON if the daemon refuses,
   * has exited or does not answer.
   */
  async ask<Answer>(line: string): Promise<Answer> {
    this.#stream ??= this.#start()
    const starting = this.#stream
    const stream = await starting
    if (this.#stream !== starting) throw this.#failed('it ended') // The daemon exited while this call waited for it.
    const answered = Promise.withResolvers<string>()
    this.#waiting.push(answered)
    stream.write(`${line}\n`)
    // If the daemon does not answer in time, close its stream. That makes it exit if it still can, and `#listen` then
    // rejects all waiting callers.
    const silent = () => stream.destroy(new Error(`it did not answer '${line}' in ${ANSWER_SECONDS} s`))
    const timer = setTimeout(silent, ANSWER_SECONDS * 1_000)
    try {
      const answer = JSON.parse(await answered.promise) as Answer & { readonly error?: string }
      if (answer.error !== undefined) throw this.#failed(answer.error)
      return answer
    } finally {
      clearTimeout(timer)
    }
  }

  async #start(): Promise<Duplex> {
    try {
      const streams = { AttachStdin: true, AttachStdout: true, AttachStderr: true }
      const exec = await this.#node.helper.exec({ Cmd: ['ordeal-links'], ...streams })
      const stream = await exec.start({ hijack: true, stdin: true })
      stream.on('error', () => {}) // Ignore error events, since `#listen` gets the same errors and reports them.
      void this.#listen(stream)
      return stream
    } catch (cause) {
      this.#stream = undefined
      throw this.#failed(messageOf(cause))
    }
  }

  async #listen(stream: Duplex): Promise<void> {
    let unfinished = ''
    let why = 'it ended'
    try {
      for await (const { channel, bytes } of logFrames(stream)) {
        const text = Buffer.from(bytes).toString('utf8')
        if (channel === 'stderr') this.#lastStderr = text.trim()
        else {
          const lines = (unfinished + text).split('\n')
          unfinished = lines.pop() ?? ''
          for (const line of lines) this.#waiting.shift()?.resolve(line)
        }
      }
    } catch (error) {
      why = messageOf(error)
    }
    this.#stream = undefined // The daemon's output has ended, so the next command starts a new daemon.
    for (const { reject } of this.#waiting.splice(0)) reject(this.#failed(why))
  }

  #failed(why: string): EnvironmentError {
    const suffix = this.#lastStderr === '' ? '' : `: ${this.#lastStderr}`
    return new EnvironmentError('LINK_DAEMON', `the link daemon of ${this.#node.name}: ${why}${suffix}`, {
      hint: 'bad links need nfnetlink_queue and xt_NFQUEUE in the kernel; `ordeal doctor` shows whether they are there',
      facts: { node: this.#node.name },
    })
  }
}
