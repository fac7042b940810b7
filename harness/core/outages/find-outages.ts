/**
 * Finds the outages of a history in one pass. A request that is not served shows that the service was down when it was sent. Its timeout
 * shows nothing, since a lost request also stays unanswered after a recovery. So the lower bound runs from the first such request to the
 * last, and the upper bound from the sending of the last success before them to the answer of the next.
 */
import { type History, NEMESIS, NO_NAME, NO_PAIR, OP_TYPES } from '../history/history.ts'
import { isFaultOp, isPhaseOp } from '../history/op.ts'
import { lowerBound } from '../lower-bound.ts'
import { type Conditions, type Outage, overlapNs, type Period } from './outage.ts'
import {
  BLOCKED_NS,
  HELD_NS,
  IDLE_NS,
  isSuccess,
  ON_QUEUE,
  RECEIVES,
  SHORTEST_OUTAGE_NS,
  serviceAsked,
} from './requests.ts'

/** A possible outage. `asked` lists the requests since the last success. `servedNs` is when the newest successful request was sent. */
type Gap = { readonly scope: Pick<Outage, 'of' | 'node' | 'key'>; readonly asked: number[]; servedNs: number }

type Evidence = Conditions & {
  readonly history: History
  readonly changesNs: readonly number[]
  readonly faultsNs: number[]
}

/**
 * Returns the outages of the cluster, of each node and of each topic or queue, the longest first. A caller that blames the store for them
 * gives `startingUntilNs`, which leaves out the requests of clients that may have been starting.
 */
export function findOutages(
  history: History,
  { majorities, pauses }: Conditions = { majorities: [], pauses: [] },
  startingUntilNs?: Conditions['startingUntilNs'],
): readonly Outage[] {
  const { time, type, pair, process, f, node, key, functions, nodes, keys } = history.columns
  const evidence: Evidence = {
    history,
    majorities,
    pauses,
    changesNs: majorities.map(({ timeNs }) => timeNs),
    faultsNs: [],
  }
  const gaps = { write: new Map<number, Gap>(), read: new Map<number, Gap>() }
  const found: Outage[] = []
  let finalNs = Infinity
  const close = (gap: Gap, endNs: number): void => {
    // After a successful final read, report only per-node outages: clients stop once served, so only a broken node's may be left.
    const isOver = gap.scope.node === undefined && gap.servedNs >= finalNs
    const outage = !isOver && endNs - gap.servedNs >= SHORTEST_OUTAGE_NS && outageOf(gap, endNs, evidence)
    if (outage) found.push(outage)
    gap.asked.length = 0
  }
  const note = (index: number, id: number, scope: Gap['scope']): void => {
    const gap = gaps[scope.of].get(id) ?? { scope, asked: [], servedNs: 0 }
    gaps[scope.of].set(id, gap)
    if (OP_TYPES[type[index] as number] === 'invoke') gap.asked.push(index)
    else if (isSuccess(history, index)) {
      close(gap, time[index] as number)
      gap.servedNs = Math.max(gap.servedNs, time[pair[index] as number] as number)
    }
  }
  for (let index = 0; index < history.length; index++) {
    const op = process[index] === NEMESIS && history.op(index)
    if (op && isFaultOp(op) && op.value.phase === 'planned') evidence.faultsNs.push(op.time)
    if (op && isPhaseOp(op) && op.value.phase === 'final') finalNs = op.time
    const of = serviceAsked(history, index)
    if (of === undefined) continue
    const isStarting = (time[index] as number) < (startingUntilNs?.[process[index] as number] ?? -Infinity)
    if (isStarting && !isSuccess(history, index)) continue
    const [n, k] = [node[index] as number, key[index] as number]
    note(index, NO_NAME, { of })
    // With only one node or one queue, its outages equal the cluster's and are not listed separately.
    if (n !== NO_NAME && nodes.length > 1) note(index, n, { of, node: nodes[n] as string })
    if (k !== NO_NAME && keys.length > 1 && ON_QUEUE.has(functions[f[index] as number] as string))
      note(index, nodes.length + k, { of, key: keys[k] as string })
  }
  for (const gap of [...gaps.write.values(), ...gaps.read.values()]) close(gap, Infinity)
  // Rank by proven plus possible duration: if all clients block at once, they send nothing more, so the proven part is tiny.
  const size = (outage: Outage) => outage.leastNs + awakeNs(outage, pauses)
  return found.sort((a, b) => size(b) - size(a))
}

