/**
 * Lists the guarantees that RabbitMQ documents for the tested operations, with the settings and faults under which they
 * hold, and their sources. The cited pages are for RabbitMQ 4.0.
 */

import type { Settings } from '../../harness/contracts/options.ts'
import type { PromiseRow } from '../../harness/contracts/system-facts.ts'
import { settingsOf } from '../../harness/core/configuration.ts'
import type { Exposure, UnsafeStep } from '../../harness/core/results/declared.ts'
import {
  DAMAGE_FAULTS,
  DATA_LOSSES,
  faultsOf,
  INTERRUPTIONS,
  KILLS,
  QUORUM_FAULTS,
  WALL_CLOCK_FAULTS,
} from '../fault-groups.ts'
import { streamPromises } from './stream-promises.ts'

const DOCS = 'rabbitmq.com/docs/4.0'
const QUORUM = `${DOCS}/quorum-queues`
const RELIABILITY = `${DOCS}/reliability`
const EVERYDAY = 'rabbitmq.com/docs/metadata-store/everyday-operations, "Example Scenarios"'
const SAME_OBJECTS = 'every node learns that a queue, an exchange or a binding was declared or deleted'

const afterPublishes = (count: number) => `when: { operation: { f: publish, nth: ${count} } }, within: 5m`

/** No consumer acknowledges anything, so the messages pile up, grow old, and are delivered again and again. */
const BACKLOG: Exposure = { nemesis: '[{ wait: 1s }]', workload: 'failing-consumers', anomalies: ['lost'] }

