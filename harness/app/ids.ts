/** Every input that ordeal sends has an id, which ordeal finds again in results and in requests to a database. */
import type { Message } from '../contracts/service-support.ts'

/** An id has nine digits, so it fits a 32-bit integer, and can be found in a text of any format. */
export const IDS = { min: 100_000_000, max: 900_000_000 }
/** Zeros may pad an id, as in a UUID. The nine decimals of a timestamp are no id. */
const ID_IN_TEXT = /(?<!\d|:\d\d\.)0*([1-9]\d{8})(?!\d)/g

/** Returns the inputs that the body names or, if it names none, those in the key and the headers. */
export function idsIn({ body, key, headers }: Message, isInput: (id: number) => boolean): readonly number[] {
  const search = (text: string) => [...new Set(mentionsIn(text))].filter(isInput)
  const inBody = search(body.toString('latin1'))
  return inBody.length > 0 ? inBody : search([key?.toString('latin1'), ...Object.values(headers)].join(' '))
}

/** Returns each number that could be an id, as often as the text has it. */
export function mentionsIn(text: string): readonly number[] {
  return [...text.matchAll(ID_IN_TEXT).map(([, id]) => Number(id))]
}

/** Returns the inputs whose ids a request has, as text or as integers. */
export function idsInRequest(bytes: Buffer, isInput: (id: number) => boolean): readonly number[] {
  if (isTlsRecord(bytes)) return []
  const ids = new Set(mentionsIn(bytes.toString('latin1')).filter(isInput))
  const add = (id: number) => id >= IDS.min && isInput(id) && ids.add(id)
  for (let at = 0; at + 4 <= bytes.length; at++) {
    add(bytes.readInt32BE(at))
    add(bytes.readInt32LE(at))
  }
  return [...ids]
}

/** The random bytes of a TLS record would sooner or later look like an id. */
export function isTlsRecord([type = 0, majorVersion]: Buffer): boolean {
  return type >= 20 && type <= 23 && majorVersion === 3
}
