/**
 * Clients send to and poll several logs in transactions, as in jepsen.tests.kafka. They abort some, abandon others, and
 * now and then change their logs or crash. A subscriber commits what it has polled in the same transaction.
 */
import type { GeneratorEvent, Worker } from '../../contracts/generator.ts'
import { type OptionTable, resolveSettings, type Settings } from '../../contracts/options.ts'
import type { Workload } from '../../contracts/workload.ts'
import type { Json } from '../../core/json.ts'
import type { Random } from '../../core/random.ts'
import { type Request, source } from '../../generator/source.ts'
import { keyName } from '../numbered-keys.ts'
import { pollingProgress } from './answers.ts'
import { finalReading } from './final-reading.ts'
import { LOG_STEPS_SCHEMA } from './schema.ts'

const LOGS = [0, 1, 2, 3].map((number) => keyName(number))
const STEPS_MAX = 4
/** A client crashes, or switches logs, once in this many operations. Crashes are rarer, because each stalls the group for seconds. */
const ONE_IN = { crash: 500, newLogs: 200 }

const options = {
  consumers: {
    summary: 'assign: each consumer chooses its logs; subscribe: the consumers share the logs as one group',
    values: ['assign', 'subscribe'],
    default: 'assign',
  },
  transactions: {
    summary: 'off: each operation is one send, or one poll with its commit',
    values: ['on', 'off'],
    default: 'on',
  },
} as const satisfies OptionTable

/** `next` is the next unused value, and `reading` has the workers whose client has a consumer. */
type State = { readonly next: number; readonly reading: readonly Worker[] }

export const logTransactions: Workload = {
  name: 'log-transactions',
  summary:
    'sends to and polls several logs in transactions, with aborts, crashing clients and, if asked, a consumer group',
  schema: LOG_STEPS_SCHEMA,
  options,
  plainValues: false,
  pace: { workersPerNode: 2, rate: 50 },
  generator: ({ random, settings }) =>
    source<State>({
      random,
      state: { next: 1, reading: [] },
      draw: drawing({ ...resolveSettings(options, {}), ...settings }),
      observe,
    }),
  finalGenerator: (context) => finalReading(LOGS, context),
  // The final reads begin with a crash of each client, which drops all its connections.
  closing: { keepsClients: true, progress: ({ consumers }) => pollingProgress(consumers === 'subscribe') },
  checkers: ['log', 'stats'],
}

function drawing({ consumers = '', transactions }: Settings) {
  return (state: State, random: Random, worker: number): { request: Request; state: State } => {
    if (!state.reading.includes(worker) || random.integer(1, ONE_IN.newLogs) === 1) {
      const first = random.pick(LOGS)
      const logs = LOGS.filter((log) => log === first || random.integer(0, 1) === 1)
      return { request: { f: consumers, value: logs }, state }
    }
    if (random.integer(1, ONE_IN.crash) === 1) return { request: { f: 'crash', value: null }, state }
    const count = transactions === 'on' ? random.integer(1, STEPS_MAX) : 1
    const steps = Array.from({ length: count }, (_, i): Json[] =>
      random.integer(0, 1) === 0 ? ['poll'] : ['send', random.pick(LOGS), state.next + i],
    )
    const polls = steps.some(([kind]) => kind === 'poll')
    if (polls && consumers === 'subscribe') steps.push(['commit'])
    const request =
      transactions === 'on'
        ? { f: 'txn', value: [...steps, ...ending(random)] }
        : { f: polls ? 'poll' : 'send', value: steps }
    return { request, state: { ...state, next: state.next + count } }
  }
}

/** Nine in a hundred transactions are aborted. One in a hundred loses its producer just before the commit. */
export function ending(random: Random): readonly Json[] {
  const die = random.integer(1, 100)
  return die > 10 ? [] : [[die === 1 ? 'abandon' : 'abort']]
}

function observe(state: State, { type, f, worker }: GeneratorEvent): State {
  const others = state.reading.filter((each) => each !== worker)
  if (type === 'info' || (type === 'ok' && f === 'crash')) return { ...state, reading: others }
  return type === 'ok' && (f === 'assign' || f === 'subscribe') ? { ...state, reading: [...others, worker] } : state
}
