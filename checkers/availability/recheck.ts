/**
 * Rechecks `--max-outage` independently, with a stopwatch that runs only during the time that counts towards the limit. It shares only the
 * classification of requests with the checker, and scans the operations of the cluster, each node and each queue separately.
 */
import type { RecheckFinding, RunFacts } from '../../harness/contracts/checker.ts'
import { type History, NO_PAIR } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp, isFaultOp, isPhaseOp } from '../../harness/core/history/op.ts'
import { type Conditions, LONG_OUTAGE, overlapNs } from '../../harness/core/outages/outage.ts'
import {
  BLOCKED_NS,
  HELD_NS,
  IDLE_NS,
  isSuccess,
  outageKindAsked,
  PROBE_HELD_NS,
  queuesAsked,
  RECEIVES,
  sentByNs,
} from '../../harness/core/outages/requests.ts'
import { isProbe } from '../../harness/core/probes.ts'

/** Running totals at one op: the time in which ordeal ran and a connected majority was reachable, and the faults begun. */
type Reading = {
  readonly op: ClientOp
  readonly counted: number
  readonly faults: number
  readonly isAside: boolean
}

/** The reads or the writes of the cluster or of one queue, from their last success on. No outage reaches further back. */
type Stretch = { readonly key: string | undefined; since: Reading[] }

export function recheckOutages(
  history: History,
  { maxOutageMs = Infinity, conditions }: RunFacts,
): readonly RecheckFinding[] {
  const finalNs = history.ops().find((op) => isPhaseOp(op) && op.value.phase === 'final')?.time ?? Infinity
  const stretches = new Map<string, Stretch>()
  const long = new Set<string | undefined>()
  const measure = ({ key, since }: Stretch): void => {
    if (longest(history, since, finalNs, conditions) > maxOutageMs * 1e6) long.add(key)
  }
  for (const reading of readings(history, conditions)) {
    const { index } = reading.op
    const service = outageKindAsked(history, index, conditions?.rules)
    for (const key of service === undefined ? [] : [undefined, ...queuesAsked(history, index, conditions?.rules)]) {
      const stretch = stretches.get(`${service} ${key}`) ?? { key, since: [] }
      stretches.set(`${service} ${key}`, stretch)
      stretch.since.push(reading)
      if (!isSuccess(history, index)) continue
      measure(stretch)
      stretch.since = [reading]
    }
  }
  stretches.forEach(measure)
  return [...long].map((key) => ({ name: LONG_OUTAGE, ...(key !== undefined && { key }) }))
}

function* readings(history: History, conditions: RunFacts['conditions']): Generator<Reading> {
  const { majorities = [], pauses = [] } = conditions ?? {}
  const changes = [
    ...majorities.map(({ timeNs, nodes }) => ({ time: timeNs, nodes })),
    ...pauses.flatMap(({ fromNs, toNs }) => [
      { time: fromNs, pause: 1 },
      { time: toNs, pause: -1 },
    ]),
  ].sort((a, b) => a.time - b.time)
  const events = history.ops().flatMap((op) => {
    const later = changes.findIndex(({ time }) => time > op.time)
    return [...changes.splice(0, later === -1 ? changes.length : later), op]
  })
  let [now, counted, faults, paused, up] = [0, 0, 0, 0, [] as readonly string[]]
  for (const event of events) {
    if (paused === 0 && up.length > 0) counted += event.time - now
    now = event.time
    if ('nodes' in event) up = event.nodes
    else if ('pause' in event) paused += event.pause
    else if (isFaultOp(event)) faults += Number(event.value.phase === 'planned')
    else if (isClientOp(event)) {
      const isAside = up.length > 0 && event.node !== undefined && !up.includes(event.node)
      yield { op: event, counted, faults, isAside }
    }
  }
}

function longest(history: History, ofScope: readonly Reading[], finalNs: number, conditions?: Conditions): number {
  const { pauses = [], startingUntilNs, rules } = conditions ?? {}
  const { pair, time } = history.columns
  const successes = ofScope.filter(({ op }) => isSuccess(history, op.index))
  let [most, sum, next, waiting, before] = [0, 0, 0, 0, undefined as Reading | undefined]
  let provenNs = Infinity
  for (const reading of ofScope) {
    const { op, counted, faults, isAside } = reading
    if (reading === successes[next] && (time[pair[op.index] as number] as number) >= finalNs) break
    if (reading === successes[next]) [sum, next, waiting, before, provenNs] = [0, next + 1, 0, undefined, Infinity]
    if (rules?.hasSetUp && next === 0 && successes.length > 0) continue
    const answer = pair[op.index] as number
    if (op.type !== 'invoke' || isAside || answer === NO_PAIR) continue
    const wait = {
      fromNs: sentByNs(history, op.index, startingUntilNs, rules?.windows),
      toNs: successes[next]?.op.time ?? Number.MAX_VALUE,
    }
    if (wait.fromNs > wait.toNs) continue
    const heldNs = pauses.reduce((rest, pause) => rest - overlapNs(wait, pause), wait.toNs - wait.fromNs)
    const isPrompt = RECEIVES.has(op.f) || heldNs < (isProbe(op.process) ? PROBE_HELD_NS : HELD_NS)
    if (isSuccess(history, answer) && isPrompt) continue
    provenNs = Math.min(provenNs, wait.fromNs)
    if (op.time < provenNs) continue
    if (before && op.time <= waiting + IDLE_NS && (faults === before.faults || op.time <= before.op.time + BLOCKED_NS))
      sum += counted - before.counted
    most = Math.max(most, sum)
    waiting = Math.max(waiting, time[answer] as number)
    before = reading
  }
  return most
}
