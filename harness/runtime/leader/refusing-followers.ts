/**
 * Lets the default readiness check accept a store whose followers refuse clients. They look like nodes that are starting or stuck, so at
 * start-up exactly one node must serve for a while. Once all nodes of a cluster have served, a refusal no longer counts as ready.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import type { ContainerSystem, NodeAddress } from '../../contracts/container-system.ts'
import { ReadRefused } from '../../core/read-refused.ts'

/** Matches the usual wording of a follower's refusal, and the HTTP codes of a redirect and of a misdirected request. */
const FOLLOWS = [
  /\b(not|non|isn.t)(\b.{0,13})?(leader|primary|master)/i,
  /\bleader is\b|wrong.?leader|\bfollowers?\b(?![-.:]?\w)|redirect|\bmoved/i,
  /(?<![\w.:-])(30[1278]|421)\b(?! ?ms)/,
]
/** Matches the errors of a client that got no answer, and of a node that has lost its leader. They overrule a follower's wording. */
const STUCK = [
  /timed?.?out|deadline|no answer|ECONN|EPIPE|\bEOF|hang up|unreach|exit code|broken pipe/i,
  /connection (was )?(refused|reset|closed|lost)|(not|n.t|unable to|failed to) (be )?(reach|connect|contact|find)/i,
  /\bno.?(known )?leader|leader (is )?(unknown|unavailable|down|lost|not (known|available))/i,
]
/** Matches the other errors of a node that is not up. A follower may use these words too, as in 'not the leader, connect to n1'. */
const NOT_UP = /connect|loading|starting|initiali|recover|syncing|not.?ready/i
/** How long exactly one node must serve before its peers count as refusing followers. Any follower may refuse until it knows the leader. */
const STEADY_MS = { ifSaid: 1_500, otherwise: 10_000 }

type Ready = ContainerSystem['ready']

/** Call this once for each cluster. `size` is the number of nodes that clients call. If followers refuse, it calls `onMessage` once. */
export function acceptingFollowers(
  ready: Ready,
  size: number,
  onMessage: (line: string) => void,
  nowMs = () => performance.now(),
): Ready {
  const probes = new Probes(ready)
  /** The kinds of refusal that the followers gave at the start. */
  let usual: readonly string[] | undefined
  let steady: { readonly leader: string; readonly sinceMs: number } | undefined
  let haveAllServed = false

  function learn(): void {
    const { serving, refusals } = probes
    const [leader] = serving
    const isSaid = refusals.every((why) => says(why, FOLLOWS))
    if (leader === undefined || refusals.length !== size - 1 || (!isSaid && size < 3)) {
      steady = undefined
      return
    }
    if (steady?.leader !== leader) steady = { leader, sinceMs: nowMs() }
    if (nowMs() - steady.sinceMs < (isSaid ? STEADY_MS.ifSaid : STEADY_MS.otherwise)) return
    usual = refusals.map(kindOf)
    onMessage(`note: only one node serves reads, so ordeal takes the others for followers. They answer: ${refusals[0]}`)
  }

  return async (node, deadlineMs) => {
    if (node.clients === false || haveAllServed) return ready(node, deadlineMs)
    const endMs = nowMs() + deadlineMs
    try {
      await probes.ask(node, deadlineMs)
      haveAllServed = usual === undefined && probes.serving.length === size
    } catch (error) {
      const why = refusalIn(error)
      // Asking the peers gets only half of the remaining time, so that a silent peer does not time out this node's readiness check.
      const isLed = why !== undefined && (await probes.servesBeside(node, (endMs - nowMs()) / 2))
      if (usual === undefined) learn()
      if (!isLed || usual === undefined || !(says(why, FOLLOWS) || usual.includes(kindOf(why)))) throw error
    }
  }
}

/** Keeps each node's latest answer. Callers share a probe that is under way, since each may start a client program. */
class Probes {
  readonly #ready: Ready
  readonly #nodes = new Map<string, { readonly node: NodeAddress; readonly deadlineMs: number }>()
  readonly #open = new Map<string, Promise<void>>()
  readonly #answers = new Map<string, { readonly serves: boolean; readonly refusal?: string | undefined }>()

  constructor(ready: Ready) {
    this.#ready = ready
  }

  get serving(): readonly string[] {
    return [...this.#answers].flatMap(([name, { serves }]) => (serves ? name : []))
  }

  get refusals(): readonly string[] {
    return [...this.#answers.values()].flatMap(({ refusal }) => refusal ?? [])
  }

  async ask(node: NodeAddress, deadlineMs: number): Promise<void> {
    const probe = this.#ready(node, deadlineMs)
    this.#nodes.set(node.name, { node, deadlineMs })
    this.#open.set(node.name, probe)
    try {
      await probe
      this.#answers.set(node.name, { serves: true })
    } catch (error) {
      this.#answers.set(node.name, { serves: false, refusal: refusalIn(error) })
      throw error
    } finally {
      this.#open.delete(node.name)
    }
  }

  /** Asks the other nodes anew, because the leader may have changed since they were found ready. */
  servesBeside({ name }: NodeAddress, withinMs: number): Promise<boolean> {
    const others = [...this.#nodes.values()].filter(({ node }) => node.name !== name)
    const serves = Promise.any(
      others.map(({ node, deadlineMs }) => this.#open.get(node.name) ?? this.ask(node, deadlineMs)),
    )
    return Promise.race([
      serves.then(() => true).catch(() => false),
      sleep(Math.max(1, withinMs), false, { ref: false }),
    ])
  }
}

/** Returns the node's error message if it may be a follower's refusal. */
function refusalIn(error: unknown): string | undefined {
  if (!(error instanceof ReadRefused) || says(error.why, STUCK)) return undefined
  return says(error.why, FOLLOWS) || !NOT_UP.test(error.why) ? error.why : undefined
}

/** Returns the node whose answer says most about a cluster that does not serve. It is no follower's refusal, and few others gave it. */
export function mostTelling(answers: ReadonlyMap<string, string>): string | undefined {
  const kinds = [...answers.values()].map(kindOf)
  const rank = (why: string) =>
    (says(why, FOLLOWS) ? answers.size : 0) + kinds.filter((kind) => kind === kindOf(why)).length
  return [...answers].sort(([, a], [, b]) => rank(a) - rank(b))[0]?.[0]
}

/** Names such as NotLeaderError and ERR_NOT_LEADER are split into words first. */
function says(why: string, patterns: readonly RegExp[]): boolean {
  const words = why.replace(/(?<=[a-z])(?=[A-Z])|_/g, ' ')
  return patterns.some((pattern) => pattern.test(words))
}

/** Drops the names and addresses in a refusal, which change with the leader. A status code stays. */
function kindOf(why: string): string {
  return why.replace(/[\w.:-]*\d[\w.:-]*/g, (word) => /^\D*([3-5]\d\d)\D*$/.exec(word)?.[1] ?? '')
}
