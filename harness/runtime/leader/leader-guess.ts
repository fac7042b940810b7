/** Guesses the leader from the recent traffic between the members, from their answers to clients, and from the faults in force. */
import type { Completion } from '../../contracts/client.ts'
import type { PortStep } from '../../contracts/ports.ts'
import type { Grudge } from '../../core/faults/fault.ts'
import { type LinkTraffic, trafficSince } from '../../core/traffic.ts'
import { isEnough, type LinkGraph, largestStars, type Star, sendsMore } from './star.ts'

/** Traffic is examined over the shortest window that has enough packets. The longest suffices for one heartbeat a second. */
const WINDOW_MS = { shortest: 400, longest: 6_000 }

/** What happened between two readings of the counters. `calls` has the operations that ended then, or were still open. */
type Interval = { readonly fromMs: number; traffic: readonly LinkTraffic[]; readonly calls: readonly Call[] }
type Call = { readonly node: string; outcome?: Completion['type'] }
type Window = Omit<Interval, 'fromMs'>

export class LeaderGuess implements LinkGraph {
  readonly members: readonly string[]
  readonly #clientPort: number
  readonly #dead = new Set<string>()
  readonly #paused = new Set<string>()
  readonly #grudges = new Map<number, Grudge>()
  /** The traffic and client calls between consecutive readings of the packet counters, newest first. */
  #intervals: Interval[] = []
  #last: { readonly atMs: number; readonly totals: readonly LinkTraffic[] } | undefined
  #calls: Call[] = []
  #leader: string | undefined
  /** True once traffic has centred on one node without a fault or uneven load to explain it. Until then the store may be leaderless. */
  #hasLeaders = false
  /** True once every node has served a request. Followers then forward requests, so being the only node to answer proves no leadership. */
  #doFollowersServe = false

  constructor(members: readonly string[], clientPort: number) {
    this.members = members
    this.#clientPort = clientPort
  }

  get leader(): string | undefined {
    return this.#leader
  }

  readonly areLinked = (a: string, b: string): boolean =>
    [a, b].every((node) => this.members.includes(node) && !this.#dead.has(node) && !this.#paused.has(node)) &&
    ![...this.#grudges.values()].some((grudge) => grudge[a]?.includes(b) || grudge[b]?.includes(a))

  /** Notes that a client calls the node. The returned function takes the outcome. */
  noteCall(node: string): (outcome: Completion['type']) => void {
    const call: Call = { node }
    this.#calls.push(call)
    return (outcome) => {
      call.outcome = outcome
    }
  }

  noteStep(step: PortStep): void {
    if (step.port === 'links') {
      if (step.do === 'drop') this.#grudges.set(step.fault, step.grudge)
      else this.#grudges.delete(step.fault)
    } else if (step.port === 'process') {
      for (const node of step.nodes) this.#noteProcess(node, step.do)
    } else return
    for (const interval of this.#intervals) interval.traffic = this.#linked(interval.traffic)
    const leader = this.#leader
    const reached = this.members.filter((node) => leader === undefined || this.areLinked(leader, node))
    if (!this.#hasLeaders || reached.length <= this.members.length / 2) this.forget()
  }

  #noteProcess(node: string, action: string): void {
    if (action === 'pause') this.#paused.add(node)
    else if (action === 'start') this.#dead.delete(node)
    else {
      this.#paused.delete(node)
      if (action !== 'resume') this.#dead.add(node)
    }
  }

  /** Discards the traffic and client calls seen so far, once they no longer show who leads. */
  forget(): void {
    this.#intervals = []
    this.#last = undefined
    this.#leader = undefined
  }

  /** Takes a new reading of the counters, and guesses anew. */
  noteTraffic(totals: readonly LinkTraffic[], atMs: number): void {
    const [last, calls] = [this.#last, this.#calls]
    this.#last = { atMs, totals }
    this.#calls = calls.filter(({ outcome }) => outcome === undefined)
    if (last === undefined) return
    const newest = { fromMs: last.atMs, traffic: this.#linked(trafficSince(last.totals, totals)), calls }
    this.#intervals = [newest, ...this.#intervals].filter(({ fromMs }) => atMs - fromMs <= WINDOW_MS.longest)
    const window = this.#window(atMs)
    this.#leader = window && this.#leaderIn(window)
  }

  /** Leaves out the traffic on cut links, because the counters also count the packets that a partition drops. */
  #linked(traffic: readonly LinkTraffic[]): readonly LinkTraffic[] {
    return traffic.filter(({ caller, callee }) => this.areLinked(caller, callee))
  }

  #window(nowMs: number): Window | undefined {
    let window: Window | undefined
    for (const [i, { fromMs }] of this.#intervals.entries()) {
      if (nowMs - fromMs < WINDOW_MS.shortest) continue
      const recent = this.#intervals.slice(0, i + 1)
      window = { traffic: recent.flatMap(({ traffic }) => traffic), calls: recent.flatMap(({ calls }) => calls) }
      if (isEnough(window.traffic)) break
    }
    return window
  }

  #leaderIn({ traffic, calls }: Window): string | undefined {
    const stars = largestStars(traffic, this)
    this.#hasLeaders ||= stars.some((star) => this.#isUnexplained(star, calls))
    this.#doFollowersServe ||= this.members.every((node) => count(calls, node, 'ok') > 0)
    if (!this.#hasLeaders) return undefined
    const star =
      onlyOne(stars) ??
      onlyOne(stars.filter((each) => !this.#doFollowersServe && servesAlone(each, calls))) ??
      onlyOne(stars.filter((each) => sendsMore(traffic, each, this.#clientPort))) ??
      stars.find(({ centre }) => centre === this.#leader)
    if (star === undefined || star.centre === this.#leader) return star?.centre
    // A candidate also talks to all its peers, so if clients sent requests, believe in a new leader only once one has succeeded.
    const serving = this.#doFollowersServe ? [star.centre, ...star.followers] : [star.centre]
    const asked = calls.filter(({ node }) => serving.includes(node))
    return asked.length === 0 || asked.some(({ outcome }) => outcome === 'ok') ? star.centre : undefined
  }

  /** Returns true if neither faults nor client load explain why the traffic centres on this node. Load alone does so in a leaderless store. */
  #isUnexplained(star: Star, calls: readonly Call[]): boolean {
    const { members, areLinked } = this
    if (star.followers.length < members.length - 1) return false
    if (!members.every((a) => members.every((b) => areLinked(a, b)))) return false
    const atCentre = calls.filter(({ node }) => node === star.centre).length
    return servesAlone(star, calls) || star.followers.some((node) => 2 * count(calls, node, 'ok') >= atCentre)
  }
}

function servesAlone({ centre, followers }: Star, calls: readonly Call[]): boolean {
  const refuses = (node: string) =>
    count(calls, node, 'ok') === 0 && count(calls, node, 'fail') + count(calls, node, 'info') > 0
  return count(calls, centre, 'ok') > 0 && followers.every(refuses)
}

function count(calls: readonly Call[], node: string, outcome: Completion['type']): number {
  return calls.filter((call) => call.node === node && call.outcome === outcome).length
}

function onlyOne(stars: readonly Star[]): Star | undefined {
  return stars.length === 1 ? stars[0] : undefined
}
