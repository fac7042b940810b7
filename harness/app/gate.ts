/** All requests of one instance pass through its gate, which can hold back the outputs, the commits or one request, or let the outputs fail. */
import { Transform } from 'node:stream'
import type { RequestReader, ServiceRequest } from '../contracts/service-support.ts'
import { frameSplitter } from '../contracts/split-frames.ts'
import type { HeldRequests } from '../core/faults/requests.ts'
import { BROKERS } from '../core/results/service.ts'
import type { SlowConnections } from './slow-connections.ts'
import type { Tap, TracedRequest } from './trails.ts'

type Framed = ServiceRequest & { readonly frame: Buffer }
type Waiting = Framed & { readonly traced: TracedRequest | undefined }

/** `mayBeOvertaken` says that a commit may pass all that waits. */
type Connection = {
  readonly stream: Transform
  waiting: Waiting[]
  mayBeOvertaken: boolean
  consumes: boolean
  separateOutputs: number
}

/** Picks the one request that a hold is for. */
export type Aim = (request: TracedRequest) => boolean

/**
 * A refusal resets the connection of each output, unless inputs come over it too, or the output is a detour. With 'no-database', every
 * request to a database has that fate.
 */
type Hold = {
  readonly kind: HeldRequests | 'refusal' | 'no-database' | Aim
  held: number
  readonly spared: Set<Connection>
}

export class Gate {
  /**
   * `toServers` and `toDatabases` count connections, and `commitsPassed` counts only while outputs are held. `separateOutputs` are those
   * on connections over which no input comes.
   */
  readonly counts = {
    outputs: 0,
    separateOutputs: 0,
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
  longestCommitGapMs = 0
  /** A request whose row cannot be stored causes no event, so a refusal must then spare the database. */
  refusesOnlyEvents = false
  /** While this is set, a request waits for it before anything else happens to it. */
  slow: Pick<SlowConnections, 'admit'> | undefined
  #committedMs: number | undefined
  /** The holds in force, by the numbers of their faults. */
  readonly #holds = new Map<number, Hold>()
  readonly #connections = new Set<Connection>()

  hold(fault: number, kind: Hold['kind']): void {
    if (!this.#holds.has(fault)) this.#holds.set(fault, { kind, held: 0, spared: new Set() })
  }

  heldBy(fault: number): number {
    return this.#holds.get(fault)?.held ?? 0
  }

  /** True if this gate is holding the single request at which `hold-request` aims. */
  get hasCaught(): boolean {
    return this.#holds.values().some(({ kind, held }) => typeof kind === 'function' && held > 0)
  }

  get isHolding(): boolean {
    return this.#holds.size > 0
  }

  get isRefusing(): boolean {
    return this.#holds.values().some(isRefusal)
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
        if (!request.continues) this.#count(connection, request.kind)
        if (request.after !== undefined) await request.after
        const traced = tap?.trace(request, request.frame)
        if (this.slow !== undefined && traced !== undefined) await this.slow.admit(stream, traced)
        this.#offer(connection, { ...request, traced })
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
    const connection: Connection = { stream, waiting: [], mayBeOvertaken: true, consumes: false, separateOutputs: 0 }
    this.#connections.add(connection)
    stream.on('reply', (bytes: Buffer) => {
      for (const message of reader.deliveredIn?.(bytes) ?? []) tap?.noteDelivery(message)
    })
    return stream.once('close', forget)
  }

  #count(connection: Connection, kind: ServiceRequest['kind']): void {
    const nowMs = performance.now()
    this.counts[kind] += 1
    this.firstMs[kind] ??= nowMs
    connection.consumes ||= kind === 'consume'
    const separate = connection.consumes ? 0 : connection.separateOutputs + Number(kind === 'outputs')
    this.counts.separateOutputs += separate - connection.separateOutputs
    connection.separateOutputs = separate
    if (kind !== 'commits') return
    this.longestCommitGapMs = Math.max(this.longestCommitGapMs, nowMs - (this.#committedMs ?? nowMs))
    this.#committedMs = nowMs
  }

  #offer(connection: Connection, request: Waiting): void {
    const { kind, mayOvertakeOutputs = false, frame, traced } = request
    const { waiting, stream } = connection
    if (stream.destroyed) return
    const holds = [...this.#holds.values()].filter((hold) =>
      appliesTo(hold, connection, request, this.refusesOnlyEvents),
    )
    for (const hold of holds) hold.held += 1
    if (holds.some(isRefusal)) {
      traced?.note('failed')
      return void stream.destroy(new Error('ordeal resets the connection'))
    }
    const isFirst = waiting.length === 0
    if (holds.length > 0 || !(isFirst || (mayOvertakeOutputs && connection.mayBeOvertaken))) {
      connection.mayBeOvertaken = (isFirst || connection.mayBeOvertaken) && kind === 'outputs'
      waiting.push(request)
      traced?.note('held')
      if (kind === 'commits' && holds.length === 0) this.#spare(connection)
      return
    }
    if (kind === 'commits' && (this.#holdsOn('outputs').length > 0 || this.hasCaught)) {
      this.counts.commitsPassed += 1
      if (!isFirst) this.counts.overtaking += 1
    }
    traced?.note('passed')
    stream.push(frame)
  }

  /** A commit waits behind held outputs. If another connection has some too, only that one need be slow, and the commit can do its harm. */
  #spare(connection: Connection): void {
    if (![...this.#connections].some((other) => other !== connection && other.waiting.length > 0)) return
    const holds = this.#holdsOn('outputs').filter(({ spared }) => !spared.has(connection))
    if (holds.length === 0) return
    for (const { spared } of holds) spared.add(connection)
    for (const request of connection.waiting.splice(0)) this.#offer(connection, request)
  }

  #holdsOn(kind: Hold['kind']): readonly Hold[] {
    return [...this.#holds.values()].filter((hold) => hold.kind === kind)
  }
}

function isRefusal({ kind }: Hold): boolean {
  return kind === 'refusal' || kind === 'no-database'
}

function appliesTo({ kind, spared }: Hold, connection: Connection, request: Waiting, onlyEvents: boolean): boolean {
  // The rest of a request that has begun to pass must follow it.
  if (request.continues || spared.has(connection)) return false
  if (typeof kind === 'function') return request.traced !== undefined && kind(request.traced)
  if (kind === 'no-database') return (request.traced?.place ?? BROKERS) !== BROKERS
  if (kind !== 'refusal') return request.kind === kind
  // Celery, for one, drops an input whose retry it cannot publish. A broker that takes acknowledgements would take the retry too.
  const mayFail = onlyEvents ? request.traced?.place === BROKERS : !connection.consumes
  return request.kind === 'outputs' && mayFail && !request.traced?.isDetour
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
