/** The watch workload: half of the clients watch; the others change keys, compact and defragment. */
import type { Generator } from '../../contracts/generator.ts'
import type { Workload, WorkloadContext } from '../../contracts/workload.ts'
import type { Json } from '../../core/json.ts'
import { CHANGE, deliveredThrough, type StreamResult, WATCH_STREAM } from '../../core/watch.ts'
import { delay } from '../../generator/delay.ts'
import { eachWorker } from '../../generator/each-worker.ts'
import { limit } from '../../generator/limit.ts'
import { clients } from '../../generator/route.ts'
import { source } from '../../generator/source.ts'
import { ALL_KEYS, drawStream, drawUpdate, KEYS, type State } from './draw.ts'
import { type Knowledge, learn, NO_KNOWLEDGE } from './knowledge.ts'
import { WATCH_SCHEMA } from './schema.ts'

/** The longest duration of a short watch stream, which fits within the default deadline of an operation. */
const SHORT_MS = 1_600
const LONG_MS = 16_000
/**
 * The number of watch streams that each client opens in the final phase. One is not enough, because its node may still
 * be behind when it ends.
 */
const FINAL_STREAMS = 2
const FINAL_PAUSE_NS = 500_000_000

export const watch: Workload = {
  name: 'watch',
  summary:
    'watches keys from past, present and future revisions, while other clients change them, compact and defragment',
  schema: WATCH_SCHEMA,
  options: {
    streams: {
      summary:
        'short: a watch stream lasts up to 1.6 s; long: up to 16 s, which spans whole faults and needs --deadline 20s',
      values: ['short', 'long'],
      default: 'short',
    },
  },
  plainValues: false,
  pace: { workersPerNode: 4, rate: 100 },
  generator,
  finalGenerator: ({ random }) => {
    const watches = source({ random, state: NO_KNOWLEDGE, draw: drawFinal, observe: learn })
    return clients(eachWorker(limit(FINAL_STREAMS, delay(FINAL_PAUSE_NS, watches))))
  },
  judgesEachNode: true,
  probes: (number) => [{ f: CHANGE, value: { writes: [[KEYS[0], number]] } }],
  cost: { bytesPerOperation: 1_200 },
  closing: { isServed: { [WATCH_STREAM]: hasNewEvent } },
  checkers: ['watch', 'stats'],
}

function generator({ random, concurrency, functions, settings }: WorkloadContext): Generator {
  const longestMs = settings?.['streams'] === 'long' ? LONG_MS : SHORT_MS
  const canDefragment = functions?.includes('defragment') ?? true
  return source<State>({
    random,
    state: { ...NO_KNOWLEDGE, drawn: 0 },
    observe: learn,
    draw(state, random, worker) {
      // If there is only one client, it both watches and writes.
      const watches = concurrency === 1 ? random.integer(1, 50) === 1 : worker >= concurrency / 2
      return watches ? drawStream(state, random, longestMs) : drawUpdate(state, random, canDefragment)
    },
  })
}

/** Draws a final watch, which replays all events since the last compaction. */
function drawFinal(state: Knowledge) {
  const watches = [{ ...ALL_KEYS, start: state.compacted, previous: true }]
  return {
    state,
    request: { f: WATCH_STREAM, value: { watches, ms: SHORT_MS, until: state.revision, progressEveryMs: 200 } },
  }
}

/** A server that only replays old events answers every stream, so only an event that is newer than its watch shows service. */
function hasNewEvent(answer: Json): boolean {
  return (answer as StreamResult).watches.some(({ created, messages }) =>
    messages.some((message) => 'events' in message && deliveredThrough(message) > (created ?? Infinity)),
  )
}
