/**
 * Reports the instances of an application that exit by themselves. Ordeal restarts them, as a restart policy would, and applies the same rule: an
 * exit is excused only if something that the instance needs was unavailable near that time.
 */
import type { ExitDetails } from '../contracts/watch.ts'
import { isFatalSignal } from '../core/crashes/fatal-signal.ts'
import { because, type Doubt } from '../core/doubts/doubt.ts'
import { isFaultOp, type Op } from '../core/history/op.ts'
import { type AwayPeriod, endsProcesses, wasAnyAway } from '../run/servers/absences.ts'

/** `nodes` is empty until the fault has been applied. `handled` counts the inputs with a result when the fault was healed. */
type SeenFault = {
  readonly stopsNodes: boolean
  readonly fromNs: number
  nodes: readonly string[]
  toNs: number
  handled?: number
}

type Application = { readonly handled: number }

/** One placeholder node that stands for everything an instance may need: the servers, and the instances of other programs. */
const NEEDED = '*'

const nowNs = (): number => performance.now() * 1e6

export class OwnExits {
  readonly #app: Application
  readonly #faults = new Map<number, SeenFault>()
  /** The first unexplained exit of each instance. */
  readonly #doubts = new Map<string, Doubt>()

  constructor(app: Application) {
    this.#app = app
  }

  get doubts(): readonly Doubt[] {
    return [...this.#doubts.values()]
  }

  note(op: Op): void {
    if (!isFaultOp(op)) return
    const { fault: id, phase, nodes } = op.value
    if (phase === 'skipped') this.#faults.delete(id)
    // A fault may act before it is recorded as applied.
    if ((phase === 'planned' || phase === 'applied') && !this.#faults.has(id))
      this.#faults.set(id, { stopsNodes: endsProcesses(op.f), fromNs: nowNs(), nodes: [], toNs: Infinity })
    const fault = this.#faults.get(id)
    if (fault === undefined) return
    if (phase === 'applied') fault.nodes = nodes
    if (phase === 'healed') Object.assign(fault, { toNs: nowNs(), handled: this.#app.handled })
  }

  /** Notes an instance's exit, unless a fault explains it. `replicas` names all instances of the same program. */
  noteExit(
    { name: node, exposedMs }: { readonly name: string; readonly exposedMs: number },
    replicas: readonly string[],
    { how, lines = [] }: ExitDetails = {},
  ): void {
    const { handled } = this.#app
    if (this.#doubts.has(node)) return
    // Before the first result and the first fault, instances may still race to set things up.
    const isSettingUp = handled === 0 && this.#faults.size === 0
    const exitNs = nowNs()
    const periods = [...this.#faults.values()].flatMap((fault) => this.#periodsOf(fault, node, replicas, handled))
    // `servedNs` is left out, because results prove no recovery here: an instance may work with one server, and notice only later that another was down.
    const life = { startNs: exposedMs * 1e6, exitNs, reportedNs: exitNs, servedNs: undefined }
    const wasAway = wasAnyAway(periods, life, { node, needed: [NEEDED], called: [node], hasConsumers: true })
    if ((isSettingUp || wasAway) && !isFatalSignal(how, () => lines)) return
    const sentence = `${node} exited${how === undefined ? '' : ` with ${how}`}, and no fault explains that`
    const doubt = because('unexpected-exit', sentence, "Look for the cause in that instance's log")
    this.#doubts.set(node, { ...doubt, ...(lines.length > 0 && { log: { node, lines } }) })
  }

  #periodsOf(fault: SeenFault, node: string, replicas: readonly string[], handled: number): readonly AwayPeriod[] {
    const { stopsNodes, nodes, fromNs, toNs } = fault
    const hitsOnly = (names: readonly string[]) => nodes.length > 0 && nodes.every((each) => names.includes(each))
    // A stalled replica may hold a lock that this instance waits for, whereas a dead one holds nothing.
    if (hitsOnly(replicas)) return stopsNodes ? [] : [{ nodes: [node], fromNs, toNs, isStall: true }]
    // A server may still be starting after its heal, so it counts as unavailable until another input has had a result.
    return [{ nodes: [NEEDED], fromNs, toNs: fault.handled === handled ? Infinity : toNs }]
  }
}
