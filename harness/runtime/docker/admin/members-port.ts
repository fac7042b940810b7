/**
 * Changes cluster membership on containers. Members change one at a time:
 *
 *     leave   Remove the member. Its server runs until it stops by itself.
 *     join    Kill the old server, add a learner, start an empty server, and promote it once it has caught up.
 *
 * If the members are only replicas on servers that keep running, a join adds a learner and promotes it.
 *
 * The changes run in the background, since they may need another fault to end first. Each starts from the cluster's own
 * member list, so a request with an unknown outcome does no harm.
 */
import type { Member, Membership } from '../../../contracts/administration.ts'
import type { Measurement, PortCheck, PortStep } from '../../../contracts/ports.ts'
import { sleep, until } from '../../../contracts/until.ts'
import { messageOf } from '../../../core/errors.ts'
import type { StuckNode } from '../../../core/results/liveness.ts'
import { Removals } from './removals.ts'
import type { NodeServers, Timing } from './servers.ts'

/**
 * After this many starts, a learner is removed and added again, because a server that is killed during its first start
 * may never start again.
 */
const STARTS_MAX = 3

export class MembersPort {
  readonly #cluster: Membership
  readonly #servers: NodeServers
  readonly #timing: Timing
  readonly #results = new Map<number, Measurement>()
  readonly #removals = new Removals()
  #wanted: readonly string[]
  /** The members as the cluster last reported them. */
  #members: readonly Member[] | undefined
  /** The membership changes observed since the last fault was reported. */
  #changes: string[] = []
  #learner = { id: '', starts: 0 }
  #lastError = 'none'
  #working: Promise<void> | undefined

  constructor(nodes: readonly string[], cluster: Membership, servers: NodeServers, timing: Timing) {
    this.#wanted = nodes
    this.#cluster = cluster
    this.#servers = servers
    this.#timing = timing
  }

  /** These nodes should be voters, but they have no vote yet, or an earlier request may still remove them. */
  get joining(): readonly string[] {
    const hasNoVote = (name: string) => this.#members?.every(({ node, isLearner }) => node !== name || isLearner)
    return this.#wanted.filter((name) => hasNoVote(name) || this.#removals.isUnanswered(name))
  }

  /** The nodes that are still joining, each with the last error of a membership change. */
  get stuck(): readonly StuckNode[] {
    return this.joining.map((node) => {
      const what = this.#removals.isUnanswered(node)
        ? 'the outcome of its removal is unknown'
        : 'it has not joined the cluster again'
      return { node, reason: `${what} (last error: ${this.#lastError})` }
    })
  }

  /** Returns true if the node's server is no longer part of the cluster. */
  isRemoved(name: string): boolean {
    return this.#cluster.keepsServers !== true && this.#members?.every(({ node }) => node !== name) === true
  }

  /**
   * Returns true if the node was out of the cluster or a learner at this time of `performance.now()`. While the outcome of a removal is
   * unknown, the node counts as removed, so the answer can still change.
   */
  wasNonVoter(name: string, atMs: number): boolean {
    return this.#cluster.keepsServers !== true && this.#removals.cover(name, atMs)
  }

