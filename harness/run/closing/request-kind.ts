/** Compares how one kind of request, such as a compare-and-set, fares at the end of a run with how it fared at first. */
import type { OpError } from '../../core/history/op.ts'
import type { Outage } from '../../core/outages/outage.ts'
import { SideBySide } from './side-by-side.ts'

/** A request is `idle` if its answer proves nothing either way, as when a lock is already taken. */
export type Outcome = 'served' | 'failed' | 'idle'
type Tally = Record<Outcome, number>
export type Successes = Readonly<Pick<Tally, 'served' | 'failed'>>
/** A node's outcomes in the latest round in which it was asked. `inVain` counts its requests of all rounds since it last served one. */
type Standing = Tally & { readonly round: number; inVain: number; hasServed?: true; error?: OpError | undefined }

/** If no request failed at first, these shares may fail at the end, since a busy machine causes a timeout now and then. */
const STRAY_FAILURES = { ofAll: 0.02, ofNode: 0.1 }
/** A difference of fewer standard deviations may be chance. */
const DEVIATIONS = 2.5
/** This many requests in vain show that a node refuses, and has not merely had bad luck. */
export const IN_VAIN = 20
/** Successes that chance explains more often than this show nothing. */
export const CHANCE = 0.02
/** A round with fewer `requests` of a kind can pass by luck, so the kind must then have succeeded `inRow` times since its last failure. */
export const FEW = { requests: 20, inRow: 5 }

export class RequestKind {
  readonly f: string
  readonly of: Outage['of']
  /** Each node's outcomes before the first fault. */
  readonly first = new Map<string, Tally>()
  /** The time at which each node that was ever asked last served a request, or -1. */
  readonly servedNs = new Map<string, number>()
  readonly sideBySide: SideBySide = new SideBySide()
  served = 0
  /** True if a request got an answer in the main phase. */
  wasTested = false
  readonly #now = new Map<string, Standing>()
  readonly #allRounds = sum([])
  #servedInRow = Infinity
  /** The number of requests in the rounds since any node last served one. */
  #inVainInRow = 0
  #lastServedRound = -Infinity
  /** For each error code, the number of requests that had been served when it first came. */
  readonly #servedBefore = new Map<string | undefined, number>()
  /** The error code of each node's last failure, and the codes after which a node has served again. */
  readonly #lastCodes = new Map<string, string | undefined>()
  readonly #passing = new Set<string | undefined>()

  constructor(f: string, of: Outage['of']) {
    this.f = f
    this.of = of
  }

