/** Reads the service's results from the broker or with the user's command, and tells the ledger which inputs they name. */
import type { Message, ServiceBroker } from '../contracts/service-support.ts'
import { messageOf } from '../core/errors.ts'
import { outputOf } from './commands.ts'
import type { Ledger } from './ledger.ts'
import { idsIn } from './template.ts'
import { until } from './until.ts'

/** Each read gives all results, so the reads get rarer in a long run. */
const PAUSE_MS = { ofBroker: 250, ofCommand: 500, perResult: 0.05 }

export type ResultParts = {
  readonly broker: ServiceBroker
  readonly ledger: Ledger
  readonly results: string | undefined
  readonly decode: string | undefined
  readonly signal: AbortSignal
}

export class Results {
  /** Why the last read failed, if it did. */
  problem: string | undefined
  /** The start of the last read that reached the end. */
  completeMs = 0
  /** The body of the last result that names no input. */
  nameless: Buffer | undefined
  readonly #parts: ResultParts
  readonly #ids = new WeakMap<Message, readonly number[]>()
  readonly #decoded = new Map<string, Buffer>()

  constructor(parts: ResultParts) {
    this.#parts = parts
  }

  /** Reads until the test ends. */
  async run(): Promise<never> {
    const { ledger, results, signal } = this.#parts
    for (;;) {
      this.problem = await this.#read().then(() => undefined, messageOf)
      const leastMs = results === undefined ? PAUSE_MS.ofBroker : PAUSE_MS.ofCommand
      await until(signal, Math.max(leastMs, ledger.shown.length * PAUSE_MS.perResult))
    }
  }

  async #read(): Promise<void> {
    const { broker, ledger, results, signal } = this.#parts
    const beganMs = performance.now()
    const { messages, isAtEnd } =
      results === undefined
        ? await broker.results()
        : { messages: linesOf(await outputOf('--results', results, signal)), isAtEnd: true }
    const shown: number[] = []
    for (const message of messages) shown.push(...(this.#ids.get(message) ?? (await this.#identify(message))))
    ledger.noteResults(shown)
    if (isAtEnd) this.completeMs = beganMs
  }

  async #identify(message: Message): Promise<readonly number[]> {
    const body = await this.#decode(message.body)
    const ids = idsIn({ ...message, body }, (id) => this.#parts.ledger.inputs.has(id))
    if (ids.length === 0) this.nameless = body
    this.#ids.set(message, ids)
    return ids
  }

  async #decode(body: Buffer): Promise<Buffer> {
    const { decode, signal } = this.#parts
    if (decode === undefined || body.length === 0) return body
    const decoded = this.#decoded.get(body.toString('latin1')) ?? (await outputOf('--decode', decode, signal, body))
    this.#decoded.set(body.toString('latin1'), decoded)
    return decoded
  }
}

function linesOf(output: Buffer): readonly Message[] {
  return (output.toString().match(/\S.*/g) ?? []).map((line) => ({ body: Buffer.from(line), headers: {} }))
}
