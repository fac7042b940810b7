/** Makes the next fault wait while writes, or reads, do not succeed. It tracks that for the whole cluster, each node, and each queue or topic. */
import type { DeliveryProgress } from '../../contracts/progress.ts'
import type { Workload } from '../../contracts/workload.ts'
import { RECOVERY_MS } from '../../core/defaults.ts'
import type { ClientOp } from '../../core/history/op.ts'
import { listed } from '../../core/listed.ts'
import type { Outage } from '../../core/outages/outage.ts'
import { HELD_NS, hasSucceeded, IDLE_NS, ON_QUEUE, outageKindOf } from '../../core/outages/requests.ts'
import { isProbe } from '../../core/probes.ts'
import type { Scenario } from '../../core/scenario.ts'
import { ANY_NODE, isIdle } from '../closing/recovery-watch.ts'
import type { Awaited, Standstill } from './standstill-watch.ts'

/** A wait begins with the first request after a success, and ends with the next success. */
type Wait = {
  readonly fromNs: number
  /** The last time at which one of its requests began or ended. */
  activeNs: number
  lastError?: string | undefined
  isGivenUp?: true
  hasEnded?: true
}
type Scope = 'cluster' | 'nodes' | 'queues'
/** More open waits in one scope than a working system has. `spare` is how many are normal, such as those of followers that always refuse. */
type Lack = { readonly scope: Scope; readonly waits: readonly (readonly [string, Wait])[]; readonly spare: number }

export type RequestWaitParts = {
  readonly workload: Workload
  readonly scenario: Scenario
  /** Returns how many nodes must serve. They may be fewer than all, because in some systems only the leader serves. */
  demandOf(of: Outage['of']): number
  isMember(node: string): boolean
}

/** A system that keeps stalling and resuming delays a fault by at most this many recovery times. */
export const RECOVERY_TIMES_MAX = 2
/** At a low rate, clients still count as asking during a pause of this many usual intervals, up to this share of the recovery time. */
const IDLE = { intervals: 10, share: 0.25 }

export class RequestWaits implements Awaited {
  readonly #of: Outage['of']
  readonly #parts: RequestWaitParts
  readonly #recoveryNs: number
  readonly #rules: { readonly functions: Workload['schema'] }
  readonly #waits: Record<Scope, Map<string, Wait>> = { cluster: new Map(), nodes: new Map(), queues: new Map() }
  readonly #receives: DeliveryProgress['receives']
  #hasWorked = false
  #requests = 0
  readonly #askedNodes = new Set<string>()
  /** The longest wait of each scope that began and ended without a fault. It can be long for a lock or a slow store. */
  readonly #usualNs: Record<Scope, number> = { cluster: 0, nodes: 0, queues: 0 }

  constructor(of: Outage['of'], parts: RequestWaitParts) {
    this.#of = of
    this.#parts = parts
    this.#recoveryNs = (parts.scenario.recoveryMs ?? RECOVERY_MS) * 1e6
    this.#rules = { functions: parts.workload.schema }
    const progress = parts.workload.closing?.progress?.(parts.scenario.settings)
    this.#receives = progress !== undefined && 'receives' in progress ? progress.receives : {}
  }

