/** Keeps asking each node for its term and role, if the system's client has declared that it can answer. */
import type { Completion } from '../../contracts/client.ts'
import type { AsyncCluster } from '../../contracts/cluster.ts'
import type { PortStep } from '../../contracts/ports.ts'
import { ANY_CLIENT } from '../../contracts/script.ts'
import { sleep, until } from '../../contracts/until.ts'
import { messageOf } from '../../core/errors.ts'
import { isStatus, STATUS, type TermSpan, type Terms } from '../../core/raft/terms.ts'
import { nodesWithClients, type Roles } from '../../core/roles.ts'
import type { Observed, RunObserver } from '../../observers/run-observer.ts'
import { Clients } from './clients.ts'

const PAUSE_MS = 50
/** A node whose thread was held may act on outdated beliefs for only a few milliseconds, so it is asked without a pause for this long. */
const CLOSE_NS = 500e6
/** A frugal watch asks only this often, once no fault has begun and no answer has changed for `afterNs`. */
const STABLE = { afterNs: 2e9, everyNs: 300e6 }
const NO_SPAN = -1
const QUOTED = { roles: 6, characters: 40 }
const CALL = { request: { f: STATUS, value: null }, deadlineMs: 2_000, client: ANY_CLIENT }
const LOSES_SYNCED_DATA = ['data wipe', 'data restore', 'disk lie', 'disk flip', 'disk truncate']

/** Many forms from outside share a machine, so a `frugal` watch asks less often while nothing changes, and spares the count of packets. */
type Manner = 'steady' | 'frugal'

export function termWatchOf(
  cluster: AsyncCluster,
  system: { readonly reportsStatus?: true; readonly roles?: Roles } | undefined,
  { roles = system?.roles }: { readonly roles?: Roles | undefined },
  clockNs: () => number,
  manner: Manner = 'steady',
): TermWatch | undefined {
  return system?.reportsStatus && new TermWatch(cluster, nodesWithClients(cluster.nodes, roles), clockNs, manner)
}

class TermWatch implements RunObserver {
  /** Faults must be injected through this wrapper of the cluster, or the watch misses them. */
  readonly cluster: AsyncCluster
  readonly terms: { spans: TermSpan[]; untilNs?: number; problem?: string; roles?: string[] } = { spans: [] }
  readonly #members: readonly string[]
  readonly #stopped = new AbortController()
  /** These nodes are not asked, because another node may have got the address of a dead one. */
  readonly #dead = new Set<string>()
  /**
   * The nodes that have a held thread, or had one just now. That thread may have changed the term and not yet the role, so the answers
   * during a hold do not count, and neither does their repetition until `untilNs`.
   */
  readonly #held = new Map<string, { status?: string; untilNs: number }>()
  readonly #clockNs: () => number
  readonly #manner: Manner
  #zeroNs = 0
  #changedNs = 0
  #polling: Promise<unknown> | undefined

  constructor(cluster: AsyncCluster, members: readonly string[], clockNs: () => number, manner: Manner) {
    const ports = { ...cluster.ports, perform: (step: PortStep) => this.#perform(cluster, step) }
    const leader = async () => (await this.#claimant()) ?? cluster.leader?.()
    const usesClaims = manner === 'frugal' && cluster.isLeaderInferred === true
    this.cluster = { ...cluster, ports, terms: () => this.terms.spans, ...(usesClaims && { leader }) }
    this.#members = members
    this.#clockNs = clockNs
    this.#manner = manner
  }

  async begin(zeroNs: number = this.#clockNs()): Promise<void> {
    this.#zeroNs = zeroNs
    this.#polling = Promise.all(this.#members.map((node) => this.#poll(node)))
  }

  async finish(): Promise<Observed> {
    this.stop()
    await this.#polling
    const terms: Terms = this.terms
    return { facts: { terms }, conclude: () => ({ fields: { terms } }) }
  }

  stop(): void {
    this.#stopped.abort()
  }

  #nowNs(): number {
    return Math.round(this.#clockNs() - this.#zeroNs)
  }

  async #perform({ ports }: AsyncCluster, step: PortStep): Promise<void> {
    if (LOSES_SYNCED_DATA.includes(`${step.port} ${step.do}`)) this.terms.untilNs ??= this.#nowNs()
    const dead = step.port === 'process' && step.do !== 'pause' && step.do !== 'resume' ? step.nodes : []
    for (const node of dead) this.#dead.add(node)
    if (step.port === 'lines') await this.#noteHold(step)
    await ports.perform(step)
    this.#changedNs = this.#nowNs()
    if (step.do === 'start') for (const node of dead) this.#dead.delete(node)
  }

  async #noteHold(step: PortStep & { readonly port: 'lines' }): Promise<void> {
    if (step.do === 'hold') for (const node of step.nodes) this.#held.set(node, { untilNs: Infinity })
    if (step.do !== 'free') return
    for (const node of step.nodes) this.#held.set(node, { ...this.#held.get(node), untilNs: this.#nowNs() + CLOSE_NS })
    // The thread stays held until the pause between two requests is over.
    await sleep(PAUSE_MS)
  }

