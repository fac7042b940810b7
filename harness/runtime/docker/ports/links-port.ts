/**
 * Implements the links port on containers. nft rules in each node's helper drop packets on arrival, and probes measure
 * which directed links are cut. As in Jepsen's net/drop-all!, a grudge is applied to all nodes at once, on the
 * receiving side. See also nft-rules.ts, grudges.ts and link-states.ts.
 */
import type Docker from 'dockerode'
import type { Measurement, PortCheck, PortStep } from '../../../contracts/ports.ts'
import { EnvironmentError, invariant } from '../../../core/errors.ts'
import type { Grudge } from '../../../core/faults/fault.ts'
import { type ExecResult, execIn } from '../exec.ts'
import { InTurn } from '../in-turn.ts'
import { nodeNamed } from '../node-named.ts'
import { CUT_PROBE_PORT } from '../probe-ports.ts'
import { changedNodes, cutsNothing, effectiveGrudge, grudgeAmong } from './grudges.ts'
import { isDecided, judgeLinks, type LinkState, type LinkStates, linkState } from './link-states.ts'
import { type Counters, nftRules, type Peer, parseCounters } from './nft-rules.ts'

type LinksStep = Extract<PortStep, { port: 'links' }>
type LinksCheck = Extract<PortCheck, { port: 'links' }>

export type LinkNode = Peer & {
  readonly helper: Docker.Container
  /** True while the node has no network, because its server owned the network namespace and is dead. */
  readonly isOffline?: boolean
}

/**
 * Probes are repeated up to this many times while a link is silent, since the first probe to a peer may wait for ARP.
 */
const ROUNDS = 10

const SEND_PROBES = `for address; do echo probe > /dev/udp/$address/${CUT_PROBE_PORT}; done`

export class LinksPort {
  readonly #nodes: readonly LinkNode[]
  readonly #names: readonly string[]
  readonly #inForce = new Map<number, Grudge>()
  /** The peers whose packets each node's rules currently drop. */
  #applied: Grudge = {}
  /** Each node's packet counters as last read. Setting a node's rules resets them to zero. */
  readonly #seen = new Map<string, Counters>()
  readonly #turns = new InTurn()

  /** The caller must await `install` before it starts or measures a partition. */
  constructor(nodes: readonly LinkNode[]) {
    this.#nodes = nodes
    this.#names = nodes.map(({ name }) => name)
  }

  /** The peers whose packets each node's rules currently drop. */
  get dropped(): Grudge {
    return this.#applied
  }

  /** Installs rules that only count probes on every node, so that open links can be measured too. */
  install(): Promise<void> {
    return this.#turns.take(() => this.#setRules(this.#names, {}))
  }

  perform(step: LinksStep): Promise<void> {
    return this.#turns.take(async () => {
      if (step.do === 'drop') this.#inForce.set(step.fault, step.grudge)
      else this.#inForce.delete(step.fault)
      const wanted = effectiveGrudge(this.#names, this.#inForce.values())
      await this.#setRules(changedNodes(this.#names, this.#applied, wanted), wanted)
    })
  }

  /** Reapplies all rules after a node got a new network namespace, and possibly a new address. */
  renew(): Promise<void> {
    return this.#turns.take(() => this.#setRules(this.#names, effectiveGrudge(this.#names, this.#inForce.values())))
  }

  /** Measures which links are cut. Nodes without a network are skipped, since their links carry nothing. */
  measure(check: LinksCheck): Promise<Measurement> {
    return this.#turns.take(async () => {
      const online = this.#nodes.filter(({ isOffline }) => isOffline !== true)
      const names = online.map(({ name }) => name)
      const wanted = names.length === this.#names.length ? check.grudge : grudgeAmong(names, check.grudge)
      if (cutsNothing(wanted) && !cutsNothing(check.grudge))
        return { holds: false, detail: { wrong: ['a node of each link that should be cut is dead'] } }
      const before = new Map(this.#seen)
      for (let round = 1; ; round++) {
        await Promise.all(online.map((node) => this.#probeFrom(node, online)))
        const states = statesSince(online, before, await this.#counters(online))
        if (isDecided(states) || round === ROUNDS)
          return judgeLinks(states, wanted, effectiveGrudge(this.#names, this.#inForce.values()))
      }
    })
  }

  async #setRules(names: readonly string[], drops: Grudge): Promise<void> {
    const results = await Promise.allSettled(
      names.map(async (name) => {
        const node = nodeNamed(this.#nodes, name)
        const dropped = drops[name] ?? []
        await run(node, ['nft', nftRules(peersOf(node, this.#nodes), dropped)], 'set the packet rules')
        this.#applied = { ...this.#applied, [name]: dropped }
        this.#seen.set(name, { dropped: new Map(), arrived: new Map() })
      }),
    )
    for (const result of results) if (result.status === 'rejected') throw result.reason
  }

  async #counters(nodes: readonly LinkNode[]): Promise<ReadonlyMap<string, Counters>> {
    const list = ['nft', '-j', 'list', 'table', 'ip', 'ordeal']
    const all = nodes.map(async (node): Promise<[string, Counters]> => {
      const { stdout } = await run(node, list, 'read the packet counters')
      const counters = parseCounters(stdout)
      this.#seen.set(node.name, counters)
      return [node.name, counters]
    })
    return new Map(await Promise.all(all))
  }

  async #probeFrom(node: LinkNode, nodes: readonly LinkNode[]): Promise<void> {
    const addresses = peersOf(node, nodes).map(({ address }) => address)
    // Send one UDP probe to each peer. The command's exit code is ignored, because the receivers' counters show whether
    // the probes arrived.
    await execIn(node.helper, ['bash', '-c', SEND_PROBES, 'probe', ...addresses])
  }
}

function peersOf(node: LinkNode, nodes: readonly LinkNode[]): readonly LinkNode[] {
  return nodes.filter(({ name }) => name !== node.name)
}

function statesSince(
  nodes: readonly LinkNode[],
  before: ReadonlyMap<string, Counters>,
  after: ReadonlyMap<string, Counters>,
): LinkStates {
  return new Map(
    nodes.map((node) => {
      const earlier = before.get(node.name)
      const later = after.get(node.name)
      invariant(earlier !== undefined && later !== undefined, 'counters of every node were read')
      const states = peersOf(node, nodes).map(({ name }): [string, LinkState] => [
        name,
        linkState(name, earlier, later),
      ])
      return [node.name, new Map(states)]
    }),
  )
}

async function run(node: LinkNode, command: readonly string[], purpose: string): Promise<ExecResult> {
  let why: string
  try {
    const result = await execIn(node.helper, command)
    if (result.exitCode === 0) return result
    why = `exit code ${result.exitCode}: ${(result.stderr || result.stdout).trim()}`
  } catch (error) {
    why = error instanceof Error ? error.message : String(error)
  }
  throw new EnvironmentError('LINKS_FAILED', `could not ${purpose} of ${node.name}: ${why}`, {
    hint: 'the kernel must have nf_tables, and the helper container of the node must run',
    facts: { node: node.name, command: command[0] ?? '' },
  })
}
