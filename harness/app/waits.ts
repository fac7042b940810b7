/** The waits that tell a slow service from a stuck one, and a late result from a missing one. */

import { until } from '../contracts/until.ts'
import { because, type Doubt } from '../core/doubts/doubt.ts'
import { formatDurationMs } from '../core/duration.ts'
import type { Instance } from './instance.ts'
import { SLOWEST_COMMIT_MS } from './ports.ts'
import { consumersOf, type ServiceTest } from './service-test.ts'

/** An instance gets twice the time of its first start, and this much more, before it is taken to be standing by. */
const STANDBY_MS = 15_000
/** Inputs that the service has passed may still be in the works, so a step ends only when none has finished for this long. */
const STRAGGLER_MS = 1_000
const LOOK_AGAIN_MS = 50
const ASK_BROKER_MS = 250

/** After a step, the service has `passedId` behind it. With `wasStuck`, it got there only because ordeal restarted it. */
export type Recovery = { readonly passedId?: number; readonly wasStuck?: true; readonly doubt?: Doubt }

type Outcome = 'came' | 'stood still' | 'not observed'

/**
 * Waits until a new input of every partition has had its result. The recovery time counts from the last progress, and only while ordeal can
 * send inputs and read results. Returns 'not observed' if it could not do that for as long.
 */
export async function awaitNewResults({ feed, signal }: ServiceTest, recoveryMs: number): Promise<Outcome> {
  const { ledger } = feed
  const { newestId } = ledger
  const spentMs = { 'stood still': 0, 'not observed': 0 }
  let lookedMs = performance.now()
  const outcome = await until({ withinMs: Infinity, everyMs: LOOK_AGAIN_MS, signal }, () => {
    if (ledger.handledId > newestId) return 'came'
    const state = (feed.obstacle ?? feed.readProblem) === undefined ? 'stood still' : 'not observed'
    // Only the planned time counts, since a machine that was asleep has given the service no chance.
    spentMs[state] += LOOK_AGAIN_MS
    // A send can hang for seconds before it fails, and the brokers were already away then.
    if (Math.max(ledger.movedMs(newestId), feed.failedMs) >= lookedMs) spentMs['stood still'] = 0
    lookedMs = performance.now()
    return spentMs[state] > recoveryMs && state
  })
  return outcome as Outcome
}

export function whyNotObserved({ feed }: ServiceTest): string {
  if (feed.obstacle !== undefined) return `ordeal could not send inputs (${feed.obstacle})`
  return `ordeal could not read the results (${feed.readProblem})`
}

export async function awaitConsumers(service: ServiceTest): Promise<void> {
  const { signal, start } = service
  await until({ withinMs: STANDBY_MS + 2 * start.timeMs, signal }, () => consumersOf(service) >= start.consumers)
}

/** Waits until the service works again, which it has last done at `afterId`. If it does not, fresh instances show whether it is stuck. */
export async function awaitRecovery(service: ServiceTest, afterId: number): Promise<Recovery> {
  const { app, feed, recoveryMs, signal } = service
  const { instances } = app
  await awaitConsumers(service)
  const outcome = await awaitNewResults(service, recoveryMs)
  if (outcome === 'not observed') return { doubt: because('not-recovered', whyNotObserved(service)) }
  if (outcome === 'stood still') {
    // An instance that is still starting, or that keeps exiting, is not stuck.
    const wereRunning =
      consumersOf(service) >= service.start.consumers &&
      instances.every(({ startedMs }) => performance.now() - startedMs >= recoveryMs)
    if (!wereRunning)
      return {
        doubt: standstill(
          service,
          `its instances kept exiting, or did not begin to ${app.takesRequests ? 'listen' : 'consume'}`,
        ),
      }
    await Promise.all(instances.map((each) => each.kill()))
    await Promise.all(instances.map((each) => each.start()))
    await awaitConsumers(service)
    if ((await awaitNewResults(service, recoveryMs)) !== 'came')
      return { doubt: standstill(service, 'fresh instances did no better') }
  }
  const passedId = feed.ledger.handledId
  const stragglers = () => feed.ledger.missingBetween(afterId, passedId).length
  for (
    let left = stragglers();
    left > 0 && (await until({ withinMs: STRAGGLER_MS, signal }, () => stragglers() < left));
  )
    left = stragglers()
  return { passedId, ...(outcome === 'stood still' && { wasStuck: true }) }
}

function standstill(service: ServiceTest, more: string): Doubt {
  const sentence = `new inputs waited ${formatDurationMs(service.recoveryMs)} in vain for their results, and ${more}`
  const advice = "Look for the cause in the instances' logs. If the service is only slow, give a longer --recovery-time"
  return { ...because('not-recovered', sentence, advice), ...lastLinesOf(service.app.instances) }
}

/** Returns the end of the log of the instance that has exited most often. */
export function lastLinesOf(instances: readonly Instance[]): Pick<Doubt, 'log'> {
  const [worst] = instances.toSorted((a, b) => b.exits - a.exits)
  const lines = worst?.server.lastLines() ?? []
  return worst === undefined || lines.length === 0 ? {} : { log: { node: worst.name, lines } }
}

/**
 * Waits until `isDone` holds, or until nothing has moved for the quiet time, and longer while the broker still has work for the service.
 * Returns false if the service did not become idle.
 */
export async function awaitQuiet(
  service: ServiceTest,
  isDone: () => boolean,
  quietMs: number = service.app.quietMs,
): Promise<boolean> {
  const { app, broker, feed, recoveryMs, signal } = service
  const { instances } = app
  const { ledger } = feed
  let movedMs = performance.now()
  let advancedMs = movedMs
  let before = { backlog: Number.NaN, missing: Infinity }
  const outcome = await until({ withinMs: Infinity, everyMs: ASK_BROKER_MS, signal }, async () => {
    if (isDone()) return 'idle'
    const backlog = await broker.backlog().catch(() => Number.NaN)
    const nowMs = performance.now()
    // An outbox is sent only while its instance runs, so the time of a start is not quiet.
    const isWatched = feed.readProblem === undefined && consumersOf(service) >= service.start.consumers
    if (backlog !== before.backlog || !isWatched) movedMs = nowMs
    if (ledger.missing.size < before.missing) advancedMs = nowMs
    before = { backlog, missing: ledger.missing.size }
    // A slow read may be about to show new results, so only the time until the last finished read began is known to be quiet.
    const stillMs = feed.readMs - Math.max(movedMs, ledger.changedMs, ...instances.map(({ startedMs }) => startedMs))
    if (stillMs >= Math.max(quietMs, backlog === 0 ? 0 : Math.min(recoveryMs, SLOWEST_COMMIT_MS))) return 'idle'
    return nowMs - advancedMs >= 2 * quietMs + recoveryMs && 'busy'
  })
  return outcome === 'idle'
}
