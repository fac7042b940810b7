/**
 * The final reads of the workloads with transactions or consumer groups. Every client crashes and fences its former
 * producer. A new consumer then reads all logs from the beginning until it has reached every record that was committed
 * or polled. It gives up if it gets no further for a long time.
 */
import { DONE, type Generator } from '../../contracts/generator.ts'
import type { WorkloadContext } from '../../contracts/workload.ts'
import { eachWorker } from '../../generator/each-worker.ts'
import { clients } from '../../generator/route.ts'
import { pending } from '../../generator/steps.ts'
import { type Ends, endsOf, polledIn, sentIn } from './answers.ts'

/** An open transaction holds consumers back until its coordinator aborts it, for which this leaves ample time. */
const TIMEOUT_NS = 40_000_000_000
const PAUSE_NS = 100_000_000

/**
 * An empty transaction, by which a client's new producer aborts what its former one left open. The transaction's timeout
 * cannot be relied on for that, because it follows the coordinator's wall clock, which a fault may have set back.
 */
export const FENCE = { f: 'txn', value: [['abort']] } as const

type Task = { readonly logs: readonly string[]; readonly afterCrash: 'txn' | 'assign-from-beginning' }

type Reading = Task & {
  readonly goal: Ends
  readonly f: 'crash' | 'txn' | 'assign-from-beginning' | 'poll'
  /** The highest offsets read so far. They are kept when the consumer is replaced, so that rereading records does not count as progress. */
  readonly reached: Ends
  readonly hasPolled: boolean
  readonly progressNs: number
  readonly notBeforeNs: number
}

export function finalReading(logs: readonly string[], { settings }: WorkloadContext): Generator {
  const afterCrash = settings?.['transactions'] === 'off' ? 'assign-from-beginning' : 'txn'
  return clients(eachWorker(learning({ logs, afterCrash }, {})))
}

function learning(task: Task, goal: Ends): Generator {
  return {
    next(context) {
      const times = { progressNs: context.timeNs, notBeforeNs: 0 }
      return reading({ ...task, goal, f: 'crash', reached: {}, hasPolled: false, ...times }).next(context)
    },
    update({ type, value }) {
      return type === 'ok' ? learning(task, endsOf([...sentIn(value), ...polledIn(value)], goal)) : this
    },
  }
}

function reading(state: Reading): Generator {
  const { logs, goal, f, reached, hasPolled, progressNs, notBeforeNs } = state
  return {
    next({ timeNs, free: [worker] }) {
      const isRead = hasPolled && Object.entries(goal).every(([log, end]) => (reached[log] ?? 0) >= end)
      if (isRead || timeNs > progressNs + TIMEOUT_NS) return DONE
      if (timeNs < notBeforeNs) return pending(this, notBeforeNs)
      if (worker === undefined) return pending(this, undefined)
      const value = { crash: null, txn: FENCE.value, 'assign-from-beginning': logs, poll: [['poll']] }[f]
      return { type: 'op', op: { worker, f, value }, next: awaiting(state, worker) }
    },
    update() {
      return this
    },
  }
}

function awaiting(state: Reading, reader: number | string): Generator {
  return {
    next() {
      return pending(this, undefined)
    },
    update({ type, worker, value, timeNs }) {
      if (type === 'invoke' || worker !== reader) return this
      if (state.f === 'txn') return reading({ ...state, f: 'assign-from-beginning' })
      const resting = { ...state, notBeforeNs: timeNs + PAUSE_NS }
      if (type !== 'ok') return reading(type === 'info' ? { ...resting, f: 'assign-from-beginning' } : resting)
      if (state.f !== 'poll') return reading({ ...state, f: state.f === 'crash' ? state.afterCrash : 'poll' })
      const polled = polledIn(value)
      const isProgress = polled.some(([log, offset]) => offset >= (state.reached[log] ?? 0))
      return reading({
        ...(polled.length === 0 ? resting : state),
        reached: endsOf(polled, state.reached),
        hasPolled: true,
        progressNs: isProgress ? timeNs : state.progressNs,
      })
    },
  }
}
