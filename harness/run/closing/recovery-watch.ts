/**
 * Decides whether the system again does what it did before the first fault: each kind of request is served by as many nodes, and failures
 * are about as rare. The run's own beginning is the measure, so followers that refuse and transactions that conflict need no exceptions.
 */
import type { Workload } from '../../contracts/workload.ts'
import { because, type Doubt } from '../../core/doubts/doubt.ts'
import type { ClientOp } from '../../core/history/op.ts'
import { listed } from '../../core/listed.ts'
import { changedNothing, hasSucceeded, isMeantToAbort, outageKindOf } from '../../core/outages/requests.ts'
import { type Outcome, RequestKind } from './request-kind.ts'

/** The beginning ends this long after the first write at the latest, because a system may also break without a fault. */
const BEGINNING_NS = 3e9
/** The name that stands for all nodes if the clients follow the leader. */
export const ANY_NODE = 'the system'

/** The times of a node's first and last success in the beginning. */
type Span = { readonly fromNs: number; readonly toNs: number }

export class RecoveryWatch {
  /** The number of the round of the closing phase whose requests are under way. */
  round: number | undefined
  readonly #workload: Workload
  readonly #isMember: (node: string) => boolean
  readonly #kinds = { write: new Map<string, RequestKind>(), read: new Map<string, RequestKind>() }
  readonly #atFirst = { write: new Map<string, Span>(), read: new Map<string, Span>() }
  #beginningEndsNs = Infinity
  #lastFaultNs: number | undefined

  constructor(workload: Workload, isMember: (node: string) => boolean) {
    this.#isMember = isMember
    this.#workload = workload
  }

  noteFault(timeNs: number): void {
    this.#lastFaultNs = timeNs
    this.#beginningEndsNs = Math.min(this.#beginningEndsNs, timeNs)
  }

