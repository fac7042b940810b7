/** Reads the AMQP 0-9-1 frames that a service sends on one connection. */
import type { Message, RequestReader, ServiceRequest } from '../../../harness/contracts/service-support.ts'
import { unlessThrown } from '../../../harness/core/unless-thrown.ts'
import { AmqpDeliveries, bodySize, FRAME, frameLength } from './deliveries.ts'
import type { Usage } from './usage.ts'

const PROTOCOL = Buffer.from('AMQP\x00\x00\x09\x01')
/** These are bits among the flags of a method, or of a content header. */
const BIT = { passive: 1, durable: 2, exclusiveOrAutoDelete: 12, getNoAck: 1, consumeNoAck: 2, expiration: 256 }
const LIMIT_ARGUMENT = 'x-delivery-limit'
/** The sizes of the integers in a table of arguments, by the letters of their types. */
const INTEGER_BYTES: { readonly [type: string]: number } = { b: 1, B: 1, s: 2, u: 2, I: 4, i: 4, l: 8 }
const METHODS: { readonly [classAndMethod: string]: string } = {
  '20.10': 'channel.open',
  '40.10': 'exchange.declare',
  '40.30': 'exchange.bind',
  '50.10': 'queue.declare',
  '50.20': 'queue.bind',
  '60.20': 'basic.consume',
  '60.40': 'basic.publish',
  '60.70': 'basic.get',
  '60.80': 'basic.ack',
  '60.90': 'basic.reject',
  '60.120': 'basic.nack',
  '85.10': 'confirm.select',
  '90.10': 'tx.select',
  '90.20': 'tx.commit',
}

export class AmqpReader implements RequestReader {
  readonly #usage: Usage
  readonly #modes = new Map<number, 'confirm' | 'tx' | 'tx with acks'>()
  readonly #deliveries = new AmqpDeliveries()
  #isAmqp: boolean | undefined
  #missingBytes = 0
  #publishingChannel: number | undefined

  constructor(usage: Usage) {
    this.#usage = usage
  }