  async perform(step: Extract<PortStep, { port: 'admin' }>): Promise<void> {
    if (step.do === 'end') this.#results.delete(step.fault)
    else if (!this.#results.has(step.fault))
      this.#results.set(step.fault, await (step.do === 'transfer' ? this.#transfer(step.to) : this.#want(step.nodes)))
  }

  measure({ fault }: Extract<PortCheck, { port: 'admin' }>): Measurement {
    return this.#results.get(fault) ?? { holds: false, detail: 'not asked' }
  }

  /** Waits until the cluster has the requested members. Resolves with the reason if it does not have them in time. */
  async settle(withinMs: number): Promise<string | undefined> {
    if (this.#members === undefined && this.#working === undefined) return undefined
    await this.#workFor(withinMs)
    if (this.#working === undefined) return undefined
    return `the members are not yet ${this.#wanted.join(', ')} (last error: ${this.#lastError})`
  }

  /** Resolves when no membership change can kill or replace a server any more. Call it after aborting the signal. */
  async stopped(): Promise<void> {
    if (this.#cluster.keepsServers !== true) await this.#working
  }

  async #transfer(to: string): Promise<Measurement> {
    try {
      return { holds: true, detail: { from: await this.#cluster.transferLeadership(to), to } }
    } catch (error) {
      return { holds: false, detail: messageOf(error) }
    }
  }

  /**
   * Starts changing the cluster to this set of members. It waits for the change only if a node must leave. Nodes that
   * only rejoin do so in the background, while the next faults are active.
   */
  async #want(nodes: readonly string[]): Promise<Measurement> {
    const leaving = this.#wanted.filter((node) => !nodes.includes(node))
    const isAbsent = (name: string) => this.#members?.every(({ node }) => node !== name) === true
    const idle = leaving.every(isAbsent) && ({ changedNothing: true } as const)
    this.#wanted = nodes
    await this.#workFor(leaving.length === 0 ? 0 : this.#timing.timeoutMs())
    const members = this.#members?.map(({ node }) => node)
    if (leaving.length === 0) return { holds: this.joining.length === 0, detail: { joining: this.joining }, ...idle }
    const holds = members?.every((node) => nodes.includes(node)) === true
    const detail = { members: members ?? null, changes: this.#changes.splice(0) }
    return { holds, detail: holds ? detail : { ...detail, error: this.#lastError }, ...idle }
  }

  async #workFor(timeMs: number): Promise<void> {
    this.#working ??= this.#work().finally(() => {
      this.#working = undefined
    })
    await Promise.race([this.#working, sleep(timeMs, undefined, { inBackground: true })])
  }

  async #work(): Promise<void> {
    const { retryMs: everyMs, signal } = this.#timing
    await until({ withinMs: Infinity, everyMs, signal }, async () => {
      try {
        const members = this.#note(await this.#cluster.members())
        this.#note(await this.#change(members))
        return this.joining.length === 0 && this.#members?.length === this.#wanted.length
      } catch (error) {
        this.#lastError = messageOf(error)
        return false
      }
    }).catch(() => {}) // The cluster has stopped.
  }

  /**
   * Makes at most one membership change. Pending joins come before removals, so that the removals of successive faults
   * do not add up and shrink the cluster too far.
   */
  async #change(members: readonly Member[]): Promise<readonly Member[]> {
    const learner = members.find(({ isLearner }) => isLearner)
    if (learner !== undefined) return this.#advance(learner, members)
    const absent = this.joining.find((node) => !this.#servers.isDown(node))
    if (absent !== undefined) {
      if (this.#cluster.keepsServers !== true) await this.#servers.kill(absent)
      return this.#cluster.addLearner(absent)
    }
    const leaving = members.find(({ node }) => !this.#wanted.includes(node))
    if (this.joining.length === 0) return leaving === undefined ? members : this.#removeVoter(leaving)
    this.#lastError = `${this.joining.join(', ')} must join first, but another fault keeps the server down`
    return members
  }

  #removeVoter(voter: Member): Promise<readonly Member[]> {
    this.#removals.noteRequest(voter.node)
    return this.#cluster.remove(voter)
  }

  async #advance(learner: Member, members: readonly Member[]): Promise<readonly Member[]> {
    const { id, node } = learner
    if (!this.#wanted.includes(node)) return this.#cluster.remove(learner)
    if (this.#cluster.keepsServers === true) return this.#cluster.promote(learner)
    const starts = this.#learner.id === id ? this.#learner.starts : 0
    if (this.#servers.isDown(node)) return members
    if (starts > 0 && (await this.#servers.isRunning(node))) return this.#cluster.promote(learner)
    if (starts === STARTS_MAX) return this.#cluster.remove(learner)
    await this.#cluster.confirmKnown?.(learner, members)
    // Wipe a joining node's data only at its first start, because a member must never lose what it has acknowledged.
    const replacement = { joins: members.map((member) => member.node), keepsData: starts > 0 }
    if (await this.#servers.replace(node, replacement)) this.#learner = { id, starts: starts + 1 }
    return members
  }

  #note(members: readonly Member[]): readonly Member[] {
    this.#changes.push(...changesBetween(this.#members ?? members, members))
    this.#members = members
    this.#removals.noteMembers(members, this.#wanted)
    return members
  }
}

function changesBetween(before: readonly Member[], after: readonly Member[]): readonly string[] {
  const removed = before.filter(({ id }) => after.every((member) => member.id !== id))
  return [
    ...removed.map(({ node }) => `removed ${node}`),
    ...after.flatMap(({ id, node, isLearner }) => {
      const earlier = before.find((member) => member.id === id)
      if (earlier === undefined) return `added ${node} as a learner`
      return earlier.isLearner && !isLearner ? `promoted ${node}` : []
    }),
  ]
}
