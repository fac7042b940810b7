/**
 * Finds the outages of a history in one pass. A request that is not served shows that the service was down when it was sent. Its timeout
 * shows nothing, since a lost request also stays unanswered after a recovery. So the lower bound runs from the first such request to the
 * last, and the upper bound from the sending of the last success before them to the answer of the next.
 */
import { type History, NEMESIS, NO_NAME, NO_PAIR, OP_TYPES } from '../history/history.ts'
import { isFaultOp, isPhaseOp } from '../history/op.ts'
import { lowerBound } from '../lower-bound.ts'
import { isProbe } from '../probes.ts'
import { type Conditions, isProbed, type Outage, overlapNs, type Period } from './outage.ts'
import {
  BLOCKED_NS,
  HELD_NS,
  IDLE_NS,
  isSuccess,
  outageKindAsked,
  PROBE_HELD_NS,
  queuesAsked,
  RECEIVES,
  SHORTEST_OUTAGE_NS,
  sentByNs,
} from './requests.ts'

/** A possible outage. `asked` lists the requests since the last success. `servedNs` is when the newest successful request was sent. */
type Gap = { readonly scope: Pick<Outage, 'of' | 'node' | 'key'>; readonly asked: number[]; servedNs?: number }

type Evidence = Conditions & {
  readonly history: History
  readonly changesNs: readonly number[]
  readonly withMajorityNs: ReturnType<typeof majorityTimer>
  readonly faultsNs: number[]
}

/**
 * Returns the outages of the cluster, of each node and of each topic or queue, the longest first. A caller that blames the store for them
 * gives `startingUntilNs`, which leaves out the time that a client's start may explain.
 */
export function findOutages(
  history: History,
  conditions: Conditions = { majorities: [], pauses: [] },
  startingUntilNs?: Conditions['startingUntilNs'],
  isIgnored?: (process: number) => boolean,
): readonly Outage[] {
  const { time, type, pair, process, node, nodes } = history.columns
  const { majorities, pauses, rules } = conditions
  const evidence: Evidence = {
    ...conditions,
    history,
    startingUntilNs: startingUntilNs ?? {},
    withMajorityNs: majorityTimer(conditions),
    changesNs: majorities.map(({ timeNs }) => timeNs),
    faultsNs: [],
  }
  const gaps = { write: new Map<number | string, Gap>(), read: new Map<number | string, Gap>() }
  const found: Outage[] = []
  let finalNs = Infinity
  const close = (gap: Gap, endNs: number): void => {
    const { servedNs = 0 } = gap
    // After a successful final read, report only per-node outages: clients stop once served, so only a broken node's may be left.
    const isOver = gap.scope.node === undefined && servedNs >= finalNs
    const outage = !isOver && endNs - servedNs >= SHORTEST_OUTAGE_NS && outageOf(gap, endNs, evidence)
    if (outage) found.push(outage)
    gap.asked.length = 0
  }
  const note = (index: number, id: number | string, scope: Gap['scope']): void => {
    const gap: Gap = gaps[scope.of].get(id) ?? { scope, asked: [] }
    gaps[scope.of].set(id, gap)
    if (OP_TYPES[type[index] as number] === 'invoke') gap.asked.push(index)
    else if (isSuccess(history, index)) {
      close(gap, time[index] as number)
      gap.servedNs = Math.max(gap.servedNs ?? 0, time[pair[index] as number] as number)
    }
  }
  for (let index = 0; index < history.length; index++) {
    const op = process[index] === NEMESIS && history.op(index)
    if (op && isFaultOp(op) && op.value.phase === 'planned') evidence.faultsNs.push(op.time)
    if (op && isPhaseOp(op) && op.value.phase === 'final' && !op.value.isRepeated) finalNs = op.time
    const of = outageKindAsked(history, index, rules)
    if (of === undefined || isIgnored?.(process[index] as number)) continue
    const n = node[index] as number
    note(index, NO_NAME, { of })
    // With only one node, its outages equal the cluster's and are not listed separately.
    if (n !== NO_NAME && nodes.length > 1) note(index, n, { of, node: nodes[n] as string })
    for (const key of queuesAsked(history, index, rules)) note(index, key, { of, key })
  }
  for (const gap of [...gaps.write.values(), ...gaps.read.values()]) close(gap, Infinity)
  // Rank by proven plus possible duration: if all clients block at once, they send nothing more, so the proven part is tiny.
  const size = (outage: Outage) => outage.leastNs + awakeNs(outage, pauses)
  return withoutEchoes(found, conditions).sort((a, b) => size(b) - size(a))
}