  note(op: ClientOp, calmNs: number | undefined): void {
    if (isProbe(op.process) || outageKindOf(op, this.#rules) !== this.#of) return
    const { f, key, node = ANY_NODE } = op
    const isAnswered = hasSucceeded(op)
    this.#askedNodes.add(node)
    if (op.type === 'invoke') this.#requests += 1
    // An empty poll shows that its node answers, but not that messages flow. So it ends no wait of the cluster, unless no message has ever arrived.
    const isEmpty = op.type === 'ok' && (isIdle(op, this.#parts.workload) || this.#receives[f]?.(op.value) === false)
    this.#hasWorked ||= isAnswered && !isEmpty
    this.#note('cluster', ANY_NODE, op, isAnswered && !(isEmpty && this.#hasWorked), calmNs)
    this.#note('nodes', node, op, isAnswered, calmNs)
    if (key !== undefined && ON_QUEUE.has(f)) this.#note('queues', key, op, isAnswered, calmNs)
  }

  isDue(nowNs: number, calmNs: number): boolean {
    if (nowNs - calmNs >= RECOVERY_TIMES_MAX * this.#recoveryNs) return false
    const stands = ({ fromNs }: Wait, scope: Scope) =>
      fromNs < calmNs || nowNs - fromNs >= Math.max(HELD_NS, 2 * this.#usualNs[scope])
    return this.#lacks(nowNs, stands).length > 0 && this.#overdue(nowNs, calmNs).length === 0
  }

  giveUp(nowNs: number, calmNs: number): readonly Standstill[] {
    const overdue = this.#overdue(nowNs, calmNs)
    for (const { waits } of overdue) for (const [, wait] of waits) wait.isGivenUp = true
    // If the whole cluster stands still, so do its nodes and queues.
    return overdue.slice(0, 1).map(({ scope, waits, spare }) => ({
      code: scope === 'nodes' ? 'degraded' : 'standstill',
      what: this.#clauseOn(
        scope,
        waits.map(([name]) => name),
      ),
      lengthNs: nowNs - Math.max(calmNs, ...waits.map(([, { fromNs }]) => fromNs)),
      lastError: waits.findLast(([, { lastError }]) => lastError)?.[1].lastError,
      hasEnded: () => waits.filter(([, { hasEnded }]) => !hasEnded).length <= spare,
    }))
  }

  #note(scope: Scope, name: string, op: ClientOp, isServed: boolean, calmNs = Infinity): void {
    const waits = this.#waits[scope]
    const wait = waits.get(name)
    if (wait === undefined) {
      if (!isServed) waits.set(name, { fromNs: op.time, activeNs: op.time })
    } else if (isServed) {
      wait.hasEnded = true
      waits.delete(name)
      if (wait.fromNs >= calmNs) this.#usualNs[scope] = Math.max(this.#usualNs[scope], op.time - wait.fromNs)
    } else {
      wait.activeNs = op.time
      wait.lastError = op.error?.message ?? wait.lastError
    }
  }

  #overdue(nowNs: number, calmNs: number): readonly Lack[] {
    return this.#lacks(nowNs, ({ fromNs }) => nowNs - Math.max(fromNs, calmNs) >= this.#recoveryNs)
  }

  /** A wait counts only while clients still ask, since a workload may have finished with a queue, or with a kind of request. */
  #lacks(nowNs: number, counts: (wait: Wait, scope: Scope) => boolean): readonly Lack[] {
    const { demandOf, isMember, scenario } = this.#parts
    const demand = demandOf(this.#of)
    if (demand === 0) return []
    const isThere = (node: string) => node === ANY_NODE || isMember(node)
    const intervalNs = (nowNs * this.#askedNodes.size) / this.#requests
    const pauseNs = Math.max(IDLE_NS, Math.min(IDLE.intervals * intervalNs, IDLE.share * this.#recoveryNs))
    const isOpen = (wait: Wait) => !wait.isGivenUp && nowNs - wait.activeNs <= scenario.deadlineMs * 1e6 + pauseNs
    const lackOf = (scope: Scope, spare: number): Lack => {
      const waits = [...this.#waits[scope]].filter(([, wait]) => isOpen(wait) && counts(wait, scope))
      return { scope, spare, waits: scope === 'nodes' ? waits.filter(([node]) => isThere(node)) : waits }
    }
    const followers = Math.max(0, [...this.#askedNodes].filter(isThere).length - demand)
    const all = [lackOf('cluster', 0), lackOf('nodes', followers), lackOf('queues', 0)]
    return all.filter(({ waits, spare }) => waits.length > spare)
  }

  #clauseOn(scope: Scope, names: readonly string[]): string {
    const isWrite = this.#of === 'write'
    if (scope === 'queues') return `no ${isWrite ? 'write to' : 'read from'} ${listed(names)} succeeded`
    if (scope === 'nodes') return `${listed(names.toSorted())} ${isWrite ? 'took no write' : 'served no read'}`
    return isWrite ? 'no write took effect' : 'no read returned anything'
  }
}
