/** Tells a cluster that has stalled from one that is only slow. */
import type { ScriptConductor } from '../../conductor/script-conductor.ts'
import { CLIENT_DIED, CLIENT_STARTING } from '../../contracts/client.ts'
import { NotReached, type ScriptAnswer } from '../../contracts/script.ts'
import { type ScriptRuntime, type Steps, settled } from '../../contracts/script-runtime.ts'
import { type ClientOp, isClientOp, isFaultOp, type Op } from '../../core/history/op.ts'
import { listed } from '../../core/listed.ts'
import { outageKindOf } from '../../core/outages/requests.ts'
import type { TermSpan } from '../../core/raft/terms.ts'
import { isMissExcused, STALLED, type Stall, type StallName } from '../../core/results/script-record.ts'
import type { Attempted } from './attempt-clients.ts'
import { connectedMajority } from './connected-majority.ts'

const LOOK_EVERY_NS = 2e9
/** A server has exited for good if it is dead at this many looks in a row. That leaves time for a restart policy. */
const DEAD_LOOKS = 5
/** A machine that needs longer than this to report the state of a process is overloaded. */
const SLOW_LOOK_NS = 1e9
/** One hiccup explains no long outage, so the store is excused only if such looks fill this share of it. */
const OVERLOADED_SHARE = 0.05
/** By default, TCP doubles the pause between its retransmissions up to this limit. So a healed link may stay silent for as long as it was cut. */
const BACK_OFF_MAX_MS = 120_000
const TIMEOUT_MIN_MS = BACK_OFF_MAX_MS + 5_000
/** An outage of this length may be a stall. Once a stall is proved, no wait needs to be longer. */
const SUSPICIOUS_MS = 15_000
const READS_ALONE_MS = 5_000
/** A delay of packets can choke a store, so an outage under it proves nothing. It is removed after this long. */
const DELAYED_OUTAGE_MS = 5_000
const WRITES_FIRST = 'Reads failed until a write succeeded, so later waits began with writes.'
const TIMEOUT_IN_OUTAGES = 3
/** Broken nodes may answer each other without end. Simulating that for minutes would take gigabytes. */
export const EVENTS_PER_SECOND_MAX = 5_000

type Attempt = Attempted & { readonly onStep?: (text: string) => void; readonly isConvicted?: () => boolean }

export class StallWatch {
  readonly #runtime: ScriptRuntime
  readonly #deadLooks = new Map<string, number>()
  #servedNs: number | undefined
  #readNs = 0
  #lookedNs = 0
  #events = 0
  #longestOutageNs = 0
  /** The time of the last write or change of faults. */
  #outageFromNs = 0
  #firstCutNs = Infinity
  #overloadedMs = 0
  /** The failed requests since `#outageFromNs`. */
  #failures: ClientOp[] = []
  #writtenKey: string | undefined
  /** This is set once an outage has ended at the first write. */
  #needsWrite = false
  readonly #attempt: Attempt
  stall: Stall | undefined

  constructor(runtime: ScriptRuntime, attempt: Attempt) {
    this.#runtime = runtime
    this.#attempt = attempt
  }

  get hasServed(): boolean {
    return this.#servedNs !== undefined
  }

  get outageMs(): number {
    return (this.#runtime.nowNs() - this.#outageFromNs) / 1e6
  }

  /** This is true if a script that gives up now may have met a stall. */
  get isSuspicious(): boolean {
    const { system, isConvicted } = this.#attempt
    if (!this.hasServed || isConvicted?.()) return false
    if (this.exited.length > 0) return !system.exitsWhenCutOff
    return this.#failedWrites.length > 0 || this.outageMs >= Math.min(SUSPICIOUS_MS, this.timeoutMs(STALLED))
  }

  get #failedWrites(): readonly ClientOp[] {
    return this.#failures.filter((op) => outageKindOf(op) === 'write')
  }

