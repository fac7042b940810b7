/**
 * The queue workload: clients publish unique messages to one queue. Occasionally a client consumes and acknowledges
 * messages for a while, and sometimes it crashes between a delivery and its acknowledgement. At the end, the queue is
 * drained through every node.
 *
 * Clients consume slightly less than they publish, so faults always find stored messages to harm. It follows Jepsen's
 * queue workload and total-queue checker, but uses push consumers.
 */

import type { Workload } from '../../contracts/workload.ts'
import type { Json } from '../../core/json.ts'
import type { Random } from '../../core/random.ts'
import { concurrencyLimit } from '../../generator/concurrency-limit.ts'
import { sequence } from '../../generator/sequence.ts'
import { source } from '../../generator/source.ts'
import { untilOk } from '../../generator/until-ok.ts'
import { nextMessages } from '../next-messages.ts'
import { keyName } from '../numbered-keys.ts'
import { drainUntilEmpty, hasDeliveries, heldMessages, throughEachNode } from './drain-until-empty.ts'
import { QUEUE_SCHEMA } from './schema.ts'

const QUEUE = keyName(0)
/** One in this many operations is a consume, which takes 50 messages on average. */
const OPERATIONS_PER_CONSUME = 60
const REQUESTS_PER_CONSUME_MIN = 3
/** One in this many consumers crashes. */
const CONSUMES_PER_CRASH = 4
const CREDITS: readonly number[] = [1, 10, 100]
const TAKE_MAX = 100
const IDLE_MS = 200
/** A probe consumes with these arguments. */
export const TAKE_ONE = { credit: 1, take: 1, idleMs: IDLE_MS, crash: false }

export const queue: Workload = {
  name: 'queue',
  summary:
    'publishes messages to a queue, consumes them with acknowledgements and crashes, drains the queue at the end',
  schema: QUEUE_SCHEMA,
  plainValues: false,
  // The pace is high because publishers wait for each confirm, and faults keep the queue down for much of a run.
  pace: { workersPerNode: 8, rate: 4_000 },
  queues: [QUEUE],
  cost: { bytesPerOperation: 300, finalShare: 0.005, checkFactor: 2 },
  fillsWindows: true,
  generator: generatorWith((random, _, inFlight) => {
    // Consumers keep up with windows by coming more often, and beyond that by taking more.
    const requests = Math.max(REQUESTS_PER_CONSUME_MIN, Math.round(OPERATIONS_PER_CONSUME / inFlight))
    if (random.integer(1, requests) > 1) return undefined
    return drawConsumption(random, (inFlight * (requests - 1)) / (OPERATIONS_PER_CONSUME - 1))
  }),
  finalGenerator: (context) => throughEachNode(context, drainUntilEmpty(QUEUE)),
  awaited: heldMessages,
  probes: (number) => [
    { f: 'publish', value: number, key: QUEUE },
    { f: 'consume', value: TAKE_ONE, key: QUEUE },
  ],
  closing: {
    progress: () => ({
      receives: { consume: hasDeliveries },
      sends: { publish: () => true },
      alone: { f: 'consume', value: TAKE_ONE, key: QUEUE },
    }),
  },
  checkers: ['total-queue', 'queue-order', 'stats'],
}

/** The backlog of this workload reaches the limits of a queue, which healthy consumers would keep it from reaching. */
export const failingConsumers: Workload = {
  ...queue,
  name: 'failing-consumers',
  summary: 'as queue, but every consumer crashes at its first delivery, so that messages pile up until the final drain',
  pace: { workersPerNode: 4, rate: 1_000 },
  // With windows, the backlog would outgrow the final drain.
  fillsWindows: false,
  // Only one worker consumes, so that the same messages are delivered each time. Concurrent consumers would take turns with several.
  generator: generatorWith((random, worker) =>
    worker === 0 && random.integer(0, 1) === 1 ? { ...TAKE_ONE, credit: 10, crash: true } : undefined,
  ),
  checkers: ['total-queue', 'stats'],
}

/** `consumption` returns the arguments of a consume, or undefined if the worker should publish. */
function generatorWith(
  consumption: (random: Random, worker: number, inFlight: number) => Json | undefined,
): Workload['generator'] {
  /** Draws a random publish or consume. `next` is the next unused message to publish. */
  function draw(inFlight: number, next: number, random: Random, worker: number) {
    const value = consumption(random, worker, inFlight)
    if (value === undefined) return nextMessages('publish', QUEUE, next, inFlight)
    return { request: { f: 'consume', value, key: QUEUE }, state: next }
  }
  return ({ random, inFlight = 1 }) =>
    sequence(
      untilOk(concurrencyLimit(1, source({ random: random.copy(), state: null, draw: declaration }))),
      source({ random, state: 1, draw: (...drawn) => draw(inFlight, ...drawn) }),
    )
}

function declaration() {
  return { request: { f: 'declare', value: null, key: QUEUE }, state: null }
}

/** Draws the arguments of a consume operation. */
export function drawConsumption(random: Random, scale = 1) {
  return {
    credit: Math.ceil(scale * random.pick(CREDITS)),
    take: Math.ceil(scale * random.integer(1, TAKE_MAX)),
    idleMs: IDLE_MS,
    crash: random.integer(1, CONSUMES_PER_CRASH) === 1,
  }
}