export const promises: readonly PromiseRow[] = [
  {
    guarantee: 'confirmed messages are delivered (no loss)',
    settings: ['queue-type=quorum', 'confirms=on', 'ack=manual', 'delivery-limit=none'],
    faults: [...QUORUM_FAULTS, 'transfer', 'members', 'upgrade', 'power'],
    promised: 'promised',
    citation:
      `${QUORUM}, "Data Safety": a confirmed message is not lost while a majority of the members is not permanently lost; ` +
      `${DOCS}/streams, "Data Safety when using Streams": quorum queues issue no confirms "until at least a quorum of nodes have both ` +
      'written and flushed the data to disk"',
  },
  {
    guarantee: 'confirmed messages are delivered (no loss)',
    settings: ['queue-type=quorum'],
    faults: DAMAGE_FAULTS,
    promised: 'unspecified',
    citation: `${QUORUM}, "Data Safety": it speaks of nodes that are permanently unavailable, not of nodes that return with damaged files`,
  },
  {
    guarantee: 'confirmed messages are delivered (no loss)',
    settings: ['queue-type=quorum', 'confirms=on', 'ack=manual', 'delivery-limit=none'],
    faults: WALL_CLOCK_FAULTS,
    promised: 'unspecified',
    citation:
      `${QUORUM} does not speak of clocks; timers of the Erlang runtime are monotonic (erlang.org, ERTS User's ` +
      'Guide, "Time and Time Correction in Erlang")',
  },
  {
    guarantee: 'confirmed messages are delivered (no loss)',
    settings: ['ack=auto'],
    instead: 'ack=manual',
    exposedBy: BACKLOG,
    faults: [],
    promised: 'not promised',
    citation: `${DOCS}/confirms, "Consumer Acknowledgement Modes": automatic acknowledgement is unsafe, the message counts as delivered once it is sent`,
  },
  {
    guarantee: 'sent messages are delivered',
    settings: ['confirms=off'],
    instead: 'confirms=on',
    exposedBy: {
      // A message is lost only if a reset meets it on its way, so one reset is not enough.
      nemesis: `[{ ${afterPublishes(200)} }, { after: 400ms, client-reset: all, for: 200ms, times: 20 }]`,
      workload: 'queue',
      rate: 500,
      faults: INTERRUPTIONS,
      anomalies: ['lost-sent'],
    },
    faults: [],
    promised: 'not promised',
    citation: `${RELIABILITY}: without confirms what was under way when a connection failed may be lost`,
  },
  {
    guarantee: 'confirmed messages are delivered (no loss)',
    settings: ['queue-type=classic'],
    instead: 'queue-type=quorum',
    exposedBy: { ...BACKLOG, nemesis: `[{ ${afterPublishes(200)}, power: leader, for: 1s }]`, faults: DATA_LOSSES },
    faults: DATA_LOSSES,
    promised: 'not promised',
    citation: `${DOCS}/classic-queues, "What is a Classic Queue": it is not replicated, and is meant for uses where data safety is not a priority`,
  },
  {
    guarantee: 'confirmed messages are delivered (no loss)',
    settings: ['queue-type=classic', 'messages=transient'],
    instead: 'messages=persistent',
    exposedBy: {
      ...BACKLOG,
      nemesis: `[{ ${afterPublishes(200)}, graceful-stop: leader, for: 1s }]`,
      faults: [...KILLS, 'graceful-stop'],
    },
    faults: ['kill', 'restart-storm', 'rolling-restart', 'graceful-stop'],
    promised: 'not promised',
    citation: `${DOCS}/classic-queues and ${DOCS}/persistence-conf: a transient message does not survive the end of its node`,
  },
  ...[1, 2, 5, 20].map(
    (limit): PromiseRow => ({
      guarantee: 'confirmed messages are delivered (no loss)',
      settings: [`delivery-limit=${limit}`, 'dead-letter=off'],
      instead: 'delivery-limit=none',
      exposedBy: limitExposure('x-delivery-limit', limit),
      faults: [],
      promised: 'not promised',
      citation:
        `${QUORUM}, "Poison Message Handling": a message that was redelivered more often than the limit, whichever ` +
        'it is, is dropped where there is no dead letter exchange; each consumer that dies with it unacknowledged ' +
        'counts',
    }),
  ),
  {
    guarantee: 'confirmed messages are delivered, or drained as dead letters (no loss)',
    settings: ['queue-type=quorum', 'confirms=on', 'ack=manual', 'dead-letter=on'],
    faults: QUORUM_FAULTS,
    promised: 'promised',
    citation:
      `${QUORUM}, "At-Least-Once Dead Lettering": with x-dead-letter-strategy=at-least-once and ` +
      'x-overflow=reject-publish a message stays in its queue until the dead letter queue confirmed it',
  },
  {
    guarantee: 'confirmed events reach every queue that they were routed to',
    settings: ['queue-type=quorum', 'confirms=on', 'ack=manual', 'delivery-limit=none'],
    faults: QUORUM_FAULTS,
    promised: 'promised',
    citation: `${DOCS}/confirms, "When Will Published Messages Be Confirmed by the Broker?": once all queues that it was routed to have accepted it`,
  },
  {
    guarantee: 'an event is routed by a binding that was confirmed before, whichever node it is published through',
    settings: ['metadata=mnesia'],
    faults: QUORUM_FAULTS,
    promised: 'promised',
    citation: `${EVERYDAY}: Mnesia confirms a binding when all nodes have committed it`,
  },
  {
    guarantee: 'an event is routed by a binding that was confirmed before, whichever node it is published through',
    settings: ['metadata=khepri'],
    faults: [],
    promised: 'not promised',
    workload: 'pubsub',
    citation:
      `${EVERYDAY}, scenario B: Khepri confirms it once a majority has it; sure is a node through which it was ` +
      'made, or that has caught up. So it is in 4.3, where by-version is khepri',
  },
  ...['metadata=khepri', 'partition-handling=by-version', 'partition-handling=pause_minority'].map(
    (setting): PromiseRow => ({
      guarantee: SAME_OBJECTS,
      settings: [setting],
      workload: 'topology',
      faults: [],
      promised: 'promised',
      citation: `${EVERYDAY}: a change is committed on all nodes with Mnesia, and with Khepri on a majority, which the others follow`,
    }),
  ),
  ...['autoheal', 'ignore'].map(
    (handling): PromiseRow => ({
      guarantee: SAME_OBJECTS,
      settings: [`partition-handling=${handling}`],
      instead: 'partition-handling=pause_minority',
      workload: 'topology',
      // A node that is silent for longer than net_ticktime counts as gone, whatever has silenced it.
      faults: [...faultsOf('partition'), 'cut', 'pause'],
      explains: { anomalies: ['lost-object', 'deleted-object-returned', 'former-contents', 'objects-differ'] },
      promised: 'not promised',
      citation:
        `${DOCS}/partitions, "Behavior During a Network Partition" and "Recovering From a Split-Brain": with Mnesia, ` +
        'the sides create and delete objects separately, and the changes of all sides but one are lost',
    }),
  ),
  {
    guarantee: 'events reach only queues whose binding takes them',
    settings: [],
    faults: [],
    promised: 'promised',
    citation: 'AMQP 0-9-1 specification, 3.1.3: fanout and topic exchange types',
  },
  {
    guarantee: 'each message is delivered once',
    settings: [],
    faults: [],
    promised: 'not promised',
    citation: `${RELIABILITY}: at least once with acknowledgements; a message may be delivered again`,
  },
  {
    guarantee: 'a message delivered again says so (redelivered)',
    settings: ['queue-type=quorum', 'ack=manual'],
    faults: QUORUM_FAULTS,
    promised: 'unspecified',
    citation: `${RELIABILITY}: the flag is a hint; that it is not set does not mean that nobody saw the message before`,
  },
  {
    guarantee: 'messages of one publisher are delivered in order',
    settings: ['ack=manual'],
    faults: [],
    promised: 'promised',
    citation:
      `${DOCS}/semantics (broker semantics), "Message ordering": those of one channel through one exchange to ` +
      'one queue, of deliveries that are not redelivered',
  },
  {
    guarantee: 'availability while a quorum is up and connected',
    settings: ['queue-type=quorum'],
    faults: QUORUM_FAULTS,
    promised: 'promised',
    citation: `${QUORUM}, "Availability": a queue is available while a majority of its members is online`,
  },
  ...streamPromises,
]

