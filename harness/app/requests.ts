/** With `--from 'POST /orders'`, each input is an HTTP request to an instance's `{port}`. Each instance then counts as one partition. */
import { request } from 'node:http'
import type { Completion } from '../contracts/client.ts'
import type { Message } from '../contracts/service-support.ts'
import { until } from '../contracts/until.ts'
import { messageOf } from '../core/errors.ts'
import { hideSecrets } from '../core/hide-secrets.ts'
import { restoreSecrets } from '../core/secrets.ts'
import { LOOPBACK } from '../core/server-address.ts'
import type { RequestLine } from '../core/service.ts'
import { unlessThrown } from '../core/unless-thrown.ts'
import type { App } from './app.ts'
import { SLOW_ANSWER_MS } from './feed.ts'
import type { Instance } from './instance.ts'

const ANSWER_MS = 10_000
const SHOWN_LENGTH = 200

type Answer = { readonly status: number; readonly text: string }

export class Requests {
  /** The latest error answer, and the time of the first. */
  error: { readonly text: string; readonly sinceMs: number } | undefined
  readonly #app: App
  readonly #line: RequestLine

  constructor(app: App, line: RequestLine) {
    this.#app = app
    this.#line = line
  }

  get partitions(): readonly number[] {
    return [...this.#app.instances.keys()]
  }

  /** Notices when an instance begins to listen, until the application stops. */
  async watchPorts(): Promise<void> {
    const { instances, signal } = this.#app
    await until({ withinMs: Infinity, signal }, async () => {
      for (const each of instances) if (!each.listens) await each.whyNotReady()
    })
  }

  /** After an error or a timeout the row may exist, so only a refused connection is a failure. */
  async send(id: number, partition: number, message: Message): Promise<Completion> {
    const { instances, trails } = this.#app
    const { name, port } = instances[partition] as Instance
    try {
      const { status, text } = await this.#call(id, port, message, () => trails.noteCall(id, name, 'requested'))
      trails.noteCall(id, name, 'answered', String(status))
      if (status >= 200 && status < 300) return { type: 'ok', value: id }
      const said = hideSecrets(text).replace(/\s+/g, ' ').trim().slice(0, SHOWN_LENGTH)
      this.error = { text: `status ${status}${said && `: ${said}`}`, sinceMs: this.error?.sinceMs ?? performance.now() }
      return { type: 'info', value: id, error: { code: 'ERROR_ANSWER', message: this.error.text } }
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code === 'ECONNREFUSED')
        return { type: 'fail', value: id, error: { code: 'NOT_STORED', message: `${name} refused the connection` } }
      return { type: 'info', value: id, error: { code: 'NO_ANSWER', message: messageOf(error) } }
    }
  }

  #call(id: number, port: number, { body, headers }: Message, onConnect: () => void): Promise<Answer> {
    const { method, path } = this.#line
    const sent = method === 'GET' ? undefined : body
    const isJson = unlessThrown(() => JSON.parse(String(sent)) !== undefined, false)
    const answerMs = this.#app.feeds.some(({ hasSlowAnswers }) => hasSlowAnswers) ? SLOW_ANSWER_MS : ANSWER_MS
    const call = request({
      host: LOOPBACK,
      port,
      method,
      path: restoreSecrets(path, process.env).replaceAll('{id}', String(id)),
      headers: {
        ...(isJson && { 'content-type': 'application/json' }),
        ...headers,
        ...(sent && { 'content-length': sent.length }),
      },
      // Each request has a new connection, since only its refusal proves that the service never saw the request.
      agent: false,
      signal: AbortSignal.any([this.#app.signal, AbortSignal.timeout(answerMs)]),
    })
    return new Promise((resolve, reject) => {
      call.on('error', reject).on('socket', (socket) => socket.once('connect', onConnect))
      call.on('response', (answer) => {
        let text = ''
        answer.setEncoding('utf8').on('error', reject)
        // Secrets are hidden before the text is cut, so more is kept than is shown.
        answer.on('data', (chunk) => {
          if (text.length < 10 * SHOWN_LENGTH) text += chunk
        })
        answer.on('end', () => resolve({ status: answer.statusCode ?? 0, text }))
      })
      call.end(sent)
    })
  }
}