  lengthOf(bytes: Buffer): number | undefined {
    if (this.#isAmqp === false) return bytes.length || undefined
    if (this.#isAmqp) return frameLength(bytes)
    return bytes.length < PROTOCOL.length ? undefined : PROTOCOL.length
  }

  deliveredIn(bytes: Buffer): readonly Message[] {
    return this.#isAmqp ? unlessThrown(() => this.#deliveries.read(bytes), []) : []
  }

  read(frame: Buffer): ServiceRequest {
    try {
      if (this.#isAmqp) return this.#frame(frame)
      this.#isAmqp ??= frame.equals(PROTOCOL)
    } catch {
      // The frame is too short for its fields, and the broker will refuse it.
    }
    return request('other')
  }

  #frame(frame: Buffer): ServiceRequest {
    const channel = frame.readUInt16BE(1)
    if (frame[0] === FRAME.heartbeat) return { kind: 'other', mayOvertakeOutputs: true }
    if (frame[0] === FRAME.method) return this.#method(channel, frame)
    if (frame[0] === FRAME.header && frame.readUInt16BE(19) & BIT.expiration) this.#usage.setsExpiration = true
    // Content can wait behind another channel's publish after its own method has passed. No ack may overtake it then.
    if (channel !== this.#publishingChannel) return request('other')
    this.#missingBytes = frame[0] === FRAME.header ? bodySize(frame) : this.#missingBytes - (frame.length - 8)
    return { kind: 'outputs', continues: true, ...(this.#missingBytes > 0 && { isUnfinished: true }) }
  }

  /** The three methods have a delivery tag and then flags. Only basic.reject lacks the flag `multiple`, which precedes `requeue`. */
  #settling(method: string, channel: number, frame: Buffer): Pick<ServiceRequest, 'settles'> {
    if (frame.length < 21) return {}
    const flags = frame.readUInt8(19) << Number(method === 'basic.reject')
    const messages = this.#deliveries.settle(channel, frame.readBigUInt64BE(11), (flags & 1) > 0)
    const how = method === 'basic.ack' ? 'acknowledged' : flags & 2 ? 'requeued' : 'rejected'
    return { settles: { how, messages } }
  }

  #publish(channel: number, exchange: string, routingKey: string): ServiceRequest {
    const usage = this.#usage
    this.#publishingChannel = channel
    if (!this.#modes.has(channel) && usage.hasOutputs) usage.habits.add('no-confirms')
    // A routing key may differ for each message, unless it names a queue.
    const destinations = [exchange === '' ? routingKey : `exchange:${exchange}`]
    return { ...request('outputs', usage.publish(exchange, routingKey)), destinations, isUnfinished: true }
  }

  #method(channel: number, frame: Buffer): ServiceRequest {
    const [usage, mode] = [this.#usage, this.#modes.get(channel)]
    const method = METHODS[`${frame.readUInt16BE(7)}.${frame.readUInt16BE(9)}`]
    // The names in a method follow a reserved field of two bytes.
    let offset = 13
    const byte = () => frame.readUInt8(offset++)
    const text = (length = byte()) => {
      offset += length
      return frame.toString('utf8', offset - length, offset)
    }
    switch (method) {
      case 'basic.publish':
        return this.#publish(channel, text(), text())
      case 'basic.ack':
        if (!mode?.startsWith('tx'))
          return { kind: 'commits', mayOvertakeOutputs: true, ...this.#settling(method, channel, frame) }
        this.#modes.set(channel, 'tx with acks')
        break
      case 'basic.reject':
      case 'basic.nack':
        usage.habits.add('rejects')
        return { kind: 'other', ...this.#settling(method, channel, frame) }
      case 'tx.commit':
        return request(mode === 'tx with acks' ? 'commits' : 'other')
      case 'basic.get':
        return request('consume', usage.consume(text(), (byte() & BIT.getNoAck) > 0))
      case 'basic.consume': {
        const [queue, _tag, flags] = [text(), text(), byte()]
        return request('consume', usage.consume(queue, (flags & BIT.consumeNoAck) > 0))
      }
      case 'queue.declare': {
        const [queue, flags] = [text(), byte()]
        if (flags & BIT.passive) return request('other', usage.ask(queue))
        usage.declareQueue(
          queue,
          (flags & (BIT.durable | BIT.exclusiveOrAutoDelete)) === BIT.durable,
          deliveryLimitIn(frame),
        )
        break
      }
      case 'exchange.declare': {
        const [exchange, type, flags] = [text(), text(), byte()]
        if (flags & BIT.passive) return request('other', usage.use('exchange', exchange))
        usage.declareExchange(exchange, type, (flags & BIT.durable) > 0)
        break
      }
      case 'queue.bind':
      case 'exchange.bind':
        return request('other', usage.bind(method === 'queue.bind' ? 'queue' : 'exchange', text(), text()))
    }
    if (method === 'channel.open') this.#modes.delete(channel)
    if (method === 'confirm.select') this.#modes.set(channel, 'confirm')
    if (method === 'tx.select') this.#modes.set(channel, mode ?? 'tx')
    return request('other')
  }
}

function request(kind: ServiceRequest['kind'], after?: Promise<void>): ServiceRequest {
  return { kind, ...(after && { after }) }
}

function deliveryLimitIn(declaration: Buffer): number | undefined {
  const found = declaration.indexOf(LIMIT_ARGUMENT)
  const typeAt = found + LIMIT_ARGUMENT.length
  const bytes = INTEGER_BYTES[declaration.toString('latin1', typeAt, typeAt + 1)]
  if (found < 0 || bytes === undefined) return undefined
  const lowBytes = Math.min(bytes, 4)
  const limit = declaration.readIntBE(typeAt + 1 + bytes - lowBytes, lowBytes)
  return limit < 0 ? Infinity : limit
}
