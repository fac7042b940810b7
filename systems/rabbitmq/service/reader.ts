/** Reads the AMQP 0-9-1 frames that a service sends on one connection. */
import type { RequestReader, ServiceRequest } from '../../../harness/contracts/service-support.ts'
import type { Usage } from './usage.ts'

const PROTOCOL = Buffer.from('AMQP\x00\x00\x09\x01')
const FRAME = { method: 1, header: 2, heartbeat: 8 }
/** These are bits among the flags of a method, or of a content header. */
const BIT = { passive: 1, durable: 2, exclusiveOrAutoDelete: 12, getNoAck: 1, consumeNoAck: 2, expiration: 256 }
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
  #isAmqp: boolean | undefined
  #publishingChannel: number | undefined

  constructor(usage: Usage) {
    this.#usage = usage
  }

  lengthOf(bytes: Buffer): number | undefined {
    if (this.#isAmqp === false) return bytes.length || undefined
    if (bytes.length < 8) return undefined
    return this.#isAmqp ? bytes.readUInt32BE(3) + 8 : PROTOCOL.length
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
    return channel === this.#publishingChannel ? { kind: 'outputs', continues: true } : request('other')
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
        this.#publishingChannel = channel
        if (mode === undefined && usage.hasOutputs) usage.habits.add('no-confirms')
        return request('outputs', usage.publish(text(), text()))
      case 'basic.ack':
        if (!mode?.startsWith('tx')) return { kind: 'commits', mayOvertakeOutputs: true }
        this.#modes.set(channel, 'tx with acks')
        break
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
        usage.declareQueue(queue, (flags & (BIT.durable | BIT.exclusiveOrAutoDelete)) === BIT.durable)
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
    if (method === 'basic.reject' || method === 'basic.nack') usage.habits.add('rejects')
    if (method === 'channel.open') this.#modes.delete(channel)
    if (method === 'confirm.select') this.#modes.set(channel, 'confirm')
    if (method === 'tx.select') this.#modes.set(channel, mode ?? 'tx')
    return request('other')
  }
}

function request(kind: ServiceRequest['kind'], after?: Promise<void>): ServiceRequest {
  return { kind, ...(after && { after }) }
}
