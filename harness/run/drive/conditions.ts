/**
 * Works out when a connected majority was alive. It replays each kill, cut and heal that the run performed, so it also covers
 * flapping and user-defined faults. A server that exits by itself still counts as running, because that is the system's failure.
 */
import type { PortStep } from '../../contracts/ports.ts'
import type { Grudge } from '../../core/faults/fault.ts'
import type { Conditions, Majority, OutageRules, Period } from '../../core/outages/outage.ts'
import { areNumberedAlike, nodesLedBy, nodesWithClients, nodesWithRole, type Roles } from '../../core/roles.ts'
import type { LeaderLog } from './leader-log.ts'

/** The effect of a fault on availability. Clients cannot reach `hidden` nodes. `restartsOne` means that an upgrade restarts some unnamed node. */
type Harm = {
  readonly down?: readonly string[]
  readonly cuts?: Grudge
  readonly isOnePort?: boolean
  readonly hidden?: readonly string[]
  readonly restartsOne?: true
}

/** The start of a fault's effect or, if `harm` is absent, the end of the effect with this id. */
type Change = { readonly id: string; readonly harm?: Harm | undefined }

/** The run's timer fires ten times a second. A gap of this length means that ordeal's own process has stalled. */
const PAUSE_NS = 250_000_000

export class ConditionLog {
  readonly #nodes: readonly string[]
  readonly #roles: Roles | undefined
  readonly #changes: (Change & { readonly timeNs: number })[] = []
  readonly #pauses: Period[] = []
  readonly #startingUntilNs: Record<number, number> = {}
  readonly #rules: OutageRules | undefined
  /** The effects of the faults that are in force now. */
  readonly #harms = new Map<string, Harm>()
  #reachable: readonly string[] | undefined
  #awakeNs = 0
  /** The time that a new client of a real cluster is allowed for its start. It is undefined until a client has answered. */
  clientStartNs: number | undefined

  constructor(nodes: readonly string[], roles: Roles | undefined, rules?: OutageRules) {
    this.#rules = rules
    this.#nodes = nodes
    this.#roles = roles
  }

