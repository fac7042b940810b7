/**
 * Opens a rafthttp stream over a plain TCP connection. The request uses HTTP/1.0, so the member sends raw frames
 * without chunked encoding. The bytes of each socket read are passed on in one piece, whether they hold whole frames or
 * parts.
 * Source: RFC 9112, section 2.3 and appendix C, and Go's net/http/server.go (closeAfterReply).
 */
import type { IncomingMessage } from 'node:http'
import { connect, type Socket } from 'node:net'

export type Head = {
  readonly status: number
  /** The response headers as alternating names and values, in the order received. */
  readonly headers: readonly string[]
}

export type StreamEvents = {
  /**
   * This is called once, when the response's status and headers arrive. It returns the function that receives the body.
   */
  readonly onHead: (head: Head) => (chunk: Uint8Array) => void
  readonly onEnd: () => void
  /** This is called if the connection fails, or ends before the response headers are complete. */
  readonly onFailure: () => void
}

const HEAD_MAX = 16 << 10
const READ_BYTES = 64 << 10
const HEAD_END = '\r\n\r\n'

/** Recognises hop-by-hop HTTP headers, which a proxy must not forward. */
const isHopByHop = (name: string) => /^(connection|keep-alive|transfer-encoding)$/i.test(name)

/**
 * Connects to `target` (host:port) and repeats the method, path and headers of the request `incoming`, which has no
 * body.
 */
export function dialStream(target: string, incoming: IncomingMessage, events: StreamEvents): Socket {
  const [host, port] = target.split(':')
  let head: Buffer = Buffer.alloc(0)
  let onBody: ((chunk: Uint8Array) => void) | undefined
  const onBytes = (bytes: Buffer) => {
    if (onBody !== undefined) {
      onBody(bytes)
      return
    }
    head = Buffer.concat([head, bytes])
    const end = head.indexOf(HEAD_END)
    const parsed = end < 0 ? undefined : headOf(head.toString('latin1', 0, end))
    if (parsed === undefined) {
      if (end >= 0 || head.length > HEAD_MAX) socket.destroy(new Error('not an answer'))
      return
    }
    onBody = events.onHead(parsed)
    if (head.length > end + HEAD_END.length) onBody(head.subarray(end + HEAD_END.length))
  }
  const socket = connect({
    host,
    port: Number(port),
    noDelay: true,
    // All reads reuse one buffer, and only the bytes that arrived are copied out of it.
    onread: {
      buffer: Buffer.allocUnsafeSlow(READ_BYTES),
      callback: (length, buffer) => {
        onBytes(Buffer.from((buffer as Buffer).subarray(0, length)))
        return true
      },
    },
  })
  socket.on('error', events.onFailure)
  socket.on('end', () => (onBody === undefined ? events.onFailure() : events.onEnd()))
  socket.write(`${incoming.method} ${incoming.url} HTTP/1.0\r\n${lines(incoming.rawHeaders)}\r\n`)
  return socket
}

function headOf(text: string): Head | undefined {
  const [first = '', ...rest] = text.split('\r\n')
  const status = /^HTTP\/1\.[01] (\d{3})/.exec(first)?.[1]
  if (status === undefined) return undefined
  const headers = rest.flatMap((line) => {
    const [, name = '', value = ''] = /^([^:]+):\s*(.*)$/.exec(line) ?? []
    return name === '' || isHopByHop(name) ? [] : [name, value]
  })
  return { status: Number(status), headers }
}

function lines(rawHeaders: readonly string[]): string {
  let text = ''
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i] ?? ''
    if (!isHopByHop(name)) text += `${name}: ${rawHeaders[i + 1]}\r\n`
  }
  return text
}
