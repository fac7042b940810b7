/**
 * The log workload: clients send unique integers to a few logs and poll them. Occasionally a client rereads a log from
 * the beginning, or crashes and reconnects. At the end, every client reads every log in full. It follows
 * jepsen.tests.kafka, without consumer groups and transactions.
 */

import type { ClientRequest } from '../contracts/client.ts'
import type { Workload } from '../contracts/workload.ts'
import type { Json } from '../core/json.ts'
import type { Random } from '../core/random.ts'
import { eachWorker } from '../generator/each-worker.ts'
import { clients, onWorkers } from '../generator/route.ts'
import { source } from '../generator/source.ts'
import { finalPolls, nextOf } from './final-polls.ts'
import { LOG_SCHEMA } from './log-schema.ts'
import { nextMessages } from './next-messages.ts'
import { keyName } from './numbered-keys.ts'

const LOGS = 2
const TOPICS = Array.from({ length: LOGS }, (_, number) => keyName(number))
/** The numbers of polls, replays and crashes below are per this many operations. The remaining operations are sends. */
const OUT_OF = 100
const POLLS = 20
const REPLAYS = 2
const CRASHES = 1
/**
 * After this many sends, only the first client polls, and it no longer seeks. A client that keeps starting over never reaches the
 * end of a long log, and every one of its polls adds a full batch of old records to the history.
 */
const LONG_LOGS = 30_000

export const log: Workload = {
  name: 'log',
  summary:
    'sends integers to logs, polls them, replays them from the beginning, and at the end reads them whole by every client',
  schema: LOG_SCHEMA,
  queues: TOPICS,
  cost: { finalShare: 0.08 },
  fillsWindows: true,
  generator: ({ random, inFlight = 1 }) => source({ random, state: 1, draw: (...drawn) => draw(inFlight, ...drawn) }),
  // Windows make the logs so long that only one client of each node reads them.
  finalGenerator: ({ inFlight = 1, nodes = Infinity }) =>
    clients(onWorkers((worker) => inFlight === 1 || Number(worker) < nodes, eachWorker(finalPolls()))),
  probes: (number) =>
    TOPICS.flatMap((key) => [
      { f: 'send', value: number, key },
      { f: 'poll', value: 'next', key },
    ]),
  closing: {
    compares: { f: 'poll', value: 'next', part: (answer) => nextOf(answer) ?? 0 },
    writeTo: (key, value) => ({ f: 'send', value, key }),
    progress: () => ({
      receives: { poll: hasContinued },
      sends: { send: () => true },
      alone: { f: 'poll', value: 'next', key: keyName(0) },
      queues: Object.fromEntries(TOPICS.map((topic) => [topic, ({ key }: ClientRequest) => key === topic])),
    }),
  },
  checkers: ['log', 'stats'],
}

/** A broker that only replays old records also answers a poll from the beginning, so such a poll shows nothing unless it is empty. */
function hasContinued(answer: Json): boolean | undefined {
  const { from, records } = answer as { readonly from: number; readonly records: readonly Json[] }
  return records.length > 0 && from === 0 ? undefined : records.length > 0
}

/** Draws a random send or poll. `next` is the next unused value to send. */
function draw(inFlight: number, next: number, random: Random, worker: number) {
  const key = keyName(random.integer(0, LOGS - 1))
  const die = random.integer(1, OUT_OF)
  const value = die <= CRASHES ? 'after-crash' : die <= CRASHES + REPLAYS ? 'beginning' : 'next'
  const mayPoll = next <= LONG_LOGS || (worker === 0 && value === 'next')
  if (die > POLLS + REPLAYS + CRASHES || !mayPoll) return nextMessages('send', key, next, inFlight)
  return { request: { f: 'poll', value, key }, state: next }
}