  /** A fault's effect lasts from the start of the action that injects it until the end of the action that undoes it. */
  note(step: PortStep, beganNs: number, doneNs: number): void {
    for (const change of changesOf(step, this.#nodes)) {
      this.#changes.push({ ...change, timeNs: change.harm ? beganNs : doneNs })
      if (change.harm) this.#harms.set(change.id, change.harm)
      else this.#harms.delete(change.id)
      this.#reachable = undefined
    }
  }

  /** The nodes that may be in a connected majority now. */
  get reachable(): readonly string[] {
    this.#reachable ??= this.#majority([...this.#harms.values()], false)
    return this.#reachable
  }

  /** The nodes that clients call, and that no fault has stopped or removed from the cluster. */
  get members(): readonly string[] {
    const down = [...this.#harms.values()].flatMap(({ down = [] }) => down)
    return nodesWithClients(this.#nodes, this.#roles).filter((node) => !down.includes(node))
  }

  noteAwake(nowNs: number): void {
    if (nowNs - this.#awakeNs >= PAUSE_NS) this.#pauses.push({ fromNs: this.#awakeNs, toNs: nowNs })
    this.#awakeNs = nowNs
  }

  noteStarting(process: number, untilNs: number): void {
    this.#startingUntilNs[process] = untilNs
  }

  conclude(leaders: LeaderLog, endNs: number, exits: Conditions['exits'] = []): Conditions {
    // A change at exactly `endNs` is left out, because in the simulator the epilogue's first cut may have the same time as the history's last op.
    const changes = this.#changes.filter(({ timeNs }) => timeNs < endNs).sort((a, b) => a.timeNs - b.timeNs)
    const harms = new Map<string, Harm>()
    const majorities: Majority[] = [{ timeNs: 0, nodes: this.#nodes }]
    const notLeading: (Period & { node: string })[] = []
    for (const [i, { id, harm, timeNs }] of changes.entries()) {
      if (harm === undefined) harms.delete(id)
      else harms.set(id, harm)
      const node = harm?.down?.[0]
      if (node !== undefined && leaders.leaders.length > 0 && id === `dead ${node}`) {
        const startedNs = changes.find((later, k) => k > i && later.id === id && !later.harm)?.timeNs ?? endNs
        notLeading.push({ node, fromNs: timeNs, toNs: leaders.firstSeenNs(node, startedNs) ?? endNs })
      }
      if (changes[i + 1]?.timeNs === timeNs) continue
      const nodes = this.#majority([...harms.values()], true)
      const possibly = nodes.length > 0 ? [] : this.#majority([...harms.values()], false)
      const last = majorities.at(-1)
      if (nodes.join() !== last?.nodes.join() || possibly.join() !== (last.possibly ?? []).join())
        majorities.push({ timeNs, nodes, ...(possibly.length > 0 && { possibly }) })
    }
    return {
      majorities,
      pauses: this.#pauses,
      notLeading,
      startingUntilNs: this.#startingUntilNs,
      ...(this.clientStartNs !== undefined && { clientStartNs: this.clientStartNs }),
      ...(exits.length > 0 && { exits }),
      ...(this.#rules && { rules: this.#rules }),
    }
  }

  /** Returns the nodes in a connected majority. With `isStrict`, a blocked TCP port or a dead service that may be needed can break it. */
  #majority(harms: readonly Harm[], isStrict: boolean): readonly string[] {
    const [nodes, roles] = [this.#nodes, this.#roles]
    const counted = nodes.flatMap((node, i) => {
      const { role = '', needed } = roles?.[i] ?? {}
      return needed === 'no' || (needed === 'unknown' && !isStrict) ? [] : [{ node, role }]
    })
    const alone = counted.filter(({ role }) => nodesWithRole(nodes, roles, role).length === 1)
    const groups = counted.map((own) => {
      const peers = alone.includes(own) ? alone.filter(({ role }) => areNumberedAlike(own.role, role)) : []
      return [...new Set([...nodesLedBy(nodes, roles, own.node), ...peers.map(({ node }) => node)])]
    })
    const found = inMajority(nodes, groups, isStrict ? harms : harms.filter(({ isOnePort }) => !isOnePort))
    return nodesWithClients(nodes, roles).some((node) => found.includes(node)) ? found : []
  }
}

function changesOf(step: PortStep, all: readonly string[]): readonly Change[] {
  const ofFault = (harm: Harm | false) => [
    { id: `${step.port} ${'fault' in step && step.fault}`, harm: harm || undefined },
  ]
  const begin = (state: string, nodes: readonly string[]) =>
    nodes.map((node) => ({ id: `${state} ${node}`, harm: { down: [node] } }))
  const end = (state: string, nodes: readonly string[]) => nodes.map((node) => ({ id: `${state} ${node}` }))
  switch (step.port) {
    case 'shutdown':
      return begin('stopping', step.nodes)
    case 'inside':
      // A process killed by name may have been the server, so the node counts as down until the fault is healed.
      return step.do === 'kill-named' ? begin('stopping', step.nodes) : []
    case 'process':
      if (step.do === 'start') return [...end('dead', step.nodes), ...end('stopping', step.nodes)]
      if (step.do === 'pause') return begin('paused', step.nodes)
      return [...(step.do === 'resume' ? [] : begin('dead', step.nodes)), ...end('paused', step.nodes)]
    case 'lines':
      // A leader's other threads may keep sending heartbeats, so that no node takes over. A hold thus excuses a standstill of all nodes.
      return 'fault' in step ? ofFault(step.do === 'hold' && { down: step.nodes, hidden: all }) : []
    case 'links':
      return ofFault(step.do === 'drop' && { cuts: step.grudge })
    case 'quality':
      return ofFault(
        step.do === 'set' &&
          (step.quality.clogged || step.quality.lossPpm >= 1e6) && {
            cuts: step.links,
            isOnePort: step.tcpPort !== undefined,
          },
      )
    case 'clients':
    case 'connections':
      return ofFault(step.do !== 'restore' && { hidden: step.nodes })
    case 'disk':
      // A server may rightly exit when its disk fails.
      return step.do === 'reset' ? ofFault(false) : /^(fail|fill)/.test(step.do) ? ofFault({ down: step.nodes }) : []
    case 'admin': {
      const down = step.do === 'members' && all.filter((node) => !step.nodes.includes(node))
      return down ? ofFault(down.length > 0 && { down }) : []
    }
    case 'version':
      return step.do === 'next' ? [...ofFault({ restartsOne: true }), ...ofFault(false)] : []
    default:
      return []
  }
}

/** Returns the nodes that clients can reach and that belong to a running, fully connected set with a majority of each node group. */
function inMajority(
  nodes: readonly string[],
  groups: readonly (readonly string[])[],
  harms: readonly Harm[],
): readonly string[] {
  const isCut = (a: string, b: string) =>
    a !== b && harms.some(({ cuts }) => cuts?.[a]?.includes(b) || cuts?.[b]?.includes(a))
  const restarting = harms.filter(({ restartsOne }) => restartsOne).length
  const search = (set: readonly string[]): readonly string[] => {
    if (groups.some((group) => 2 * (group.filter((node) => set.includes(node)).length - restarting) <= group.length))
      return []
    const torn = set.find((a) => set.some((b) => isCut(a, b)))
    if (torn === undefined) return set
    return [...search(set.filter((node) => node !== torn)), ...search(set.filter((node) => !isCut(torn, node)))]
  }
  const found = search(nodes.filter((node) => !harms.some(({ down }) => down?.includes(node))))
  return nodes.filter((node) => found.includes(node) && !harms.some(({ hidden }) => hidden?.includes(node)))
}