  beginRound(round: number): void {
    this.round = round
    for (const kind of this.#all) kind.beginRound()
  }

  isAtFirst(timeNs: number): boolean {
    return timeNs < this.#beginningEndsNs
  }

  /** The caller passes each completion of the main phase and of the rounds. */
  note(op: ClientOp): void {
    const { f, time, error, node = ANY_NODE } = op
    const rules = { functions: this.#workload.schema }
    const isServed = this.#workload.closing?.isServed?.[f]
    const of = outageKindOf(op, rules) ?? (isServed && 'read')
    // A transaction that is aborted on purpose is no failure. If none came before the first fault, failures would seem to rise.
    if (of === undefined || isMeantToAbort(op.value)) return
    const kind = this.#kinds[of].get(f) ?? new RequestKind(f, of)
    this.#kinds[of].set(f, kind)
    const outcome = isIdle(op, this.#workload) ? 'idle' : hasSucceeded(op) ? 'served' : 'failed'
    kind.note(node, outcome, time, error)
    if (this.round !== undefined) kind.noteInRound(this.round, node, outcome, error)
    else if (outcome !== 'failed') kind.wasTested = true
    if (this.round === undefined && this.isAtFirst(time)) this.#noteAtFirst(kind, node, outcome, time)
    if (this.round === undefined && outcome !== 'idle')
      kind.sideBySide.note(node, outcome === 'served', this.#lastFaultNs !== undefined)
  }

  /** Returns how many nodes must serve writes, or reads. It is 0 if none has ever been served. */
  demandOf(of: RequestKind['of']): number {
    let demand = 0
    for (const kind of this.#kinds[of].values()) if (kind.served > 0) demand = Math.max(demand, this.#demand(kind))
    return demand
  }

  /** Returns true if this round has tried each kind of request on enough nodes, and at least this often. */
  hasTried(requests: number): boolean {
    return this.#demanded.every((kind) => {
      const tried = kind.tried(this.round ?? 0)
      return tried.requests >= requests && tried.nodes >= this.#demand(kind)
    })
  }

  /** Returns true if nothing that was tried speaks against the system. With `allowsChance`, an uncertain rise of failures does not. */
  isBack(allowsChance: boolean): boolean {
    return this.#demanded.every((kind) => {
      const { rise, askedInVain } = kind
      if (this.#lacksNodes(kind) && askedInVain.length > 0) return false
      return allowsChance ? !rise?.isCertain : rise === undefined && !kind.isOnProbation
    })
  }

  /** True if a node that should serve is known not to. A short last round cannot tell a system that has just stopped from one that pauses. */
  get hasRefusals(): boolean {
    const refused = this.#demanded.filter((kind) => this.#isRefused(kind))
    return refused.length > 0 && !refused.some(({ hasJustStopped }) => hasJustStopped)
  }

  /** The nodes that serve reads now, and how many should. */
  get readers(): { readonly nodes: readonly string[]; readonly demand: number } {
    const kinds = [...this.#kinds.read.values()]
    const nodes = [...new Set(kinds.flatMap(({ serving }) => serving))]
    return { nodes, demand: Math.max(0, ...kinds.map((kind) => this.#demand(kind))) }
  }

  /** Returns the plainest sign that the system does not work at the end of the last round. Further signs mostly follow from it. */
  failure(endNs: number): Doubt | undefined {
    const stopped = this.#demanded.find(({ hasStopped }) => hasStopped)
    const refused = stopped ?? this.#demanded.find((kind) => this.#isRefused(kind))
    const kind = refused ?? this.#demanded.find(({ rise }) => rise?.isCertain)
    if (kind === undefined) return undefined
    const lastError = kind.lastErrorOn(refused ? kind.refusing : kind.serving)?.message
    const sentence = refused ? this.#refusal(kind, endNs) : riseOf(kind)
    return { code: stopped ? 'not-recovered' : 'degraded', sentence, ...(lastError && { lastError }) }
  }

  /** Writes that work only in the closing phase must not make up for a main phase that tested none. */
  get untested(): Doubt | undefined {
    const isOwed = ({ f, first }: RequestKind) => first.size > 0 || !this.#workload.schema[f]?.optional
    const kind = [...this.#kinds.write.values()].find((each) => each.served > 0 && !each.wasTested && isOwed(each))
    return kind && because('no-success', `no '${kind.f}' is known to have written anything before the last heal`)
  }

  get notChecked(): readonly string[] {
    const unproved = this.#demanded.filter((kind) => !this.#isRefused(kind) && !kind.rise?.isCertain)
    const open = unproved.filter((kind) => kind.rise !== undefined || this.#lacksNodes(kind))
    return [...new Set(open.map(({ f }) => `Too few requests tried '${f}' to show that it works as well as at first.`))]
  }

  #noteAtFirst(kind: RequestKind, node: string, outcome: Outcome, timeNs: number): void {
    // Failures before the first write belong to the set-up, such as the creation of a topic.
    if (outcome === 'served' && kind.of === 'write' && this.#atFirst.write.size === 0) {
      for (const each of this.#all) each.first.clear()
      this.#beginningEndsNs = Math.min(this.#beginningEndsNs, timeNs + BEGINNING_NS)
    }
    kind.noteAtFirst(node, outcome)
    const serving = this.#atFirst[kind.of]
    if (outcome === 'served') serving.set(node, { fromNs: serving.get(node)?.fromNs ?? timeNs, toNs: timeNs })
  }

  get #all(): readonly RequestKind[] {
    return [...this.#kinds.write.values(), ...this.#kinds.read.values()]
  }

  /** A kind that was tried at first and has never worked is no matter of recovery. The checker `stats` reports it. */
  get #demanded(): readonly RequestKind[] {
    return this.#all.filter(({ served, first }) => served > 0 || first.size === 0)
  }

  /**
   * Returns how many nodes must serve this kind. They are counted and not named, because the leader may have changed. A short beginning
   * does not try everything everywhere, so a node that wrote then is expected to serve every kind that it has ever served, unless it
   * refused that kind then. A node that joined later counts once it has served side by side with the others.
   */
  #demand({ of, first, servedNs, sideBySide }: RequestKind): number {
    const alike = this.#servingAtFirst(of).filter((node) => servedNs.has(node))
    const writers = this.#servingAtFirst('write').filter((node) => !first.has(node) && (servedNs.get(node) ?? -1) >= 0)
    const able = [...alike, ...writers].filter((node) => {
      const { served = 0, failed = 0 } = first.get(node) ?? {}
      return (served > 0 || failed === 0) && this.#isMember(node)
    })
    return Math.max(1, new Set(able).size, sideBySide.most.filter(this.#isMember).length)
  }

  /** If a node refused until another had stopped serving, it has replaced that one as the leader, and only one of them counts. */
  #servingAtFirst(of: RequestKind['of']): readonly string[] {
    const spans = [...this.#atFirst[of]]
    const hasFailed = (node: string) => this.#all.some(({ first }) => first.get(node)?.failed)
    const wasReplaced = ({ toNs }: Span) => spans.some(([node, { fromNs }]) => fromNs > toNs && hasFailed(node))
    return spans.flatMap(([node, span]) => (wasReplaced(span) ? [] : node))
  }

  #isRefused(kind: RequestKind): boolean {
    return this.#lacksNodes(kind) && kind.refusing.length > 0
  }

  #lacksNodes(kind: RequestKind): boolean {
    return kind.serving.length < this.#demand(kind)
  }

  #refusal(kind: RequestKind, endNs: number): string {
    const { f, of, refusing } = kind
    const isServed = ({ serving }: RequestKind) => serving.some((node) => refusing.includes(node))
    const alike = [...this.#kinds[of].values()]
    const [kinds, what] = kind.isOnlyIdleOn(refusing)
      ? [[kind], `gave only negative or empty answers to '${f}'`]
      : alike.some(isServed)
        ? [[kind], `served no '${f}'`]
        : [alike, of === 'write' ? 'took no write' : 'served no read']
    const times = kinds.flatMap(({ servedNs }) => refusing.map((node) => servedNs.get(node) ?? 0))
    const sinceNs = Math.max(this.#lastFaultNs ?? 0, ...times)
    const seconds = (endNs - sinceNs) / 1e9
    const span = `${seconds < 10 ? Math.floor(10 * seconds) / 10 : Math.floor(seconds)} s`
    return sinceNs === this.#lastFaultNs
      ? `${listed(refusing)} ${what} in the ${span} after the last fault`
      : `${listed(refusing)} ${what} for ${span} at the end, with no fault in force`
  }
}

/** Returns true for an answer that proves nothing either way, such as an empty poll, or a lock that is already taken. */
export function isIdle(op: ClientOp, { schema, closing }: Workload): boolean {
  return (
    op.type === 'ok' && (changedNothing(op, { functions: schema }) || closing?.isServed?.[op.f]?.(op.value) === false)
  )
}

function riseOf({ f, rise }: RequestKind): string {
  const [now, first] = [rise?.now, rise?.first].map((each) => each && `${each.failed} of ${each.served + each.failed}`)
  const before = rise?.first.served ? `, compared with ${first} at first` : ''
  return `${now} '${f}' requests ${rise?.isOfAll ? '' : 'to some nodes '}still failed at the end${before}`
}
