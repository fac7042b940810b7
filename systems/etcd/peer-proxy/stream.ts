/**
 * Forwards one stream from a member to the peer that dialled it, and applies the message rules to each frame.
 *
 * A msgappv2 sender omits what the receiver can infer from the previous frame: an `entries` frame continues at the
 * index and term where the stream's last append ended. The proxy therefore tracks that position for both ends. It
 * forwards a frame unchanged only while the two positions agree. After a dropped or shortened append, it sends a
 * complete message instead.
 */
import { Deframer, frameOf, type PeerFrame, type StreamKind, UnknownFrame } from './frames.ts'
import { APPEND, decodeMessage, encodeMessage, HEARTBEAT, type PeerMessage } from './peer-message.ts'
import type { TraceLog } from './trace-log.ts'
import type { Deliver, PeerTraffic } from './traffic.ts'

/** The log entry after which the next `entries` frame continues. */
type Position = { readonly term: number; readonly index: number }

export type StreamEnds = {
  readonly kind: StreamKind
  readonly from: string
  readonly to: string
  /** The ids of the two members. They are needed to rebuild messages from frames that omit them. */
  readonly ids: { readonly from: bigint; readonly to: bigint }
  /** Returns true while the receiver is still connected. */
  readonly isOpen?: () => boolean
}

export class Stream {
  readonly #ends: StreamEnds
  readonly #traffic: PeerTraffic
  readonly #trace: TraceLog
  readonly #write: (bytes: Uint8Array) => void
  readonly #deframer: Deframer
  #sender: Position = { term: 0, index: 0 }
  #receiver: Position = { term: 0, index: 0 }
  /** This becomes true once the stream contains bytes that do not parse. All later bytes are forwarded unparsed. */
  #isOpaque = false

  constructor(ends: StreamEnds, traffic: PeerTraffic, trace: TraceLog, write: (bytes: Uint8Array) => void) {
    this.#ends = ends
    this.#traffic = traffic
    this.#trace = trace
    this.#write = write
    this.#deframer = new Deframer(ends.kind)
  }

  push(chunk: Uint8Array): void {
    const { from, to } = this.#ends
    if (this.#isOpaque) {
      if (this.#traffic.other(from, to)) this.#write(chunk)
      return
    }
    try {
      for (const frame of this.#deframer.push(chunk)) this.#frame(frame)
    } catch (error) {
      if (!(error instanceof UnknownFrame)) throw error
      this.#isOpaque = true
      this.#trace.noteUnknownFrame()
      this.#write(this.#deframer.rest)
    }
  }

  #frame(frame: PeerFrame): void {
    const { from, to } = this.#ends
    const message = this.#messageIn(frame)
    // A link heartbeat is either a single byte or a heartbeat message with sender id 0 (rafthttp:
    // linkHeartbeatMessage).
    if (message === undefined || (message.type === HEARTBEAT && message.from === 0n)) {
      if (this.#traffic.other(from, to)) this.#write(frame.raw)
      return
    }
    const before = this.#sender
    const after = endOf(message)
    if (message.type === APPEND) this.#sender = after
    const deliver: Deliver = (changed) => {
      const isInStep = this.#receiver.index === before.index && this.#receiver.term === before.term
      const asItCame = changed === undefined && (frame.kind !== 'entries' || isInStep)
      const sent = changed ?? message
      this.#write(asItCame ? frame.raw : frameOf(this.#ends.kind, encodeMessage(sent)))
      if (message.type === APPEND) this.#receiver = endOf(sent)
    }
    this.#traffic.message(message, from, to, deliver, this.#ends.isOpen)
  }

  #messageIn(frame: PeerFrame): PeerMessage | undefined {
    if (frame.kind === 'link-heartbeat') return undefined
    try {
      if (frame.kind === 'message') return decodeMessage(frame.body)
      const { term, index } = this.#sender
      // The entries are consecutive and have the stream's current term. Otherwise the sender would have sent a complete
      // message.
      const entries = frame.entries.map((bytes, i) => ({ term, index: index + 1 + i, bytes }))
      const { ids } = this.#ends
      return {
        type: APPEND,
        ...ids,
        term,
        logTerm: term,
        index,
        commit: frame.commit,
        reject: false,
        entries,
        rest: [],
      }
    } catch {
      this.#trace.noteUnknownFrame() // A frame that cannot be decoded is forwarded unchanged.
      return undefined
    }
  }
}

/** Returns the position at which a following `entries` frame continues: the message's term and its last entry. */
function endOf({ term, index, entries }: PeerMessage): Position {
  return { term, index: entries.at(-1)?.index ?? index }
}
