/**
 * Implements the proxy's HTTP server that stands in for one etcd member. It forwards the requests of peers to the real
 * member and applies the message rules to every Raft message.
 *
 *     GET  /raft/stream/{msgapp,message}/ID   an endless response with frames from the member to the dialler
 *     POST /raft                              one message from the dialler
 *     POST /raft/snapshot                     u64 length, message, then the database, from the dialler
 *     everything else                         forwarded, unless a partition blocks it
 *
 * A partition silently drops messages in flight, like lost packets, and closes new requests without a reply.
 * Source: etcd, server/etcdserver/api/rafthttp (http.go, stream.go, pipeline.go, snapshot_sender.go).
 */
import { Agent, createServer, type IncomingMessage, request, type Server, type ServerResponse } from 'node:http'
import { Deframer, frameOf, type StreamKind } from './frames.ts'
import type { Members } from './members.ts'
import { decodeMessage, encodeMessage, type PeerMessage } from './peer-message.ts'
import { dialStream } from './raw-stream.ts'
import { Stream } from './stream.ts'
import type { TraceLog } from './trace-log.ts'
import type { PeerTraffic } from './traffic.ts'

export type MemberServerParts = {
  readonly name: string
  /** The member's real peer address, including the port. */
  readonly target: string
  readonly members: Members
  readonly traffic: PeerTraffic
  readonly trace: TraceLog
}

/** The size limit for a message that is sent by POST, which etcd does only when no stream is connected. */
const BODY_MAX = 64 << 20

export const PROBE_PATH = '/ordeal/probe'

/** Creates the server that stands in for a member. The caller must make it listen. */
export function memberServer(parts: MemberServerParts): Server {
  const server = createServer((incoming, outgoing) => handle(parts, incoming, outgoing))
  // The proxy has no timeouts. Streams last as long as their members, which detect a silent stream themselves.
  server.keepAliveTimeout = 0
  server.requestTimeout = 0
  server.headersTimeout = 0
  server.timeout = 0
  server.on('connection', (socket) => socket.setNoDelay(true))
  return server
}

function handle(parts: MemberServerParts, incoming: IncomingMessage, outgoing: ServerResponse): void {
  const { name, members, traffic } = parts
  const dialler = members.dialler(incoming)
  members.receiver(incoming, name)
  const { method, url = '/' } = incoming
  if (url === PROBE_PATH) {
    if (!traffic.probe(dialler, name)) {
      outgoing.destroy()
      return
    }
    outgoing.writeHead(204).end()
    return
  }
  if (method === 'POST' && url === '/raft') {
    single(parts, dialler, incoming, outgoing)
    return
  }
  // A cut in either direction blocks a request, because it needs a reply.
  if (!traffic.other(dialler, name) || traffic.isCut(name, dialler) || traffic.dropsConnection(dialler, name)) {
    outgoing.destroy()
    return
  }
  if (method === 'POST' && url === '/raft/snapshot') {
    snapshot(parts, dialler, incoming, outgoing)
    return
  }
  const kind = streamKind(method, url)
  if (kind === undefined) {
    incoming.pipe(dial(parts, incoming, outgoing, incoming.headers, (answer) => answer.pipe(outgoing)))
    return
  }
  stream(parts, kind, dialler, incoming, outgoing)
}

function stream(
  { name, target, members, traffic, trace }: MemberServerParts,
  kind: StreamKind,
  dialler: string,
  incoming: IncomingMessage,
  outgoing: ServerResponse,
): void {
  // As in TCP, the stream ends only after its data. The end waits for delayed frames and for the frames that are
  // batched in this turn of the event loop.
  const afterFrames = (end: () => void) => void traffic.drained(name, dialler).then(() => setImmediate(end))
  const onward = dialStream(target, incoming, {
    onHead: ({ status, headers }) => {
      // Chunked encoding is not needed, because frames carry their own lengths and the stream ends when the connection
      // closes.
      outgoing.removeHeader('transfer-encoding')
      outgoing.writeHead(status, [...headers, 'Connection', 'close'])
      if (status !== 200) return (chunk) => void outgoing.write(chunk)
      outgoing.flushHeaders()
      const ids = { from: members.idOf(name), to: members.idOf(dialler) }
      const { socket } = incoming
      const write = pacedWriter({
        waiting: () => socket.writableLength,
        write: (bytes) => void (socket.destroyed || socket.write(bytes)),
        end: () => outgoing.destroy(),
      })
      const frames = new Stream(
        { kind, from: name, to: dialler, ids, isOpen: () => socket.writable },
        traffic,
        trace,
        write,
      )
      return (chunk) => frames.push(chunk)
    },
    onEnd: () => afterFrames(() => outgoing.end()),
    onFailure: () => outgoing.destroy(),
  })
  outgoing.on('close', () => onward.destroy())
}

function streamKind(method: string | undefined, url: string): StreamKind | undefined {
  if (method !== 'GET') return undefined
  if (url.startsWith('/raft/stream/msgapp/')) return 'msgappv2'
  return url.startsWith('/raft/stream/message/') ? 'message' : undefined
}

/**
 * Forwards a request with its headers to the real member, and passes the response to `onAnswer`. Returns the forwarded
 * request, to which the caller writes the body.
 */
