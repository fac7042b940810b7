/**
 * Waits until consumers have got messages through as many nodes as at first. An empty answer alone proves nothing, because the queue may be
 * empty, or other consumers may take everything. So an idle node is asked alone, after a message has been sent that nobody else may take.
 */
import type { DeliveryProgress } from '../../contracts/progress.ts'
import { because } from '../../core/doubts/doubt.ts'
import { formatDurationMs } from '../../core/duration.ts'
import type { ClientOp } from '../../core/history/op.ts'
import { listed } from '../../core/listed.ts'
import { hasSucceeded } from '../../core/outages/requests.ts'
import { filter } from '../../generator/filter.ts'
import { clients } from '../../generator/route.ts'
import { sequence } from '../../generator/sequence.ts'
import { sleep } from '../../generator/sleep.ts'
import {
  type ProgressOutcome,
  type ProgressWait,
  type ProgressWatch,
  RETRY_NS,
  type RunPart,
} from './progress-watch.ts'
import { ANY_NODE } from './recovery-watch.ts'
import { IN_VAIN } from './request-kind.ts'
import { type Stages, single } from './stages.ts'

/** An idle node is asked after this long even if no send has succeeded, because the queue may be full. */
const SENDING_NS = 1e9
const ADVICE =
  "Look for the cause in the servers' logs. If the system is only slow to deliver, give a longer --recovery-time"

type NodeDeliveries = {
  /** In the beginning: whether the node answered anything, its first and last delivery, and its last request in vain. */
  readonly first: { hasAnswered?: true; fromNs?: number; toNs?: number; inVainNs?: number }
  /** Whether its first answer to a consumer had messages. A node that began without any may have taken over from another. */
  beganWithMessages?: boolean
  hasDeliveredEarlier?: true
  hasDelivered?: boolean
  /** The requests of the closing phase that got nothing although a message waited. */
  inVain: number
}

export class DeliveryWatch implements ProgressWatch {
  readonly awaited = 'the consumers to get messages'
  readonly #progress: DeliveryProgress
  /** The only queue that this watch looks at, if it is one of another's `#queues`. */
  readonly #queue: string | undefined
  readonly #queues: readonly DeliveryWatch[]
  readonly #nodes = new Map<string, NodeDeliveries>()
  /** True if a message was sent in this part of the run, and no rival can have taken it. Older ones may be lost, which the checkers judge. */
  #isWaiting = false
  #wasRefused = false
  #key: string | undefined

  constructor(progress: DeliveryProgress, queue?: string) {
    this.#progress = progress
    this.#queue = queue
    const keys = queue === undefined ? Object.keys(progress.queues ?? {}) : []
    this.#queues = keys.map((key) => new DeliveryWatch(progress, key))
  }

