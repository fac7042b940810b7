/** Follows a client's connection to a broker, since only the request says which layout a reply has. */
import type { AddressTranslator } from '../../../harness/contracts/advertising.ts'
import { UsageError } from '../../../harness/core/errors.ts'
import type { ServerAddress } from '../../../harness/core/server-address.ts'
import { ACCESS } from '../access.ts'
import { REPLIES, type Translate, translateReply } from './replies.ts'

/** If a connection begins with a greater length, it has another protocol. The first bytes of TLS, for example, mean 369 MB. */
const FIRST_FRAME_MAX = 1 << 28
/** A send with acks=0 gets no reply. No client has this many requests in flight, so older ones are forgotten. */
const REMEMBERED = 1 << 16

/** Throws UsageError ATTACH if the brokers use TLS. */
export function advertising(
  servers: readonly ServerAddress[],
  entrances: readonly ServerAddress[],
): () => AddressTranslator {
  const near = new Map<string, ServerAddress | undefined>()
  for (const [i, { host, port }] of servers.entries()) {
    const access = ACCESS.at(host)
    if (access?.tls !== undefined)
      throw new UsageError(
        'ATTACH',
        `the listener on port ${port} uses TLS, so ordeal cannot translate the addresses that it advertises`,
        {
          hint: 'With --port, choose a listener without TLS.',
        },
      )
    near.set(`${host}:${port}`, entrances[i])
    for (const [name, id] of access?.advertised ?? []) if (id === access?.id) near.set(name, entrances[i])
  }
  return () => translator((broker) => near.get(`${broker.host}:${broker.port}`) ?? broker)
}

function translator(translate: Translate): AddressTranslator {
  const [requests, replies] = [framer(), framer()]
  const asked = new Map<number, readonly [id: number, key: number, version: number]>()
  const note = (frame: Buffer) => {
    const [key, version, id] = [frame.readInt16BE(4), frame.readInt16BE(6), frame.readUInt32BE(8)]
    if (version >= (REPLIES[key]?.since ?? Infinity)) asked.set(id % REMEMBERED, [id, key, version])
    else asked.delete(id % REMEMBERED)
    return frame
  }
  const answer = (frame: Buffer) => {
    const id = frame.readUInt32BE(4)
    const request = asked.get(id % REMEMBERED)
    asked.delete(id % REMEMBERED)
    return request?.[0] === id ? translateReply(frame, request[1], request[2], translate) : frame
  }
  return { request: (bytes) => void requests(bytes, note), reply: (bytes) => replies(bytes, answer) }
}

/** Returns a function that collects bytes, and maps each whole frame. It joins the pieces of a frame only when all have come. */
function framer(): (bytes: Uint8Array, map: (frame: Buffer) => Buffer) => readonly Uint8Array[] {
  let [pieces, size, needed] = [[] as Uint8Array[], 0, 4]
  let isKafka: boolean | undefined
  return (bytes, map) => {
    if (isKafka === false) return [bytes]
    pieces.push(bytes)
    size += bytes.length
    if (size < needed) return []
    let rest = Buffer.concat(pieces)
    isKafka ??= rest.readUInt32BE() <= FIRST_FRAME_MAX
    if (!isKafka) return [rest]
    const frames: Buffer[] = []
    const nextSize = () => 4 + (rest.length < 4 ? 0 : rest.readUInt32BE())
    for (needed = nextSize(); rest.length >= needed; needed = nextSize()) {
      frames.push(unlessMalformed(rest.subarray(0, needed), map))
      rest = rest.subarray(needed)
    }
    pieces = [rest]
    size = rest.length
    return frames
  }
}

/** Passes on a frame that cannot be parsed, such as the bare token that follows version 0 of SaslHandshake. */
function unlessMalformed(frame: Buffer, map: (frame: Buffer) => Buffer): Buffer {
  try {
    return map(frame)
  } catch {
    return frame
  }
}
