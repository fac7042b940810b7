/**
 * Implements an in-process gRPC server with the part of etcd's API that the client uses. It has a small store with
 * revisions, and tests can script its replies. It records every request, so that tests can check what the client really
 * sent.
 */
import {
  loadPackageDefinition,
  Metadata,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type sendUnaryData,
  status,
} from '@grpc/grpc-js'
import type {
  CompactionRequest,
  KeyValue,
  PutRequest,
  PutResponse,
  RangeRequest,
  RangeResponse,
  RequestOp,
  ResponseHeader,
  TxnCompare,
  TxnRequest,
  TxnResponse,
  WatchRequest,
} from '../../../systems/etcd/messages.ts'
import { loadProto } from '../../../systems/etcd/messages.ts'

type Services = { readonly [name: string]: { readonly service: Parameters<Server['addService']>[0] } }

/** Selects the reply to the next calls: the store's real answer, a given error, a given message, or no reply at all. */
export type Script =
  | { readonly type: 'answer' }
  | { readonly type: 'error'; readonly code: string; readonly details: string }
  | { readonly type: 'message'; readonly message: object }
  | { readonly type: 'silence' }

export class FakeEtcd {
  script: Script = { type: 'answer' }
  /** The requests that reached a handler, by method. */
  readonly received = {
    Range: [] as RangeRequest[],
    Put: [] as PutRequest[],
    Txn: [] as TxnRequest[],
    Compact: [] as CompactionRequest[],
    Watch: [] as WatchRequest[],
  }
  /** The responses that are sent to a watch after it was created. */
  watched: readonly object[] = []
  readonly port: number
  readonly #server: Server
  readonly #values = new Map<string, KeyValue>()
  #revision = 1
  #waiting: (() => void)[] = []

  private constructor(server: Server, port: number) {
    this.#server = server
    this.port = port
  }

  static async start(): Promise<FakeEtcd> {
    const server = new Server()
    const services = loadPackageDefinition(loadProto())['etcdserverpb'] as unknown as Services
    const kv = services['KV']
    if (kv === undefined) throw new Error('etcd.proto has no KV')
    const handlers = {
      Range: (call: { request: RangeRequest }, reply: sendUnaryData<object>) =>
        fake.#handle('Range', call.request, reply, () => fake.#range(call.request)),
      Put: (call: { request: PutRequest }, reply: sendUnaryData<object>) =>
        fake.#handle('Put', call.request, reply, () => fake.#put(call.request)),
      Txn: (call: { request: TxnRequest }, reply: sendUnaryData<object>) =>
        fake.#handle('Txn', call.request, reply, () => fake.#txn(call.request)),
    }
    const compact = (call: { request: CompactionRequest }, reply: sendUnaryData<object>) =>
      fake.#handle('Compact', call.request, reply, () => ({ header: fake.#header() }))
    server.addService(kv.service, { ...handlers, Compact: compact })
    const watch = services['Watch']
    if (watch === undefined) throw new Error('etcd.proto has no Watch')
    server.addService(watch.service, { Watch: (call: ServerDuplexStream<WatchRequest, object>) => fake.#watch(call) })
    const port = await new Promise<number>((resolve, reject) => {
      server.bindAsync('127.0.0.1:0', ServerCredentials.createInsecure(), (error, bound) =>
        error === null ? resolve(bound) : reject(error),
      )
    })
    const fake = new FakeEtcd(server, port)
    return fake
  }

  get target(): string {
    return `127.0.0.1:${this.port}`
  }

  /** Resolves when the server has handled the next request. */
  nextRequest(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve))
  }

  stop(): void {
    this.#server.forceShutdown()
  }

  #handle<Request>(
    method: 'Range' | 'Put' | 'Txn' | 'Compact',
    request: Request,
    reply: sendUnaryData<object>,
    carryOut: () => object,
  ): void {
    const received: unknown[] = this.received[method]
    received.push(request)
    const { script } = this
    if (script.type === 'error') {
      const code = status[script.code as keyof typeof status]
      reply({ code, details: script.details, metadata: new Metadata() })
    } else if (script.type === 'message') reply(null, script.message)
    else {
      const response = carryOut()
      if (script.type === 'answer') reply(null, response)
    }
    const waiting = this.#waiting
    this.#waiting = []
    for (const resolve of waiting) resolve()
  }

  #watch(call: ServerDuplexStream<WatchRequest, object>): void {
    call.on('data', (request: WatchRequest) => {
      this.received.Watch.push(request)
      const { script } = this
      if (script.type === 'error') {
        const code = status[script.code as keyof typeof status]
        call.emit('error', { code, details: script.details, metadata: new Metadata() })
        return
      }
      const { create_request, cancel_request } = request
      if (!create_request) {
        call.write({
          header: this.#header(),
          ...(cancel_request ? { ...cancel_request, canceled: true } : { watch_id: -1 }),
        })
        return
      }
      call.write({ header: this.#header(), created: true, watch_id: create_request.watch_id })
      for (const response of this.watched) call.write(response)
    })
    call.on('error', () => {}) // The error that occurs when the client cancels the stream is ignored.
  }

  #header(): ResponseHeader {
    return { member_id: '1', revision: String(this.#revision), raft_term: '2' }
  }

  #range({ key }: RangeRequest): RangeResponse {
    const found = this.#values.get(key.toString())
    return { header: this.#header(), kvs: found === undefined ? [] : [found] }
  }

  #put({ key, value }: PutRequest): PutResponse {
    this.#revision++
    const version = String(Number(this.#values.get(key.toString())?.version ?? 0) + 1)
    this.#values.set(key.toString(), { key, value, mod_revision: String(this.#revision), version })
    return { header: this.#header() }
  }

  #txn({ compare, success, failure }: TxnRequest): TxnResponse {
    const succeeded = compare.every((condition: TxnCompare) => {
      const found = this.#values.get(condition.key.toString())
      if (condition.target === 'MOD') return (found?.mod_revision ?? '0') === condition.mod_revision
      return condition.target === 'VALUE' && found?.value.equals(condition.value)
    })
    const responses = (succeeded ? success : failure).map((op: RequestOp) =>
      'request_put' in op
        ? { response_put: this.#put(op.request_put) }
        : { ...('request_range' in op && { response_range: this.#range(op.request_range) }) },
    )
    return { header: this.#header(), succeeded, responses }
  }
}
