/**
 * Implements the ports `clients` and `connections` on containers, with packet rules (rules.ts) in each node's helper
 * that match traffic from the host, where the clients run. A fault is verified with a new and an existing connection
 * from the host. The node itself and every peer with a healthy link to it must still get through.
 */
import type { Measurement } from '../../../contracts/ports.ts'
import { until } from '../../../contracts/until.ts'
import { EnvironmentError } from '../../../core/errors.ts'
import type { ClientLinksCheck, ClientLinksStep } from '../../../core/faults/client-links.ts'
import type { ChannelOf } from '../helper-channel.ts'
import { allDone, InTurn } from '../in-turn.ts'
import { nodeNamed } from '../node-named.ts'
import type { Grudges } from '../ports/grudges.ts'
import type { LinkNode } from '../ports/links-port.ts'
import { destroySockets } from '../ports/sockets.ts'
import { attempt, IdleConnection } from './attempts.ts'
import { type LinkFinding, objections } from './findings.ts'
import { addedRule, type ClientRule, type ClientWay, endedRule, metPackets, tableOf } from './rules.ts'

/**
 * The timeout of a connection attempt that should be blocked. It can be short, because the host and the nodes are on
 * one machine.
 */
const SILENCE_MS = 300
const ANSWER_MS = 1_000
const POLL_MS = 20

const RULES: readonly ClientRule[] = ['cut', 'stall', 'reset', 'mute']

/**
 * This probe fails only on a timeout (exit code 124). A refused connection counts as getting through, since the node's
 * kernel answered.
 */
const TRY = 'timeout 1 bash -c ": > /dev/tcp/$0/$1"; test $? != 124'

type BadLinks = { isDegraded(link: { readonly from: string; readonly to: string }): boolean }

export class ClientLinksPort {
  readonly #nodes: readonly LinkNode[]
  readonly #way: ClientWay
  readonly #grudges: Grudges
  readonly #channelOf: ChannelOf
  readonly #badLinks: BadLinks | undefined
  readonly #faults: { readonly fault: number; readonly rule: ClientRule; readonly nodes: readonly string[] }[] = []
  /**
   * The installed packet rules, keyed by rule and node. A stall or reset rule maps to the probe connection that was
   * opened before it was installed.
   */
  readonly #ruled = new Map<string, IdleConnection | undefined>()
  readonly #turns = new InTurn()

  /** `grudges` knows which links between nodes are cut, and `badLinks` which are slow or lossy. */
  constructor(nodes: readonly LinkNode[], way: ClientWay, grudges: Grudges, channelOf: ChannelOf, badLinks?: BadLinks) {
    this.#badLinks = badLinks
    this.#nodes = nodes
    this.#way = way
    this.#grudges = grudges
    this.#channelOf = channelOf
  }

