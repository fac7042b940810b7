/**
 * A worker's final operations on a queue. It drains the queue until the broker reports twice in a row, with a pause in
 * between, that no message is ready or held by a consumer. A single report may be stale. Wrap it in
 * `throughEachNode`, so that every node is asked.
 *
 * It gives up after `TRIES` drains, and the checkers report any messages that are still missing.
 */

import { DONE, type Generator, type GeneratorEvent, type Worker } from '../../contracts/generator.ts'
import type { WorkloadContext } from '../../contracts/workload.ts'
import type { Json } from '../../core/json.ts'
import { pending } from '../../generator/steps.ts'
import { byEachClient } from '../final-reads.ts'

export const TRIES = 40
const EMPTY_IN_A_ROW = 2
/** The pause between drains. It is longer than the lag of a broker's message counts. */
const PAUSE_NS = 1_500_000_000

type Progress = {
  readonly tries: number
  readonly empty: number
  readonly notBeforeNs: number
  /** The worker whose drain is in progress. */
  readonly draining?: Worker
}

/**
 * Lets one client of each node drain. If many consumers miss their deadlines together, requeuing their messages may keep the broker so busy
 * that the next ones miss theirs too.
 */
export function throughEachNode(context: WorkloadContext, drains: Generator): Generator {
  return byEachClient({ ...context, readers: context.nodes ?? Infinity }, drains)
}

export function drainUntilEmpty(key: string): Generator {
  return drainOn(key, { tries: 0, empty: 0, notBeforeNs: 0 })
}

function drainOn(key: string, progress: Progress): Generator {
  return {
    next({ free, timeNs }) {
      const { tries, empty, notBeforeNs, draining } = progress
      if (draining !== undefined) return pending(this, undefined)
      if (tries >= TRIES || empty >= EMPTY_IN_A_ROW) return DONE
      if (timeNs < notBeforeNs) return pending(this, notBeforeNs)
      const [worker] = free
      if (worker === undefined) return pending(this, undefined)
      const next = drainOn(key, { ...progress, draining: worker })
      return { type: 'op', op: { worker, f: 'drain', value: null, key }, next }
    },
    update(event) {
      if (event.type === 'invoke' || event.worker !== progress.draining) return this
      return drainOn(key, completed(progress, event))
    },
  }
}

/** After a drain that returned messages, the next drain follows without a pause, because more may be waiting. */
function completed({ tries, empty }: Progress, event: GeneratorEvent): Progress {
  const { deliveries, isEmpty } = event.type === 'ok' ? report(event.value) : { deliveries: 0, isEmpty: false }
  return {
    tries: tries + 1,
    empty: isEmpty ? empty + 1 : 0,
    notBeforeNs: deliveries > 0 ? event.timeNs : event.timeNs + PAUSE_NS,
  }
}

type Drained = {
  readonly deliveries?: readonly Json[]
  readonly deadLetters?: readonly Json[]
  readonly ready?: Json
  readonly held?: Json
}

/** Describes the unacknowledged messages left after a drain, if any. The broker requeues them itself, at the latest on a timeout. */
export function heldMessages(value: Json): string | undefined {
  const { held } = (value ?? {}) as Drained
  if (typeof held !== 'number' || held <= 0) return undefined
  return `${held} ${held === 1 ? 'message' : 'messages'} that the broker still holds for a consumer`
}

export function hasDeliveries(value: Json): boolean {
  return report(value).deliveries > 0
}

function report(value: Json): { readonly deliveries: number; readonly isEmpty: boolean } {
  const { deliveries = [], deadLetters = [], ready, held } = (value ?? {}) as Drained
  const count = deliveries.length + deadLetters.length
  return { deliveries: count, isEmpty: count === 0 && ready === 0 && held === 0 }
}
