/**
 * Replaces the brokers' addresses in a reply. The layouts follow common/message/*Response.json of kafka-clients 4.4.0, up to
 * the last address. Records are skipped by their length, so an address in a user's data is never touched.
 */
import type { ServerAddress } from '../../../harness/core/server-address.ts'
import { Cursor } from '../files/cursor.ts'

export type Translate = (advertised: ServerAddress) => ServerAddress

/**
 * A number stands for that many bytes, and a list for an array of structures. `text` is a string or a block of records,
 * `address` is a host with its port, and `endpoints` are tagged fields of which tag 0 lists brokers (KIP-951).
 */
type Field = number | 'text' | 'tags' | 'address' | 'endpoints' | readonly Field[]

type Reply = { readonly since: number; readonly flexibleSince: number; fields(version: number): readonly Field[] }

const BROKERS: Field = [4, 'address', 'text']
const reply = (since: number, flexibleSince: number, fields: Reply['fields']): Reply => ({
  since,
  flexibleSince,
  fields,
})

/** The replies that name brokers, by their API key. */
export const REPLIES: { readonly [key: number]: Reply } = {
  // Produce
  0: reply(10, 9, (v) => [[v >= 13 ? 16 : 'text', [30, [4, 'text'], 'text']], 4, 'endpoints']),
  // Fetch
  1: reply(16, 12, () => [10, [16, [30, [16], 4, 'text']], 'endpoints']),
  // Metadata
  3: reply(0, 9, (v) => [v >= 3 ? 4 : 0, v >= 1 ? BROKERS : [4, 'address']]),
  // FindCoordinator
  10: reply(0, 3, (v) => {
    if (v >= 4) return [4, ['text', 4, 'address', 2, 'text']]
    return v >= 1 ? [6, 'text', 4, 'address'] : [6, 'address']
  }),
  // DescribeCluster
  60: reply(0, 0, (v) => [6, 'text', v >= 1 ? 1 : 0, 'text', 4, [4, 'address', 'text', v >= 2 ? 1 : 0]]),
  // ShareFetch
  78: reply(0, 0, (v) => [6, 'text', v >= 1 ? 4 : 0, [16, [6, 'text', 2, 'text', 8, 'tags', 'text', [18]]], BROKERS]),
  // ShareAcknowledge
  79: reply(0, 0, (v) => [6, 'text', v >= 2 ? 4 : 0, [16, [6, 'text', 8, 'tags']], BROKERS]),
}

/** Takes and returns a whole frame, with its length and correlation id. Throws RangeError if it does not fit its layout. */
export function translateReply(frame: Buffer, key: number, version: number, translate: Translate): Buffer {
  const { flexibleSince, fields } = REPLIES[key] as Reply
  const translated = rewrite(frame, [8, 'tags', ...fields(version)], version >= flexibleSince, translate)
  translated.writeInt32BE(translated.length - 4)
  return translated
}

function rewrite(bytes: Buffer, fields: readonly Field[], isFlexible: boolean, translate: Translate): Buffer {
  const cursor = new Cursor(bytes)
  const parts: Buffer[] = []
  let copied = 0
  const length = (width: number) => Math.max(0, isFlexible ? cursor.unsigned() - 1 : cursor.integer(width))
  const replace = (read: () => readonly Buffer[]) => {
    parts.push(bytes.subarray(copied, cursor.position), ...read())
    copied = cursor.position
  }
  const address = () => {
    const { host, port } = translate({ host: cursor.take(length(2)).toString(), port: cursor.integer(4) })
    const name = Buffer.from(host)
    return [isFlexible ? varint(name.length + 1) : integer(name.length, 2), name, integer(port, 4)]
  }
  const endpoints = () => {
    const brokers = rewrite(cursor.take(cursor.unsigned()), [BROKERS], true, translate)
    return [varint(brokers.length), brokers]
  }
  const tags = (hasEndpoints: boolean) => {
    for (let left = isFlexible ? cursor.unsigned() : 0; left > 0; left--)
      if (cursor.unsigned() === 0 && hasEndpoints) replace(endpoints)
      else cursor.take(cursor.unsigned())
  }
  const walk = (field: Field): void => {
    if (typeof field === 'number') cursor.take(field)
    else if (field === 'text') cursor.take(length(2))
    else if (field === 'address') replace(address)
    else if (typeof field === 'string') tags(field === 'endpoints')
    else for (let left = length(4); left > 0; left--) [...field, 'tags' as const].forEach(walk)
  }
  fields.forEach(walk)
  return parts.length === 0 ? bytes : Buffer.concat([...parts, bytes.subarray(copied)])
}

function varint(value: number): Buffer {
  return value < 128 ? Buffer.of(value) : Buffer.of((value & 127) | 128, ...varint(value >>> 7))
}

function integer(value: number, width: number): Buffer {
  const bytes = Buffer.alloc(width)
  bytes.writeIntBE(value, 0, width)
  return bytes
}
