/** Tells the writes to a database from a pool's health checks and other chatter, without knowing the database's protocol. */
import type { RequestReader, ServiceRequest } from '../contracts/service-support.ts'
import { idsInRequest, isTlsRecord } from './ids.ts'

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
    const isWrite = idsInRequest(bytes, this.#isInput).length > 0
    this.showsIds ||= isWrite
    if (this.showsIds && !isWrite) return { kind: 'other' }
    this.outputs += 1
    return { kind: 'outputs' }
  }
}
