/**
 * Applies message rules to simulated messages, with the same semantics as a real system's peer proxy. Rules are applied
 * on arrival, so new rules also affect the messages that are already in flight.
 */
import type { SimRaft } from '../../contracts/sim-system.ts'
import { decide, type MessageAction, type MessageRule, rulesForHeld } from '../../core/faults/message-rule.ts'
import type { MessageFate } from '../../core/raft/message.ts'
import type { SeenMessage } from '../../core/raft/watched-message.ts'
import type { MessageEvent } from './events.ts'
import type { MessageTrace } from './message-trace.ts'

/**
 * The most messages that rules can hold on all links together. Further messages are dropped, as by a full switch queue.
 */
const HELD_MAX = 10_000

export type Ways = {
  readonly nowUs: () => number
  /** Returns true if the receiver is still alive and the link is open. Otherwise it records the message as lost. */
  readonly canArrive: (event: MessageEvent) => boolean
  readonly deliver: (event: MessageEvent) => void
  /** Delivers the message after this many microseconds, without applying the rules to it again. */
  readonly later: (event: MessageEvent, afterUs: number) => void
  readonly lose: (event: MessageEvent) => void
}

export class SimTraffic {
  readonly #raft: SimRaft
  readonly #trace: MessageTrace | undefined
  readonly #ways: Ways
  #rules: readonly MessageRule[] = []
  #held: MessageEvent[] = []
  #listeners: ((seen: SeenMessage) => void)[] | undefined

  constructor(raft: SimRaft, trace: MessageTrace | undefined, ways: Ways) {
    this.#raft = raft
    this.#trace = trace
    this.#ways = ways
  }

  get rules(): readonly MessageRule[] {
    return this.#rules
  }

  /**
   * Replaces the rules on all links at once. Messages that the new rules no longer hold continue now, in their original
   * order.
   */
  set rules(rules: readonly MessageRule[]) {
    this.#rules = rules
    const held = this.#held
    this.#held = []
    for (const event of held) {
      if (!this.#ways.canArrive(event)) continue
      const action = this.#decide(event, rulesForHeld(rules))
      if (action.do === 'hold') this.#held.push(event)
      else this.#carryOut(action, event, 'released')
    }
  }

  /** Passes every message to the listener from now on. Messages are decoded for listeners only if there are any. */
  listen(listener: (seen: SeenMessage) => void): void {
    this.#listeners = [...(this.#listeners ?? []), listener]
  }

  /** Applies the rules to a message that has arrived over an open link. */
  arrive(event: MessageEvent): void {
    if (this.#rules.length === 0) this.#pass(event, 'passed')
    else this.#carryOut(this.#decide(event), event, 'passed')
  }

  /** Records in the trace that a message was lost to a partition, a dead receiver or a degraded link. */
  noteLost(event: MessageEvent, fate: 'link-cut' | 'dropped'): void {
    this.#note(event, fate)
  }

  #decide({ from, to, message }: MessageEvent, rules = this.#rules): MessageAction {
    return decide(rules, this.#raft.describe(from.name, to.name, message)).action
  }

  #carryOut(action: MessageAction, event: MessageEvent, whole: 'passed' | 'released'): void {
    if (action.do === 'pass') this.#pass(event, whole)
    else if (action.do === 'drop') this.#drop(event)
    else if (action.do === 'hold') this.#hold(event)
    else if (action.do === 'cut') this.#cut(event, action.afterIndex, whole)
    else {
      this.#note(event, 'delayed')
      this.#ways.later(event, Math.round(action.ms * 1000))
    }
  }

  #pass(event: MessageEvent, whole: 'passed' | 'released'): void {
    this.#note(event, whole)
    this.#ways.deliver(event)
  }

  #drop(event: MessageEvent): void {
    this.#note(event, 'dropped')
    this.#ways.lose(event)
  }

  #hold(event: MessageEvent): void {
    if (this.#held.length >= HELD_MAX) {
      this.#drop(event)
      return
    }
    this.#note(event, 'held')
    this.#held.push(event)
  }

  #cut(event: MessageEvent, afterIndex: number, whole: 'passed' | 'released'): void {
    const left = this.#raft.cut(event.message, afterIndex)
    if (left === undefined) {
      this.#drop(event)
      return
    }
    if (left === event.message) {
      this.#pass(event, whole)
      return
    }
    this.#note(event, 'cut', left)
    this.#ways.deliver({ ...event, message: left })
  }

  #note({ from, to, message }: MessageEvent, fate: MessageFate, left?: unknown): void {
    this.#trace?.note(this.#ways.nowUs(), from.name, to.name, message, fate, left)
    if (this.#listeners === undefined) return
    const sent = this.#raft.describe(from.name, to.name, message)
    const { commit, entries } = left === undefined ? sent : this.#raft.describe(from.name, to.name, left)
    for (const listener of this.#listeners) listener({ message: { ...sent, commit }, fate, delivered: entries })
  }
}
