/** Tells a cluster that will never serve again from one that is only slow. */
import type { ScriptConductor } from '../../conductor/script-conductor.ts'
import { CLIENT_DIED, CLIENT_STARTING } from '../../contracts/client.ts'
import { NotReached } from '../../contracts/script.ts'
import { type ScriptRuntime, type Steps, settled } from '../../contracts/script-runtime.ts'
import { isClientOp, type Op } from '../../core/history/op.ts'
import { listed } from '../../core/listed.ts'
import { serviceOf } from '../../core/outages/requests.ts'

const LOOK_EVERY_NS = 2e9
/** A server has exited for good if it is dead at this many looks in a row. That leaves time for a restart policy. */
const DEAD_LOOKS = 5
/** A machine that needs longer than this to report the state of a process is too slow to blame the store. */
const SLOW_LOOK_NS = 1e9
/** This outlasts the longest pause between two retransmissions of TCP, in which a healed link stays silent. */
const PATIENCE_MIN_MS = 125_000
const PATIENCE_IN_OUTAGES = 3
/** Broken nodes may answer each other without end. Simulating that for minutes would take gigabytes. */
const EVENTS_PER_SECOND_MAX = 5_000

export class ServiceWatch {
  readonly #runtime: ScriptRuntime
  readonly #deadLooks = new Map<string, number>()
  #servedNs: number | undefined
  #lookedNs = 0
  #events = 0
  #longestOutageNs = 0
  /** This is true if the machine or the client has failed since the last write, so that an outage may not be the store's. */
  isInDoubt = false

  constructor(runtime: ScriptRuntime) {
    this.#runtime = runtime
  }

  get hasServed(): boolean {
    return this.#servedNs !== undefined
  }

  /** A store that has been slow to come back gets more time. */
  get patienceMs(): number {
    return Math.max(PATIENCE_MIN_MS, Math.round((PATIENCE_IN_OUTAGES * this.#longestOutageNs) / 1e6))
  }

  get exited(): readonly string[] {
    return [...this.#deadLooks].flatMap(([node, looks]) => (looks >= DEAD_LOOKS ? [node] : []))
  }

  note(op: Op): void {
    if (!isClientOp(op)) return
    if (op.error?.code === CLIENT_DIED || op.error?.code === CLIENT_STARTING) this.isInDoubt = true
    if (op.type !== 'ok' || serviceOf(op) !== 'write') return
    this.#longestOutageNs = Math.max(this.#longestOutageNs, op.time - (this.#servedNs ?? 0))
    this.#servedNs = this.#lookedNs = op.time
    this.#events = this.#runtime.events ?? 0
    this.#deadLooks.clear()
    this.isInDoubt = false
  }

  /** Looks at the servers during an outage. Throws NotReached if those that have exited leave no majority, since waiting is then useless. */
  *look(members: readonly string[], { verbs }: ScriptConductor): Steps<void> {
    const { cluster, nowNs, events = 0 } = this.#runtime
    if (nowNs() < this.#lookedNs + LOOK_EVERY_NS || !cluster.ports.names.includes('process')) return
    const isStorm = events - this.#events > (EVENTS_PER_SECOND_MAX * (nowNs() - this.#lookedNs)) / 1e9
    this.#events = events
    if (isStorm) throw new NotReached('the nodes flood each other with messages, and commit nothing', { triesMax: 1 })
    const killed = verbs.commands.waitingFor('start')
    for (const node of members) {
      this.#lookedNs = nowNs()
      const { holds } = yield* settled(cluster.ports.measure({ port: 'process', nodes: [node], state: 'dead' }))
      this.#deadLooks.set(node, holds && !killed.includes(node) ? (this.#deadLooks.get(node) ?? 0) + 1 : 0)
      if (nowNs() > this.#lookedNs + SLOW_LOOK_NS) this.isInDoubt = true
    }
    if (this.exited.length > 0 && 2 * (this.exited.length + killed.length) >= members.length)
      throw new NotReached(`${listed(this.exited)} exited without being killed: see nodes/*/server.log`, {
        triesMax: 2,
      })
  }
}
