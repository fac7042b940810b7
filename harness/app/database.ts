/** Tells the writes to a database from a pool's health checks and other chatter, without knowing the database's protocol. */
import type { RequestReader, ServiceRequest } from '../contracts/service-support.ts'
import { idsIn } from './ids.ts'

/** An output has the id of an input, as text or as an integer. While no request has shown one, as with TLS, every request counts. */
export class DatabaseReader implements RequestReader {
  showsIds = false
  isEncrypted = false
  outputs = 0
  readonly #isInput: (id: number) => boolean

  constructor(isInput: (id: number) => boolean) {
    this.#isInput = isInput
  }

  lengthOf({ length }: Buffer): number {
    return length
  }

  read(bytes: Buffer): ServiceRequest {
    this.isEncrypted ||= isTlsRecord(bytes)
    const isWrite = !isTlsRecord(bytes) && this.#hasId(bytes)
    this.showsIds ||= isWrite
    if (this.showsIds && !isWrite) return { kind: 'other' }
    this.outputs += 1
    return { kind: 'outputs' }
  }

  #hasId(bytes: Buffer): boolean {
    for (let at = 0; at + 4 <= bytes.length; at++)
      if (this.#isInput(bytes.readInt32BE(at)) || this.#isInput(bytes.readInt32LE(at))) return true
    return idsIn({ body: bytes, headers: {} }, this.#isInput).length > 0
  }
}

/** The random bytes of a TLS record would sooner or later look like an id. */
function isTlsRecord([type = 0, majorVersion]: Buffer): boolean {
  return type >= 20 && type <= 23 && majorVersion === 3
}
