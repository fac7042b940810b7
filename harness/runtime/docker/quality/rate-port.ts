/**
 * Implements the rate port on containers, which limits the bandwidth of directed links with tc at the sender. To verify
 * a limit, it reads the traffic classes back and sends probes at twice the rate. Some must be held back, and they must
 * not arrive faster than the limit. See also rate-rules.ts and rate-findings.ts.
 */
import { setTimeout as later } from 'node:timers/promises'
import type { Measurement } from '../../../contracts/ports.ts'
import { EnvironmentError } from '../../../core/errors.ts'
import type { Grudge } from '../../../core/faults/fault.ts'
import type { RateCheck, RateStep } from '../../../core/faults/link-quality.ts'
import type { ChannelOf } from '../helper-channel.ts'
import { allDone, InTurn } from '../in-turn.ts'
import type { LinkNode } from '../ports/links-port.ts'
import { RATE_PROBE_PORT } from '../probe-ports.ts'
import { type LinkProber, pairName, untilQuiet } from './link-probes.ts'
import { everyPair, isNamed, type Pair } from './qualities.ts'
import { rateFigures, rateObjections } from './rate-findings.ts'
import { LIST_CLASSES, type LimitClass, parseClasses, rateBatch, rateCommand } from './rate-rules.ts'

const PROBE_BYTES = 1_200
/** The size of a probe including its UDP, IP and Ethernet headers, which count towards the limit. */
const FRAME_BITS = (PROBE_BYTES + 42) * 8
const SENDING_SECONDS = 0.4
const EXCESS = 2

export class RatePort {
  readonly #nodes: readonly LinkNode[]
  readonly #prober: LinkProber
  readonly #channelOf: ChannelOf
  readonly #turns = new InTurn()
  readonly #inForce = new Map<number, { readonly links: Grudge; readonly bitsPerSecond: number }>()
  /** The tc commands that were last applied to each node. */
  readonly #applied = new Map<string, string>()

  constructor(nodes: readonly LinkNode[], prober: LinkProber, channelOf: ChannelOf) {
    this.#nodes = nodes
    this.#prober = prober
    this.#channelOf = channelOf
  }

  perform(step: RateStep): Promise<void> {
    return this.#turns.take(async () => {
      if (step.do === 'set') this.#inForce.set(step.fault, { links: step.links, bitsPerSecond: step.bitsPerSecond })
      else this.#inForce.delete(step.fault)
      await this.#reconcileAll()
    })
  }

  /**
   * Reapplies the limits after a node's restart. Its new network namespace has none, and other nodes' limits may name
   * its old address.
   */
  renew(node: string): Promise<void> {
    return this.#turns.take(async () => {
      this.#applied.delete(node)
      await this.#reconcileAll()
    })
  }

  measure(check: RateCheck): Promise<Measurement> {
    return this.#prober.turns.take(() => this.#turns.observe(() => this.#measureOnce(check)))
  }

  affects(pair: Pair): boolean {
    return this.#inForce.values().some(({ links }) => isNamed(links, pair))
  }

  async #measureOnce({ links, bitsPerSecond }: RateCheck): Promise<Measurement> {
    const intervalUs = Math.max(1, Math.floor((FRAME_BITS / bitsPerSecond / EXCESS) * 1_000_000))
    const count = Math.min(4_000, Math.ceil((SENDING_SECONDS * 1_000_000) / intervalUs))
    const everywhere = this.#prober.online(everyPair(this.#nodes.map(({ name }) => name)))
    const pairs = everywhere.filter((pair) => isNamed(links, pair))
    const before = await this.#classes()
    const sending = { port: RATE_PROBE_PORT, intervalUs, bytes: PROBE_BYTES }
    const arrivalsSoFar = await this.#prober.probe(
      pairs.map((pair) => ({ ...pair, count })),
      sending,
    )
    await later((count * intervalUs) / 1_000)
    const after = await this.#classes()
    const arrivals = await untilQuiet(arrivalsSoFar, () => false)
    const figures = pairs.map((pair) => {
      const link = pairName(pair)
      const counts = { before: before.links.get(link), after: after.links.get(link) }
      return rateFigures({ ...counts, link, arrivals: arrivals.get(link) }, FRAME_BITS)
    })
    const wrong = [...after.wrong, ...figures.flatMap((each) => rateObjections(each, bitsPerSecond))]
    return { holds: pairs.length > 0 && wrong.length === 0, detail: { links: figures, wrong } }
  }

  async #reconcileAll(): Promise<void> {
    const online = this.#nodes.filter(({ isOffline }) => isOffline !== true)
    await allDone(online.map((node) => this.#reconcile(node)))
  }

  async #reconcile(node: LinkNode): Promise<void> {
    const limits = this.#limitsOf(node.name).map(({ pair, bitsPerSecond }) => {
      const peer = this.#nodes.find(({ name }) => name === pair.to)
      return { address: peer?.address ?? pair.to, bitsPerSecond }
    })
    const batch = rateBatch(limits)
    if (batch === (this.#applied.get(node.name) ?? '')) return
    const { isOk, output } = await this.#channelOf(node).run(rateCommand(batch))
    if (!isOk)
      throw new EnvironmentError('RATE_FAILED', `could not limit the links of ${node.name}: ${output.trim()}`, {
        hint: 'the kernel must have sch_htb and cls_u32; `ordeal doctor` shows whether they are there',
        facts: { node: node.name },
      })
    this.#applied.set(node.name, batch)
  }

  /** Returns each limited link from this node with the lowest limit that any fault sets on it. */
  #limitsOf(from: string): readonly { readonly pair: Pair; readonly bitsPerSecond: number }[] {
    const pairs = everyPair(this.#nodes.map(({ name }) => name)).filter((pair) => pair.from === from)
    return pairs.flatMap((pair) => {
      const limits = [...this.#inForce.values()].filter(({ links }) => isNamed(links, pair))
      if (limits.length === 0) return []
      return [{ pair, bitsPerSecond: Math.min(...limits.map(({ bitsPerSecond }) => bitsPerSecond)) }]
    })
  }

  async #classes(): Promise<Classes> {
    const links = new Map<string, LimitClass>()
    const wrong: string[] = []
    const online = this.#nodes.filter(({ isOffline }) => isOffline !== true)
    for (const { node, found } of await Promise.all(online.map((node) => this.#classesOf(node)))) {
      const wanted = this.#limitsOf(node.name)
      const rates = found.map(({ bitsPerSecond }) => bitsPerSecond).join()
      if (rates !== wanted.map(({ bitsPerSecond }) => bitsPerSecond).join())
        wrong.push(`${node.name} has the limits ${rates}`)
      else for (const [i, { pair }] of wanted.entries()) links.set(pairName(pair), found[i] as LimitClass)
    }
    return { links, wrong }
  }

  async #classesOf(node: LinkNode): Promise<{ node: LinkNode; found: readonly LimitClass[] }> {
    const { isOk, output } = await this.#channelOf(node).run(LIST_CLASSES)
    return { node, found: isOk ? parseClasses(output) : [] }
  }
}

/**
 * The bandwidth limits that tc reports, by link name. `wrong` has a sentence for each node whose limits differ from the
 * requested ones.
 */
type Classes = { readonly links: ReadonlyMap<string, LimitClass>; readonly wrong: readonly string[] }
