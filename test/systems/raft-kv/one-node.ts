/**
 * Drives one raft-kv node by hand, for tests of single rules. The test feeds it each event and inspects its effects. By
 * default it runs the Raft of the paper, without pre-vote and check-quorum, on a disk that completes every sync at
 * once.
 */

import type { Completion } from '../../../harness/contracts/client.ts'
import { resolveSettings, type Settings } from '../../../harness/contracts/options.ts'
import type { DiskImage, SimEffect, SimEvent, SimNodeContext } from '../../../harness/contracts/sim-system.ts'
import { Random } from '../../../harness/core/random.ts'
import { featuresOf } from '../../../systems/raft-kv/options.ts'
import type { AppendEntries, Heartbeat, KvMessage } from '../../../systems/raft-kv/raft/messages.ts'
import { RAFT_RULES, type Rules } from '../../../systems/raft-kv/raft/rules.ts'
import type { LeaderRole, RaftState } from '../../../systems/raft-kv/raft/state.ts'
import { emptyState, raftStep } from '../../../systems/raft-kv/raft/step.ts'
import type { LogRecord } from '../../../systems/raft-kv/raft/storage.ts'
import { raftKv } from '../../../systems/raft-kv/system.ts'
import { BenchDisk } from './golden/bench-disk.ts'
import { type Before, diskOf } from './made.ts'

const PAPER: Settings = { 'pre-vote': 'off', 'check-quorum': 'off' }

export type Given = {
  readonly node?: string
  /** The number of nodes in the cluster. All are voters at first, unless the settings or a snapshot say otherwise. */
  readonly nodes?: number
  readonly rules?: Partial<Rules>
  readonly settings?: Settings
  /** If this is true, a sync completes only when the test calls `sync`. */
  readonly slow?: boolean
  readonly life?: number
}

export class OneNode {
  state: RaftState
  /** The effects of the last action, including those of the syncs that completed during it. */
  effects: readonly SimEffect[] = []
  /** The node's disk, with its initial contents and everything written since. */
  readonly disk: BenchDisk
  /** The pending syncs, in order. */
  tickets: readonly { readonly ticket: number; readonly files: readonly string[] }[] = []
  #nowUs = 1_000_000
  readonly #given: Given
  readonly #context: Omit<SimNodeContext, 'nowUs'>
  readonly #variant

