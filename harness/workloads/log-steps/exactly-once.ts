/**
 * Exactly-once processing: the members of one group poll the input logs, and send one record to the output log for each
 * record that they get. They commit the outputs and the input offsets in one transaction. Without transactions they send
 * first and commit afterwards, so a crash or a rebalance in between processes a record twice.
 */
import type { GeneratorEvent } from '../../contracts/generator.ts'
import type { OptionTable } from '../../contracts/options.ts'
import type { Workload } from '../../contracts/workload.ts'
import type { Json } from '../../core/json.ts'
import type { Random } from '../../core/random.ts'
import { type Request, source } from '../../generator/source.ts'
import { keyName } from '../numbered-keys.ts'
import { type Ends, endsOf, polledIn, pollingProgress, type RecordPlace } from './answers.ts'
import { FENCE, finalReading } from './final-reading.ts'
import { ending } from './log-transactions.ts'
import { LOG_STEPS_SCHEMA } from './schema.ts'

const INPUTS = [0, 1, 2, 3, 4].map((number) => keyName(number))
const OUTPUT = 'out'
/** A member that has unprocessed records crashes once in this many operations. */
const CRASH_ONE_IN = 300
/**
 * One in this many workers sends the inputs, and is no member. A send of unknown outcome ends its process, which would
 * otherwise keep the group rebalancing for most of a run with faults. One sender keeps five members busy, since a
 * transaction takes about five times as long as a send.
 */
const SENDER_ONE_IN = 6

const options = {
  transactions: {
    summary: 'off: a member sends its outputs and then commits its offsets, which is only at-least-once',
    values: ['on', 'off'],
    default: 'on',
  },
} as const satisfies OptionTable

/** The inputs that a member has polled and not yet sent an output for, and the offsets that it will then commit. */
type Work = { readonly inputs: readonly RecordPlace[]; readonly ends: Ends }

/**
 * The state `restarted` means that the consumer's previous producer may still have a transaction open. Kafka withholds
 * an offset that an open transaction is committing, so polling right away could block on that old producer.
 */
type Member = Work | 'restarted' | 'idle' | undefined

/** `next` is the next unused value. `members` has the workers that have subscribed. */
type State = { readonly next: number; readonly members: { readonly [worker: string]: Member } }

export const exactlyOnce: Workload = {
  name: 'exactly-once',
  summary:
    'a consumer group turns each record of its input logs into one output record, in transactions, while members crash',
  schema: LOG_STEPS_SCHEMA,
  options,
  plainValues: false,
  pace: { workersPerNode: 2, rate: 100 },
  minWorkersPerNode: () => 2,
  generator: ({ random, concurrency, settings }) =>
    source<State>({
      random,
      state: { next: 1, members: {} },
      draw(state, random, worker) {
        const request =
          worker < concurrency / SENDER_ONE_IN
            ? { f: 'send', value: [['send', random.pick(INPUTS), state.next]] }
            : requestOf(state, random, worker, settings?.['transactions'] !== 'off')
        return {
          request,
          state: { ...state, next: state.next + (Array.isArray(request.value) ? request.value.length : 0) },
        }
      },
      observe,
    }),
  finalGenerator: (context) => finalReading([...INPUTS, OUTPUT], context),
  // The final reads begin with a crash of each client, which drops all its connections.
  closing: { keepsClients: true, progress: () => pollingProgress(true) },
  checkers: ['log', 'stats'],
}

function requestOf({ next, members }: State, random: Random, worker: number, isTransactional: boolean): Request {
  const work = members[worker]
  if (work === undefined) return { f: 'subscribe', value: INPUTS }
  if (work === 'restarted' && isTransactional) return FENCE
  if (typeof work === 'string') return { f: 'poll', value: [['poll']] }
  if (random.integer(1, CRASH_ONE_IN) === 1) return { f: 'crash', value: null }
  const outputs = work.inputs.map((input, i) => ['send', OUTPUT, next + i, input])
  const commit = ['commit', work.ends]
  if (isTransactional) return { f: 'txn', value: [...outputs, commit, ...ending(random)] }
  return outputs.length === 0 ? { f: 'commit', value: [commit] } : { f: 'send', value: outputs.slice(0, 1) }
}

function observe(state: State, event: GeneratorEvent): State {
  if (event.type === 'invoke' || event.worker === 'nemesis') return state
  return { ...state, members: { ...state.members, [event.worker]: after(state.members[event.worker], event) } }
}

/** After a transaction or a commit that failed, the client polls the same records again. */
function after(work: Member, { type, f, value }: GeneratorEvent): Member {
  if (type === 'info' || (type === 'ok' && f === 'crash')) return undefined
  // The final reads also use transactions and polls, which make nobody a member.
  if (work === undefined && f !== 'subscribe') return undefined
  if (f === 'txn') return (value as readonly Json[][]).at(-1)?.[0] === 'abandon' ? 'restarted' : 'idle'
  if (f === 'commit') return 'idle'
  if (type === 'fail') return work
  if (f === 'subscribe') return 'restarted'
  if (f === 'send' && typeof work === 'object') return { ...work, inputs: work.inputs.slice(1) }
  const inputs = polledIn(value)
  return inputs.length === 0 ? 'idle' : { inputs, ends: endsOf(inputs) }
}
