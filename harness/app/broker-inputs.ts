/** For `--app`, ordeal itself sends the inputs to the broker or as requests, and reads the results from the broker and with the user's command. */
import type { Completion } from '../contracts/client.ts'
import type { Message, ServiceBroker } from '../contracts/service-support.ts'
import { messageOf } from '../core/errors.ts'
import type { Scenario } from '../core/scenario.ts'
import { outputsOf, ROWS } from '../core/service.ts'
import { outputOf } from './commands.ts'
import { Feed, type Inputs, type ReadResults } from './feed.ts'
import { idsIn } from './ids.ts'
import { PrintedResults } from './printed-results.ts'
import type { Requests } from './requests.ts'
import { hasOneKey, messageFor, readTemplate, type Template } from './template.ts'

type Options = Pick<Scenario, 'message' | 'encode' | 'decode' | 'results' | 'from' | 'to' | 'alsoTo'>

export class BrokerInputs implements Inputs {
  readonly feed: Feed
  readonly printed: PrintedResults
  readonly requests: Requests | undefined
  readonly areRequests: boolean
  /** The body of the last result that names no input. */
  nameless: Buffer | undefined
  readonly #broker: ServiceBroker
  readonly #options: Options
  readonly #template: Template
  readonly #signal: AbortSignal
  readonly #prepared = new Map<number, Message>()
  /** The ids of the encoded inputs by their bodies, since no search can find an id in those. A body that several inputs share has none. */
  readonly #encoded = new Map<string, number | undefined>()
  readonly #decoded = new Map<string, Buffer>()
  readonly #idsOfResults = new WeakMap<Message, readonly number[]>()

  constructor(broker: ServiceBroker, options: Options, signal: AbortSignal, requests?: Requests) {
    this.requests = requests
    this.areRequests = requests !== undefined
    this.#broker = broker
    this.#options = options
    this.#template = readTemplate(options.message, options.from)
    this.#signal = signal
    this.feed = new Feed(this, signal)
    this.printed = new PrintedResults(this.feed.ledger)
  }

  get asksForReplies(): boolean {
    return Object.keys(this.#template.headers).some((name) => name.toLowerCase() === 'reply-to')
  }

  readonly #wasSent = (id: number): boolean => this.feed.ledger.inputs.has(id)

  readonly partitioning: NonNullable<Inputs['partitioning']> = async () => {
    const broker = this.#broker
    if (this.requests) return { partitions: this.requests.partitions }
    // This refreshes the number of partitions, since the service may have added some to its input.
    await broker.leaderOf(0).catch(() => undefined)
    const partitionOf = (id: number) => broker.partitionOf(messageFor(this.#template, id).key)
    if (hasOneKey(this.#template)) return { partitions: [partitionOf(0)] }
    return { partitions: [...Array(broker.partitions).keys()], partitionOf }
  }

  async prepare(id: number): Promise<void> {
    const { encode } = this.#options
    let message = messageFor(this.#template, id)
    if (encode !== undefined) {
      message = { ...message, body: await outputOf('--encode', encode, this.#signal, message.body) }
      const body = message.body.toString('latin1')
      this.#encoded.set(body, this.#encoded.has(body) ? undefined : id)
    }
    this.#prepared.set(id, message)
  }

  async send(id: number, partition: number): Promise<Completion> {
    const message = this.#prepared.get(id) as Message
    this.#prepared.delete(id)
    if (this.requests) return this.requests.send(id, partition, message)
    try {
      if (await this.#broker.send(message, partition)) return { type: 'ok', value: id }
      return { type: 'fail', value: id, error: { code: 'NOT_STORED', message: 'the broker did not take the input' } }
    } catch (error) {
      return { type: 'info', value: id, error: { code: 'NO_ANSWER', message: messageOf(error) } }
    }
  }

  async results(): Promise<ReadResults> {
    const { results } = this.#options
    const reads = new Map<string, ReadResults>()
    if (results !== undefined) reads.set(ROWS, { ids: await this.#printedBy(results), isAtEnd: true })
    for (const [i, place] of outputsOf(this.#options).entries()) reads.set(place, await this.#published(i))
    const [first, second] = reads.values()
    return first && !second ? first : joined(reads)
  }

  async #published(index: number): Promise<ReadResults> {
    const { messages, isAtEnd } = await this.#broker.results(index)
    const ids: number[] = []
    for (const message of messages) ids.push(...(this.#idsOfResults.get(message) ?? (await this.#identify(message))))
    return { ids, isAtEnd }
  }

  /** Returns the inputs that a message names, which may be an encoded input itself. */
  inputsIn(message: Message): readonly number[] {
    const id = this.#encoded.get(message.body.toString('latin1'))
    return id === undefined ? idsIn(message, this.#wasSent) : [id]
  }

  async #printedBy(command: string): Promise<readonly number[]> {
    const output = String(await outputOf('--results', command, this.#signal))
    const ids = this.printed.read(output)
    const trimmed = output.trimEnd()
    if (ids.length === 0 && trimmed !== '')
      this.nameless = Buffer.from(trimmed.slice(trimmed.lastIndexOf('\n') + 1).trim())
    return ids
  }

  async #identify(result: Message): Promise<readonly number[]> {
    const body = await this.#decode(result.body)
    const ids = idsIn({ ...result, body }, this.#wasSent)
    if (ids.length === 0) this.nameless = body
    this.#idsOfResults.set(result, ids)
    return ids
  }

  async #decode(body: Buffer): Promise<Buffer> {
    const { decode } = this.#options
    if (decode === undefined || body.length === 0) return body
    const text = body.toString('latin1')
    const decoded = this.#decoded.get(text) ?? (await outputOf('--decode', decode, this.#signal, body))
    this.#decoded.set(text, decoded)
    return decoded
  }
}

/** An input counts once it has a result in every place, and then as often as in the place that has the most. */
function joined(reads: ReadonlyMap<string, ReadResults>): ReadResults {
  const places = [...reads].map(([place, { ids }]) => ({ place, byInput: Map.groupBy(ids, (id) => id) }))
  const ids: number[] = []
  const lacking = new Map<number, readonly string[]>()
  for (const id of new Set(places.flatMap(({ byInput }) => [...byInput.keys()]))) {
    const lacks = places.flatMap(({ place, byInput }) => (byInput.has(id) ? [] : place))
    if (lacks.length > 0) lacking.set(id, lacks)
    else ids.push(...Array(Math.max(...places.map(({ byInput }) => byInput.get(id)?.length ?? 0))).fill(id))
  }
  return { ids, lacking, isAtEnd: reads.values().every(({ isAtEnd }) => isAtEnd) }
}
