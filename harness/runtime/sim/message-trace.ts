/**
 * Records the messages between simulated nodes up to a size limit, omitting heartbeats with no new information.
 * Messages are decoded lazily, when the trace is read or many have accumulated, so a short run that never reads it pays
 * nothing for decoding.
 */
import type { SimRaft } from '../../contracts/sim-system.ts'
import {
  type MessageFate,
  type MessagePattern,
  matchesPattern,
  type RaftMessage,
  type Trace,
  type TraceRecord,
} from '../../core/raft/message.ts'

/** The limit on the number of records plus the log entries in them, which amounts to about 200 MB. */
const SIZE_MAX = 1_000_000
const GATHERED_MAX = 5_000

type Gathered = {
  readonly timeUs: number
  readonly from: string
  readonly to: string
  readonly message: unknown
  readonly fate: MessageFate
  /** The shortened message that was delivered, if a message rule cut log entries off an append. */
  readonly left?: unknown
}

export class MessageTrace {
  readonly #raft: SimRaft
  readonly #sizeMax: number
  #gathered: Gathered[] = []
  readonly #records: TraceRecord[] = []
  readonly #counts: Record<string, number> = {}
  /** The last recorded heartbeat for each sender, receiver and message type. */
  readonly #lastHeartbeat = new Map<string, RaftMessage>()
  #size = 0
  #notKept = 0

  constructor(raft: SimRaft, sizeMax: number = SIZE_MAX) {
    this.#raft = raft
    this.#sizeMax = sizeMax
  }

  note(timeUs: number, from: string, to: string, message: unknown, fate: MessageFate, left?: unknown): void {
    this.#gathered.push({ timeUs, from, to, message, fate, left })
    if (this.#gathered.length >= GATHERED_MAX) this.#decode()
  }

  /** The number of records so far. */
  get count(): number {
    this.#decode()
    return this.#records.length
  }

  /**
   * Returns the first matching record for each pattern from record `sinceN` on, or undefined if any pattern has no
   * match. Times are relative to `startUs`.
   */
  find(patterns: readonly MessagePattern[], sinceN: number, startUs: number): readonly TraceRecord[] | undefined {
    this.#decode()
    const found: TraceRecord[] = []
    for (const pattern of patterns) {
      const record = this.#first(pattern, sinceN)
      if (record === undefined) return undefined
      found.push(since(record, startUs))
    }
    return found
  }

  /** Returns the trace, with times in ns since the simulator time `startUs`. */
  trace(startUs: number): Trace {
    this.#decode()
    const records = this.#records.map((record) => since(record, startUs))
    return { records, counts: { ...this.#counts }, unknownFrames: 0, notKept: this.#notKept }
  }

  /** Records are numbered from 0 without gaps, so a record's number is its array index. */
  #first(pattern: MessagePattern, sinceN: number): TraceRecord | undefined {
    for (let n = sinceN; n < this.#records.length; n++) {
      const record = this.#records[n] as TraceRecord
      if (matchesPattern(pattern, record)) return record
    }
    return undefined
  }

  #decode(): void {
    for (const gathered of this.#gathered) this.#keep(gathered)
    this.#gathered = []
  }

  #keep({ timeUs, from, to, message, fate, left }: Gathered): void {
    const terms = this.#raft.describe(from, to, message)
    this.#counts[terms.type] = (this.#counts[terms.type] ?? 0) + 1
    if (fate === 'passed' && this.#isRepeatedHeartbeat(terms)) return
    const record = { n: this.#records.length, timeNs: timeUs * 1000, message: terms, fate }
    this.#size += 1 + terms.entries.length
    if (this.#size > this.#sizeMax) this.#notKept++
    else if (left === undefined) this.#records.push(record)
    else this.#records.push({ ...record, ...this.#cutTo(terms, left) })
  }

  /**
   * Returns the trace fields of an append whose log entries a message rule cut short. They keep the original entries
   * and list the delivered ones. The commit index is the delivered one, since only that could affect the receiver.
   */
  #cutTo(terms: RaftMessage, left: unknown): Pick<TraceRecord, 'message' | 'delivered'> {
    const { commit, entries } = this.#raft.describe(terms.from, terms.to, left)
    return { message: { ...terms, commit }, delivered: entries }
  }

  #isRepeatedHeartbeat(message: RaftMessage): boolean {
    const { type, from, to, term, commit } = message
    if (type !== 'heartbeat' && type !== 'heartbeat-reply') return false
    const pair = `${from} ${to} ${type}`
    const last = this.#lastHeartbeat.get(pair)
    if (last !== undefined && last.term === term && last.commit === commit) return true
    this.#lastHeartbeat.set(pair, message)
    return false
  }
}

function since(record: TraceRecord, startUs: number): TraceRecord {
  return { ...record, timeNs: record.timeNs - startUs * 1000 }
}
