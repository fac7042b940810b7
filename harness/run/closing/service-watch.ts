/**
 * Decides whether the system again does what it did before the first fault: each kind of request is served by as many nodes, and failures
 * are about as rare. The run's own beginning is the measure, so followers that refuse and transactions that conflict need no exceptions.
 */
import type { Workload } from '../../contracts/workload.ts'
import { because, type Doubt } from '../../core/doubts/doubt.ts'
import type { ClientOp } from '../../core/history/op.ts'
import { listed } from '../../core/listed.ts'
import { changedNothing, hasSucceeded, serviceOf } from '../../core/outages/requests.ts'
import { type Outcome, RequestKind } from './request-kind.ts'

/** The beginning ends this long after the first write at the latest, because a system may also break without a fault. */
const BEGINNING_NS = 3e9
/** A node that has failed this many requests in a row by the end of the beginning no longer serves. It may have been the first leader. */
const DEPOSED_AFTER = 10
/** The name that stands for all nodes if the clients follow the leader. */
export const ANY_NODE = 'the system'

export class ServiceWatch {
  /** The number of the round of the closing phase whose requests are under way. */
  round: number | undefined
  readonly #workload: Workload
  readonly #isMember: (node: string) => boolean
  readonly #kinds = { write: new Map<string, RequestKind>(), read: new Map<string, RequestKind>() }
  /** The nodes that served in the beginning, each with the number of requests that it failed afterwards. */
  readonly #atFirst = { write: new Map<string, number>(), read: new Map<string, number>() }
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

  /** The caller passes each completion of the main phase and of the rounds. */
  note(op: ClientOp): void {
    const { f, time, error, node = ANY_NODE } = op
    const rules = { functions: this.#workload.schema }
    const isServed = this.#workload.closing?.isServed?.[f]
    const of = serviceOf(op, rules) ?? (isServed && 'read')
    if (of === undefined) return
    const kind = this.#kinds[of].get(f) ?? new RequestKind(f, of)
    this.#kinds[of].set(f, kind)
    const isIdle = op.type === 'ok' && (changedNothing(op, rules) || isServed?.(op.value) === false)
    const outcome = isIdle ? 'idle' : hasSucceeded(op) ? 'served' : 'failed'
    kind.note(node, outcome, time, error)
    if (this.round !== undefined) kind.noteInRound(this.round, node, outcome, error)
    else if (outcome !== 'failed') kind.wasTested = true
    if (this.round === undefined && time < this.#beginningEndsNs) this.#noteAtFirst(kind, node, outcome, time)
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
      return rise === undefined || (allowsChance && !rise.isCertain)
    })
  }

  /** The nodes that serve reads now, and how many of them must. */
  get readers(): { readonly nodes: readonly string[]; readonly demand: number } {
    const nodes = [...new Set([...this.#kinds.read.values()].flatMap(({ serving }) => serving))]
    return { nodes, demand: Math.min(nodes.length, this.#atFirst.read.size) }
  }

  /** Returns what does not work at the end of the last round, and what the rounds could not show. */
  conclude(endNs: number): { readonly doubts: readonly Doubt[]; readonly notChecked: readonly string[] } {
    const [doubts, notChecked]: [Doubt[], string[]] = [[], []]
    for (const kind of this.#demanded) {
      const { f, rise, refusing, serving } = kind
      const doubt = (sentence: string, nodes: readonly string[]) => {
        const lastError = kind.lastErrorOn(nodes)?.message
        if (doubts.every((other) => other.sentence !== sentence))
          doubts.push({ code: 'not-recovered', sentence, ...(lastError && { lastError }) })
      }
      if (this.#lacksNodes(kind) && refusing.length > 0) doubt(this.#refusal(kind, endNs), refusing)
      else if (kind.of === 'write' && !kind.wasTested && !(this.#workload.schema[f]?.optional && kind.first.size === 0))
        doubts.push(because('no-success', `no '${f}' wrote anything before the last heal, so the faults tested none`))
      else if (rise?.isCertain) {
        const [now, first] = [rise.now, rise.first].map(({ served, failed }) => `${failed} of ${served + failed}`)
        const before = rise.first.served > 0 ? `, but ${first} at first` : ''
        doubt(`${now} '${f}' requests still failed at the end, with no fault in force${before}`, serving)
      } else if (rise !== undefined)
        notChecked.push(`whether '${f}' fails as rarely as at first, because too few requests came at first`)
      else if (this.#lacksNodes(kind))
        notChecked.push(`whether '${f}' works again on as many nodes as at first, because too few requests tried it`)
    }
    return { doubts, notChecked }
  }

  #noteAtFirst(kind: RequestKind, node: string, outcome: Outcome, timeNs: number): void {
    // Failures before the first write belong to the set-up, such as the creation of a topic.
    if (outcome === 'served' && kind.of === 'write' && this.#atFirst.write.size === 0) {
      for (const each of this.#all) each.first.clear()
      this.#beginningEndsNs = Math.min(this.#beginningEndsNs, timeNs + BEGINNING_NS)
    }
    kind.noteAtFirst(node, outcome)
    const serving = this.#atFirst[kind.of]
    const failures = serving.get(node)
    if (outcome === 'served') serving.set(node, 0)
    else if (outcome === 'failed' && failures !== undefined) serving.set(node, failures + 1)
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
   * does not try everything everywhere, so a node that took one kind of write is expected to take the others, unless it refused them.
   */
  #demand({ of, first, servedNs }: RequestKind): number {
    const able = [...this.#atFirst[of]].filter(([node, failures]) => {
      const { served = 0, failed = 0 } = first.get(node) ?? {}
      return failures < DEPOSED_AFTER && this.#isMember(node) && servedNs.has(node) && (served > 0 || failed === 0)
    })
    return Math.max(1, able.length)
  }

  #lacksNodes(kind: RequestKind): boolean {
    return kind.serving.length < this.#demand(kind)
  }

  #refusal(kind: RequestKind, endNs: number): string {
    const { f, of, refusing } = kind
    const alike = [...this.#kinds[of].values()]
    const isOnlyKind = alike.some(({ serving }) => serving.some((node) => refusing.includes(node)))
    const times = (isOnlyKind ? [kind] : alike).flatMap(({ servedNs }) =>
      refusing.map((node) => servedNs.get(node) ?? 0),
    )
    const sinceNs = Math.max(this.#lastFaultNs ?? 0, ...times)
    const seconds = (endNs - sinceNs) / 1e9
    const span = `${seconds < 10 ? Math.floor(10 * seconds) / 10 : Math.floor(seconds)} s`
    const what = isOnlyKind ? `carried out no '${f}'` : of === 'write' ? 'took no write' : 'served no read'
    const when =
      sinceNs === this.#lastFaultNs
        ? `in the ${span} after the last fault`
        : `for ${span} at the end, with no fault in force`
    return `${listed(refusing)} ${what} ${when}`
  }
}