  note(op: ClientOp, part: RunPart): void {
    const { f, type, value, time } = op
    for (const queue of this.#queues) queue.note(op, part)
    if (part !== 'closing' && part !== 'beginning') this.#isWaiting = false
    if (part === 'between') return
    const { receives, sends, alone, queues } = this.#progress
    const queue = this.#queue
    if (queue !== undefined && receives[f] && op.key !== queue) return
    const node = this.#of(op.node ?? ANY_NODE)
    if (part === 'beginning' && type === 'ok') node.first.hasAnswered = true
    const hasMessages = receives[f] && (type === 'ok' ? receives[f](value) : false)
    if (hasMessages !== undefined) this.#wasRefused = type === 'fail'
    if (hasMessages !== undefined && part !== 'closing') node.beganWithMessages ??= hasMessages
    if (hasMessages === true) {
      node[part === 'closing' ? 'hasDelivered' : 'hasDeliveredEarlier'] = true
      if (part === 'beginning') Object.assign(node.first, { fromNs: node.first.fromNs ?? time, toNs: time })
      if (alone !== undefined) this.#isWaiting = false
    } else if (hasMessages === false && this.#isWaiting) {
      if (part === 'closing') node.inVain += 1
      else node.first.inVainNs = time
    }
    if (part === 'main' || !hasSucceeded(op) || sends[f] === undefined) return
    if (queue === undefined ? sends[f](value) : queues?.[queue]?.(op)) {
      this.#isWaiting = true
      this.#key = op.key
    }
  }

  /** The queues come first, because one that has stopped would make the nodes look idle. */
  *wait(parts: ProgressWait): Stages<ProgressOutcome> {
    let outcome: ProgressOutcome = {}
    for (const watch of [...this.#queues, this]) {
      outcome = { ...outcome, ...(yield* watch.#awaitDeliveries(parts)) }
      if (outcome.doubt !== undefined) break
    }
    return outcome
  }

  *#awaitDeliveries(parts: ProgressWait): Stages<ProgressOutcome> {
    const { alone, isGroup } = this.#progress
    if (parts.isDegraded) for (const node of this.#nodes.values()) node.hasDelivered = false
    const members = [...parts.workers.keys()]
    const demand = Math.min(this.#demand(members), isGroup || parts.isDegraded ? 1 : Infinity)
    const idle = () => members.filter((node) => !this.#of(node).hasDelivered)
    const isDone = () => members.length - idle().length >= demand
    const fromNs = yield sequence()
    const untilNs = fromNs + parts.recoveryNs
    if (alone === undefined) yield clients(parts.load.while((nowNs) => !isDone() && nowNs < untilNs))
    else {
      for (const node of members) this.#of(node).inVain = 0
      for (let turn = 0, nowNs = fromNs; !isDone() && nowNs < untilNs; turn++) {
        if (turn > 0) nowNs = yield sleep(RETRY_NS)
        for (const node of idle()) if (!isDone()) nowNs = yield* this.#askAlone(parts, node, turn, nowNs)
      }
    }
    if (isDone()) return {}
    const least = alone === undefined ? IN_VAIN : 1
    const inVain = (node: string) => this.#of(node).inVain
    const hasStopped = idle().length === members.length && members.reduce((sum, node) => sum + inVain(node), 0) >= least
    const blamed = idle().filter((node) => inVain(node) >= (hasStopped ? 1 : least))
    if (!hasStopped && members.length - blamed.length >= demand)
      return { notChecked: 'Too few requests asked for messages to show that consumers get them as at first.' }
    const wait = formatDurationMs(parts.recoveryNs / 1e6)
    const ofQueue = this.#queue === undefined ? '' : ` of '${this.#queue}'`
    const sentence = `${listed(blamed)} gave consumers no message${ofQueue} in ${wait}, although messages waited`
    return { doubt: because(hasStopped ? 'not-recovered' : 'degraded', sentence, ADVICE) }
  }

  /** The node's workers take turns, because a broker may have pushed the message to any of their consumers. */
  *#askAlone({ load, workers }: ProgressWait, node: string, turn: number, fromNs: number): Stages<number> {
    const { alone, receives } = this.#progress
    // After a refusal the message still waits. Another send could use up a rate limit just before each request.
    if (!this.#wasRefused) this.#isWaiting = false
    const sending = load.while((nowNs) => !this.#isWaiting && nowNs < fromNs + SENDING_NS)
    const sentNs = yield clients(filter(({ f }) => !(f in receives), sending))
    const own = workers.get(node) ?? []
    const worker = own[turn % own.length]
    if (alone === undefined || worker === undefined) return sentNs
    const key = this.#queue ?? this.#key
    return yield single({ ...alone, ...(key !== undefined && { key }), worker })
  }

  /**
   * Returns how many nodes must deliver. They are counted and not named, because a broker may serve one consumer at a time. Consumers
   * that got nothing from the start, although messages waited, are no matter of recovery.
   */
  #demand(members: readonly string[]): number {
    const all = [...this.#nodes.values()]
    const hasWorked = all.some(({ hasDeliveredEarlier }) => hasDeliveredEarlier)
    if (this.#queue !== undefined) return hasWorked ? 1 : 0
    if (!hasWorked && all.some(({ first }) => first.inVainNs !== undefined)) return 0
    const counts = ({ first: { hasAnswered, toNs, inVainNs }, beganWithMessages }: NodeDeliveries) => {
      // A short beginning does not ask every node for messages, so a later delivery counts too.
      if (toNs === undefined) return hasAnswered && beganWithMessages
      const wasReplaced = (inVainNs ?? 0) > toNs && all.some(({ first }) => (first.fromNs ?? 0) > toNs)
      return !wasReplaced
    }
    return Math.max(1, members.filter((node) => counts(this.#of(node))).length)
  }

  #of(node: string): NodeDeliveries {
    const deliveries = this.#nodes.get(node) ?? { first: {}, inVain: 0 }
    this.#nodes.set(node, deliveries)
    return deliveries
  }
}
