/**
 * The workload `queue` for an ordinary client of a broker. Unlike `plain-queue`, it allows a message to be delivered again, and it
 * uses one queue for the whole run.
 */
import type { Workload } from '../../contracts/workload.ts'
import { parseDurationMs } from '../../core/duration.ts'
import type { Random } from '../../core/random.ts'
import { eachWorker } from '../../generator/each-worker.ts'
import { clients } from '../../generator/route.ts'
import { source } from '../../generator/source.ts'
import { keyName } from '../numbered-keys.ts'
import { readUntilQuiet } from '../until-quiet.ts'
import { PLAIN_QUEUE_SCHEMA } from './objects.ts'

const key = keyName(0)
/** Clients enqueue slightly more than they dequeue, so faults always find stored messages to harm. */
const ENQUEUE_PERCENT = 52
const QUIET = '5s'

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
  caveat: 'order and duplicates are not checked; --workload plain-queue checks both',
  generator: ({ random }) => source({ random, state: 1, draw }),
  finalGenerator({ settings }) {
    const quietNs = (parseDurationMs(settings?.['quiet'] ?? QUIET) ?? 0) * 1e6
    const request = { f: 'dequeue', value: null, key }
    return clients(eachWorker(readUntilQuiet({ request, quietNs, isEmpty: (answer) => answer === null })))
  },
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
