/** Tells the writes to a database from a pool's health checks and other chatter, without knowing the database's protocol. */
import type { RequestReader } from '../contracts/service-support.ts'
import { idsIn } from './ids.ts'

/** An output has the id of an input, as text or as an integer. While no request has shown one, as with TLS, every request counts. */
export function databaseReader(isInput: (id: number) => boolean): RequestReader {
  let showsIds = false
  const hasId = (bytes: Buffer): boolean => {
    for (let at = 0; at + 4 <= bytes.length; at++)
      if (isInput(bytes.readInt32BE(at)) || isInput(bytes.readInt32LE(at))) return true
    return idsIn({ body: bytes, headers: {} }, isInput).length > 0
  }
  return {
    lengthOf: ({ length }) => length,
    read(bytes) {
      const isWrite = !isEncrypted(bytes) && hasId(bytes)
      showsIds ||= isWrite
      return { kind: isWrite || !showsIds ? 'outputs' : 'other' }
    },
  }
}

/** The random bytes of a TLS record would sooner or later look like an id. */
function isEncrypted([type = 0, majorVersion]: Buffer): boolean {
  return type >= 20 && type <= 23 && majorVersion === 3
}