  perform(step: ClientLinksStep): Promise<void> {
    return this.#turns.take(async () => {
      const rules: readonly ClientRule[] = step.port === 'clients' ? ['cut', 'stall'] : ['reset', 'mute']
      if (step.do === 'restore') this.#forget(step.fault, rules)
      else if (!this.#faults.some(({ fault, rule }) => fault === step.fault && rule === step.do))
        this.#faults.push({ fault: step.fault, rule: step.do, nodes: step.nodes })
      await allDone(rules.flatMap((rule) => this.#nodes.map((node) => this.#settle(rule, node))))
    })
  }

  measure(check: ClientLinksCheck): Promise<Measurement> {
    return this.#turns.observe(async () => {
      const rule = check.mishap ?? 'reset'
      const nodes = check.nodes.map((name) => nodeNamed(this.#nodes, name))
      const found = await Promise.all(nodes.map(async (node) => [node.name, await this.#look(rule, node)] as const))
      const wrong = objections(rule, found)
      return { holds: wrong.length === 0, detail: { ...Object.fromEntries(found), wrong } }
    })
  }

  /** Reapplies the active rules to a node that has a new network namespace. Its old connections are gone. */
  renew(name: string): Promise<void> {
    return this.#turns.take(async () => {
      const node = nodeNamed(this.#nodes, name)
      for (const rule of RULES) {
        const key = `${rule} ${name}`
        if (!this.#ruled.has(key)) continue
        this.#ruled.get(key)?.close()
        this.#ruled.delete(key)
        await this.#settle(rule, node)
      }
    })
  }

  #forget(ended: number, rules: readonly ClientRule[]): void {
    const left = this.#faults.filter(({ fault, rule }) => fault !== ended || !rules.includes(rule))
    this.#faults.splice(0, this.#faults.length, ...left)
  }

  /** Adds or removes the rule at the node to match the active faults, and does nothing if it already matches. */
  async #settle(rule: ClientRule, node: LinkNode): Promise<void> {
    const key = `${rule} ${node.name}`
    const wanted = this.#faults.some((each) => each.rule === rule && each.nodes.includes(node.name))
    if (wanted === this.#ruled.has(key)) return
    const { source, port } = this.#wayTo(node)
    if (wanted) {
      const hitsOnlyOld = rule === 'stall' || rule === 'reset'
      this.#ruled.set(
        key,
        hitsOnlyOld ? await IdleConnection.open({ address: node.address, port }, ANSWER_MS) : undefined,
      )
      await this.#setRules(node, addedRule(rule, this.#wayTo(node)))
    } else {
      // The connections must end before the rule does, or TCP would send the dropped replies again.
      const haveEnded =
        rule !== 'mute' ||
        (await destroySockets(this.#channelOf(node), 'connected', `dst ${source} and sport = :${port}`))
      await this.#setRules(node, endedRule(rule))
      this.#ruled.get(key)?.close()
      this.#ruled.delete(key)
      if (!haveEnded) throw failure(node, 'reset the connections', 'the dropped replies may still arrive')
    }
  }

  async #look(rule: ClientRule, node: LinkNode): Promise<LinkFinding> {
    // Count only the packets that match the rule from now on, except for the reset rule. A connection is reset only
    // once, and that may have happened already.
    const before = rule === 'reset' ? 0 : await this.#packetsMet(rule, node)
    const to = { address: node.address, port: this.#wayTo(node).port }
    const witness = rule === 'mute' ? await IdleConnection.open(to, ANSWER_MS) : this.#ruled.get(`${rule} ${node.name}`)
    const isOver = async () =>
      rule === 'reset' ? witness?.isReset === true : (await this.#packetsMet(rule, node)) > before
    witness?.sendByte()
    const [fresh, unheard] = await Promise.all([
      attempt(to, rule === 'cut' ? SILENCE_MS : ANSWER_MS),
      this.#unheardAmong(node),
      witness === undefined ? undefined : until({ tries: ANSWER_MS / POLL_MS, everyMs: POLL_MS }, isOver),
    ])
    if (rule === 'mute') witness?.close()
    return {
      newConnection: fresh,
      oldConnection: witness === undefined ? 'none' : witness.isReset ? 'reset' : 'open',
      packetsMet: (await this.#packetsMet(rule, node)) - before,
      unheard,
    }
  }

  /** Returns the peers, and the node itself, that cannot connect to the node although no other fault explains it. */
  async #unheardAmong(node: LinkNode): Promise<readonly string[]> {
    const cutMeanwhile = this.#grudges.watch()
    const isExcused = (other: LinkNode) => {
      const cut = cutMeanwhile()
      const isFaulty = (from: string, to: string) => cut[to]?.includes(from) || this.#badLinks?.isDegraded({ from, to })
      return other.isOffline === true || isFaulty(other.name, node.name) || isFaulty(node.name, other.name)
    }
    const command = ['bash', '-c', TRY, node.address, String(this.#wayTo(node).port)]
    const tried = await Promise.all(
      this.#nodes.map(async (other) =>
        isExcused(other) || (await this.#channelOf(other).run(command)).isOk || isExcused(other) ? [] : [other.name],
      ),
    )
    return tried.flat()
  }

  /** Returns the number of packets that matched the rule, or 0 if the rule is not installed. */
  async #packetsMet(rule: ClientRule, node: LinkNode): Promise<number> {
    const { isOk, output } = await this.#channelOf(node).nft(`list table ip ${tableOf(rule)}`)
    return isOk ? metPackets(output) : 0
  }

  #wayTo({ clientPort: port = this.#way.port }: LinkNode): ClientWay {
    return { ...this.#way, port }
  }

  async #setRules(node: LinkNode, rules: string): Promise<void> {
    const { isOk, output } = await this.#channelOf(node).nft(rules)
    if (!isOk) throw failure(node, 'set the client rules', output)
  }
}

function failure({ name }: LinkNode, action: string, detail: string): EnvironmentError {
  return new EnvironmentError('LINKS_FAILED', `could not ${action} of ${name}: ${detail.split('\n')[0]}`, {
    hint: 'the kernel must have nf_tables with reject and sets, and the helper container of the node must run',
    facts: { node: name },
  })
}
