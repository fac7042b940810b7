/** Gives the application new inputs at a steady pace, sends each of them once, and notes which have had their results. */
import { randomInt } from 'node:crypto'
import type { Completion } from '../contracts/client.ts'
import type { Message } from '../contracts/service-support.ts'
import { sleep, until } from '../contracts/until.ts'
import { messageOf } from '../core/errors.ts'
import { IDS } from './ids.ts'
import { Ledger } from './ledger.ts'

/** The application is behind if more inputs wait than this number plus those that it has recently handled. */
const WAITING_MIN = 20
/** The feed then slows down, but never stops, because only a later result can show that the application has passed an input. */
const TRICKLE = { leastMs: 500, mostMs: 10_000, shareOfWait: 0.2 }
const BACKLOG_MAX = 100
const ACCEPT_MS = 30_000
const FRESH_READ_MS = 3_000
/** A request that ordeal has slowed must still be acknowledged, or its event would not be owed. */
export const SLOW_ANSWER_MS = 60_000
/** A send that takes this long has waited for the brokers. */
const HINDERED_SEND_MS = 3_000
const LOOK_AGAIN_MS = 25
/** Each read gives all results, so the reads get rarer in a long run. */
const PAUSE_MS_PER_RESULT = 0.05

/** `--app` supplies the broker's functions (broker-inputs.ts), and a test supplies its own. */
export type Inputs = {
  send(id: number, partition: number): Promise<Completion>
  /** Returns the id in each result so far. `isAtEnd` says that nothing which was written before this call can still appear. */
  results(): Promise<ReadResults>
  /** The application itself takes the inputs, so a send that fails is its own standstill. */
  readonly areRequests?: boolean
  /** Returns the inputs that a message names, if a search for their ids may not find them. */
  inputsIn?(message: Message): readonly number[]
  /** Does the slow part of a send in advance, so that a backlog can be sent at once. */
  prepare?(id: number): Promise<void>
  /** This is called before the first input. Without an answer, the inputs count as one partition. */
  partitioning?(): Promise<Partitioning | undefined>
}

export type ReadResults = {
  readonly ids: readonly number[]
  readonly isAtEnd: boolean
  /** The inputs that have results in only some of their places, each with the other places. They are not among `ids`. */
  readonly lacking?: ReadonlyMap<number, readonly string[]>
}

/** `partitionOf` is missing if the id does not choose the partition. */
type Partitioning = { readonly partitions: readonly number[]; partitionOf?(id: number): number }

export class Feed {
  readonly inputs: Inputs
  readonly ledger: Ledger = new Ledger()
  /** The inputs per second. At 0, the feed rests. */
  rate = 0
  /** While this is set, the feed sends only what `sendOne` asks for. */
  isResting = false
  /** While this is set, an answer may take SLOW_ANSWER_MS, and the feed does not wait for it before it sends the next input. */
  hasSlowAnswers = false
  /** While this is set, one of several partitions gets no input. */
  keepsSpare = false
  /** The first input of the partition that was kept empty. */
  firstOfSpare: number | undefined
  /** If this is set, the caller takes and sends the due inputs. Otherwise the feed sends them, one at a time. */
  isTakenOver = false
  /** Why the last send failed, and why the last read of the results did. */
  sendProblem: string | undefined
  readProblem: string | undefined
  /** The last time at which a send failed, as it does while the brokers are away. */
  failedMs = 0
  /** The last time at which a send failed or hung, or a read failed. Until then, the application could not show that it works. */
  hinderedMs = 0
  /** The start of the last read that succeeded, and of the last one that reached the end. */
  readMs = 0
  completeMs = 0
  readonly #signal: AbortSignal
  /** The partition of each input that is prepared, but not yet sent. */
  readonly #prepared = new Map<number, number>()
  readonly #due: number[] = []
  #partitioning: Partitioning = { partitions: [0] }
  #followsResults = false
  /** Ids do not come from the seed, because the rows of an earlier run would hide a loss. */
  #id = randomInt(IDS.min, IDS.max)
  #turn = 0
  #sending = 0
  #answeredMs = 0
  #preparedMs = -Infinity
  #keptUpMs = performance.now()

  constructor(inputs: Inputs, signal: AbortSignal) {
    this.inputs = inputs
    this.#signal = signal
  }

  /** The partitions that get inputs, by turns. */
  get partitions(): readonly number[] {
    return this.#partitioning.partitions.filter((partition) => partition !== this.#spare)
  }

  /** Why ordeal cannot give the application any input, unless that is the application's own fault. */
  get obstacle(): string | undefined {
    return this.inputs.areRequests ? undefined : this.sendProblem
  }

  /** True if no input is on its way, and the results were read after the last answer. */
  get isUpToDate(): boolean {
    return this.#due.length + this.#sending === 0 && this.readMs > this.#answeredMs
  }

  /** True if the last read has shown that the application has reached every input. */
  get isIdle(): boolean {
    return this.isUpToDate && this.ledger.ahead === 0
  }

  get followsResults(): boolean {
    return this.#followsResults
  }

