/**
 * The workload `queue` for an ordinary client of a broker. Unlike `plain-queue`, it allows a message to be delivered again, and it
 * uses one queue for the whole run.
 */
import type { Generator, Worker } from '../../contracts/generator.ts'
import type { Workload } from '../../contracts/workload.ts'
import type { Json } from '../../core/json.ts'
import type { Random } from '../../core/random.ts'
import { PATIENCE_MS, silenceMsOf } from '../../core/silence.ts'
import { eachWorker } from '../../generator/each-worker.ts'
import { clients } from '../../generator/route.ts'
import { source } from '../../generator/source.ts'
import { followedBy } from '../../generator/steps.ts'
import { keyName } from '../numbered-keys.ts'
import { readUntilQuiet } from '../until-quiet.ts'
import { PLAIN_QUEUE_SCHEMA } from './objects.ts'

const key = keyName(0)
/** Clients enqueue slightly more than they dequeue, so faults always find stored messages to harm. */
const ENQUEUE_PERCENT = 52
/** Without a stated bound, the queue must stay empty for this long even if no message is missing. */
const LEAST_QUIET_NS = 5e9

export const atLeastOnceQueue: Workload = {
  name: 'at-least-once-queue',
  summary: 'enqueues to one queue, dequeues, and at the end empties it; a message may be delivered again',
  schema: PLAIN_QUEUE_SCHEMA,
  options: {
    quiet: {
      summary:
        'the longest time until the broker redelivers, such as 40s; with auto, a message that is missing for 2m makes the run unknown',
      values: ['auto'],
      default: 'auto',
      takesDuration: true,
    },
  },
  plainValues: true,
  caveat: 'order and duplicates are not checked; --workload plain-queue checks both',
  generator: ({ random }) => source({ random, state: 1, draw }),
  finalGenerator({ settings }) {
    const boundMs = silenceMsOf(settings) ?? Infinity
    return boundMs === Infinity ? drainWhileMissing() : drain(boundMs * 1e6)
  },
  awaited: (message) => (message === null ? 'messages that the broker may still redeliver' : undefined),
  // A dequeue of unknown outcome could excuse a lost message, so probes only enqueue.
  probes: (value) => [{ f: 'enqueue', value, key }],
  closing: {
    progress: () => ({
      receives: { dequeue: (message) => message !== null },
      sends: { enqueue: () => true },
      alone: { f: 'dequeue', value: null, key },
    }),
  },
  checkers: ['total-queue', 'stats'],
}

function draw(next: number, random: Random) {
  if (random.integer(1, 100) > ENQUEUE_PERCENT) return { request: { f: 'dequeue', value: null, key }, state: next }
  return { request: { f: 'enqueue', value: next, key }, state: next + 1 }
}

function drain(quietNs: number, awaitsMore = (_nowNs: number) => false): Generator {
  const request = { f: 'dequeue', value: null, key }
  return clients(eachWorker(readUntilQuiet({ request, quietNs, awaitsMore, isEmpty: (answer) => answer === null })))
}

/**
 * Drains the queue, and keeps reading for up to `PATIENCE_MS` while an acknowledged message is missing. Unlike other generators, this one mutates its
 * sets, because copying them for each event would be too slow.
 */
function drainWhileMissing(): Generator {
  const sending = new Map<Worker, Json>()
  const missing = new Set<Json | undefined>()
  const delivered = new Set<Json | undefined>()
  const following = (reads?: Generator): Generator => ({
    next(context) {
      const untilNs = context.timeNs + PATIENCE_MS * 1e6
      const step = (reads ?? drain(LEAST_QUIET_NS, (nowNs) => missing.size > 0 && nowNs < untilNs)).next(context)
      return step.type === 'done' ? step : followedBy(step, following(step.next))
    },
    update(event) {
      const { type, f, worker, value } = event
      if (f === 'enqueue' && type === 'invoke') sending.set(worker, value)
      if (f === 'enqueue' && type === 'ok' && !delivered.has(sending.get(worker))) missing.add(sending.get(worker))
      if (f === 'dequeue' && type === 'ok') {
        delivered.add(value)
        missing.delete(value)
      }
      return reads === undefined ? this : following(reads.update(event))
    },
  })
  return following()
}
