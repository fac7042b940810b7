/** Remembers the actions of faults that may end a server, and matches exits with them. */

import { nodesCutBy } from '../../contracts/nodes-cut.ts'
import type { PortStep } from '../../contracts/ports.ts'
import { AFTERMATH_NS, type Excuse } from '../../core/results/exits.ts'

/** One life of a server, from its start to its exit. */
export type Life = {
  readonly startNs: number
  readonly exitNs: number
  /**
   * When ordeal learned of the exit. Unlike `exitNs`, it does not depend on the clock of a remote engine. It is negative if the exit
   * came before the history began.
   */
  readonly reportedNs: number
  /** When the node last served a request, in this life or an earlier one. It is absent if that cannot be observed. */
  readonly servedNs: number | undefined
  /** Only the server died. Its node kept running, and a supervisor inside the node restarted the server. */
  readonly isInside?: true
  /** The server was found dead at `exitNs`, and no kill had hit it. */
  readonly isFoundLate?: true
  nextStartNs?: number
}

export type ActionTimes = { readonly beganNs: number; readonly doneNs: number }

/** With `repeats`, the fault explains every exit while it is in force, and otherwise only one. */
type Strain = { readonly excuse: Excuse | 'kill'; readonly fromNs: number; readonly repeats: boolean; toNs: number }

/** A node that still serves this long after a fault has survived it. */
export const SURVIVED_NS = 5e9
/** This long after its end, a fault explains no exit of a real node, even if no request has shown that the node survived it. */
export const LONG_AGO_NS = 2 * AFTERMATH_NS

/** The causes for one node. They are matched after the run, because an exit may be reported before or after its action returns. */
export class Causes {
  readonly #node: string
  readonly #rules: { readonly isReal: boolean; readonly exitsWhenCutOff: boolean }
  readonly #kills: ActionTimes[] = []
  readonly #upgrades: ActionTimes[] = []
  /** The commands that a plan or a fault ran on the node. One may ask a supervisor to restart the server. */
  readonly #commands: ActionTimes[] = []
  readonly #strains = new Set<Strain>()
  readonly #inForce = new Map<string, Strain>()
  /** When a user's fault ran its first command on the node. The step `exec` of a plan has no heal, and uses another port. */
  #commandNs: number | undefined
  #isKilled = false

  constructor(node: string, rules: { readonly isReal: boolean; readonly exitsWhenCutOff: boolean }) {
    this.#node = node
    this.#rules = rules
  }

  note(step: PortStep, action: ActionTimes): void {
    const isHit = 'nodes' in step && step.nodes.includes(this.#node)
    if (isHit) this.#noteKill(step, action)
    const isReplaced = step.port === 'data' && step.do !== 'backup'
    const isOfProcess = step.do === 'kill-named' || step.do === 'start' || isReplaced
    const id = isOfProcess ? 'process' : `${step.port} ${'fault' in step && step.fault}`
    const excuse = this.#excuseOf(step, isHit)
    const earlier = this.#inForce.get(id)
    if (earlier !== undefined && (isHit || !('nodes' in step) || excuse !== undefined)) {
      earlier.toNs = action.doneNs
      this.#inForce.delete(id)
    }
    if (excuse === undefined) return
    const repeats = excuse === 'partition' || (this.#rules.isReal && /^(fail|fill)/.test(step.do))
    const strain = { excuse, fromNs: action.beganNs, repeats, toNs: Infinity }
    this.#strains.add(strain)
    // Corrupt data may be read at any later time, so that excuse never ends. A wiped or restored folder is read at the next start, which ends it.
    if (excuse !== 'data' || isReplaced) this.#inForce.set(id, strain)
  }

  #noteKill(step: PortStep, action: ActionTimes): void {
    if (step.port === 'version') this.#upgrades.push(action)
    if (step.port === 'exec') this.#commandNs ??= action.beganNs
    if (step.do === 'run') this.#commands.push(action)
    const kills = step.do === 'kill' || step.do === 'power' || step.port === 'shutdown'
    if (kills) this.#kills.push(action)
    this.#isKilled ||= kills || step.do === 'kill-named'
    if (step.do !== 'start') return
    // A user's fault that heals a command by starting the server expects that command to end the server.
    if (!this.#isKilled && this.#commandNs !== undefined) {
      this.#strains.add({ excuse: 'command', fromNs: this.#commandNs, toNs: action.doneNs, repeats: false })
      this.#commandNs = undefined
    }
    this.#isKilled = false
  }

  #excuseOf(step: PortStep, isHit: boolean): Strain['excuse'] | undefined {
    // A real cluster changes its members in the background, so it says with each exit whether the node was a voter.
    if (step.do === 'members') return isHit || this.#rules.isReal ? undefined : 'membership'
    const isPause = step.do === 'pause' || (step.port === 'lines' && step.do === 'hold')
    const isCutOff = isPause ? isHit : nodesCutBy(step).includes(this.#node)
    if (this.#rules.exitsWhenCutOff && isCutOff) return 'partition'
    if (!isHit || ['reset', 'trap', 'release', 'backup'].includes(step.do)) return undefined
    if (step.do === 'kill-named') return 'kill'
    if (step.port === 'data' || ['flip', 'truncate', 'lie'].includes(step.do)) return 'data'
    return step.port === 'disk' || step.port === 'clock' ? step.port : undefined
  }

  /** Returns what explains the end of this life, and uses that cause up. The lives must come in order. */
  take(life: Life): Excuse | 'kill' | undefined {
    const { startNs, exitNs, reportedNs, nextStartNs = Infinity } = life
    // A kill can end only the life that it met, however late that is reported. A kill of a dead server explains nothing.
    while (this.#kills[0] !== undefined && this.#kills[0].doneNs <= startNs && this.#kills[0].doneNs < exitNs)
      this.#kills.shift()
    const isKilled = !life.isFoundLate && this.#kills[0] !== undefined && this.#kills[0].beganNs <= reportedNs
    if (isKilled && this.#kills.shift()) return 'kill'
    // The step of an upgrade does not name the node that it chose, but has started that node again when it returns.
    if (this.#upgrades.some(({ beganNs, doneNs }) => beganNs <= reportedNs && nextStartNs <= doneNs)) return 'kill'
    // The fault that ended first is used first, so that lasting damage is left for a later exit.
    for (const strain of [...this.#strains].sort((a, b) => a.toNs - b.toNs)) {
      const { excuse, fromNs, toNs, repeats } = strain
      if (fromNs > reportedNs) continue
      if (!repeats || exitNs > toNs) this.#strains.delete(strain)
      if (!this.#isOver(strain, life)) return excuse
    }
    const isAsked = ({ beganNs, doneNs }: ActionTimes) => beganNs <= reportedNs && exitNs <= doneNs + SURVIVED_NS
    return life.isInside && this.#commands.some(isAsked) ? 'command' : undefined
  }

  #isOver({ excuse, toNs }: Strain, { exitNs, servedNs }: Life): boolean {
    const { isReal } = this.#rules
    const isSlow = servedNs === undefined || excuse === 'data' || (isReal && ['disk', 'partition'].includes(excuse))
    if (isReal && exitNs > toNs + LONG_AGO_NS) return true
    return (servedNs ?? exitNs) > toNs + (isSlow ? AFTERMATH_NS : SURVIVED_NS)
  }
}
