/**
 * Provides a test bench that steps raft-kv nodes without the simulator. Messages stay in flight until the test delivers
 * or drops them, timers fire only on request, and the clock moves only when told to. The transcript therefore fully
 * determines the order of events.
 */

import type { Settings } from '../../../../harness/contracts/options.ts'
import type { SimEffect, SimEvent, SimRaft, SimSystem } from '../../../../harness/contracts/sim-system.ts'
import { Random } from '../../../../harness/core/random.ts'
import { BenchDisk } from './bench-disk.ts'

/** When an election timer fires, the node sees its clock this far ahead, which is more than any election timeout. */
const OVERDUE_US = 60_000_000

type Sync = { readonly files: readonly string[]; readonly ticket: number }

export type UnderWay = { readonly from: string; readonly to: string; readonly message: unknown }

export type BenchNode = {
  readonly name: string
  readonly disk: BenchDisk
  readonly random: Random
  /** The node's state, or undefined while the node is dead. */
  state: unknown
  life: number
  readonly timers: Set<string>
  syncs: Sync[]
  /** If this is true, the node's syncs stay pending until the test completes them. */
  isSlow: boolean
}

/** Receives a node's replies, coverage marks and exits. */
export type Listener = (node: string, effect: Extract<SimEffect, { type: 'reply' | 'mark' | 'exit' }>) => void

export class Bench {
  readonly nodes: ReadonlyMap<string, BenchNode>
  readonly raft: SimRaft
  underWay: UnderWay[] = []
  #nowUs = 0
  readonly #system: SimSystem
  readonly #settings: Settings
  readonly #notify: Listener
  /** The number of client requests made so far. */
  requests = 0

  constructor(system: SimSystem, raft: SimRaft, count: number, settings: Settings, notify: Listener) {
    this.#system = system
    this.raft = raft
    this.#settings = settings
    this.#notify = notify
    const names = Array.from({ length: count }, (_, i) => `n${i + 1}`)
    this.nodes = new Map(
      names.map((name) => [
        name,
        {
          name,
          disk: new BenchDisk(),
          random: Random.stream(1, name),
          state: undefined,
          life: 0,
          timers: new Set<string>(),
          syncs: [],
          isSlow: false,
        },
      ]),
    )
    for (const name of names) this.start(name)
  }

  node(name: string): BenchNode {
    const node = this.nodes.get(name)
    if (node === undefined) throw new Error(`there is no node '${name}'`)
    return node
  }

  start(name: string): void {
    const node = this.node(name)
    if (node.state !== undefined) throw new Error(`${name} runs`)
    node.life++
    node.state = this.#system.init(this.#context(node))
    this.step(name, { type: 'start', disk: node.disk.image })
  }

  kill(name: string): void {
    const node = this.node(name)
    node.state = undefined
    node.timers.clear()
    node.syncs = []
  }

  /** Advances the clocks of all nodes without firing any timer. */
  elapse(us: number): void {
    this.#nowUs += us
  }

  /**
   * Fires a node's timer. For the election timer, the node also sees enough elapsed time for it to be due. It throws if
   * the timer is not set, because a transcript must not do what could not happen.
   */
  fire(name: string, timer: string): void {
    if (!this.node(name).timers.delete(timer)) throw new Error(`${name} has no timer '${timer}'`)
    this.step(name, { type: 'timer', timer }, timer === 'election' ? OVERDUE_US : 0)
  }

  request(name: string, f: string, key: string | undefined, value: unknown): void {
    const request = ++this.requests
    const body = { f, value: value as never, ...(key === undefined ? {} : { key }) }
    this.step(name, { type: 'request', request, body })
  }

  /**
   * Cuts the node's power. Each file keeps its synced records and the first `more` unsynced ones. A file that was never
   * synced is lost.
   */
  losePower(name: string, more: number): void {
    this.kill(name)
    this.node(name).disk.losePower(more)
  }

  /** Leaves the node's syncs pending until `sync` is called. */
  slow(name: string): void {
    this.node(name).isSlow = true
  }

  /** Completes the node's pending syncs, and makes later ones complete at once. */
  sync(name: string): void {
    const node = this.node(name)
    node.isSlow = false
    for (let sync = node.syncs.shift(); sync !== undefined; sync = node.syncs.shift()) {
      node.disk.sync(sync.files)
      this.step(name, { type: 'synced', ticket: sync.ticket })
    }
  }

  step(name: string, event: SimEvent, aheadUs?: number): void {
    const node = this.node(name)
    const { state, effects } = this.#system.step(node.state, event, this.#context(node, aheadUs))
    node.state = state
    for (const effect of effects) this.#execute(node, effect)
    if (!node.isSlow) this.sync(name)
  }

  #execute(node: BenchNode, effect: SimEffect): void {
    if (effect.type === 'append') node.disk.append(effect.file, effect.records)
    else if (effect.type === 'remove') node.disk.remove(effect.file)
    else if (effect.type === 'sync') node.syncs.push(effect)
    else if (effect.type === 'send') this.underWay.push({ from: node.name, to: effect.to, message: effect.message })
    else if (effect.type === 'set-timer') node.timers.add(effect.timer)
    else if (effect.type === 'cancel-timer') node.timers.delete(effect.timer)
    else this.#notify(node.name, effect)
  }

  #context({ name, random, life }: BenchNode, aheadUs = 0) {
    return {
      node: name,
      nodes: [...this.nodes.keys()],
      settings: this.#settings,
      nowUs: this.#nowUs + aheadUs,
      wallUs: () => this.#nowUs,
      random,
      life,
    }
  }
}
