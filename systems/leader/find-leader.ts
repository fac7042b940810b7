/**
 * Finds a cluster's leader by asking all its nodes. A plan does that every few tens of ms, and just when the old leader is
 * paused, dead or cut off. So a call ends as soon as a majority agrees, and the connections stay open between calls.
 */
import type { LiveCluster, NodeAddress } from '../../harness/contracts/container-system.ts'
import type { Settings } from '../../harness/contracts/options.ts'
import { AskedNode, type ConnectNode } from './asked-node.ts'

/** The latest answer of each node that has answered, by the node's name. */
export type Answers<Answer> = ReadonlyMap<string, Answer>

export type LeaderRules<Answer> = {
  readonly connect: ConnectNode<Answer>
  /**
   * Maps each node to the leader that it follows. Omit it if nodes report only whether they themselves lead. A node
   * that claims to lead is then believed once every other node has answered or has been silent for `CLAIM_GRACE_MS`.
   */
  votes?(answers: Answers<Answer>, nodes: readonly NodeAddress[]): ReadonlyMap<string, string | undefined>
  /** If set, the leader that a majority names counts only once it has confirmed that itself. */
  readonly mustConfirm?: true
  /** The fallback that picks the leader when no majority agrees on one, for example because most nodes are down. */
  withoutMajority(answers: Answers<Answer>, nodes: readonly NodeAddress[]): string | undefined
}

/** The signature of `ContainerSystem.leader`. The finders here ignore `settings`. */
export type FindLeader = (
  nodes: readonly NodeAddress[],
  deadlineMs: number,
  settings?: Settings,
  cluster?: LiveCluster,
) => Promise<string | undefined>

/** While a call waits for a silent node, it asks the others again at this interval, since they may elect a leader. */
const ASK_AGAIN_MS = 25
const CLAIM_GRACE_MS = 200

/**
 * The returned function keeps its connections until the cluster stops, and keeps nothing if it is given no cluster.
 * `rules` may be a function, which is called once for each cluster.
 */
export function leaderFinder<Answer>(
  rules: LeaderRules<Answer> | ((cluster: LiveCluster | undefined) => LeaderRules<Answer>),
): FindLeader {
  const kept = new WeakMap<LiveCluster, AskedCluster<Answer>>()
  const open = (cluster?: LiveCluster) => new AskedCluster(typeof rules === 'function' ? rules(cluster) : rules)
  return (nodes, deadlineMs, _, cluster) => {
    if (cluster === undefined || cluster.stopped.aborted) {
      const once = open()
      return once.leader(nodes, deadlineMs).finally(() => once.keepOnly([]))
    }
    const asked = kept.get(cluster) ?? open(cluster)
    if (!kept.has(cluster)) cluster.stopped.addEventListener('abort', () => asked.keepOnly([]))
    kept.set(cluster, asked)
    return asked.leader(nodes, deadlineMs)
  }
}

class AskedCluster<Answer> {
  readonly #rules: LeaderRules<Answer>
  readonly #asked = new Map<string, AskedNode<Answer>>()
  /** Every node that a majority has ever named as leader. All but the latest are deposed, even if they still claim to lead. */
  readonly #everFollowed = new Set<string>()
  #followed: string | undefined

  constructor(rules: LeaderRules<Answer>) {
    this.#rules = rules
  }

  /** Closes the connections to all other nodes. A node may have left the cluster, or have got another address. */
  keepOnly(nodes: readonly NodeAddress[]): void {
    const kept = nodes.map(keyOf)
    for (const [key, asked] of this.#asked) {
      if (kept.includes(key)) continue
      asked.close()
      this.#asked.delete(key)
    }
  }

  leader(nodes: readonly NodeAddress[], deadlineMs: number): Promise<string | undefined> {
    this.keepOnly(nodes)
    const all = new Map(nodes.map((node) => [node.name, this.#askedNode(node)]))
    const [idle, awaited] = [new Map(all), new Map(all)]
    const answers = new Map<string, Answer>()
    const { promise, resolve, reject } = Promise.withResolvers<string | undefined>()
    let isOver = false
    const look = () => {
      try {
        const found = isOver ? undefined : this.#decide(answers, nodes, [...awaited.values()])
        if (found !== undefined) resolve(found.leader)
      } catch (error) {
        reject(error)
      }
    }
    const askIdle = () => {
      for (const [name, asked] of idle)
        void asked.ask(deadlineMs).then((answer) => {
          if (answer === undefined) answers.delete(name)
          else answers.set(name, answer)
          awaited.delete(name)
          idle.set(name, asked)
          look()
        })
      idle.clear()
      look()
    }
    const timer = setInterval(askIdle, ASK_AGAIN_MS)
    askIdle()
    return promise.finally(() => {
      isOver = true
      clearInterval(timer)
    })
  }

  #askedNode(node: NodeAddress): AskedNode<Answer> {
    const asked = this.#asked.get(keyOf(node)) ?? new AskedNode(node, this.#rules.connect)
    this.#asked.set(keyOf(node), asked)
    return asked
  }

  /** Determines the leader from the answers so far. Returns undefined if the nodes that have neither answered nor failed may still change the result. */
  #decide(
    answers: Answers<Answer>,
    nodes: readonly NodeAddress[],
    awaited: readonly AskedNode<Answer>[],
  ): { readonly leader: string | undefined } | undefined {
    const rules = this.#rules
    const votes = rules.votes?.(answers, nodes)
    if (votes === undefined) {
      const leader = rules.withoutMajority(answers, nodes)
      const isSettled = awaited.every(({ silentMs }) => leader !== undefined && silentMs >= CLAIM_GRACE_MS)
      return isSettled ? { leader } : undefined
    }
    const chosen = choiceOfMajority([...votes.values()], nodes.length)
    if (chosen !== undefined) {
      this.#followed = chosen
      this.#everFollowed.add(chosen)
      if (rules.mustConfirm !== true || votes.get(chosen) === chosen) return { leader: chosen }
    }
    if (awaited.length > 0) return undefined
    const leader = chosen === undefined ? rules.withoutMajority(answers, nodes) : undefined
    const isDeposed = leader !== undefined && leader !== this.#followed && this.#everFollowed.has(leader)
    return { leader: isDeposed ? undefined : leader }
  }
}

function choiceOfMajority(votes: readonly (string | undefined)[], nodes: number): string | undefined {
  return votes.find((vote) => vote !== undefined && votes.filter((other) => other === vote).length > nodes / 2)
}

function keyOf({ name, address, port }: NodeAddress): string {
  return `${name} ${address} ${port}`
}
