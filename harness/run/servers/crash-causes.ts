/** Records what ordeal did to a cluster, and decides whether that explains an error in a node's log. The error's kind and time must both match. */
import type { PortStep } from '../../contracts/ports.ts'
import type { ErrorKind } from '../../core/crashes/expected.ts'
import { isClientOp, type Op } from '../../core/history/op.ts'
import { AFTERMATH_NS, type Excuse } from '../../core/results/exits.ts'
import type { AwayPeriod } from './absences.ts'
import { type Life, LONG_AGO_NS } from './causes.ts'

/** A lost peer also explains a shutdown, since a server stops the parts that served that peer. Damage explains any crash. */
type Cause = 'lost-peer' | 'io' | 'killed' | 'damage' | 'exit' | 'end-of-life'

/** A cause without nodes acts on all. Its times are ns of the history until `settle` turns them into ms of the wall clock. */
type Span = { readonly cause: Cause; readonly nodes?: readonly string[]; readonly from: number; to: number }

export type EndedLife = Pick<Life, 'exitNs'> & { readonly node: string; readonly cause: Excuse | 'kill' | undefined }

/** A server notices a signal, or a client that has hung up, within this time even on a loaded machine. */
const PROMPTLY_NS = 5e9
/** The engine stamps a line a little after it was written. */
const STAMP_DELAY_NS = 0.5e9

export class CrashCauses {
  #spans: Span[] = []
  readonly #settled: Span[] = []
  /** The spans of each node's latest wipe or restore. `startNs` is the node's next start. */
  readonly #replaced = new Map<string, { readonly spans: Span[]; startNs?: number }>()
  #hangUp: Span | undefined
  #firstServedNs: number | undefined
  #lastNs = 0
  /** When the last history ended. What follows belongs to the cluster's stop, or to the start of the next test. */
  #endMs = -Infinity

  noteStep(step: PortStep, beganNs: number, doneNs: number): void {
    this.#lastNs = Math.max(this.#lastNs, doneNs)
    const add = (cause: Cause, lastsNs: number): Span =>
      this.#add({ cause, ...('nodes' in step && { nodes: step.nodes }), from: beganNs, to: doneNs + lastsNs })
    // Ordeal cannot know what a command of the user's does to its node.
    const isCommand = step.do === 'run'
    if (isCommand || step.port === 'shutdown' || /^(kill|power)/.test(step.do)) add('killed', PROMPTLY_NS)
    if (isCommand) add('io', AFTERMATH_NS)
    // Corruption explains file errors from then on. A power loss does not, because a file that is missing afterwards is the server's mistake.
    if (/^(flip|truncate)$/.test(step.do)) add('io', Infinity)
    if (step.port === 'data' && step.do !== 'backup') for (const node of step.nodes) this.#noteReplaced(node, beganNs)
    if (step.port === 'process' && step.do === 'start') for (const node of step.nodes) this.#noteStart(node, doneNs)
  }

  noteDamage(nodes: readonly string[], from: number): void {
    for (const node of nodes) {
      const span = this.#add({ cause: 'damage', nodes: [node], from, to: Infinity })
      // If this fault is a wipe or a restore, its damage is not permanent, so the span ends with the other spans of that replacement.
      const replaced = this.#replaced.get(node)
      if (replaced?.startNs === undefined) replaced?.spans.push(span)
    }
  }

