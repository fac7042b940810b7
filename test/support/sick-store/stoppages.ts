/** For each workload, the ways in which a store can answer every request and still stand still. `gives` is the finding or anomaly that shows it. */
import { dropsWrites } from './behaviours.ts'
import { logSteps } from './broker-models.ts'
import { tableOf } from './compacted-log.ts'

const answers = (value, isMeant) => ({ answer: (call) => isMeant(call) && { value } })
const stoppage = (what, behaviour, gives, options) => ({ what, behaviour, gives, options })
const ignoresWrites = (gives, options) => [stoppage('writes no longer take effect', dropsWrites, gives, options)]
/** Ordeal calls a missing commit lost only after the time in `quiet`, so these cases state one. */
const ignoresCommits = ignoresWrites('lost-write', { set: ['quiet=2s'] })

/** `starves(isMeant)` returns the behaviour in which the calls that are meant get no message. */
const starvation = (starves, options) => [
  stoppage(
    'consumers get nothing',
    starves(() => true),
    'not-recovered',
    options,
  ),
  stoppage(
    'the consumers of one node get nothing',
    starves(({ node }) => node === 'n2'),
    'degraded',
    options,
  ),
]

export const idleConsumers = (isMeant) =>
  answers({ deliveries: [], ended: 'idle' }, (call) => call.f === 'consume' && isMeant(call))
export const emptyQueue = (isMeant) => answers(null, (call) => /^(dequeue|pop)$/.test(call.f) && isMeant(call))

/** A poll from the beginning still works, and so does the first that follows it. */
export const stuckPolls = (isMeant) => ({
  answer({ f, key, value, client, ...call }) {
    const from = client.positions[key] ?? 0
    return (
      f === 'poll' &&
      value === 'next' &&
      from > 0 &&
      isMeant({ key, ...call }) && { value: { from, next: from, records: [] } }
    )
  },
})

/** The final reads use new consumers outside the group, which still work. */
const stuckMembers = (isMeant) => ({
  answer(call) {
    const { f, value, client } = call
    if (f === 'assign-from-beginning') client.isFinal = true
    const isPoll = /^(poll|txn)$/.test(f) && !client.isFinal && value.some(([step]) => step === 'poll')
    return isPoll && isMeant(call) && { value: logSteps[f]({ ...call, client: { positions: {} } }) }
  },
})

const silentWatches = (isMeant) => ({
  answer: ({ f, value, created, ...call }) =>
    f === 'watch-stream' &&
    value.until === undefined &&
    isMeant(call) && { value: { watches: value.watches.map(() => ({ created, messages: [] })) } },
})

export const lastingLeases = (isMeant) =>
  answers(true, (call) => call.f === 'exists' && call.data.get(call.key)?.untilMs > call.onset.nowMs && isMeant(call))
const livedThroughRestart = ({ key, onset }) => onset.data.get(key)?.untilMs > onset.nowMs
const firstLiving = ({ onset }) => [...onset.data.keys()].find((key) => livedThroughRestart({ key, onset }))

/** The consumes of these workloads are rare. */
const BUSY = { rate: '400' }
const PATIENT = { recoveryTime: '15s' }
const noDrain = answers({ deliveries: [], ended: 'idle', ready: 1, held: 0 }, ({ f }) => f === 'drain')

export const STOPPAGES = {
  register: ignoresWrites('lost-write'),
  set: ignoresWrites('lost-element'),
  append: ignoresCommits,
  'rw-register': ignoresCommits,
  bank: ignoresCommits,
  'long-fork': ignoresCommits,
  'plain-register': [
    ...ignoresWrites('lost-write'),
    stoppage(
      'no compare-and-set applies',
      answers(false, ({ f }) => f === 'cas'),
      'not-recovered',
      PATIENT,
    ),
  ],
  counter: ignoresWrites('nonlinearizable'),
  'plain-set': ignoresWrites('lost-write'),
  list: ignoresWrites('lost-write'),
  'plain-queue': [
    stoppage(
      'one node finds the queues empty',
      emptyQueue(({ node }) => node === 'n2'),
      'nonlinearizable',
    ),
  ],
  stack: [
    stoppage(
      'one node finds the stacks empty',
      emptyQueue(({ node }) => node === 'n2'),
      'nonlinearizable',
    ),
  ],
  eventually: ignoresWrites('delivery-pending'),
  queue: starvation(idleConsumers, BUSY),
  pubsub: starvation(idleConsumers, BUSY),
  'failing-consumers': starvation(idleConsumers).slice(0, 1),
  'at-least-once-queue': starvation(emptyQueue),
  log: starvation(stuckPolls, BUSY),
  'log-transactions': starvation(stuckMembers),
  'exactly-once': [
    stoppage(
      'its group gets nothing',
      stuckMembers(() => true),
      'not-recovered',
    ),
  ],
  'compacted-log': [
    stoppage(
      'consumers get no new record',
      {
        answer: ({ f, data, onset }) =>
          f === 'read-table' && { value: { ...tableOf(onset.data), end: tableOf(data).end } },
      },
      'stuck-consumer',
    ),
  ],
  topology: ignoresWrites('deleted-object-returned'),
  'producer-log': [
    stoppage(
      'the log shows no record',
      answers({ from: 0, next: 0, records: [] }, ({ f }) => f === 'poll'),
      'no-final-read',
    ),
  ],
  'producer-queue': [stoppage('the queue keeps its messages', noDrain, 'no-final-read')],
  watch: starvation(silentWatches, PATIENT),
  leadership: [
    ...ignoresWrites('two-values-chosen'),
    stoppage(
      'no node leads',
      { answer: ({ f }) => ({ value: f === 'leads' ? { token: null } : null }) },
      'no-working-leader',
    ),
    stoppage(
      'the leader commits nothing',
      answers(null, ({ f }) => f === 'commit'),
      'not-recovered',
    ),
    stoppage(
      'the leader does not act',
      answers(null, ({ f }) => f === 'act'),
      'not-recovered',
    ),
  ],
  lease: [
    stoppage(
      'no lease ends',
      lastingLeases(() => true),
      'not-recovered',
    ),
    stoppage(
      'one old lease does not end',
      lastingLeases((call) => call.key === firstLiving(call)),
      'not-recovered',
    ),
    stoppage(
      'only old leases end',
      lastingLeases(({ key, onset }) => !onset.data.has(key)),
      'not-recovered',
    ),
  ],
  lock: [
    stoppage(
      'no lock is granted',
      answers(false, ({ f }) => f === 'acquire'),
      'not-recovered',
    ),
  ],
  'fenced-lock': [
    stoppage(
      'no lock is granted',
      answers({ applied: false, holder: null }, ({ f }) => f === 'acquire'),
      'not-recovered',
    ),
    stoppage(
      'no lock is released',
      { answer: ({ f, key, data }) => f === 'release' && { value: { applied: false, holder: data.get(key) ?? null } } },
      'not-recovered',
    ),
  ],
}
