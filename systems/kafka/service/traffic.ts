/** Collects what the requests of a service's instances show about it. */
import type { RequestReader } from '../../../harness/contracts/service-support.ts'
import type { Habit } from '../../../harness/core/results/service.ts'
import { type KafkaRequest, requestIn } from './requests.ts'

export type Group = {
  protocol: KafkaRequest['protocol']
  readonly topics: Set<string>
  /** Each member's id leads to its instance. */
  readonly members: Map<string, symbol>
  /** These instances have joined without an id, so they may have members that no request has named. */
  readonly unnamed: Set<symbol>
}

const SHORTEST_TIMER_MS = 900

export class Traffic {
  readonly groups: Map<string, Group> = new Map()
  readonly written: Set<string> = new Set()
  /** A transactional id belongs to the instance that initialized it last, which has fenced the others. */
  readonly transactions: Map<string, symbol> = new Map()
  hasShareGroup = false
  readonly #habits = new Set<Habit>()
  readonly #commitGaps: number[] = []

  reader(instance: symbol, now: () => number = () => performance.now()): RequestReader {
    let committedAt: number | undefined
    return {
      lengthOf: (bytes) => (bytes.length < 4 ? undefined : 4 + bytes.readUInt32BE(0)),
      read: (frame) => {
        const request = requestIn(frame)
        this.#learn(request, instance)
        if (request.isShared) this.hasShareGroup = true
        if (request.kind === 'commits' && request.group !== undefined) {
          if (committedAt !== undefined) this.#commitGaps.push(now() - committedAt)
          committedAt = now()
        }
        return { kind: request.kind }
      },
    }
  }

  habits(): readonly Habit[] {
    // Faults, rebalances and shutdowns disturb a timer's rhythm, so it is enough that a third of the gaps agree within a tenth.
    const agreeing = Math.max(2, Math.ceil(this.#commitGaps.length / 3))
    const long = this.#commitGaps.filter((gap) => gap >= SHORTEST_TIMER_MS).sort((a, b) => a - b)
    const isTimed = long.some((gap, i) => (long[i + agreeing - 1] ?? Infinity) <= 1.1 * gap)
    return isTimed ? [...this.#habits, 'timed-commits'] : [...this.#habits]
  }

  #learn(
    { acks, written, transactionalId, group: name, member, protocol, subscribed }: KafkaRequest,
    by: symbol,
  ): void {
    if (acks === 0 || acks === 1) this.#habits.add(acks === 0 ? 'no-confirms' : 'leader-acks')
    for (const topic of written ?? []) this.written.add(topic)
    if (transactionalId) this.transactions.set(transactionalId, by)
    if (!name) return
    const group: Group = this.groups.get(name) ?? {
      protocol,
      topics: new Set(),
      members: new Map(),
      unnamed: new Set(),
    }
    this.groups.set(name, group)
    group.protocol = protocol ?? group.protocol
    for (const topic of subscribed ?? []) group.topics.add(topic)
    if (member === '') group.unnamed.add(by)
    else if (member !== undefined) group.members.set(member, by)
  }
}
