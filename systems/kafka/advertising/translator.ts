/** Follows a client's connection to a broker, since only the request says which layout a reply has. */
import type { AddressTranslator } from '../../../harness/contracts/advertising.ts'
import { frameSplitter } from '../../../harness/contracts/split-frames.ts'
import { UsageError } from '../../../harness/core/errors.ts'
import type { ServerAddress } from '../../../harness/core/server-address.ts'
import { unlessThrown } from '../../../harness/core/unless-thrown.ts'
import { ACCESS } from '../access.ts'
import { REPLIES, type Translate, translateReply } from './replies.ts'

/** If a connection begins with a greater length, it has another protocol. The first bytes of TLS, for example, mean 369 MB. */
const FIRST_FRAME_MAX = 1 << 28
/** A send with acks=0 gets no reply. No client has this many requests in flight, so older ones are forgotten. */
const REMEMBERED = 1 << 16

/** Throws UsageError ATTACH if the brokers use TLS. */
export function advertising(
  servers: readonly ServerAddress[],
  proxies: readonly ServerAddress[],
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
    near.set(`${host}:${port}`, proxies[i])
    for (const [name, id] of access?.advertised ?? []) if (id === access?.id) near.set(name, proxies[i])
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

/** Returns a function that collects bytes, and maps each whole frame. */
function framer(): (bytes: Uint8Array, map: (frame: Buffer) => Buffer) => readonly Uint8Array[] {
  let isKafka: boolean | undefined
  const split = frameSplitter((rest) => {
    if (rest.length < 4 && isKafka !== false) return undefined
    isKafka ??= rest.readUInt32BE() <= FIRST_FRAME_MAX
    return isKafka ? 4 + rest.readUInt32BE() : rest.length
  })
  // A frame that cannot be parsed is passed on, such as the bare token that follows version 0 of SaslHandshake.
  return (bytes, map) => [...split(bytes)].map((frame) => (isKafka ? unlessThrown(() => map(frame), frame) : frame))
}
