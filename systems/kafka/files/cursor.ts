/** Reads the big-endian integers and the varints of Kafka's formats. Every method throws RangeError past the end of the bytes. */
export class Cursor {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Buffer) {
    this.#bytes = bytes
  }

  get position(): number {
    return this.#at
  }

  take(length: number): Buffer {
    if (length < 0 || this.#at + length > this.#bytes.length) throw new RangeError('a field does not fit its record')
    this.#at += length
    return this.#bytes.subarray(this.#at - length, this.#at)
  }

  integer(length: number): number {
    return this.take(length).readIntBE(0, length)
  }

  unsigned(): number {
    let value = 0
    for (let scale = 1; scale < 2 ** 70; scale *= 128) {
      const byte = this.#bytes.readUInt8(this.#at++)
      value += (byte & 127) * scale
      if (byte < 128) return value
    }
    throw new RangeError('a number has more than ten bytes')
  }

  /** Reads a varint in zigzag encoding. */
  signed(): number {
    const value = this.unsigned()
    return value % 2 === 0 ? value / 2 : -(value + 1) / 2
  }

  /** Reads the key or the value of a record, where the length -1 stands for null. */
  field(): Buffer | null {
    const length = this.signed()
    return length === -1 ? null : this.take(length)
  }

  /** Reads a compact string, which Kafka prefixes with its length plus one. */
  text(): string {
    return this.take(this.unsigned() - 1).toString()
  }

  /** Reads a compact array of 32-bit integers. Null is returned as an empty list. */
  integers(): readonly number[] {
    const bytes = this.take(4 * Math.max(0, this.unsigned() - 1))
    return Array.from({ length: bytes.length / 4 }, (_, i) => bytes.readInt32BE(4 * i))
  }
}
