/**
 * Demultiplexes the stream in which the engine sends a container's stdout and stderr. Each frame has an 8-byte header
 * (channel, three zero bytes, big-endian length) and a payload. See the Engine API, "Attach to a container".
 * dockerode's demuxStream ignores backpressure, so a long log would pile up in memory.
 */
import { EnvironmentError } from '../../../core/errors.ts'

export type LogFrame = {
  readonly channel: 'stdout' | 'stderr'
  readonly bytes: Uint8Array
  readonly isLastPart: boolean
}

const HEADER_BYTES = 8
/** A header begins with the number of a channel, or with 3 for an error of the engine. */
const CHANNEL_MAX = 3
const NEWLINE = 10

/** Yields the frames in order, possibly split into several parts. Throws LOG_CUT if the stream ends inside a frame. */
export async function* logFrames(chunks: AsyncIterable<Uint8Array | string>): AsyncGenerator<LogFrame> {
  let header = Buffer.alloc(0)
  let channel: LogFrame['channel'] = 'stdout'
  let left = 0
  let isFramed: boolean | undefined
  for await (const chunk of chunks) {
    let rest: Uint8Array = typeof chunk === 'string' ? Buffer.from(chunk) : chunk
    if (rest.length > 0) isFramed ??= (rest[0] ?? 0) <= CHANNEL_MAX
    if (isFramed === false) {
      yield* linesAsFrames(rest)
      continue
    }
    while (rest.length > 0) {
      if (left === 0) {
        const taken = Math.min(HEADER_BYTES - header.length, rest.length)
        header = Buffer.concat([header, rest.subarray(0, taken)])
        rest = rest.subarray(taken)
        if (header.length < HEADER_BYTES) break
        channel = header[0] === 2 ? 'stderr' : 'stdout'
        left = header.readUInt32BE(4)
        header = Buffer.alloc(0)
        continue
      }
      const bytes = rest.subarray(0, left)
      rest = rest.subarray(bytes.length)
      left -= bytes.length
      yield { channel, bytes, isLastPart: left === 0 }
    }
  }
  if (left > 0 || header.length > 0)
    throw new EnvironmentError('LOG_CUT', 'the engine ended its answer in the middle of a line', {
      facts: { missingBytes: left },
    })
}

/** The log of a container with a terminal (`tty: true`) has no frames, so each of its lines counts as one. */
function* linesAsFrames(chunk: Uint8Array): Generator<LogFrame> {
  for (let from = 0; from < chunk.length; ) {
    const end = chunk.indexOf(NEWLINE, from) + 1
    yield { channel: 'stdout', bytes: chunk.subarray(from, end || chunk.length), isLastPart: end !== 0 }
    from = end || chunk.length
  }
}