/**
 * A queue without a probe seems to be down for as long as an outage of the cluster keeps its clients blocked. If the cluster has probes,
 * such an outage is left out, unless it is proven to be longer than the cluster's.
 */
function withoutEchoes(outages: readonly Outage[], conditions: Conditions): Outage[] {
  const ofCluster = outages.filter((each) => (each.node ?? each.key) === undefined && isProbed(each, conditions))
  const isEcho = (own: Outage) =>
    ofCluster.some(
      ({ of, servedNs = 0, toNs, mostNs = Infinity }) =>
        of === own.of && servedNs - HELD_NS <= own.fromNs && own.fromNs <= toNs && own.leastNs <= mostNs,
    )
  return outages.filter((each) => each.key === undefined || isProbed(each, conditions) || !isEcho(each))
}

function outageOf({ scope, asked, servedNs }: Gap, endNs: number, evidence: Evidence): Outage | undefined {
  const { history, faultsNs, pauses, rules, startingUntilNs, withMajorityNs } = evidence
  const { time, pair } = history.columns
  const failed = asked.filter(
    (index) => isUnserved(index, endNs, evidence) && (scope.node !== undefined || !missesMajority(index, evidence)),
  )
  // A client that was starting may have sent its request late, so the outage is proven only from when one had certainly left.
  const provenNs = failed.reduce(
    (least, index) => Math.min(least, sentByNs(history, index, startingUntilNs, rules?.windows)),
    Infinity,
  )
  const unserved = failed.filter((index) => (time[index] as number) >= provenNs)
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
      majorityNs += withMajorityNs(between, scope.node)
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
    ...(endNs < Infinity && { mostNs: endNs - (servedNs ?? 0) }),
    ...(servedNs !== undefined && { servedNs }),
    ...(rules?.hasSetUp && servedNs === undefined && endNs < Infinity && { isSetUp: true }),
    ...(evidence.majorities.length > 0 && { majorityNs }),
    requests: unserved.length,
    ops: [...new Set([first, last])],
  }
}

function isUnserved(index: number, endNs: number, { history, pauses, rules, startingUntilNs }: Evidence): boolean {
  const { process, pair, f, functions } = history.columns
  // A history that was cut off does not say what became of its last requests.
  if (pair[index] === NO_PAIR) return false
  const fromNs = sentByNs(history, index, startingUntilNs, rules?.windows)
  if (fromNs === Infinity || fromNs > endNs) return false
  if (!isSuccess(history, pair[index] as number)) return true
  return (
    !RECEIVES.has(functions[f[index] as number] as string) &&
    awakeNs({ fromNs, toNs: endNs }, pauses) >= (isProbe(process[index] as number) ? PROBE_HELD_NS : HELD_NS)
  )
}

/** True if the request went to a node outside the connected majority. Its failure then does not show that the majority was down. */
function missesMajority(index: number, { history: { columns }, majorities, changesNs }: Evidence): boolean {
  const node = columns.nodes[columns.node[index] as number]
  const majority = majorities[lowerBound(changesNs, (columns.time[index] as number) + 1) - 1]?.nodes ?? []
  return node !== undefined && majority.length > 0 && !majority.includes(node)
}

/** Returns a function that measures for how much of a period ordeal ran and a connected majority (with `node`, if given) was reachable. */
export function majorityTimer({ majorities, pauses }: Conditions): (period: Period, node?: string) => number {
  const changesNs = majorities.map(({ timeNs }) => timeNs)
  return ({ fromNs, toNs }, node) => {
    const first = lowerBound(changesNs, fromNs + 1) - 1
    return majorities.slice(first, lowerBound(changesNs, toNs)).reduce((sum, { timeNs, nodes }, i, all) => {
      const counts = node === undefined ? nodes.length > 0 : nodes.includes(node)
      return counts
        ? sum + awakeNs({ fromNs: Math.max(fromNs, timeNs), toNs: all[i + 1]?.timeNs ?? toNs }, pauses)
        : sum
    }, 0)
  }
}

function awakeNs(period: Period, pauses: readonly Period[]): number {
  return pauses.reduce((rest, pause) => rest - overlapNs(period, pause), period.toNs - period.fromNs)
}