  note(node: string, outcome: Outcome, timeNs: number, error: OpError | undefined): void {
    if (!this.servedNs.has(node)) this.servedNs.set(node, -1)
    if (outcome === 'served') {
      this.served += 1
      this.#servedInRow += 1
      this.servedNs.set(node, timeNs)
      if (this.#lastCodes.has(node)) this.#passing.add(this.#lastCodes.get(node))
    } else if (outcome === 'failed') {
      this.#servedInRow = 0
      this.#lastCodes.set(node, error?.code)
      if (!this.#servedBefore.has(error?.code)) this.#servedBefore.set(error?.code, this.served)
    }
  }

  noteAtFirst(node: string, outcome: Outcome): void {
    const tally = this.first.get(node) ?? sum([])
    tally[outcome] += 1
    this.first.set(node, tally)
  }

  /** Forgets the failures from the round in which the system came back, because a rare kind of request may not be tried again soon. */
  beginRound(): void {
    if (this.#servedInRow < FEW.inRow) return
    for (const standing of this.#now.values()) if (standing.served > 0) standing.failed = 0
  }

  noteInRound(round: number, node: string, outcome: Outcome, error: OpError | undefined): void {
    const earlier = this.#now.get(node)
    const standing: Standing = earlier?.round === round ? earlier : { inVain: 0, ...earlier, ...sum([]), round }
    standing[outcome] += 1
    this.#allRounds[outcome] += 1
    standing.inVain = outcome === 'served' ? 0 : standing.inVain + 1
    this.#inVainInRow = outcome === 'served' ? 0 : this.#inVainInRow + 1
    if (outcome === 'served') this.#lastServedRound = round
    if (outcome === 'served') standing.hasServed = true
    if (outcome === 'failed') standing.error = error
    this.#now.set(node, standing)
  }

  /** Returns the number of requests that this round has seen served or failed, and on how many nodes. */
  tried(round: number): { readonly requests: number; readonly nodes: number } {
    const tallies = [...this.#now.values()].filter((each) => each.round === round && each.served + each.failed > 0)
    const { served, failed } = sum(tallies)
    return { requests: served + failed, nodes: tallies.length }
  }

  get serving(): readonly string[] {
    return this.#nodes(({ served }) => served > 0)
  }

  get askedInVain(): readonly string[] {
    return this.#nodes(({ served }) => served === 0)
  }

  /** A rare kind of request gets few tries. Even one counts against a node that has served in no round, unless its error is a usual one. */
  get refusing(): readonly string[] {
    const all = [...this.#now.values()]
    const inVain = all.reduce((count, each) => count + each.inVain, 0)
    if (this.serving.length === 0 && (inVain >= IN_VAIN || sum(all).failed > 0)) return this.askedInVain
    const isUsual = (code?: string) => this.#passing.has(code) && (this.#servedBefore.get(code) ?? 0) < IN_VAIN
    return this.#nodes(
      ({ served, failed, inVain, hasServed, error }) =>
        served === 0 && (inVain >= IN_VAIN || (failed > 0 && !hasServed && !isUsual(error?.code))),
    )
  }

  /** True if nobody serves this kind. If an earlier round was served, a few failures of a rare kind do not show that. */
  get hasStopped(): boolean {
    const isCertain = this.#allRounds.served === 0 || this.#inVainInRow >= IN_VAIN
    return this.serving.length === 0 && this.refusing.length > 0 && isCertain
  }

  /** True if nobody served this kind in its latest round, but somebody did in the round before. */
  get hasJustStopped(): boolean {
    const latest = Math.max(...[...this.#now.values()].map(({ round }) => round))
    return this.serving.length === 0 && this.#lastServedRound === latest - 1
  }

  /** True for a rare kind that never failed at first, and has failed lately. */
  get isOnProbation(): boolean {
    const [first, now] = [sum([...this.first.values()]), sum([...this.#now.values()])]
    return (
      first.served > 0 && first.failed === 0 && now.served + now.failed < FEW.requests && this.#servedInRow < FEW.inRow
    )
  }

  isOnlyIdleOn(nodes: readonly string[]): boolean {
    return nodes.every((node) => this.#now.get(node)?.failed === 0)
  }

  lastErrorOn(nodes: readonly string[]): OpError | undefined {
    const standings = nodes.flatMap((node) => this.#now.get(node) ?? [])
    return (standings.findLast(({ failed }) => failed > 0) ?? standings.findLast(({ error }) => error))?.error
  }

  /**
   * Returns both tallies if far more requests fail than at first. Nodes that serve nothing are left out, as they may be followers. A rise
   * is certain if it stands out against the beginning, or against all that was served before this error first came.
   */
  get rise():
    | { readonly first: Tally; readonly now: Tally; readonly isOfAll: boolean; readonly isCertain: boolean }
    | undefined {
    const first = sum([...this.first.values()].filter(({ served }) => served > 0))
    const serving = [...this.#now.values()].filter(({ served }) => served > 0)
    // A node that hangs blocks its clients, so it gets few requests, and its failures would vanish among those of the others.
    const sick = serving.filter((each) => first.failed === 0 && failedShare(each) > STRAY_FAILURES.ofNode)
    const isOfAll = this.isOnProbation || failedShare(sum(serving)) > STRAY_FAILURES.ofAll
    const now = this.isOnProbation ? this.#allRounds : sum(isOfAll ? serving : sick)
    const servedBefore =
      this.#servedBefore.get(this.lastErrorOn(this.isOnProbation ? [...this.#now.keys()] : this.serving)?.code) ?? 0
    const rise = riseOfFailures(first, now, servedBefore, 0)
    return rise && { first, now, isOfAll, ...rise }
  }

  #nodes(isMeant: (standing: Standing) => boolean): readonly string[] {
    return [...this.#now].flatMap(([node, standing]) => (isMeant(standing) ? node : [])).sort()
  }
}

/** Compares the shares of failures. `servedBefore` requests had succeeded before such a failure first came, and `stray` may always fail. */
export function riseOfFailures(
  first: Successes,
  now: Successes,
  servedBefore: number,
  stray: number = STRAY_FAILURES.ofAll,
): { readonly isCertain: boolean } | undefined {
  const was = failedShare(first)
  const is = failedShare(now)
  // Conflicts grow with latency, so where some requests always failed, each may meet twice as many, and a tenth more may fail.
  if (is <= (was === 0 ? stray : 1 - 0.9 * (1 - was) ** 2)) return undefined
  const standsOut = is - was > DEVIATIONS * Math.sqrt((is * (1 - is)) / (first.served + first.failed))
  return { isCertain: standsOut || (1 - is) ** servedBefore < CHANCE }
}

function sum(tallies: readonly Tally[]): Tally {
  const total = (outcome: Outcome) => tallies.reduce((count, tally) => count + tally[outcome], 0)
  return { served: total('served'), failed: total('failed'), idle: total('idle') }
}

function failedShare({ served, failed }: Successes): number {
  return failed / Math.max(1, served + failed)
}