  /** Feeds the application until the signal aborts, or until an input cannot be made. */
  async run(): Promise<never> {
    const wait = { withinMs: Infinity, everyMs: LOOK_AGAIN_MS, signal: this.#signal }
    const hasToSend = () => this.#due.length > 0 && !this.isTakenOver
    await until(wait, () => this.rate > 0)
    this.#partitioning = (await this.inputs.partitioning?.()) ?? this.#partitioning
    for (;;) {
      // The rate's own pause is waited out exactly, since polling would round it up.
      if (this.rate > 0) await until({ ...wait, withinMs: this.#pauseLeftMs(1000 / this.rate) }, hasToSend)
      await until(wait, () => hasToSend() || this.#isNextDue())
      if (!hasToSend()) {
        this.#preparedMs = performance.now()
        const id = await this.#prepare()
        if (this.rate > 0 && !this.isResting) this.#due.push(id)
      }
      if (!hasToSend()) continue
      const sending = this.send(this.take() as number)
      // The next send that is awaited fails for the same reason.
      if (this.hasSlowAnswers) sending.catch(() => {})
      else await sending
    }
  }

  /** Reads the results until the signal aborts. The feed then knows when the application is behind, and slows down. */
  async followResults(pauseMs: number): Promise<never> {
    this.#followsResults = true
    for (;;) {
      await this.readResults()
      await sleep(Math.max(pauseMs, this.ledger.shown.length * PAUSE_MS_PER_RESULT), this.#signal)
    }
  }

  async readResults(): Promise<void> {
    const beganMs = performance.now()
    try {
      const { ids, isAtEnd, lacking } = await this.inputs.results()
      this.ledger.noteResults(ids, lacking)
      this.readMs = beganMs
      if (isAtEnd) this.completeMs = beganMs
      this.readProblem = undefined
    } catch (error) {
      this.readProblem = messageOf(error)
      this.hinderedMs = performance.now()
    }
  }

  /** Sends nothing more, not even the rest of a backlog. */
  stop(): void {
    this.rate = 0
    this.#due.length = 0
  }

  /** Returns the id of an input that is due, which the caller must then send. */
  take(): number | undefined {
    return this.#due.shift()
  }

  async send(id: number): Promise<Completion> {
    const partition = this.#prepared.get(id) as number
    this.#prepared.delete(id)
    const input = this.ledger.noteSent(id, partition)
    this.#sending += 1
    const completion = await this.inputs.send(id, partition).finally(() => this.#sending--)
    this.sendProblem = completion.type === 'ok' ? undefined : completion.error?.message
    const nowMs = performance.now()
    this.#answeredMs = nowMs
    if (completion.type === 'ok') this.ledger.noteAccepted(input)
    if (this.inputs.areRequests) return completion
    if (completion.type !== 'ok') this.failedMs = nowMs
    if (completion.type !== 'ok' || nowMs - input.sentMs >= HINDERED_SEND_MS) this.hinderedMs = nowMs
    return completion
  }

  async sendOne(): Promise<void> {
    this.#due.push(await this.#prepare())
  }

  async awaitIdle(withinMs: number): Promise<void> {
    await until({ withinMs, signal: this.#signal }, async () => {
      if (!this.#followsResults) await this.readResults()
      return this.isIdle
    })
  }

  /** Returns true once a read that began after this call has succeeded. */
  async readAgain(): Promise<boolean> {
    const askedMs = performance.now()
    if (!this.#followsResults) await this.readResults()
    const wait = { withinMs: FRESH_READ_MS, everyMs: LOOK_AGAIN_MS, signal: this.#signal }
    return until(wait, () => this.readMs >= askedMs)
  }

  /** Lets many inputs be sent without pauses, and returns whether any was accepted. A slow application gets fewer. */
  async sendBacklog(): Promise<boolean> {
    // The application's pace is known only while the results are followed.
    const handled = this.#followsResults ? this.ledger.recentlyHandled : Infinity
    const count = Math.min(BACKLOG_MAX, WAITING_MIN + handled)
    const ids: number[] = []
    while (ids.length < count) ids.push(await this.#prepare())
    return this.#deliver(ids)
  }

  /** One partition gets its first input while no instance runs. A consumer that begins at a partition's end skips that input. */
  async openSpare(): Promise<void> {
    if (this.#spare === undefined) return
    this.firstOfSpare = await this.#prepare(this.#spare)
    await this.#deliver([this.firstOfSpare])
    this.keepsSpare = false
  }

  get #spare(): number | undefined {
    const { partitions } = this.#partitioning
    return this.keepsSpare && partitions.length > 1 ? partitions[0] : undefined
  }

  #pauseLeftMs(pauseMs: number): number {
    return this.#preparedMs + pauseMs - performance.now()
  }

  #isNextDue(): boolean {
    const { ledger } = this
    const keepsUp = !this.#followsResults || ledger.ahead <= WAITING_MIN + ledger.recentlyHandled
    if (keepsUp) this.#keptUpMs = performance.now()
    const behindMs = performance.now() - this.#keptUpMs
    const trickleMs = Math.min(TRICKLE.mostMs, Math.max(TRICKLE.leastMs, behindMs * TRICKLE.shareOfWait))
    if (this.rate === 0 || this.isResting || this.#due.length > 0) return false
    return this.#pauseLeftMs(Math.max(1000 / this.rate, keepsUp ? 0 : trickleMs)) <= 0
  }

  async #deliver(ids: readonly number[]): Promise<boolean> {
    const isAccepted = (id: number) => this.ledger.inputs.get(id)?.isAccepted === true
    this.#due.push(...ids)
    const wait = { withinMs: ACCEPT_MS, everyMs: LOOK_AGAIN_MS, signal: this.#signal }
    const isAnswered = () => this.inputs.areRequests && this.#due.length + this.#sending === 0
    await until(wait, () => isAccepted(ids.at(-1) as number) || isAnswered())
    return ids.some(isAccepted)
  }

  /** Skips ids until the key belongs to the partition, since an application may rely on that. */
  async #prepare(partition = this.partitions[this.#turn++ % this.partitions.length] as number): Promise<number> {
    const { partitionOf = () => partition } = this.#partitioning
    do this.#id += 1
    while (partitionOf(this.#id) !== partition)
    const id = this.#id
    await this.inputs.prepare?.(id)
    this.#prepared.set(id, partition)
    return id
  }
}
