/** Reads the messages that the broker delivers on one connection, and keeps them until the service names their delivery tags. */
import type { Message } from '../../../harness/contracts/service-support.ts'
import { frameSplitter } from '../../../harness/contracts/split-frames.ts'

export const FRAME = { method: 1, header: 2, body: 3, heartbeat: 8 }
/** These are the class and the method of basic.deliver and basic.get-ok, read as one number. */
const METHOD = { deliver: 0x3c_003c, getOk: 0x3c_0047 }
/** A consumer without acknowledgements settles nothing, so only this many of its messages are kept. */
const UNSETTLED_MAX = 10_000n

type Arriving = { readonly tag: bigint; header?: Buffer; readonly parts: Buffer[]; missing: number }

export function frameLength(bytes: Buffer): number | undefined {
  return bytes.length < 8 ? undefined : bytes.readUInt32BE(3) + 8
}

/** Returns the size of the body that a content header announces. */
export function bodySize(header: Buffer): number {
  return Number(header.readBigUInt64BE(11))
}

export class AmqpDeliveries {
  readonly #framesOf = frameSplitter(frameLength)
  readonly #arriving = new Map<number, Arriving>()
  readonly #unsettled = new Map<number, Map<bigint, Message>>()

  /** Takes the broker's next bytes, and returns the messages that they complete. */
  read(bytes: Buffer): readonly Message[] {
    return [...this.#framesOf(bytes)].flatMap((frame) => this.#take(frame.readUInt16BE(1), frame) ?? [])
  }

  /** Returns the messages that this tag settles. With `isMultiple`, the tag 0 stands for all. */
  settle(channel: number, tag: bigint, isMultiple: boolean): readonly Message[] {
    const unsettled = this.#unsettled.get(channel) ?? new Map<bigint, Message>()
    const tags = isMultiple ? [...unsettled.keys()].filter((each) => tag === 0n || each <= tag) : [tag]
    const messages = tags.flatMap((each) => unsettled.get(each) ?? [])
    for (const each of tags) unsettled.delete(each)
    return messages
  }

  #take(channel: number, frame: Buffer): Message | undefined {
    if (frame[0] === FRAME.method) return void this.#begin(channel, frame)
    const arriving = this.#arriving.get(channel)
    if (arriving === undefined || frame[0] === FRAME.heartbeat) return undefined
    const payload = frame.subarray(7, -1)
    if (frame[0] === FRAME.header) Object.assign(arriving, { header: payload, missing: bodySize(frame) })
    else arriving.parts.push(payload)
    if (frame[0] === FRAME.body) arriving.missing -= payload.length
    if (arriving.missing > 0) return undefined
    this.#arriving.delete(channel)
    // The message id is among the properties, where a search finds it.
    const message = { body: Buffer.concat(arriving.parts), key: arriving.header, headers: {} }
    const unsettled = this.#unsettled.get(channel) ?? new Map<bigint, Message>()
    unsettled.delete(arriving.tag - UNSETTLED_MAX)
    this.#unsettled.set(channel, unsettled.set(arriving.tag, message))
    return message
  }

  #begin(channel: number, frame: Buffer): void {
    const method = frame.readUInt32BE(7)
    if (method !== METHOD.deliver && method !== METHOD.getOk) return
    // In basic.deliver, the delivery tag follows the consumer tag, whose length varies.
    const tag = frame.readBigUInt64BE(method === METHOD.deliver ? 12 + frame.readUInt8(11) : 11)
    if (tag === 1n) this.#unsettled.delete(channel) // The channel was opened anew.
    this.#arriving.set(channel, { tag, parts: [], missing: Infinity })
  }
}
