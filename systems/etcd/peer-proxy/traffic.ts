/**
 * Decides what happens to each message between members, applying partitions first and then message rules. It does not
 * touch sockets: the caller passes a function that delivers the message.
 */

import type { LinkCount } from '../../../harness/contracts/peer-proxy.ts'
import type { Grudge } from '../../../harness/core/faults/fault.ts'
import {
  decide,
  dropsConnection,
  type MessageAction,
  type MessageRule,
  rulesForHeld,
} from '../../../harness/core/faults/message-rule.ts'
import type { EntryId, RaftMessage } from '../../../harness/core/raft/message.ts'
import { cutMessage, inRaftTerms, type PeerMessage } from './peer-message.ts'
import type { TraceLog } from './trace-log.ts'

/**
 * Forwards a message. `changed` is the shortened message if a rule has cut it. Calling this after the connection has
 * closed is harmless.
 */
export type Deliver = (changed: PeerMessage | undefined) => void

/**
 * At most this many messages are held on all links together. Further ones are dropped, as by a switch with a full
 * queue.
 */
const HELD_MAX = 10_000

type Held = {
  readonly message: PeerMessage
  readonly terms: RaftMessage
  readonly deliver: Deliver
  readonly isOpen: () => boolean
}

type Count = { delivered: number; cut: number; probesDelivered: number; probesCut: number }

export class PeerTraffic {
  readonly #nodes: readonly string[]
  readonly #trace: TraceLog
  readonly #nowNs: () => number
  /** The counts of delivered and cut messages, by sender and then by receiver. */
  readonly #counts = new Map<string, Map<string, Count>>()
  #rules: readonly MessageRule[] = []
  #grudge: Grudge = {}
  #held: Held[] = []
  readonly #delayed = new Map<string, Promise<void>>()

  constructor(nodes: readonly string[], trace: TraceLog, nowNs: () => number) {
    this.#nodes = nodes
    this.#trace = trace
    this.#nowNs = nowNs
  }

  get rules(): readonly MessageRule[] {
    return this.#rules
  }

  get grudge(): Grudge {
    return this.#grudge
  }

  set grudge(grudge: Grudge) {
    this.#grudge = grudge
  }

  /**
   * Replaces the rules for all links at once. Messages that the new rules no longer hold are released in their order of
   * arrival.
   */
  set rules(rules: readonly MessageRule[]) {
    this.#rules = rules
    const held = this.#held
    this.#held = []
    for (const each of held) {
      const { action } = decide(rulesForHeld(rules), each.terms)
      if (action.do === 'hold') this.#held.push(each)
      else if (each.isOpen()) this.#carryOut(action, each, 'released')
      else this.#note(each.terms, 'dropped')
    }
  }

  /** Returns true if a partition drops the packets from `from` to `to`. */
  isCut(from: string, to: string): boolean {
    return this.#grudge[to]?.includes(from) === true
  }

  /**
   * Returns true if a rule drops new connections on this link. The message that the connection would have carried is
   * traced as dropped.
   */
  dropsConnection(from: string, to: string, message?: PeerMessage): boolean {
    const drops = dropsConnection(this.#rules, from, to)
    if (drops && message !== undefined) this.#note(inRaftTerms(message, from, to), 'dropped')
    return drops
  }

  /** Resolves when the messages that are now delayed on this link have arrived. */
  async drained(from: string, to: string): Promise<void> {
    await this.#delayed.get(`${from} ${to}`)
  }

  /**
   * Applies partitions and rules to one message. `isOpen` reports whether the message's connection still exists,
   * because a held message is lost when it closes.
   */
  message(message: PeerMessage, from: string, to: string, deliver: Deliver, isOpen: () => boolean = () => true): void {
    const terms = inRaftTerms(message, from, to)
    if (this.isCut(from, to)) {
      this.#countOf(from, to).cut++
      this.#note(terms, 'link-cut')
    } else if (this.#rules.length === 0) this.#deliver(terms, deliver, 'passed')
    else this.#carryOut(decide(this.#rules, terms).action, { message, terms, deliver, isOpen }, 'passed')
  }

  /**
   * Returns true if traffic that is not a Raft message, such as a link heartbeat, may pass. Only a partition blocks it.
   */
  other(from: string, to: string): boolean {
    const isCut = this.isCut(from, to)
    if (isCut) this.#countOf(from, to).cut++
    return !isCut
  }

  probe(from: string, to: string): boolean {
    const isCut = this.isCut(from, to)
    const count = this.#countOf(from, to)
    if (isCut) count.probesCut++
    else count.probesDelivered++
    return !isCut
  }

  get linkCounts(): readonly LinkCount[] {
    return this.#nodes.flatMap((from) =>
      this.#nodes.flatMap((to) => (from === to ? [] : [{ from, to, ...this.#countOf(from, to) }])),
    )
  }

  #carryOut(action: MessageAction, held: Held, whole: 'passed' | 'released'): void {
    const { message, terms, deliver } = held
    switch (action.do) {
      case 'pass':
        this.#deliver(terms, deliver, whole)
        break
      case 'drop':
        this.#note(terms, 'dropped')
        break
      case 'hold': {
        const isRoom = this.#held.length < HELD_MAX
        if (isRoom) this.#held.push(held)
        this.#note(terms, isRoom ? 'held' : 'dropped')
        break
      }
      case 'delay': {
        this.#note(terms, 'delayed')
        const link = `${terms.from} ${terms.to}`
        const earlier = this.#delayed.get(link)
        const { promise, resolve } = Promise.withResolvers<void>()
        this.#delayed.set(link, promise)
        // A partition that starts during the delay drops the message, like a packet in flight.
        setTimeout(() => {
          if (!this.isCut(terms.from, terms.to)) deliver(undefined)
          resolve(earlier)
        }, action.ms)
        break
      }
      case 'cut': {
        const changed = cutMessage(message, action.afterIndex)
        if (changed === message) this.#deliver(terms, deliver, whole)
        else this.#deliverCut(terms, deliver, changed)
      }
    }
  }

  #deliver(terms: RaftMessage, deliver: Deliver, fate: 'passed' | 'released'): void {
    this.#countOf(terms.from, terms.to).delivered++
    this.#note(terms, fate)
    deliver(undefined)
  }

  /**
   * Delivers a message that a rule has shortened. The trace records the capped commit index, because that is all the
   * receiver could learn.
   */
  #deliverCut(terms: RaftMessage, deliver: Deliver, changed: PeerMessage): void {
    this.#countOf(terms.from, terms.to).delivered++
    const delivered = changed.entries.map(({ term, index }) => ({ term, index }))
    this.#note({ ...terms, commit: changed.commit }, 'cut', delivered)
    deliver(changed)
  }

  #note(terms: RaftMessage, fate: Parameters<TraceLog['note']>[2], delivered?: readonly EntryId[]): void {
    this.#trace.note(this.#nowNs(), terms, fate, delivered)
  }

  #countOf(from: string, to: string): Count {
    const ofSender = this.#counts.get(from) ?? new Map<string, Count>()
    const known = ofSender.get(to)
    if (known !== undefined) return known
    const fresh = { delivered: 0, cut: 0, probesDelivered: 0, probesCut: 0 }
    this.#counts.set(from, ofSender.set(to, fresh))
    return fresh
  }
}
