/**
 * Splits the bytes of rafthttp's two kinds of stream into frames (etcd: server/etcdserver/api/rafthttp,
 * message_codec.go and msgappv2_codec.go).
 *
 *     message stream     u64 length, Message
 *     msgappv2 stream    byte 0                                                        link heartbeat
 *                        byte 1, u64 count, count x (u64 length, Entry), u64 commit    continues the previous append
 *                        byte 2, u64 length, Message                                   a complete append message
 *
 * All numbers are big-endian.
 */

export type StreamKind = 'message' | 'msgappv2'

export type PeerFrame =
  | { readonly kind: 'link-heartbeat'; readonly raw: Uint8Array }
  | { readonly kind: 'message'; readonly raw: Uint8Array; readonly body: Uint8Array }
  | {
      readonly kind: 'entries'
      readonly raw: Uint8Array
      readonly entries: readonly Uint8Array[]
      readonly commit: number
    }

/**
 * A longer frame is treated as invalid. Members send at most 512 KB of entries at once (raft: maxSizePerMsg), or a
 * single request.
 */
const FRAME_MAX = 64 << 20
const ENTRIES_MAX = 1 << 20

/**
 * This error is thrown for bytes that do not parse as a frame. The rest of the stream can then only be forwarded
 * unparsed.
 */
export class UnknownFrame extends Error {}

/**
 * Extracts frames from chunks of bytes. Chunks are joined only when a frame is complete, so the cost of a large frame
 * is linear in its length.
 */
export class Deframer {
  readonly #kind: StreamKind
  #chunks: Uint8Array[] = []
  #length = 0
  /** At least this many bytes must be buffered before the next frame can be complete. */
  #needed = 1

  constructor(kind: StreamKind) {
    this.#kind = kind
  }

  /**
   * Adds a chunk and returns the frames that are now complete. If it throws UnknownFrame, `rest` holds all bytes that
   * were not returned as frames.
   */
  push(chunk: Uint8Array): readonly PeerFrame[] {
    this.#chunks.push(chunk)
    this.#length += chunk.length
    if (this.#length < this.#needed) return []
    const buffer =
      this.#chunks.length === 1
        ? Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length)
        : Buffer.concat(this.#chunks)
    const frames: PeerFrame[] = []
    let at = 0
    try {
      while (at < buffer.length) {
        const frame = this.#kind === 'message' ? messageFrame(buffer, at) : appendFrame(buffer, at)
        if (typeof frame === 'number') {
          this.#needed = frame - at
          break
        }
        frames.push(frame)
        at += frame.raw.length
        this.#needed = 1
      }
    } catch (error) {
      if (frames.length === 0) throw error
      this.#needed = 1 // The valid frames are returned first. The error occurs again with the next chunk.
    }
    const left = buffer.subarray(at)
    this.#chunks = left.length === 0 ? [] : [left]
    this.#length = left.length
    return frames
  }

  /** The buffered bytes that have not been returned as frames. */
  get rest(): Uint8Array {
    return Buffer.concat(this.#chunks)
  }
}

/**
 * Returns the frame that begins at `at`. If the frame is incomplete, returns the offset up to which bytes are needed.
 */
function messageFrame(buffer: Buffer, at: number): PeerFrame | number {
  if (buffer.length < at + 8) return at + 8
  const end = at + 8 + lengthAt(buffer, at)
  if (buffer.length < end) return end
  return { kind: 'message', raw: buffer.subarray(at, end), body: buffer.subarray(at + 8, end) }
}

function appendFrame(buffer: Buffer, at: number): PeerFrame | number {
  const type = buffer[at]
  if (type === 0) return { kind: 'link-heartbeat', raw: buffer.subarray(at, at + 1) }
  if (type === 2) {
    const frame = messageFrame(buffer, at + 1)
    return typeof frame === 'number' ? frame : { ...frame, raw: buffer.subarray(at, at + 1 + frame.raw.length) }
  }
  if (type === 1) return entriesFrame(buffer, at)
  throw new UnknownFrame(`frame type ${type}`)
}

function entriesFrame(buffer: Buffer, at: number): PeerFrame | number {
  if (buffer.length < at + 9) return at + 9
  const count = lengthAt(buffer, at + 1)
  if (count > ENTRIES_MAX) throw new UnknownFrame(`${count} entries in one frame`)
  const entries: Uint8Array[] = []
  let end = at + 9
  for (let i = 0; i < count; i++) {
    if (buffer.length < end + 8) return end + 8
    const start = end + 8
    end = start + lengthAt(buffer, end)
    if (end - at > FRAME_MAX) throw new UnknownFrame(`a frame of more than ${FRAME_MAX} bytes`)
    if (buffer.length < end) return end
    entries.push(buffer.subarray(start, end))
  }
  if (buffer.length < end + 8) return end + 8
  return { kind: 'entries', raw: buffer.subarray(at, end + 8), entries, commit: Number(buffer.readBigUInt64BE(end)) }
}

function lengthAt(buffer: Buffer, at: number): number {
  const length = Number(buffer.readBigUInt64BE(at))
  if (length > FRAME_MAX) throw new UnknownFrame(`a length of ${length} bytes`)
  return length
}

/** Wraps an encoded Raft message in a self-contained frame for the given kind of stream. */
export function frameOf(kind: StreamKind, body: Uint8Array): Uint8Array {
  const head = Buffer.alloc(kind === 'message' ? 8 : 9)
  if (kind === 'msgappv2') head[0] = 2
  head.writeBigUInt64BE(BigInt(body.length), head.length - 8)
  return Buffer.concat([head, body])
}