  /**
   * Starts a node on the given disk, or on a disk with the given contents. By default it is n1 in a cluster of three.
   */
  constructor(before: Before | BenchDisk = {}, given: Given = {}) {
    const { node = 'n1', nodes = 3, rules = {}, life = 1 } = given
    const settings = resolveSettings(raftKv.options, { ...PAPER, ...given.settings })
    const names = Array.from({ length: nodes }, (_, i) => `n${i + 1}`)
    this.#given = given
    this.#context = { node, nodes: names, settings, wallUs: () => 0, random: Random.stream(1, node), life }
    this.#variant = { rules: { ...RAFT_RULES, ...rules }, features: featuresOf(settings) }
    this.disk = before instanceof BenchDisk ? before : new BenchDisk(diskOf(before, names))
    this.state = emptyState({ ...this.#context, nowUs: this.#nowUs }, this.#variant.features)
    this.handle({ type: 'start', disk: this.disk.image })
  }

  /** Returns the same node after a restart on its current disk. */
  restarted(given: Partial<Given> = {}): OneNode {
    return new OneNode(this.disk, { ...this.#given, life: this.#context.life + 1, ...given })
  }

  handle(event: SimEvent): this {
    this.effects = []
    this.#step(event)
    if (this.#given.slow !== true) while (this.tickets.length > 0) this.#answer()
    return this
  }

  /** Completes the first pending sync of a slow disk. */
  sync(): this {
    this.effects = []
    this.#answer()
    return this
  }

  /** Completes all pending syncs. */
  syncAll(): this {
    this.effects = []
    while (this.tickets.length > 0) this.#answer()
    return this
  }

  receive(from: string, ...messages: readonly KvMessage[]): this {
    for (const message of messages) this.handle({ type: 'message', from, message })
    return this
  }

  /** Delivers an AppendEntries, by default from n2 as the leader of term 1. */
  append({ from = 'n2', ...given }: Partial<AppendEntries> & { readonly from?: string }): this {
    const at = { term: 1, prevIndex: 0, prevTerm: 0, leaderCommit: 0 }
    return this.receive(from, { type: 'append-entries', ...at, entries: [], wantsReply: true, ...given })
  }

  heartbeat({ from = 'n2', ...given }: Partial<Heartbeat> & { readonly from?: string } = {}): this {
    return this.receive(from, { type: 'heartbeat', term: 1, commit: 0, round: 1, sentUs: 0, ...given })
  }

  /** Fires a timer. For the election timer, the clock is advanced past the timeout during this one step. */
  fire(timer: 'election' | 'heartbeat' | 'requests'): this {
    const nowUs = this.#nowUs
    if (timer === 'election') this.#nowUs += 2 * this.#variant.features.electionTimeoutUs
    this.handle({ type: 'timer', timer })
    this.#nowUs = nowUs
    return this
  }

  campaign(): this {
    return this.fire('election')
  }

  /** Starts an election and delivers enough votes to make the node leader. */
  lead(): this {
    this.campaign()
    for (const voter of this.#others) {
      const { role, term } = this.state
      if (role.type === 'pre-candidate') this.receive(voter, { type: 'pre-vote-reply', term: term + 1, granted: true })
    }
    if (this.#given.slow === true) this.syncAll()
    for (const voter of this.#others) {
      const { role, term } = this.state
      if (role.type === 'candidate') this.receive(voter, { type: 'vote', term, granted: true })
    }
    return this
  }

  request(request: number, f: string, value: unknown, key: string | null = 'k'): this {
    const body = { f, value: value as never, ...(key === null ? {} : { key }) }
    return this.handle({ type: 'request', request, body })
  }

  /** Advances the node's clock without firing any timer. */
  elapse(us: number): this {
    this.#nowUs += us
    return this
  }

  get nowUs(): number {
    return this.#nowUs
  }

  /** Returns the node's state as leader, and throws if it is not the leader. */
  get leading(): LeaderRole {
    const { role } = this.state
    if (role.type !== 'leader') throw new Error(`${this.#context.node} is a ${role.type}`)
    return role
  }

  /** Returns the messages that the last action sent, with their receivers. */
  get sent(): readonly (KvMessage & { readonly to: string })[] {
    return this.effects.flatMap((effect) =>
      effect.type === 'send' ? [{ ...(effect.message as KvMessage), to: effect.to }] : [],
    )
  }

  /** Returns the messages of one type that the last action sent. */
  sentOf<Type extends KvMessage['type']>(type: Type): readonly (Extract<KvMessage, { type: Type }> & { to: string })[] {
    return this.sent.filter((message) => message.type === type) as never
  }

  /** Returns the replies that the last action gave to clients. */
  get replies(): readonly (Completion & { readonly request: number })[] {
    return this.effects.flatMap((effect) =>
      effect.type === 'reply' ? [{ ...effect.completion, request: effect.request }] : [],
    )
  }

  get marks(): readonly string[] {
    return this.effects.flatMap((effect) => (effect.type === 'mark' ? [effect.name] : []))
  }

  /** Returns the records that the last action wrote to disk. */
  get written(): readonly LogRecord[] {
    return this.effects.flatMap((effect) =>
      effect.type === 'append' ? effect.records.map(({ value }) => value as LogRecord) : [],
    )
  }

  get image(): DiskImage {
    return this.disk.image
  }

  hasSetTimer(timer: string): boolean {
    return this.setTimer(timer) > 0
  }

  /** Returns the delay in microseconds to which the last action set this timer, or 0 if it did not set it. */
  setTimer(timer: string): number {
    const set = this.effects.find((effect) => effect.type === 'set-timer' && effect.timer === timer)
    return set?.type === 'set-timer' ? set.delayUs : 0
  }

  get #others(): readonly string[] {
    return this.#context.nodes.filter((node) => node !== this.#context.node)
  }

  #answer(): void {
    const [first, ...rest] = this.tickets
    if (first === undefined) throw new Error('no sync is open')
    this.tickets = rest
    this.disk.sync(first.files)
    this.#step({ type: 'synced', ticket: first.ticket })
  }

  #step(event: SimEvent): void {
    const context = { ...this.#context, nowUs: this.#nowUs }
    const { state, effects } = raftStep(this.state, event, context, this.#variant)
    this.state = state
    this.effects = [...this.effects, ...effects]
    for (const effect of effects) {
      if (effect.type === 'append') this.disk.append(effect.file, effect.records)
      if (effect.type === 'remove') this.disk.remove(effect.file)
      if (effect.type === 'sync') this.tickets = [...this.tickets, effect]
    }
  }
}
