/**
 * Finds the boundaries between requests in the protocols of database clients: HTTP/2 (gRPC), HTTP/1.1, RESP (Redis) and
 * Kafka.
 */

/** Moves the complete requests at the start of `bytes` into `requests`, and returns the number of bytes consumed. */
export type Splitter = (bytes: Buffer, requests: Buffer[][]) => number

const PREFACE_BYTES = 24
const FRAME_HEADER_BYTES = 9
const [DATA, HEADERS] = [0, 1]

/**
 * Splits HTTP/2 (RFC 9113, sections 3.4 and 4.1). Each stream is one request, which begins with its first HEADERS frame
 * and includes the payloads of all its DATA frames.
 */
export function http2(): Splitter {
  const streams = new Map<number, Buffer[]>()
  let at = PREFACE_BYTES
  return (bytes, requests) => {
    let taken = 0
    if (at > 0) {
      if (bytes.length < at) return 0
      taken = at
      at = 0
    }
    while (bytes.length - taken >= FRAME_HEADER_BYTES) {
      const begin = taken + FRAME_HEADER_BYTES
      const end = begin + bytes.readUIntBE(taken, 3)
      if (bytes.length < end) break
      const type = bytes[taken + 3]
      const stream = bytes.readUInt32BE(taken + 5) & 0x7fff_ffff
      if (type === HEADERS && !streams.has(stream)) {
        const pieces: Buffer[] = []
        streams.set(stream, pieces)
        requests.push(pieces)
      }
      if (type === HEADERS || type === DATA) streams.get(stream)?.push(Buffer.from(bytes.subarray(begin, end)))
      taken = end
    }
    return taken
  }
}

/** Splits RESP. A command is an array of bulk strings, such as `*2 $3 GET $1 k`, with CR LF after each part. */
export const resp: Splitter = (bytes, requests) => {
  let taken = 0
  for (let end = commandEnd(bytes, taken); end !== undefined; end = commandEnd(bytes, taken)) {
    requests.push([Buffer.from(bytes.subarray(taken, end))])
    taken = end
  }
  return taken
}

/** Returns the offset at which the command that starts at `begin` ends, or undefined if the command is incomplete. */
function commandEnd(bytes: Buffer, begin: number): number | undefined {
  const count = lineNumber(bytes, begin)
  if (count === undefined) return undefined
  let at = count.next
  for (let i = 0; i < count.value; i++) {
    const length = lineNumber(bytes, at)
    if (length === undefined) return undefined
    at = length.next + length.value + 2
  }
  return at <= bytes.length ? at : undefined
}

/**
 * Parses a RESP length line, such as `*2` or `$3`. Returns its number and the offset of the next line, or undefined if
 * the line is incomplete.
 */
function lineNumber(bytes: Buffer, begin: number): { readonly value: number; readonly next: number } | undefined {
  const end = bytes.indexOf('\r\n', begin)
  if (end < 0) return undefined
  return { value: Number(bytes.toString('latin1', begin + 1, end)), next: end + 2 }
}

/**
 * Splits HTTP/1.1 (RFC 9112). The headers end at an empty line, and the body either has a Content-Length or is chunked.
 */
export const http1: Splitter = (bytes, requests) => {
  let taken = 0
  for (let end = messageEnd(bytes, taken); end !== undefined; end = messageEnd(bytes, taken)) {
    requests.push([Buffer.from(bytes.subarray(taken, end))])
    taken = end
  }
  return taken
}

function messageEnd(bytes: Buffer, begin: number): number | undefined {
  const headersEnd = bytes.indexOf('\r\n\r\n', begin)
  if (headersEnd < 0) return undefined
  const headers = bytes.toString('latin1', begin, headersEnd).toLowerCase()
  if (/\r\ntransfer-encoding: *chunked/.test(headers)) {
    const last = bytes.indexOf('\r\n0\r\n\r\n', headersEnd)
    return last < 0 ? undefined : last + 7
  }
  const length = Number(/\r\ncontent-length: *(\d+)/.exec(headers)?.[1] ?? 0)
  const end = headersEnd + 4 + length
  return end <= bytes.length ? end : undefined
}

/**
 * Splits Kafka's protocol, in which a request is a four-byte size followed by that many bytes. The first request of a
 * connection asks for API versions or metadata.
 */
export const kafka: Splitter = (bytes, requests) => {
  let taken = 0
  while (bytes.length - taken >= 4) {
    const end = taken + 4 + bytes.readUInt32BE(taken)
    if (bytes.length < end) break
    requests.push([Buffer.from(bytes.subarray(taken, end))])
    taken = end
  }
  return taken
}

const [API_VERSIONS, METADATA] = [18, 3]
/** The header of a Kafka request holds its size, API key, API version and correlation id. */
const KAFKA_HEADER_BYTES = 12

export function isKafka(first: Buffer): boolean {
  if (first.length < KAFKA_HEADER_BYTES || first[0] !== 0) return false
  // PostgreSQL's startup message looks like a Kafka metadata request, but its size includes the size field itself.
  if (first.readUInt32BE(0) === first.length && first.includes('user\0')) return false
  const kind = first.readInt16BE(4)
  return (kind === API_VERSIONS || kind === METADATA) && first[6] === 0
}
