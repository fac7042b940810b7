/** Says in plain words what the checkers examine. Their names are in the verbose report, on the page and in the record. */

const SUBJECTS = new Map(
  Object.entries({
    linearizability: 'consistency (linearizability)',
    'settled-linearizability': 'consistency with the servers’ logs',
    'acknowledged-writes': 'visibility of acknowledged writes',
    'durable-writes': 'durability of writes',
    'written-values': 'the values that reads showed',
    'durable-commits': 'durability of commits',
    'set-full': 'the elements that clients added to sets',
    'total-queue': 'message delivery',
    'queue-order': 'message order',
    pubsub: 'delivery to subscribers',
    eventually: 'the effects of accepted inputs',
    delivery: 'message delivery',
    terms: 'the nodes’ terms',
    leadership: 'leader election',
    'lease-expiry': 'the minimum lifetime of leases',
    log: 'the records that consumers read',
    tables: 'the tables of a compacted log',
    topology: 'the objects that each node shows',
    watch: 'the events that watchers got',
    isolation: 'transaction isolation',
    stats: 'the coverage of operations and faults',
    recovery: 'the recovery',
    closing: 'the service after the faults',
    servers: 'the servers’ health',
    'raft-log': 'the servers’ Raft logs',
    'state-hash': 'the servers’ final state',
    'broker-logs': 'the brokers’ data files',
    availability: 'the length of outages',
    assertions: 'your assertions',
    app: 'your service’s progress',
    producer: 'your producer’s messages',
  }),
)

/** The checker of a plugin keeps its name. Two checks of linearizability with the same result read as one. */
export function subjectsOf(checkers: readonly string[]): readonly string[] {
  return checkers
    .filter((name) => name !== 'settled-linearizability' || !checkers.includes('linearizability'))
    .map((name) => SUBJECTS.get(name) ?? name)
}

/** Says what a checker's reason is about. The reasons of `stats` and `nemesis` need no such prefix. */
export function withSubject(checker: string, reason: string): string {
  return checker === 'stats' || checker === 'nemesis' ? reason : `${SUBJECTS.get(checker) ?? checker}: ${reason}`
}