  /** An outage of this length is still normal for the store, to judge by its earlier ones. */
  get #usualMs(): number {
    return Math.round((TIMEOUT_IN_OUTAGES * this.#longestOutageNs) / 1e6)
  }

  get exited(): readonly string[] {
    return [...this.#deadLooks].flatMap(([node, looks]) => (looks >= DEAD_LOOKS ? [node] : []))
  }

  get warnings(): readonly string[] {
    return this.#needsWrite ? [WRITES_FIRST] : []
  }

  isRepeated(name: StallName): boolean {
    return this.#attempt.spec.earlierStalls?.includes(name) || (name === STALLED && this.stall !== undefined)
  }

  /** Unless the user has chosen the time, a store that has been slow to come back gets more. */
  timeoutMs(name: StallName): number {
    const { recoveryMs } = this.#attempt.spec
    const usualMs = this.#usualMs
    const { backOffMaxMs = BACK_OFF_MAX_MS } = this.#runtime.cluster
    const backOffMs = Math.min(backOffMaxMs, Math.max(0, this.#outageFromNs - this.#firstCutNs) / 1e6)
    const fullMs = recoveryMs === undefined ? Math.max(TIMEOUT_MIN_MS, usualMs) : recoveryMs + backOffMs
    return this.isRepeated(name) ? Math.min(fullMs, Math.max(SUSPICIOUS_MS, usualMs)) : fullMs
  }

  /** Tells a script how long to wait with reads alone before it also tries writes, and how long to wait for a commit after that. */
  readonly patience = (): Pick<ScriptAnswer, 'readMs' | 'commitMs' | 'writtenKey' | 'writesFirst'> => {
    const wholeMs = this.hasServed ? this.timeoutMs(STALLED) : Infinity
    const readMs = Math.min(READS_ALONE_MS, wholeMs / 2)
    const writesFirst = this.#needsWrite || this.#writtenKey === undefined
    return { readMs, commitMs: writesFirst ? wholeMs : wholeMs - readMs, writtenKey: this.#writtenKey, writesFirst }
  }

  /** Returns for how long writes have been failing at each of these nodes. */
  writingMs(nodes: readonly string[]): number {
    const nowNs = this.#runtime.nowNs()
    const firstNs = nodes.map((node) => this.#failedWrites.find((op) => op.node === node)?.time ?? nowNs)
    return (nowNs - Math.max(...firstNs)) / 1e6
  }

  /** Returns why the present outage of these nodes may not be the store's fault. */
  doubtAbout(nodes: readonly string[]): string | undefined {
    if (this.#failures.some(({ error }) => error?.code === CLIENT_DIED)) return 'the client crashed'
    // The first tries are too short for some clients to start, so only the last one counts.
    const last = nodes.map((node) => this.#failures.findLast((op) => op.node === node))
    if (last.some((op) => op?.error?.code === CLIENT_STARTING)) return 'the client did not start in time'
    return this.#overloadedMs > OVERLOADED_SHARE * this.outageMs ? 'the machine was overloaded' : undefined
  }

  hasServedSince(timeNs: number): boolean {
    return (this.#servedNs ?? -1) > timeNs
  }

  /** The roles that the nodes have reported so far. */
  get roles(): readonly TermSpan[] {
    return this.#runtime.cluster.terms?.() ?? []
  }

  /** An attempt reports its first stall, unless that one is excused and this one is not. */
  keep(stall: Stall): void {
    const isExcused = (each: Stall) => isMissExcused({ plan: this.#attempt.spec, stall: each })
    if (this.stall === undefined || (isExcused(this.stall) && !isExcused(stall))) this.stall = stall
  }

  beginOutage(): void {
    this.#outageFromNs = this.#runtime.nowNs()
    this.#failures = []
    this.#overloadedMs = 0
  }

  note(op: Op): void {
    if (isFaultOp(op)) {
      if (op.f === 'partition') this.#firstCutNs = Math.min(this.#firstCutNs, op.time)
      this.beginOutage()
    }
    if (!isClientOp(op) || op.type === 'invoke') return
    const isWrite = outageKindOf(op) === 'write'
    if (op.type !== 'ok') this.#failures.push(op)
    else if (!isWrite) this.#readNs = op.time
    else this.#noteWrite(op)
  }

  #noteWrite({ f, node, key, time }: ClientOp): void {
    const refused = this.#failures.filter((op) => op.node === node)
    if (refused.length > 0 && this.outageMs > READS_ALONE_MS / 2) {
      this.#needsWrite ||= this.#readNs <= this.#outageFromNs && refused.every((op) => op.f === 'read')
    }
    if (f === 'write') this.#writtenKey ??= key
    if (this.stall === undefined) this.#longestOutageNs = Math.max(this.#longestOutageNs, time - (this.#servedNs ?? 0))
    this.#servedNs = this.#lookedNs = time
    this.#events = this.#runtime.events ?? 0
    this.#deadLooks.clear()
    this.beginOutage()
  }

  get #mayBeChoked(): boolean {
    const isLong = this.outageMs > Math.max(DELAYED_OUTAGE_MS, this.#usualMs)
    return isLong && this.#failedWrites.length > 0
  }

  /**
   * Looks at the servers during an outage. Throws NotReached if those that have exited leave no majority, since waiting is then useless.
   * The ServerWatch judges exits. These looks only end the wait, and also work where no exit is reported.
   */
  *look(members: readonly string[], conductor: ScriptConductor): Steps<void> {
    const { verbs } = conductor
    if (verbs.commands.mayEndDelay && this.#mayBeChoked && connectedMajority(members, conductor) !== undefined)
      yield* verbs.complete(verbs.commands.carryOut({ do: 'delay', links: {}, ms: 0 }))
    const { cluster, nowNs, events = 0 } = this.#runtime
    if (nowNs() < this.#lookedNs + LOOK_EVERY_NS || !cluster.ports.names.includes('process')) return
    const isStorm = events - this.#events > (EVENTS_PER_SECOND_MAX * (nowNs() - this.#lookedNs)) / 1e9
    this.#events = events
    if (isStorm) throw new NotReached('the nodes flood each other with messages, and commit nothing', { triesMax: 1 })
    const killed = verbs.commands.waitingFor('start')
    for (const node of members) {
      this.#lookedNs = nowNs()
      const { holds } = yield* settled(cluster.ports.measure({ port: 'process', nodes: [node], state: 'dead' }))
      this.#deadLooks.set(node, holds && !killed.includes(node) ? (this.#deadLooks.get(node) ?? 0) + 1 : 0)
      if (nowNs() > this.#lookedNs + SLOW_LOOK_NS) this.#overloadedMs += (nowNs() - this.#lookedNs) / 1e6
    }
    // A script may also wait without sending anything, as it does for a node that joins late.
    if (this.outageMs > SUSPICIOUS_MS && this.#failures.length > 0)
      this.#attempt.onStep?.('no write succeeds, so the cluster may have stalled')
    if (this.exited.length > 0 && 2 * (this.exited.length + killed.length) >= members.length)
      throw new NotReached(`${listed(this.exited)} exited without being killed: see nodes/*/server.log`, {
        triesMax: 2,
      })
  }
}
