/** Collects what the requests of a service's instances show about it. */
import type { Message, RequestReader } from '../../../harness/contracts/service-support.ts'
import type { Habit } from '../../../harness/core/results/service.ts'
import type { Partition } from './cluster.ts'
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
/** This many bytes of an id may have come in the previous chunk. */
const OVERLAP = 8

export class Traffic {
  readonly groups: Map<string, Group> = new Map()
  readonly written: Set<string> = new Set()
  /** A transactional id belongs to the instance that initialized it last, which has fenced the others. */
  readonly transactions: Map<string, symbol> = new Map()
  hasShareGroup = false
  /** Ordeal's own inputs by their offsets. A partition is listed under its topic's name, and under its topic's id. */
  readonly #inputs = new Map<string, Message[]>()
  readonly #habits = new Set<Habit>()
  readonly #commitGaps: number[] = []

  noteInput({ topic, topicId, partitionIndex }: Partition, offset: number, input: Message): void {
    const inputs = this.#inputs.get(`${topic} ${partitionIndex}`) ?? []
    inputs[offset] = input
    for (const name of [topic, topicId]) this.#inputs.set(`${name} ${partitionIndex}`, inputs)
  }

  reader(instance: symbol, now: () => number = () => performance.now()): RequestReader {
    let committedAt: number | undefined
    let fetches = false
    let fetched: Buffer = Buffer.of()
    const offsets = new Map<string, number>()
    const newlyCovered = ({ topic, partition, offset }: NonNullable<KafkaRequest['committed']>[number]) => {
      const key = `${topic} ${partition}`
      const inputs = this.#inputs.get(key) ?? []
      // A quick service commits an input before ordeal has learnt its offset. The next commit then covers it.
      const end = Math.max(0, Math.min(offset, inputs.length))
      const covered = inputs.slice(offsets.get(key), end)
      offsets.set(key, end)
      return covered.filter(Boolean)
    }
    return {
      // Ordeal does not compress its inputs, so their ids can be found without parsing the records.
      deliveredIn(bytes) {
        if (!fetches) return []
        fetched = Buffer.concat([fetched.subarray(-OVERLAP), bytes])
        return [{ body: fetched, headers: {} }]
      },
      lengthOf: (bytes) => (bytes.length < 4 ? undefined : 4 + bytes.readUInt32BE(0)),
      read: (frame) => {
        const request = requestIn(frame)
        this.#learn(request, instance)
        if (request.isShared) this.hasShareGroup = true
        if (request.kind === 'commits' && request.group !== undefined) {
          if (committedAt !== undefined) this.#commitGaps.push(now() - committedAt)
          committedAt = now()
        }
        if (request.isFetch) fetches = true
        const messages = request.committed?.flatMap(newlyCovered) ?? []
        return {
          kind: request.kind,
          ...(request.written && { destinations: request.written }),
          ...(messages.length > 0 && { settles: { how: 'acknowledged', messages } }),
        }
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