/** A queue limit below these values may be reached during a run, and the queue then drops messages. */
const LIMITS = {
  'x-delivery-limit': Infinity,
  'x-max-length': 100_000,
  'x-max-length-bytes': 1e6,
  'x-message-ttl': 3.6e6,
  'x-expires': 3.6e6,
}

/** Returns an exception to the guarantees for each configured limit at which the queue drops confirmed messages. */
export function risks(inForce: Settings): readonly PromiseRow[] {
  const queue = settingsOf('queue', inForce)
  const hasLetters = inForce['dead-letter'] === 'on'
  const overflow = queue['x-overflow'] ?? (hasLetters ? 'reject-publish' : 'drop-head')
  // A quorum queue lacks reject-publish-dlx, and falls back to drop-head (rabbit_quorum_queue:overflow).
  const isClassic =
    (queue['x-queue-type'] ?? inForce['queue-type'] ?? inForce['server.default_queue_type']) === 'classic'
  const rejects = overflow === 'reject-publish' || (isClassic && overflow === 'reject-publish-dlx')
  const keepsLetters = hasLetters && rejects && queue['x-dead-letter-strategy'] !== 'at-most-once'
  return Object.entries(LIMITS).flatMap(([key, reachable]) => {
    const isLength = key.startsWith('x-max-length')
    const isHarmless = isLength ? rejects : keepsLetters && key !== 'x-expires'
    if (isHarmless || !(Number(queue[key]) >= 0 && Number(queue[key]) < reachable)) return []
    const unlimited = key === 'x-delivery-limit' ? `queue.${key}=-1` : `no queue.${key}`
    return {
      guarantee: `confirmed messages are delivered${hasLetters ? ', or drained as dead letters' : ''} (no loss)`,
      settings: [`queue.${key}=${queue[key]}`],
      instead: isLength ? 'queue.x-overflow=reject-publish' : unlimited,
      ...(!isLength && key !== 'x-delivery-limit' && { removes: `queue.${key}` }),
      ...(key !== 'x-delivery-limit' && { explains: { byBroker: true } }),
      exposedBy: limitExposure(key, Number(queue[key])),
      faults: [],
      promised: 'not promised',
      citation: `${DOCS}/maxlength, ${DOCS}/ttl and ${QUORUM}, "Poison Message Handling": a message beyond a limit is dropped or dead-lettered`,
    }
  })
}

/** Returns a run that lasts until the limit is reached. Workloads with healthy consumers reach only the lowest limits. */
function limitExposure(key: string, limit: number): Exposure {
  const time = `${Math.min(limit, 120_000) + 1_000}ms`
  const steps: Settings = {
    // A consumer may begin before the broker has taken back the messages of the last one, and then gets others.
    'x-delivery-limit': `when: { operation: { f: consume, type: ok, nth: ${Math.min(4 * (limit + 1), 2_000)} } }, within: 5m`,
    'x-message-ttl': `wait: ${time}`,
    // A queue expires only while no client uses it.
    'x-expires': `${afterPublishes(200)}, client-cut: all, for: ${time}`,
  }
  return {
    ...BACKLOG,
    nemesis: `[{ ${steps[key] ?? afterPublishes(Math.min(limit + 200, 100_000))} }]`,
    ...(limit > (key === 'x-delivery-limit' ? 5 : 1_000) && { workloads: ['failing-consumers'] }),
    ...((key === 'x-message-ttl' || key === 'x-expires') && { safeValue: `queue.${key}=86400000` }),
  }
}

export const unsafeSteps: readonly UnsafeStep[] = [
  {
    pattern: 'force_boot',
    effect: 'a node that is forced to boot lacks what the cluster did after that node had stopped',
    citation: 'rabbitmqctl(8), force_boot',
  },
  {
    pattern: 'rabbitmqctl.* (force_)?reset\\b',
    effect: 'a reset deletes all data of the node',
    citation: 'rabbitmqctl(8), reset',
  },
  {
    pattern: 'force_\\w*shrink_member_to_current_member',
    effect: 'a queue that is forced to shrink keeps only the messages of that member',
    citation: 'RabbitMQ, deps/rabbit/src/rabbit_quorum_queue.erl',
  },
]
