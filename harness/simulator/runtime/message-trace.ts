/**
 * Records the messages between simulated nodes up to a size limit, omitting heartbeats with no new information and
 * floods of one append.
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
/**
 * A leader and a follower that cannot agree may exchange the same append and rejection without pause, which would fill the trace
 * within seconds. After this many copies in a row, only one is recorded in each interval.
 */
const COPIES_KEPT = 100
const COPY_INTERVAL_US = 100_000

type Copies = { readonly message: RaftMessage; count: number; recordedUs: number }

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
  /** For each sender and receiver, the latest AppendEntries and the latest reply, kept to detect repeats of the same message. */
  readonly #copies = new Map<string, Copies>()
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
    if (fate === 'passed' && (this.#isRepeatedHeartbeat(terms) || this.#isSurplusCopy(terms, timeUs))) return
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

  #isSurplusCopy(message: RaftMessage, timeUs: number): boolean {
    const { type, from, to } = message
    if (type !== 'append' && type !== 'append-reply') return false
    const link = `${from} ${to} ${type}`
    const copies = this.#copies.get(link)
    if (copies === undefined || !isCopy(copies.message, message)) {
      this.#copies.set(link, { message, count: 1, recordedUs: timeUs })
      return false
    }
    if (++copies.count > COPIES_KEPT && timeUs - copies.recordedUs < COPY_INTERVAL_US) return true
    copies.recordedUs = timeUs
    return false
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

/** Entries need not be compared: a leader only appends, so messages with the same term, index and entry count have the same entries. */
function isCopy(a: RaftMessage, b: RaftMessage): boolean {
  return (
    a.term === b.term &&
    a.index === b.index &&
    a.commit === b.commit &&
    a.reject === b.reject &&
    a.entries.length === b.entries.length
  )
}

function since(record: TraceRecord, startUs: number): TraceRecord {
  return { ...record, timeNs: record.timeNs - startUs * 1000 }
}