  #isClose(node: string): boolean {
    const { untilNs = 0 } = this.#held.get(node) ?? {}
    return this.#nowNs() < untilNs && untilNs < Infinity
  }

  /** Returns the node that now claims to lead the highest term. That is only a guess too, since a store's status may be wrong. */
  async #claimant(): Promise<string | undefined> {
    const askedNs = this.#nowNs()
    this.#changedNs = askedNs
    await sleep(2 * PAUSE_MS)
    const claims = this.terms.spans.filter(({ role, toNs }) => role === 'leader' && toNs >= askedNs)
    return claims.toSorted((a, b) => a.term - b.term).at(-1)?.node
  }

  #isDue(askedNs: number): boolean {
    const nowNs = this.#nowNs()
    return this.#manner === 'steady' || nowNs < this.#changedNs + STABLE.afterNs || nowNs >= askedNs + STABLE.everyNs
  }

  /** Returns true if this answer may show a state that a held thread has changed only in part. */
  #isHeldState(node: string, { value }: Completion): boolean {
    const held = this.#held.get(node)
    if (held === undefined || !isStatus(value) || this.#nowNs() >= held.untilNs) return false
    const status = `${value.term} ${value.role}`
    if (held.untilNs === Infinity) held.status = status
    return held.status === status
  }

  /** A node has one request in flight at a time, so the order of its answers is the order of its states. */
  async #poll(node: string): Promise<void> {
    const { signal } = this.#stopped
    const clients = new Clients({ open: () => this.cluster.open(node, 'probe') })
    let open: number | undefined
    const ask = async (): Promise<boolean> => {
      const [last, sentNs] = [open, this.#nowNs()]
      open = undefined
      const done = (answer: Completion) => {
        if (signal.aborted || this.#dead.has(node)) return
        open = this.#isHeldState(node, answer) ? NO_SPAN : this.#note(node, answer, sentNs, last)
      }
      if (!this.#dead.has(node))
        await clients.call({ ...CALL, node }, done, signal).catch((error: unknown) => {
          this.terms.problem = messageOf(error).slice(0, 300)
        })
      return open !== undefined
    }
    let askedNs = 0
    await until({ withinMs: Infinity, everyMs: PAUSE_MS }, async () => {
      if (signal.aborted) return true
      if (!this.#isDue(askedNs)) return false
      askedNs = this.#nowNs()
      let isAnswered = await ask()
      while (isAnswered && this.#isClose(node)) isAnswered = await ask()
      // A failure may have cost a new client process, so the next request waits longer.
      if (!isAnswered) await sleep(3 * PAUSE_MS)
      return false
    })
    await clients.close()
  }

  /** Extends the span at the index `last` or begins a new one, and returns its index. Throws unless the answer is a status. */
  #note(node: string, { type, value, error }: Completion, sentNs: number, last = NO_SPAN): number {
    if (type !== 'ok') throw new Error(error?.message || type)
    if (!isStatus(value)) throw new Error('its value was not of the form {"term": 3, "role": "leader"}')
    this.terms.roles = [...new Set(this.terms.roles).add(value.role.slice(0, QUOTED.characters))].slice(0, QUOTED.roles)
    const said = value.role.toLowerCase().replace(/^state_?/, '')
    const role = (['leader', 'candidate'] as const).find((each) => each === said) ?? 'follower'
    const [{ spans }, fromNs] = [this.terms, this.#nowNs()]
    const span = spans[last]
    if (span?.term !== value.term || span.role !== role) {
      this.#changedNs = fromNs
      return spans.push({ node, term: value.term, role, fromNs, toNs: fromNs, answers: 1 }) - 1
    }
    spans[last] = { ...span, toNs: sentNs, answers: span.answers + 1 }
    return last
  }
}
