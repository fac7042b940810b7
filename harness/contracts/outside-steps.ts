/** These steps need nothing of a store but its client, so they also work on one that cannot be asked for its leader or its log. */
import type { Grudge } from '../core/faults/fault.ts'
import type { FoundValue } from '../core/found-value.ts'
import { listed } from '../core/listed.ts'
import type { ClientRequest } from './client.ts'
import { ANY_CLIENT, NotReached } from './script.ts'
import { checkedStep, type Step } from './script-calls.ts'
import { begin, cut, type Finished, finish, now, sleep } from './script-steps.ts'

/** A follower may pass a request to a leader that is gone, so the first tries are short. Later ones get longer. */
const FIRST_TRY_MS = 400
const PAUSE_MS = 40
/** Even a slow store answers a request within this time. */
export const ANSWER_MS = 10_000

export type Served = Finished & { readonly node: string }

/**
 * Returns the grudge that leaves only the links inside each group. Groups may overlap, and a node in none is isolated.
 * @example
 * yield* steps.cut(steps.onlyLinks(nodes, [['n1', 'n2']]))
 */
export function onlyLinks(nodes: readonly string[], groups: readonly (readonly string[])[]): Grudge {
  const isCut = (a: string, b: string) => a !== b && !groups.some((group) => group.includes(a) && group.includes(b))
  const dropped = nodes.map((node) => [node, nodes.filter((other) => isCut(node, other))] as const)
  return Object.fromEntries(dropped.filter(([, others]) => others.length > 0))
}

/**
 * Tries the nodes in turn until one answers ok. Throws NotReached after the deadline. A write without an answer may still
 * take effect, so give a function that makes a new one for each try, from 1 on.
 * @example
 * const { node, completion } = yield* steps.firstToServe(nodes, { f: 'read', key: 'k', value: null }, 30_000)
 */
export function firstToServe(
  nodes: readonly string[],
  request: ClientRequest | ((tries: number) => ClientRequest),
  deadlineMs: number,
): Step<Served> {
  return checkedStep(firstToServe, { nodes, deadlineMs }, function* (): Step<Served> {
    const result = yield* tryInTurn(nodes, request, deadlineMs)
    if (typeof result !== 'string') return result
    throw new NotReached(`${listed(nodes)} did not serve within ${Math.round(deadlineMs / 1000)} s (${result})`, {
      triesMax: 2,
    })
  })
}

/**
 * Works like `firstToServe`, but returns the nodes' last answers as text after the deadline.
 * @example
 * const isServed = typeof (yield* tryInTurn(nodes, request, 5_000)) !== 'string'
 */
export function* tryInTurn(...[nodes, request, deadlineMs]: Parameters<typeof firstToServe>): Step<Served | string> {
  const beganNs = yield* now()
  const lastAnswers = new Map<string, string>()
  let [tries, waitedMs] = [0, 0]
  while (waitedMs < deadlineMs) {
    for (const node of nodes) {
      const next = typeof request === 'function' ? request(++tries) : request
      const operation = yield* begin(node, next, FIRST_TRY_MS + Math.round(waitedMs / 6), ANY_CLIENT)
      const completion = yield* finish(operation)
      if (completion.type === 'ok') return { node, operation, completion }
      lastAnswers.set(node, `${node}: ${completion.error?.message || 'no answer'}`)
    }
    yield* sleep(PAUSE_MS + Math.round(waitedMs / 30))
    waitedMs = ((yield* now()) - beganNs) / 1e6
  }
  return [...lastAnswers.values()].join('; ')
}

/**
 * Waits until one of the nodes acknowledges a write. It goes to a key of its own, so that it hides no other write.
 * @example
 * yield* steps.commit(['n2', 'n3'], 30_000)
 */
export function commit(nodes: readonly string[], deadlineMs: number): Step<Served> {
  return checkedStep(commit, { nodes, deadlineMs }, function* (): Step<Served> {
    const key = `commit-${Math.round((yield* now()) / 1000)}`
    const { readMs = Infinity, commitMs = Infinity, writtenKey = key, writesFirst } = yield { do: 'patience' }
    const limitMs = Math.min(deadlineMs, commitMs)
    // Poll with reads first, because each write that times out needs a new client. But a leader without a no-op needs a write.
    const read = { f: 'read', key: writtenKey, value: null }
    const poll = readMs < deadlineMs ? tryInTurn : firstToServe
    const reader = writesFirst ? '' : yield* poll(nodes, read, Math.min(readMs, limitMs))
    const write = (value: number) => ({ f: 'write', key: `${key}-${value}`, value })
    return yield* firstToServe(
      typeof reader === 'string' ? nodes : [...new Set([reader.node, ...nodes])],
      write,
      limitMs,
    )
  })
}

/**
 * Makes a node the leader by cuts alone. A bare majority with this node commits a write, and then the node is linked only to
 * members that lack it. None of those can win an election (Raft paper, 5.4.1). If the node already leads, no election is needed.
 * The last cut stays in force, and `followers` are the members that the leader still reaches: the last ones of `members`.
 * @example
 * const { followers } = yield* steps.elect('n2', nodes, 30_000)
 */
export function elect(
  node: string,
  members: readonly string[],
  deadlineMs: number,
): Step<Served & { readonly followers: readonly string[]; readonly links: readonly (readonly string[])[] }> {
  return checkedStep(elect, { nodes: [node, members].flat(), deadlineMs }, function* () {
    const others = members.filter((member) => member !== node)
    if (others.length < 2) throw new NotReached('cuts can elect a node only among three or more', { triesMax: 1 })
    const votes = Math.ceil(others.length / 2)
    const [first, followers] = [[node, ...others.slice(0, votes)], others.slice(-votes)]
    yield* cut(onlyLinks([node, ...others], [first]))
    yield* commit(first, deadlineMs)
    // In an even-sized cluster one follower also has the write and could win the election, so cut it off from the other followers.
    const links = [true, false].map((has) => [node, ...followers.filter((each) => first.includes(each) === has)])
    yield* cut(onlyLinks([node, ...others], links))
    return { ...(yield* commit([node, ...followers], deadlineMs)), followers, links }
  })
}

/**
 * Returns the nodes whose files hold this value, and the places. Use a value that cannot be there by chance, such as a number of
 * ten digits. Bytes show that a write arrived, but not that it was synced or still counts, and compression hides them.
 * @example
 * const { nodes } = yield* steps.holders(1_928_374_655)
 */
export function holders(
  value: number | string,
): Step<{ readonly nodes: readonly string[]; readonly places: readonly FoundValue[] }> {
  return checkedStep(holders, {}, function* (): ReturnType<typeof holders> {
    const { found, seen } = yield { do: 'find', values: [value] }
    if (found === undefined) throw new NotReached(seen, { triesMax: 2 })
    return { nodes: [...new Set(found.map(({ node }) => node))], places: found }
  })
}
