/** The proxy's view of moto, which keeps the buses, rules and queues, and matches events against patterns. */
import { request } from 'node:http'
import { text } from 'node:stream/consumers'

export type Headers = { readonly [name: string]: string | string[] | undefined }
export type HttpAnswer = { readonly status: number; readonly headers: Headers; readonly body: string }

/** The parts of a target of PutTargets that the proxy obeys. */
export type RuleTarget = {
  readonly Arn: string
  readonly DeadLetterConfig?: { readonly Arn?: string }
  readonly RetryPolicy?: { readonly MaximumRetryAttempts?: number }
  readonly SqsParameters?: { readonly MessageGroupId?: string }
  readonly Input?: string
  readonly InputPath?: string
  readonly InputTransformer?: {
    readonly InputPathsMap?: { readonly [name: string]: string }
    readonly InputTemplate: string
  }
}

export type RuleRoute = { readonly rule: string; readonly target: RuleTarget }
export type SqsMessage = {
  readonly queue: string
  readonly body: string
  readonly group?: string | undefined
  readonly attributes?: { readonly [name: string]: string }
}
export type Queue = { readonly name: string; readonly messages: number; readonly waitSeconds: number }

export type Upstream = {
  /** Makes a call of AWS's API. PutEvents only checks its entries and gives them ids. */
  call(headers: Headers, body: string): Promise<HttpAnswer>
  /** Returns, for each event, the targets of the rules that it matches, or null if its bus does not exist. */
  route(
    events: readonly { region: string; bus: string; text: string }[],
  ): Promise<readonly (readonly RuleRoute[] | null)[]>
  /** Puts the messages into their queues, in order. Returns null for each that was taken, and otherwise the reason. */
  send(messages: readonly SqsMessage[]): Promise<readonly (string | null)[]>
  queues(): Promise<readonly Queue[]>
}

/** Returns the upstream that serve.py runs on this port of loopback. */
export function motoAt(port: number): Upstream {
  const post = (path: string, given: Headers, body: string) =>
    new Promise<HttpAnswer>((resolve, reject) => {
      const { 'transfer-encoding': _, expect: __, ...kept } = given
      const headers = { ...kept, 'content-length': String(Buffer.byteLength(body)) }
      request({ host: '127.0.0.1', port, path, method: 'POST', headers, agent: false }, (response) => {
        const { statusCode: status = 500, headers } = response
        text(response).then((body) => resolve({ status, headers, body }), reject)
      })
        .on('error', reject)
        .end(body)
    })
  const own = async (name: string, value: unknown) =>
    JSON.parse((await post(`/ordeal/${name}`, {}, JSON.stringify(value))).body)
  return {
    call: (headers, body) => post('/', headers, body),
    route: (events) => own('route', events),
    send: (messages) => own('send', messages),
    queues: () => own('queues', null),
  }
}
