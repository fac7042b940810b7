/**
 * The workload `queue` for an ordinary client of a broker. Unlike `plain-queue`, it allows a message to be delivered again, and it
 * uses one queue for the whole run.
 */
import { DONE, type Generator } from '../../contracts/generator.ts'
import type { Workload } from '../../contracts/workload.ts'
import { parseDurationMs } from '../../core/duration.ts'
import type { Random } from '../../core/random.ts'
import { eachWorker } from '../../generator/each-worker.ts'
import { clients } from '../../generator/route.ts'
import { source } from '../../generator/source.ts'
import { pending } from '../../generator/steps.ts'
import { timeLimit } from '../../generator/time-limit.ts'
import { keyName } from '../numbered-keys.ts'
import { PLAIN_QUEUE_SCHEMA } from './objects.ts'

const key = keyName(0)
/** Clients enqueue slightly more than they dequeue, so faults always find stored messages to harm. */
const ENQUEUE_PERCENT = 52
const QUIET = '5s'
const PAUSE_NS = 500_000_000
/** The final dequeues end after this long and the quiet time, in case the queue never becomes empty. */
const DRAIN_MAX_NS = 120_000_000_000

export const atLeastOnceQueue: Workload = {
  name: 'at-least-once-queue',
  summary: 'enqueues to one queue, dequeues, and at the end empties it; a message may be delivered again',
  schema: PLAIN_QUEUE_SCHEMA,
  options: {
    quiet: {
      summary: 'how long the queue must stay empty at the end; it must exceed the time until the broker redelivers',
      values: [QUIET],
      default: QUIET,
      takesDuration: true,
    },
  },
  plainValues: true,
  generator: ({ random }) => source({ random, state: 1, draw }),
  finalGenerator({ settings }) {
    const quietNs = (parseDurationMs(settings?.['quiet'] ?? QUIET) ?? 0) * 1e6
    return clients(timeLimit(DRAIN_MAX_NS + quietNs, eachWorker(dequeueUntilQuiet(Math.ceil(quietNs / PAUSE_NS)))))
  },
  // A dequeue of unknown outcome could excuse a lost message, so probes only enqueue.
  probes: (value) => [{ f: 'enqueue', value, key }],
  checkers: ['total-queue', 'stats'],
}

function draw(next: number, random: Random) {
  if (random.integer(1, 100) > ENQUEUE_PERCENT) return { request: { f: 'dequeue', value: null, key }, state: next }
  return { request: { f: 'enqueue', value: next, key }, state: next + 1 }
}

/** One worker dequeues, and pauses whenever it gets no message. It ends when that has happened after `pauses` pauses in a row. */
function dequeueUntilQuiet(pauses: number, misses = 0, notBeforeNs = 0): Generator {
  return {
    next({ free: [worker], timeNs }) {
      if (misses > pauses) return DONE
      if (timeNs < notBeforeNs) return pending(this, notBeforeNs)
      if (worker === undefined) return pending(this, undefined)
      const waiting: Generator = {
        next: () => pending(waiting, undefined),
        update(event) {
          if (event.type === 'invoke' || event.worker !== worker) return waiting
          if (event.type === 'ok' && event.value !== null) return dequeueUntilQuiet(pauses)
          return dequeueUntilQuiet(pauses, misses + 1, event.timeNs + PAUSE_NS)
        },
      }
      return { type: 'op', op: { worker, f: 'dequeue', value: null, key }, next: waiting }
    },
    update() {
      return this
    },
  }
}