function outageOf({ scope, asked, servedNs }: Gap, endNs: number, evidence: Evidence): Outage | undefined {
  const { history, faultsNs, pauses } = evidence
  const { time, pair } = history.columns
  const unserved = asked.filter(
    (index) => isUnserved(index, endNs, evidence) && (scope.node !== undefined || !missesMajority(index, evidence)),
  )
  const [first, last] = [unserved[0], unserved.at(-1)]
  if (first === undefined || last === undefined) return undefined
  const fromNs = time[first] as number
  let [leastNs, majorityNs, previousNs, waitedUntilNs] = [0, 0, fromNs, fromNs]
  for (const index of unserved) {
    const sentNs = time[index] as number
    const mayHaveRecovered =
      sentNs - previousNs > BLOCKED_NS && (faultsNs[lowerBound(faultsNs, previousNs + 1)] ?? Infinity) <= sentNs
    if (sentNs - waitedUntilNs <= IDLE_NS && !mayHaveRecovered) {
      const between = { fromNs: previousNs, toNs: sentNs }
      leastNs += awakeNs(between, pauses)
      majorityNs += withMajorityNs(between, scope.node, evidence)
    }
    previousNs = sentNs
    waitedUntilNs = Math.max(waitedUntilNs, time[pair[index] as number] as number)
  }
  const period = { fromNs, toNs: endNs - waitedUntilNs <= IDLE_NS ? endNs : waitedUntilNs }
  if (awakeNs(period, pauses) < SHORTEST_OUTAGE_NS) return undefined
  return {
    ...scope,
    ...period,
    leastNs,
    ...(endNs < Infinity && { mostNs: endNs - servedNs }),
    ...(evidence.majorities.length > 0 && { majorityNs }),
    requests: unserved.length,
    ops: [...new Set([first, last])],
  }
}

function isUnserved(index: number, endNs: number, { history, pauses }: Evidence): boolean {
  const { time, pair, f, functions } = history.columns
  // A history that was cut off does not say what became of its last requests.
  if (pair[index] === NO_PAIR) return false
  if (!isSuccess(history, pair[index] as number)) return true
  return (
    !RECEIVES.has(functions[f[index] as number] as string) &&
    awakeNs({ fromNs: time[index] as number, toNs: endNs }, pauses) >= HELD_NS
  )
}

/** True if the request went to a node outside the connected majority. Its failure then does not show that the majority was down. */
function missesMajority(index: number, { history: { columns }, majorities, changesNs }: Evidence): boolean {
  const node = columns.nodes[columns.node[index] as number]
  const majority = majorities[lowerBound(changesNs, (columns.time[index] as number) + 1) - 1]?.nodes ?? []
  return node !== undefined && majority.length > 0 && !majority.includes(node)
}

function withMajorityNs(
  { fromNs, toNs }: Period,
  node: string | undefined,
  { majorities, changesNs, pauses }: Evidence,
): number {
  const first = lowerBound(changesNs, fromNs + 1) - 1
  return majorities.slice(first, lowerBound(changesNs, toNs)).reduce((sum, { timeNs, nodes }, i, all) => {
    const counts = node === undefined ? nodes.length > 0 : nodes.includes(node)
    return counts ? sum + awakeNs({ fromNs: Math.max(fromNs, timeNs), toNs: all[i + 1]?.timeNs ?? toNs }, pauses) : sum
  }, 0)
}

function awakeNs(period: Period, pauses: readonly Period[]): number {
  return pauses.reduce((rest, pause) => rest - overlapNs(period, pause), period.toNs - period.fromNs)
}
