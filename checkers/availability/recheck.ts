/**
 * Rechecks `--max-outage` independently, with a stopwatch that runs only during the time that counts towards the limit. It shares only the
 * classification of requests with the checker, and scans the operations of the cluster, each node and each queue separately.
 */
import type { RecheckFinding, RunFacts } from '../../harness/contracts/checker.ts'
import { type History, NO_PAIR } from '../../harness/core/history/history.ts'
import { type ClientOp, isClientOp, isFaultOp, isPhaseOp } from '../../harness/core/history/op.ts'
import { LONG_OUTAGE } from '../../harness/core/outages/outage.ts'
import {
  BLOCKED_NS,
  HELD_NS,
  IDLE_NS,
  isSuccess,
  ON_QUEUE,
  RECEIVES,
  serviceAsked,
} from '../../harness/core/outages/requests.ts'

/** Running totals at one op: the time that ordeal was not paused, the part of it with a connected majority, and the faults begun. */
type Reading = {
  readonly op: ClientOp
  readonly awake: number
  readonly counted: number
  readonly faults: number
  readonly isAside: boolean
}

export function recheckOutages(
  history: History,
  { maxOutageMs = Infinity, conditions }: RunFacts,
): readonly RecheckFinding[] {
  const all = readings(history, conditions)
  const finalNs = [...history.ops()].find((op) => isPhaseOp(op) && op.value.phase === 'final')?.time ?? Infinity
  const onQueues = all.filter(({ op }) => op.key !== undefined && ON_QUEUE.has(op.f) && history.columns.keys.length > 1)
  return [[undefined, all] as const, ...Map.groupBy(onQueues, ({ op }) => op.key)].flatMap(([key, ofScope]) => {
    const { write = [], read = [] } = Object.groupBy(ofScope, ({ op }) => serviceAsked(history, op.index) ?? 'neither')
    const isLong = Math.max(longest(history, write, finalNs), longest(history, read, finalNs)) > maxOutageMs * 1e6
    return isLong ? [{ name: LONG_OUTAGE, ...(key !== undefined && { key }) }] : []
  })
}

function readings(history: History, conditions: RunFacts['conditions']): readonly Reading[] {
  const { majorities = [], pauses = [], startingUntilNs = {} } = conditions ?? {}
  const events = [
    ...majorities.map(({ timeNs, nodes }) => ({ time: timeNs, nodes })),
    ...pauses.flatMap(({ fromNs, toNs }) => [
      { time: fromNs, pause: 1 },
      { time: toNs, pause: -1 },
    ]),
    ...history.ops(),
  ].sort((a, b) => a.time - b.time)
  const found: Reading[] = []
  let [now, awake, counted, faults, paused, up] = [0, 0, 0, 0, 0, [] as readonly string[]]
  for (const event of events) {
    if (paused === 0) awake += event.time - now
    if (paused === 0 && up.length > 0) counted += event.time - now
    now = event.time
    if ('nodes' in event) up = event.nodes
    else if ('pause' in event) paused += event.pause
    else if (isFaultOp(event)) faults += Number(event.value.phase === 'planned')
    else if (isClientOp(event))
      found.push({
        op: event,
        awake,
        counted,
        faults,
        isAside:
          event.time < (startingUntilNs[event.process] ?? 0) ||
          (up.length > 0 && event.node !== undefined && !up.includes(event.node)),
      })
  }
  return found
}

function longest(history: History, ofScope: readonly Reading[], finalNs: number): number {
  const { pair, time } = history.columns
  const successes = ofScope.filter(({ op }) => isSuccess(history, op.index))
  let [most, sum, next, waiting, before] = [0, 0, 0, 0, undefined as Reading | undefined]
  for (const reading of ofScope) {
    const { op, awake, counted, faults, isAside } = reading
    if (reading === successes[next] && (time[pair[op.index] as number] as number) >= finalNs) break
    if (reading === successes[next]) [sum, next, waiting, before] = [0, next + 1, 0, undefined]
    const answer = pair[op.index] as number
    if (op.type !== 'invoke' || isAside || answer === NO_PAIR) continue
    if (isSuccess(history, answer) && (RECEIVES.has(op.f) || (successes[next]?.awake ?? 0) - awake < HELD_NS)) continue
    if (before && op.time <= waiting + IDLE_NS && (faults === before.faults || op.time <= before.op.time + BLOCKED_NS))
      sum += counted - before.counted
    most = Math.max(most, sum)
    waiting = Math.max(waiting, time[answer] as number)
    before = reading
  }
  return most
}
