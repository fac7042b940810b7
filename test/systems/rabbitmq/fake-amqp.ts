/**
 * Implements a fake AMQP 0-9-1 server that stores nothing. It answers each method as a healthy broker would, unless its
 * script answers instead. It shows how the client handles replies that a real broker gives only by chance. Frames are
 * encoded with amqplib's internal tables, which are generated from the specification's XML.
 */
import { createRequire } from 'node:module'
import { createServer, type Socket } from 'node:net'
import { dirname, join } from 'node:path'

const require = createRequire(import.meta.url)
const inLibrary = (file: string): unknown => require(join(dirname(require.resolve('amqplib')), 'lib', file))

type Fields = { readonly [field: string]: unknown }
type Frame = { readonly type: number; readonly channel: number; readonly payload: Buffer; readonly rest: Buffer }
const codec = inLibrary('frame.js') as {
  readonly HEARTBEAT_BUF: Buffer
  parseFrame(bytes: Buffer, max: number): Frame | false
  decodeFrame(frame: Frame): { readonly id?: number; readonly channel: number; readonly fields?: Fields }
  makeBodyFrame(channel: number, content: Buffer): Buffer
}
const tables = inLibrary('defs.js') as {
  readonly [method: string]: number
} & {
  encodeMethod(id: number, channel: number, fields: Fields): Buffer
  encodeProperties(id: number, channel: number, size: number, fields: Fields): Buffer
  info(id: number): { readonly name: string }
}
/**
 * amqplib's `UNITS_TO_MS` is the number of milliseconds in one second of a heartbeat interval, so tests can speed
 * heartbeats up.
 */
export const heartbeats = inLibrary('heartbeat.js') as { UNITS_TO_MS: number }

const PROTOCOL_HEADER_BYTES = 8
/** The server records method frames and content headers. A content header appears as the method BasicProperties. */
const RECORDED_FRAMES: readonly number[] = [1, 2]

/**
 * A method that the client sent, with its connection and channel. `method` joins the class and method names, as in
 * 'BasicPublish'.
 */
export type Received = {
  readonly method: string
  readonly connection: number
  readonly channel: number
  readonly fields: Fields
}

/** The server's end of one connection. */
export type Peer = {
  /** Sends one method. Fields that are left out default to 0, '' or false. */
  send(method: string, channel: number, fields?: Fields): void
  /** Sends `BasicDeliver` or `BasicReturn` with a message body. */
  content(method: string, channel: number, fields: Fields, content: string): void
  /** Closes the socket without an AMQP handshake. */
  cut(): void
  /** Stops sending anything, including heartbeats. */
  silence(): void
}

/** A script returns true to suppress the default reply, because it has replied itself or wants no reply. */
export type Script = (received: Received, peer: Peer) => boolean

export type FakeServer = {
  readonly target: string
  /** Returns all received calls of one method, in order. */
  received(method: string): readonly Received[]
  /** The server's ends of all connections, in the order in which they were opened. */
  readonly peers: readonly Peer[]
  close(): void
}

export async function fakeAmqp(script: Script, version = '4.0.5'): Promise<FakeServer> {
  const calls: Received[] = []
  const sockets: Socket[] = []
  const peers: Peer[] = []
  const server = createServer((socket) => {
    const peer = peerOn(socket)
    const connection = peers.push(peer) - 1
    sockets.push(socket)
    socket.on('error', () => {})
    let waiting = Buffer.alloc(0)
    let isGreeted = false
    socket.on('data', (bytes) => {
      waiting = Buffer.concat([waiting, bytes])
      // The socket is corked so that all replies to this chunk go out in one write.
      socket.cork()
      if (!isGreeted && waiting.length >= PROTOCOL_HEADER_BYTES) {
        isGreeted = true
        waiting = waiting.subarray(PROTOCOL_HEADER_BYTES)
        peer.send('ConnectionStart', 0, { versionMajor: 0, versionMinor: 9, serverProperties: { version } })
      }
      for (let frame = isGreeted && codec.parseFrame(waiting, 0); frame; frame = codec.parseFrame(waiting, 0)) {
        waiting = Buffer.from(frame.rest)
        if (!RECORDED_FRAMES.includes(frame.type)) continue
        const { id = 0, channel, fields = {} } = codec.decodeFrame(frame)
        const received = { method: tables.info(id).name, connection, channel, fields }
        calls.push(received)
        if (!script(received, peer)) answer(received, peer)
      }
      socket.uncork()
    })
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  const { port } = server.address() as { readonly port: number }
  return {
    target: `127.0.0.1:${port}`,
    received: (method) => calls.filter((each) => each.method === method),
    peers,
    close: () => {
      for (const socket of sockets) socket.destroy()
      server.close()
    },
  }
}

function peerOn(socket: Socket): Peer {
  let isSilent = false
  const write = (...frames: readonly Buffer[]) => {
    if (!isSilent && !socket.destroyed) socket.write(Buffer.concat(frames))
  }
  const method = (name: string, channel: number, fields: Fields) => {
    const id = tables[name]
    if (id === undefined) throw new Error(`AMQP 0-9-1 has no method ${name}`)
    return tables.encodeMethod(id, channel, { ...EMPTY, ...fields })
  }
  return {
    send: (name, channel, fields = {}) => write(method(name, channel, fields)),
    content: (name, channel, fields, text) => {
      const body = Buffer.from(text)
      const header = tables.encodeProperties(tables['BasicProperties'] as number, channel, body.length, {})
      write(method(name, channel, fields), header, codec.makeBodyFrame(channel, body))
    },
    cut: () => void socket.destroy(),
    silence: () => {
      isSilent = true
    },
  }
}

/** Default values for the fields of server methods that have no default in amqplib's tables. */
const EMPTY: Fields = {
  mechanisms: Buffer.from('PLAIN'),
  locales: Buffer.from('en_US'),
  exchange: '',
  classId: 0,
  methodId: 0,
}
const TUNE: Fields = { channelMax: 0, frameMax: 0, heartbeat: 0 }

/** Replies as a healthy broker would, except that it never confirms a publish. The script decides that. */
function answer({ method, channel, fields }: Received, peer: Peer): void {
  if (method === 'ConnectionStartOk') peer.send('ConnectionTune', 0, TUNE)
  else if (method === 'QueueDeclare')
    peer.send('QueueDeclareOk', channel, { queue: fields['queue'], messageCount: 0, consumerCount: 0 })
  else if (method === 'BasicConsume') peer.send('BasicConsumeOk', channel, { consumerTag: tagOf(fields) })
  else if (method === 'BasicCancel') peer.send('BasicCancelOk', channel, { consumerTag: fields['consumerTag'] })
  else if (tables[`${method}Ok`] !== undefined) peer.send(`${method}Ok`, channel)
}

/** The fake server assigns this consumer tag if the client does not choose one. */
export const CONSUMER_TAG = 'consumer'

function tagOf({ consumerTag }: Fields): unknown {
  return consumerTag === '' || consumerTag === undefined ? CONSUMER_TAG : consumerTag
}
