/** The waits that tell a slow service from a stuck one, and a late result from a missing one. */
import { because, type Doubt } from '../core/doubts/doubt.ts'
import { formatDurationMs } from '../core/duration.ts'
import { consumersOf, type Service } from './service.ts'
import { until } from './until.ts'

/** An instance gets twice the time of its first start, and this much more, before it is taken to be standing by. */
const STANDBY_MS = 15_000
/** Inputs that the service has passed may still be in the works, so a step ends only when none has finished for this long. */
const STRAGGLER_MS = 1_000
/** Kafka Connect commits only every 60 s. */
export const SLOWEST_COMMIT_MS = 70_000
const ASK_AGAIN_MS = 250

/** After a step, the service has `passedId` behind it. With `wasStuck`, it got there only because ordeal restarted it. */
export type Recovery = { readonly passedId?: number; readonly wasStuck?: true; readonly doubt?: Doubt }

/**
 * Waits until a new input of every partition has had its result. The patience counts from the last progress, and only while ordeal can
 * send inputs and read results. Returns 'not observed' if it could not do that for as long.
 */
export async function awaitNewResults(
  service: Service,
  patienceMs: number,
): Promise<'came' | 'stood still' | 'not observed'> {
  const { ledger, feed, results, signal } = service
  const { newestId } = ledger
  const spentMs = { 'stood still': 0, 'not observed': 0 }
  for (;;) {
    const beganMs = performance.now()
    if (await until(signal, ASK_AGAIN_MS, () => ledger.handledId > newestId)) return 'came'
    const state = (feed.problem ?? results.problem) === undefined ? 'stood still' : 'not observed'
    // Only the planned time counts, since a machine that was asleep has given the service no chance.
    spentMs[state] += ASK_AGAIN_MS
    if (ledger.movedMs(newestId) >= beganMs) spentMs['stood still'] = 0
    if (spentMs[state] >= patienceMs) return state
  }
}

export function whyNotObserved({ feed, results }: Service): string {
  if (feed.problem !== undefined) return `ordeal could not send inputs (${feed.problem})`
  return `ordeal could not read the results (${results.problem})`
}

export async function awaitConsumers(service: Service): Promise<void> {
  const { signal, start } = service
  await until(signal, STANDBY_MS + 2 * start.timeMs, () => consumersOf(service) >= start.consumers)
}

/** Waits until the service works again, which it has last done at `afterId`. If it does not, fresh instances show whether it is stuck. */
export async function awaitRecovery(service: Service, afterId: number): Promise<Recovery> {
  const { instances, ledger, patienceMs, signal } = service
  await awaitConsumers(service)
  const outcome = await awaitNewResults(service, patienceMs)
  if (outcome === 'not observed') return { doubt: because('not-recovered', whyNotObserved(service)) }
  if (outcome === 'stood still') {
    // An instance that is still starting, or that keeps exiting, is not stuck.
    const wereRunning =
      consumersOf(service) >= service.start.consumers &&
      instances.every(({ startedMs }) => performance.now() - startedMs >= patienceMs)
    if (!wereRunning) return { doubt: standstill(service, 'its instances kept exiting, or did not begin to consume') }
    await Promise.all(instances.map((each) => each.kill()))
    await Promise.all(instances.map((each) => each.start()))
    await awaitConsumers(service)
    if ((await awaitNewResults(service, patienceMs)) !== 'came')
      return { doubt: standstill(service, 'fresh instances did no better') }
  }
  const passedId = ledger.handledId
  const stragglers = () => ledger.missingBetween(afterId, passedId).length
  for (let left = stragglers(); left > 0 && (await until(signal, STRAGGLER_MS, () => stragglers() < left)); )
    left = stragglers()
  return { passedId, ...(outcome === 'stood still' && { wasStuck: true }) }
}

function standstill(service: Service, more: string): Doubt {
  const sentence = `new inputs waited ${formatDurationMs(service.patienceMs)} in vain for their results, and ${more}`
  const advice = "Look for the cause in the instances' logs. If the service is only slow, give a longer --recovery-time"
  return { ...because('not-recovered', sentence, advice), ...lastLinesOf(service) }
}

/** Returns the end of the log of the instance that has exited most often. */
export function lastLinesOf({ instances }: Pick<Service, 'instances'>): Pick<Doubt, 'log'> {
  const [worst] = instances.toSorted((a, b) => b.exits - a.exits)
  const lines = worst?.server.lastLines() ?? []
  return worst === undefined || lines.length === 0 ? {} : { log: { node: worst.name, lines } }
}

/**
 * Waits until `isDone` holds, or until nothing has moved for the quiet time, and longer while the broker still has work for the service.
 * Returns false if the service did not become idle.
 */
export async function awaitQuiet(service: Service, isDone: () => boolean): Promise<boolean> {
  const { broker, ledger, results, instances, quietMs, patienceMs, signal } = service
  let movedMs = performance.now()
  let advancedMs = movedMs
  let before = { backlog: Number.NaN, missing: Infinity }
  while (!(await until(signal, ASK_AGAIN_MS, isDone))) {
    const backlog = await broker.backlog().catch(() => Number.NaN)
    const nowMs = performance.now()
    // An outbox is sent only while its instance runs, so the time of a start is not quiet.
    const isWatched = results.problem === undefined && consumersOf(service) >= service.start.consumers
    if (backlog !== before.backlog || !isWatched) movedMs = nowMs
    if (ledger.missing.size < before.missing) advancedMs = nowMs
    before = { backlog, missing: ledger.missing.size }
    const stillMs = nowMs - Math.max(movedMs, ledger.changedMs, ...instances.map(({ startedMs }) => startedMs))
    if (stillMs >= Math.max(quietMs, backlog === 0 ? 0 : Math.min(patienceMs, SLOWEST_COMMIT_MS))) return true
    if (nowMs - advancedMs >= 2 * quietMs + patienceMs) return false
  }
  return true
}
