/**
 * The workloads for the user's producers. Producer n gets rising integers for the log or queue kn, many at a time. Ordeal's own
 * client sends a few control messages to the same place, and reads everything at the end.
 */
import * as v from 'valibot'
import type { Generator } from '../contracts/generator.ts'
import type { OptionTable } from '../contracts/options.ts'
import type { Workload } from '../contracts/workload.ts'
import { CONTROL, LATE_ACKS } from '../core/producers.ts'
import type { Random } from '../core/random.ts'
import { any } from '../generator/any.ts'
import { delay } from '../generator/delay.ts'
import { limit, once } from '../generator/limit.ts'
import { phases } from '../generator/phases.ts'
import { onWorkers } from '../generator/route.ts'
import { source } from '../generator/source.ts'
import { untilOk } from '../generator/until-ok.ts'
import { LOG_SCHEMA } from './log-schema.ts'
import { keyName } from './numbered-keys.ts'
import { drainUntilEmpty } from './queue/drain-until-empty.ts'
import { QUEUE_SCHEMA } from './queue/schema.ts'
import { readUntilQuiet } from './until-quiet.ts'

/** Each producer has this many workers for each node. The last of them sends the control messages. */
const WORKERS = 16
const RATE = 100
/** If a producer does not wait for the broker, its acknowledged records may still be arriving. So the log must stop growing for this long. */
const QUIET_NS = 3_000_000_000
/** The last control message has a value that the main phase never reaches. */
const LAST_CONTROL = { value: 1e12, tries: 20, pauseNs: 500_000_000 }

const OPTIONS: OptionTable = {
  duplicates: {
    summary: 'forbidden: a message must not be stored twice, as an idempotent producer promises',
    values: ['allowed', 'forbidden'],
    default: 'allowed',
  },
  reordering: {
    summary: 'forbidden: acknowledged messages must be stored in the order in which the producer got them',
    values: ['allowed', 'forbidden'],
    default: 'allowed',
  },
}

const { publish, drain } = QUEUE_SCHEMA
type Kind = Pick<Workload, 'name' | 'schema'> & { readonly send: string; read(key: string): Generator }

const KINDS: readonly Kind[] = [
  {
    name: 'log',
    send: 'send',
    schema: { ...LOG_SCHEMA, [CONTROL]: { ...LOG_SCHEMA.send, service: 'none' } },
    read: pollUntilQuiet,
  },
  {
    name: 'queue',
    send: 'publish',
    schema: { publish, drain, [CONTROL]: { ...publish, service: 'none' } },
    read: drainUntilEmpty,
  },
]

export const PRODUCER_WORKLOADS: readonly Workload[] = KINDS.map((kind) => workloadOf(kind, 1))

/** Returns the workload in which this many producers take over the sends of the named one, if there is such a workload. */
export function producerWorkload(name: string, producers: number): Workload | undefined {
  const kind = KINDS.find((each) => name === each.name || name === `producer-${each.name}`)
  return kind && workloadOf(kind, producers)
}

function workloadOf(kind: Kind, producers: number): Workload {
  const keys = Array.from({ length: producers }, (_, i) => keyName(i))
  const draw = (value: number, _: Random, worker: number) => {
    const isControl = Math.floor(worker / producers) % WORKERS === WORKERS - 1
    return {
      request: { f: isControl ? CONTROL : kind.send, value, key: keyName(worker % producers) },
      state: value + 1,
    }
  }
  return {
    name: `producer-${kind.name}`,
    summary: `lets your program (--client) send to a ${kind.name}, which ordeal's own client reads at the end`,
    schema: {
      ...kind.schema,
      [LATE_ACKS]: { invoke: v.null(), ok: v.array(LOG_SCHEMA.send.ok), keyed: true, service: 'none' },
    },
    options: OPTIONS,
    plainValues: false,
    pace: { workersPerNode: WORKERS * producers, rate: RATE * producers },
    queues: keys,
    generator: ({ random }) => source({ random, state: 1, draw }),
    finalGenerator: ({ random }) =>
      any(...keys.map((key, i) => onWorkers((worker) => worker === i, finalRead(kind, key, random)))),
    probes: (value) => keys.map((key) => ({ f: kind.send, value, key })),
    closing: {},
    checkers: ['producer', 'stats'],
  }
}

/** The late acknowledgements are collected first, so that the read covers every message that counts as acknowledged. */
function finalRead({ read }: Kind, key: string, random: Random): Generator {
  const lateAcks = source({
    random,
    state: null,
    draw: (state) => ({ request: { f: LATE_ACKS, value: null, key }, state }),
  })
  const controls = source({
    random,
    state: LAST_CONTROL.value,
    draw: (value) => ({ request: { f: CONTROL, value, key }, state: value + 1 }),
  })
  const lastControl = untilOk(limit(LAST_CONTROL.tries, delay(LAST_CONTROL.pauseNs, controls)))
  return phases(once(lateAcks), lastControl, read(key))
}

function pollUntilQuiet(key: string): Generator {
  return readUntilQuiet({
    request: { f: 'poll', value: 'next', key },
    quietNs: QUIET_NS,
    isEmpty: (answer) => !(answer as { readonly records?: readonly unknown[] }).records?.length,
  })
}
