/**
 * Derives, from a history of the `leadership` workload, when each node believed that it was the leader. The checker and
 * the report both use this.
 */

import type { Claim } from './election.ts'
import { type OwnFamilies, takesStep } from './faults/conduct.ts'
import { type History, NEMESIS } from './history/history.ts'
import { isFaultOp } from './history/op.ts'
import type { Period } from './outages/outage.ts'

/** An operation that ended ok. `invoked` and `completed` are indices of ops. */
export type OkAnswer<Value> = {
  readonly node: string
  readonly invoked: number
  readonly completed: number
  readonly invokedNs: number
  readonly completedNs: number
  readonly value: Value
}

/**
 * A tenure is a series of consecutive `leads` operations in which one node claims to be the leader with the same
 * fencing token. The node led at least from the completion of the first to the invocation of the last.
 */
export type Tenure = {
  readonly node: string
  readonly token: number
  readonly first: OkAnswer<Claim>
  readonly last: OkAnswer<Claim>
}

const OK = 1

/**
 * Returns the ok operations of the function `name`, in order of completion. In a history without nodes, each process
 * counts as a node.
 */
export function answersOf<Value>({ columns, length }: History, name: string): OkAnswer<Value>[] {
  const { f, functions, type, node, nodes, process, pair, time, value } = columns
  const wanted = functions.indexOf(name)
  const answers: OkAnswer<Value>[] = []
  for (let completed = 0; completed < length; completed++) {
    if (f[completed] !== wanted || type[completed] !== OK) continue
    const invoked = pair[completed] as number
    answers.push({
      node: nodes[node[invoked] as number] ?? `process ${process[invoked]}`,
      invoked,
      completed,
      invokedNs: time[invoked] as number,
      completedNs: time[completed] as number,
      value: value[completed] as Value,
    })
  }
  return answers
}

/**
 * Yields each answer to `leads` ("are you the leader?") together with the kill or pause, if any, that hit its node
 * since that node's previous answer.
 */
export function* claimsAfterStops(history: History, claims: readonly OkAnswer<Claim>[], own: OwnFamilies | undefined) {
  const stops = new Map<string, 'kill' | 'pause'>()
  let index = 0
  for (const claim of claims) {
    for (; index < claim.completed; index++) {
      const op = history.columns.process[index] === NEMESIS ? history.op(index) : undefined
      if (op === undefined || !isFaultOp(op)) continue
      const stop = takesStep(op.f, own, 'process kill', 'process power') ? 'kill' : 'pause'
      if (stop === 'pause' && !takesStep(op.f, own, 'process pause')) continue
      // Mark a node as stopped when a kill or pause is applied, and again when a pause is healed. Neither record alone
      // is enough: a real node can answer before the heal is recorded, and a simulated one after the pause is recorded.
      if (op.value.phase === 'applied' || (op.value.phase === 'healed' && stop === 'pause'))
        for (const node of op.value.nodes) stops.set(node, stop)
    }
    yield { claim, stop: stops.get(claim.node) }
    stops.delete(claim.node)
  }
}

/**
 * Returns the leaders' tenures in order of their first answers. A kill or pause ends a tenure, because a node that is
 * not running does not lead.
 */
export function tenuresOf(
  history: History,
  own: OwnFamilies | undefined,
  claims = answersOf<Claim>(history, 'leads'),
): readonly Tenure[] {
  const tenures: Tenure[] = []
  const open = new Map<string, { readonly token: number; last: OkAnswer<Claim> }>()
  for (const { claim, stop } of claimsAfterStops(history, claims, own)) {
    const { node, value } = claim
    const current = open.get(node)
    if (value.token === null) open.delete(node)
    else if (current?.token === value.token && stop === undefined) current.last = claim
    else {
      const tenure = { node, token: value.token, first: claim, last: claim }
      tenures.push(tenure)
      open.set(node, tenure)
    }
  }
  return tenures
}

/** Returns the periods with several leaders and the periods with no leader, from the first leader until `endNs`. */
export function periodsOf(tenures: readonly Tenure[], endNs: number): { overlaps: Period[]; gaps: Period[] } {
  const changes = tenures
    .flatMap(({ first, last }) => [
      { atNs: first.completedNs, by: 1 },
      { atNs: Math.max(first.completedNs, last.invokedNs), by: -1 },
    ])
    .sort((a, b) => a.atNs - b.atNs)
  const periods = { overlaps: [] as Period[], gaps: [] as Period[] }
  let leaders = 0
  for (const [i, { atNs: fromNs, by }] of changes.entries()) {
    leaders += by
    const toNs = changes[i + 1]?.atNs ?? endNs
    if (leaders === 1 || toNs <= fromNs) continue
    const list = leaders === 0 ? periods.gaps : periods.overlaps
    const adjacent = list.at(-1)?.toNs === fromNs ? list.pop() : undefined
    list.push({ fromNs: adjacent?.fromNs ?? fromNs, toNs })
  }
  return periods
}