function dial(
  { target }: MemberServerParts,
  incoming: IncomingMessage,
  outgoing: ServerResponse,
  headers: IncomingMessage['headers'],
  onAnswer: (answer: IncomingMessage) => void,
) {
  const [host, port] = target.split(':')
  // Each request gets its own connection, so that the peer sees it close when the member dies.
  const agent = new Agent({ keepAlive: false })
  const onward = request({ host, port, method: incoming.method, path: incoming.url, headers, agent }, (answer) => {
    if (outgoing.destroyed) {
      onward.destroy()
      return
    }
    const { 'transfer-encoding': _, connection: __, ...rest } = answer.headers
    // Chunked encoding is not needed, because frames carry their own lengths and the stream ends when the connection
    // closes.
    outgoing.removeHeader('transfer-encoding')
    outgoing.writeHead(answer.statusCode ?? 502, { ...rest, connection: 'close' })
    answer.on('error', () => outgoing.destroy())
    answer.on('aborted', () => outgoing.destroy())
    onAnswer(answer)
  })
  onward.on('error', () => outgoing.destroy())
  outgoing.on('close', () => onward.destroy())
  return onward
}

/**
 * Handles POST /raft, which carries one message. A message that a rule drops or holds is reported as delivered, because
 * the sender of a lost packet gets no error either.
 */
async function single(
  parts: MemberServerParts,
  dialler: string,
  incoming: IncomingMessage,
  outgoing: ServerResponse,
): Promise<void> {
  const body = await whole(incoming)
  if (body === undefined) {
    outgoing.destroy()
    return
  }
  let message: PeerMessage
  try {
    message = decodeMessage(body)
  } catch {
    parts.trace.noteUnknownFrame()
    if (parts.traffic.other(dialler, parts.name)) send(parts, incoming, outgoing, body)
    else outgoing.destroy()
    return
  }
  if (parts.traffic.dropsConnection(dialler, parts.name, message)) {
    outgoing.destroy()
    return
  }
  let isUnderWay = false
  parts.traffic.message(message, dialler, parts.name, (changed) => {
    isUnderWay = true
    send(parts, incoming, outgoing, changed === undefined ? body : encodeMessage(changed))
  })
  if (isUnderWay) return
  if (parts.traffic.isCut(dialler, parts.name)) outgoing.destroy()
  else outgoing.writeHead(204).end()
}

/**
 * Forwards one message to the member. If the proxy has already replied to the sender, the member's own response is
 * discarded.
 */
function send(parts: MemberServerParts, incoming: IncomingMessage, outgoing: ServerResponse, body: Uint8Array): void {
  const headers = { ...incoming.headers, 'content-length': String(body.length) }
  if (!outgoing.writableEnded) {
    dial(parts, incoming, outgoing, headers, (answer) => answer.pipe(outgoing)).end(body)
    return
  }
  const [host, port] = parts.target.split(':')
  const late = request({ host, port, method: 'POST', path: '/raft', headers, agent: new Agent() }, (answer) =>
    answer.resume(),
  )
  late.on('error', () => {}) // Errors are ignored, because Raft tolerates lost messages.
  late.end(body)
}

async function whole(incoming: IncomingMessage): Promise<Uint8Array | undefined> {
  const chunks: Uint8Array[] = []
  let length = 0
  try {
    for await (const chunk of incoming as AsyncIterable<Uint8Array>) {
      length += chunk.length
      if (length > BODY_MAX) return undefined
      chunks.push(chunk)
    }
  } catch {
    return undefined // The sender has disconnected.
  }
  return Buffer.concat(chunks)
}

/**
 * Handles POST /raft/snapshot, whose first frame is the Raft message. If the rules deliver that message, the database
 * follows it. Otherwise the sender's connection is closed.
 */
function snapshot(
  parts: MemberServerParts,
  dialler: string,
  incoming: IncomingMessage,
  outgoing: ServerResponse,
): void {
  const deframer = new Deframer('message')
  const onData = (chunk: Uint8Array) => {
    let message: PeerMessage
    let body: Uint8Array
    let after: Uint8Array
    try {
      const [frame, ...more] = deframer.push(chunk)
      if (frame === undefined) return
      if (frame.kind !== 'message') throw new Error('not a message')
      body = frame.body
      message = decodeMessage(body)
      after = Buffer.concat([...more.map(({ raw }) => raw), deframer.rest])
    } catch {
      parts.trace.noteUnknownFrame()
      outgoing.destroy()
      return
    }
    incoming.off('data', onData)
    incoming.pause()
    let isUnderWay = false
    parts.traffic.message(message, dialler, parts.name, () => {
      if (outgoing.destroyed) return
      isUnderWay = true
      const onward = dial(parts, incoming, outgoing, incoming.headers, (answer) => answer.pipe(outgoing))
      onward.write(frameOf('message', body))
      onward.write(after)
      incoming.pipe(onward)
    })
    // A held or delayed snapshot is treated as dropped, because the proxy does not buffer a database. The sender sees
    // the failure and retries.
    if (!isUnderWay) outgoing.destroy()
  }
  incoming.on('data', onData)
}

/**
 * The proxy closes a stream, like a stalled connection, once the peer has left this many bytes unread. An etcd member
 * itself buffers less for a connection.
 */
const WAITING_MAX = 64 << 20

type Sink = {
  /** Returns the number of bytes that were written but that the peer has not yet read. */
  readonly waiting: () => number
  readonly write: (bytes: Uint8Array) => void
  readonly end: () => void
}

/**
 * Batches all frames from one turn of the event loop into one write, in order and without a timer. A write of ten
 * frames costs the kernel as much as a write of one, and writes are the proxy's main cost under load.
 */
function pacedWriter({ waiting, write, end }: Sink): (bytes: Uint8Array) => void {
  let turn: Uint8Array[] = []
  const flush = () => {
    const [only] = turn
    if (only === undefined) return
    const together = turn.length === 1 ? only : Buffer.concat(turn)
    turn = []
    if (waiting() > WAITING_MAX) end()
    else write(together)
  }
  return (bytes) => {
    if (turn.push(bytes) === 1) setImmediate(flush)
  }
}
