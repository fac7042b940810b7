/** All requests of one instance pass through its gate, which can hold back the outputs while the commits pass, or the reverse. */
import { Transform } from 'node:stream'
import type { RequestReader, ServiceRequest } from '../contracts/service-support.ts'
import { frameSplitter } from '../contracts/split-frames.ts'
import type { HeldRequests } from '../core/faults/requests.ts'
import type { Tap, TracedRequest } from './trails.ts'

type Framed = ServiceRequest & { readonly frame: Buffer }
type Waiting = Framed & { readonly traced: TracedRequest | undefined }

/** `mayBeOvertaken` says that a commit may pass all that waits. */
type Connection = { readonly stream: Transform; waiting: Waiting[]; mayBeOvertaken: boolean; consumes: boolean }

type Hold = { readonly kind: HeldRequests; held: number; readonly spared: Set<Connection> }

export class Gate {
  /** These counts only grow. `toServers` and `toDatabases` count connections, and `commitsPassed` counts only while outputs are held. */
  readonly counts = {
    outputs: 0,
    commits: 0,
    consume: 0,
    other: 0,
    toServers: 0,
    toDatabases: 0,
    commitsPassed: 0,
    overtaking: 0,
  }
  /** The time at which the first request of each kind came. */
  readonly firstMs: { [kind in ServiceRequest['kind']]?: number } = {}
  /** The holds in force, by the numbers of their faults. */
  readonly #holds = new Map<number, Hold>()
  readonly #connections = new Set<Connection>()

  hold(fault: number, kind: HeldRequests): void {
    if (!this.#holds.has(fault)) this.#holds.set(fault, { kind, held: 0, spared: new Set() })
  }

  heldBy(fault: number): number {
    return this.#holds.get(fault)?.held ?? 0
  }

  /** The streams of the connections on which requests are held, and over which no input comes. */
  get heldWriters(): readonly Transform[] {
    return [...this.#connections].flatMap(({ stream, waiting, consumes }) =>
      waiting.length > 0 && !consumes ? [stream] : [],
    )
  }

  release(fault: number): void {
    this.#holds.delete(fault)
    for (const connection of this.#connections)
      for (const request of connection.waiting.splice(0)) this.#offer(connection, request)
  }

  /** Returns the stream for one connection. What it holds when the connection ends is dropped, as if it had never been sent. */
  pass(reader: RequestReader, tap?: Tap): Transform {
    const requestsOf = requestSplitter(reader)
    const take = async (chunk: Buffer): Promise<void> => {
      for (const request of requestsOf(chunk)) {
        if (!request.continues) this.counts[request.kind] += 1
        this.firstMs[request.kind] ??= performance.now()
        connection.consumes ||= request.kind === 'consume'
        if (request.after !== undefined) await request.after
        this.#offer(connection, { ...request, traced: tap?.trace(request, request.frame) })
      }
    }
    const forget = () => this.#connections.delete(connection)
    const stream = new Transform({
      transform: (chunk, _, done) => void take(chunk).then(() => done(), done),
      flush(done) {
        forget()
        done()
      },
    })
    const connection: Connection = { stream, waiting: [], mayBeOvertaken: true, consumes: false }
    this.#connections.add(connection)
    stream.on('reply', (bytes: Buffer) => {
      for (const message of reader.deliveredIn?.(bytes) ?? []) tap?.noteDelivery(message)
    })
    return stream.once('close', forget)
  }

  #offer(connection: Connection, request: Waiting): void {
    const { kind, continues, mayOvertakeOutputs = false, frame } = request
    const { waiting, stream } = connection
    if (stream.destroyed) return
    // The rest of a request that has begun to pass must follow it.
    const holds = continues ? [] : this.#holdsOn(kind).filter(({ spared }) => !spared.has(connection))
    for (const hold of holds) hold.held += 1
    const isFirst = waiting.length === 0
    if (holds.length > 0 || !(isFirst || (mayOvertakeOutputs && connection.mayBeOvertaken))) {
      connection.mayBeOvertaken = (isFirst || connection.mayBeOvertaken) && kind === 'outputs'
      waiting.push(request)
      request.traced?.note('held')
      if (kind === 'commits' && holds.length === 0) this.#spare(connection)
      return
    }
    if (kind === 'commits' && this.#holdsOn('outputs').length > 0) {
      this.counts.commitsPassed += 1
      if (!isFirst) this.counts.overtaking += 1
    }
    request.traced?.note('passed')
    stream.push(frame)
  }

  /** A commit waits behind held outputs. If another connection has some too, only that one need be slow, and the commit can do its harm. */
  #spare(connection: Connection): void {
    if (![...this.#connections].some((other) => other !== connection && other.waiting.length > 0)) return
    for (const { spared } of this.#holdsOn('outputs')) spared.add(connection)
    for (const request of connection.waiting.splice(0)) this.#offer(connection, request)
  }

  #holdsOn(kind: ServiceRequest['kind']): readonly Hold[] {
    return [...this.#holds.values()].filter((hold) => hold.kind === kind)
  }
}

/** Joins the frames of a request, because its input's id may be in the last one. Another frame between them ends the joining. */
function requestSplitter(reader: RequestReader): (chunk: Buffer) => Generator<Framed> {
  const framesOf = frameSplitter((bytes) => reader.lengthOf(bytes))
  let parts: Framed[] = []
  function* flush(): Generator<Framed> {
    const [first] = parts
    const frames = parts.map(({ frame }) => frame)
    parts = []
    if (first !== undefined) yield frames.length === 1 ? first : { ...first, frame: Buffer.concat(frames) }
  }
  return function* (chunk) {
    for (const frame of framesOf(chunk)) {
      const request = reader.read(frame)
      if (!request.continues) yield* flush()
      parts.push({ ...request, frame })
      if (!request.isUnfinished) yield* flush()
    }
  }
}
