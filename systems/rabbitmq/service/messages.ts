/** Converts between ordeal's messages and amqplib's. A header with the name of an AMQP property stands for that property. */
import type { Message as Delivery, Options } from 'amqplib'
import type { Message } from '../../../harness/contracts/service-support.ts'
import { unlessThrown } from '../../../harness/core/unless-thrown.ts'

const PROPERTIES = [
  ['content-type', 'contentType'],
  ['type', 'type'],
  ['correlation-id', 'correlationId'],
  ['reply-to', 'replyTo'],
  ['message-id', 'messageId'],
] as const

export function publishOptions({ body, key, headers }: Message): Options.Publish {
  const rest: { [name: string]: string } = {
    ...(isJson(body) && { 'content-type': 'application/json' }),
    ...(key && { 'message-id': key.toString() }),
    ...headers,
  }
  // `Content-Type` sets the property too, but stays a header, since a service may read it as one.
  const given = (header: string) => Object.entries(rest).findLast(([name]) => name.toLowerCase() === header)?.[1]
  const properties = Object.fromEntries(PROPERTIES.map(([header, property]) => [property, given(header)]))
  for (const [header] of PROPERTIES) delete rest[header]
  return { ...properties, headers: rest, persistent: true, mandatory: true }
}

export function fromDelivery({ content, properties }: Delivery): Message {
  const headers = Object.entries(properties.headers ?? {})
    .concat(PROPERTIES.map(([header, property]) => [header, properties[property]]))
    // Ordeal's own reading changes these counts.
    .filter(([name, value]) => value !== undefined && !/^x-(delivery|acquired)-count$/.test(name))
    .map(([name, value]) => [
      name,
      typeof value === 'object' && !Buffer.isBuffer(value) ? JSON.stringify(value) : String(value),
    ])
  const key = properties.messageId === undefined ? undefined : Buffer.from(properties.messageId)
  return { body: content, key, headers: Object.fromEntries(headers) }
}

function isJson(body: Buffer): boolean {
  return unlessThrown(() => JSON.parse(body.toString()) !== undefined, false)
}
