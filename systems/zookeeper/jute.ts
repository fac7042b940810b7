/**
 * Implements Jute, the encoding of ZooKeeper's client protocol (zookeeper.jute). Integers are big-endian, and each
 * string is prefixed with its length.
 */

/** A field of a packet. A number is encoded as a Jute int, a bigint as a long, and a string as a ustring. */
export type Field = number | bigint | boolean | string | Buffer

/** Encodes a packet as its length followed by its fields. */
export function packet(fields: readonly Field[]): Buffer {
  return withLength(Buffer.concat(fields.map(encode)))
}

function encode(field: Field): Buffer {
  if (typeof field === 'string' || Buffer.isBuffer(field)) return withLength(Buffer.from(field))
  if (typeof field === 'boolean') return Buffer.of(Number(field))
  const bytes = Buffer.alloc(typeof field === 'bigint' ? 8 : 4)
  if (typeof field === 'bigint') bytes.writeBigInt64BE(field)
  else bytes.writeInt32BE(field)
  return bytes
}

function withLength(bytes: Buffer): Buffer {
  return Buffer.concat([encode(bytes.length), bytes])
}

/** Reads the fields of a packet in order. It throws RangeError at the end of the packet. */
export class Reader {
  #rest: Buffer

  constructor(bytes: Buffer) {
    this.#rest = bytes
  }

  int(): number {
    return this.take(4).readInt32BE()
  }

  long(): bigint {
    return this.take(8).readBigInt64BE()
  }

  /** Reads a string. A null string, encoded with length -1, is returned as the empty string. */
  text(): string {
    return this.take(Math.max(0, this.int())).toString()
  }

  take(length: number): Buffer {
    if (length > this.#rest.length) throw new RangeError('the packet is shorter than its fields')
    const taken = this.#rest.subarray(0, length)
    this.#rest = this.#rest.subarray(length)
    return taken
  }
}
