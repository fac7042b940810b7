/** Sends JSON over HTTP to one node. The connection follows no redirect, uses no proxy and never resends. */
import { Agent, type IncomingMessage, request } from 'node:http'
import { text } from 'node:stream/consumers'
import type { NodeAddress } from '../../harness/contracts/container-system.ts'
import { CodedError } from '../coded-error.ts'

type Request = {
  readonly method?: 'PUT' | 'POST'
  readonly headers?: { readonly [name: string]: string }
  readonly body?: object
  /**
   * Recognises an error reply that is an expected refusal. The call then resolves with undefined and does not throw.
   */
  readonly isRefusal?: (status: number, body: string) => boolean
}

export type HttpCall = <Reply>(path: string, request?: Request) => Promise<Reply | undefined>

export type HttpConnection = {
  /** All calls of the returned function share the deadline. */
  within(deadlineMs: number): HttpCall
  close(): void
}

export function httpConnection(node: NodeAddress, usualPort: number): HttpConnection {
  const agent = new Agent({ keepAlive: true })
  const server = { host: node.address, port: node.port ?? usualPort, agent }
  return {
    within(deadlineMs) {
      const signal = AbortSignal.timeout(Math.ceil(deadlineMs))
      return async (path, { body, isRefusal, ...options } = {}) => {
        try {
          const response = await new Promise<IncomingMessage>((resolve, reject) => {
            request({ ...server, ...options, path, signal }, resolve)
              .on('error', reject)
              .end(body && JSON.stringify(body))
          })
          const [status, reply] = [response.statusCode ?? 0, await text(response)]
          if (status === 200) return JSON.parse(reply)
          if (isRefusal?.(status, reply) === true) return undefined
          throw new CodedError(`HTTP_${status}`, reply.trim().slice(0, 300))
        } catch (error) {
          throw signal.aborted ? new CodedError('NO_ANSWER', `no answer within ${deadlineMs} ms`) : error
        }
      }
    },
    close: () => agent.destroy(),
  }
}

/** Runs one query and then closes the connection. */
export function askOnce<Answer>(
  connection: HttpConnection,
  deadlineMs: number,
  question: (call: HttpCall) => Promise<Answer>,
): Promise<Answer> {
  return question(connection.within(deadlineMs)).finally(connection.close)
}