  noteOp(op: Op): void {
    this.#lastNs = Math.max(this.#lastNs, op.time)
    if (!isClientOp(op)) return
    if (op.type === 'ok') this.#noteServed(op.node ?? '', op.time)
    if (op.type !== 'info') return
    // Ordeal closes a client after an unknown outcome, and the server may log that lost connection. This excuses only later lines, since an earlier
    // error may be why the client got no answer.
    if (this.#hangUp === undefined || this.#hangUp.to < op.time)
      this.#hangUp = this.#add({ cause: 'lost-peer', from: op.time, to: op.time })
    this.#hangUp.to = op.time + PROMPTLY_NS
  }

  /** Ends a history that began at `zeroMs` on the wall clock. Without that time, the cluster never got beyond its start. */
  settle(zeroMs: number, exits: readonly EndedLife[], away: readonly AwayPeriod[]): void {
    if (Number.isNaN(zeroMs)) return
    for (const { nodes, fromNs: from, toNs, failsFiles } of away) {
      const to = Math.min(toNs, this.#lastNs) + AFTERMATH_NS
      this.#add({ cause: 'lost-peer', from, to })
      if (failsFiles) this.#add({ cause: 'io', nodes, from, to })
    }
    for (const { node, cause, exitNs } of exits) {
      this.#add({ cause: 'end-of-life', nodes: [node], from: exitNs, to: exitNs })
      if (cause === 'partition' || cause === 'clock')
        this.#add({ cause: 'exit', nodes: [node], from: exitNs - PROMPTLY_NS, to: exitNs + STAMP_DELAY_NS })
    }
    const onClock = (timeNs: number): number => zeroMs + timeNs / 1e6
    for (const span of this.#spans) this.#settled.push({ ...span, from: onClock(span.from), to: onClock(span.to) })
    // Connections may fail while the cluster starts, which is until the first successful call. If there was none, that covers the whole history.
    const startedMs = onClock((this.#firstServedNs ?? this.#lastNs) + STAMP_DELAY_NS)
    this.#settled.push({ cause: 'lost-peer', from: this.#endMs, to: startedMs })
    this.#endMs = onClock(this.#lastNs)
    this.#spans = []
    this.#replaced.clear()
    this.#hangUp = undefined
    this.#firstServedNs = undefined
    this.#lastNs = 0
  }

  /** Returns true if an error of this kind has a cause. `stamp` is the engine's timestamp of its line, or empty. */
  explains(kind: ErrorKind, node: string, stamp: string): boolean {
    // Load can delay anything, and ordeal cannot rule that out for any moment.
    if (kind === 'timeout') return true
    // A line without a stamp may have come at any time.
    const [fromMs, toMs] = timesOf(stamp) ?? [-Infinity, Infinity]
    if (kind === 'io') return this.#has('io', node, fromMs, toMs)
    const isAtStop = stamp !== '' && toMs >= this.#endMs
    return isAtStop || this.#has(kind === 'killed' ? kind : 'lost-peer', node, fromMs, toMs)
  }

  /**
   * With 'damage', returns true if the line follows a fault beyond the promises on this node. With 'exit', returns true if it comes just before an
   * exit that a partition or a clock fault explains. A line without a timestamp never counts.
   */
  isNear(cause: 'damage' | 'exit', node: string, stamp: string): boolean {
    const times = timesOf(stamp)
    return times !== undefined && this.#has(cause, node, ...times)
  }

  /** Returns true if the log lines with these two timestamps are at most a few seconds apart, and the server did not exit between them. */
  followsPromptly(node: string, earlier: string, later: string): boolean {
    const gapMs = Date.parse(later.trim()) - Date.parse(earlier.trim())
    const [fromMs = Number.NaN] = timesOf(earlier) ?? []
    const isPrompt = gapMs >= 0 && gapMs <= PROMPTLY_NS / 1e6
    // A server's last lines may be stamped just after its exit.
    const writtenMs = fromMs - STAMP_DELAY_NS / 1e6
    return isPrompt && !this.#has('end-of-life', node, writtenMs, writtenMs + gapMs)
  }

  /** A server reads a wiped or restored folder when it starts and rejoins. So that explains errors for as long as it explains an exit (causes.ts). */
  #noteReplaced(node: string, from: number): void {
    for (const span of this.#replaced.get(node)?.spans ?? []) span.to = Math.min(span.to, from)
    this.#replaced.set(node, { spans: [this.#add({ cause: 'io', nodes: [node], from, to: Infinity })] })
  }

  #noteStart(node: string, timeNs: number): void {
    const replaced = this.#replaced.get(node)
    if (replaced === undefined || replaced.startNs !== undefined) return
    replaced.startNs = timeNs
    for (const span of replaced.spans) span.to = timeNs + LONG_AGO_NS
  }

  #noteServed(node: string, timeNs: number): void {
    this.#firstServedNs ??= timeNs
    const { spans = [], startNs = Infinity } = this.#replaced.get(node) ?? {}
    if (timeNs > startNs + AFTERMATH_NS) for (const span of spans) span.to = Math.min(span.to, timeNs)
  }

  #has(wanted: Cause, node: string, fromMs: number, toMs: number): boolean {
    return this.#settled.some(
      ({ cause, nodes, from, to }) =>
        cause === wanted && from <= toMs && fromMs <= to && (nodes?.includes(node) ?? true),
    )
  }

  #add(span: Span): Span {
    this.#spans.push(span)
    return span
  }
}

/** Returns the earliest and the latest time that the stamp can stand for, since some engines stamp whole seconds. */
function timesOf(stamp: string): readonly [number, number] | undefined {
  const ms = Date.parse(stamp.trim())
  return Number.isNaN(ms) ? undefined : [ms, ms + (stamp.includes('.') ? 1 : 1_000)]
}
