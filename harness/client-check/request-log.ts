/**
 * Records the requests that one connection carried to the server, and counts those that contain a given text, such as a
 * key that only one operation uses. A known protocol is split into whole requests. In any other protocol, each chunk of
 * bytes counts as one request. The log keeps all bytes in memory.
 */
import { http1, http2, isKafka, kafka, resp, type Splitter } from './request-splitters.ts'

export class RequestLog {
  /** Each request is stored as a list of chunks. */
  readonly #requests: Buffer[][] = []
  #splitter: Splitter | undefined
  #understood = true
  #rest: Buffer = Buffer.alloc(0)

  push(bytes: Buffer): void {
    if (this.#splitter === undefined) {
      const known = splitterFor(bytes)
      this.#understood = known !== undefined
      this.#splitter = known ?? pieces
    }
    const waiting = this.#rest.length === 0 ? bytes : Buffer.concat([this.#rest, bytes])
    this.#rest = waiting.subarray(this.#splitter(waiting, this.#requests))
  }

  /** Returns the number of requests, or undefined if the protocol is not known. */
  count(): number | undefined {
    return this.#understood ? this.#requests.length : undefined
  }

  /** Counts the requests that contain the text, either literally or in base64, which JSON gateways use for bytes. */
  holding(text: string): number {
    const encoded = Buffer.from(text).toString('base64').replace(/=+$/, '')
    return this.#requests.filter((parts) => {
      const bytes = Buffer.concat(parts)
      return bytes.includes(text) || bytes.includes(encoded)
    }).length
  }
}

function splitterFor(first: Buffer): Splitter | undefined {
  const beginning = first.subarray(0, 16).toString('latin1')
  if (beginning.startsWith('PRI * HTTP/2.0')) return http2()
  if (beginning.startsWith('*')) return resp
  if (isKafka(first)) return kafka
  return /^[A-Z]{3,7} \S/.test(beginning) ? http1 : undefined
}

const pieces: Splitter = (bytes, requests) => {
  requests.push([Buffer.from(bytes)])
  return bytes.length
}
