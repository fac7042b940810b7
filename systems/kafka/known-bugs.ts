/** Lists the known bugs of Kafka's brokers. The evidence is in docs/findings/kafka-skipped-marker.md. */
import type { KnownBug } from '../../harness/contracts/known-bug.ts'
import { PUT_ATOMICALLY } from '../../harness/core/tables.ts'
import { faultsOf } from '../fault-groups.ts'
import { isBetween } from '../version-order.ts'

export const knownBugs: readonly KnownBug[] = [
  {
    name: 'KAFKA-20734',
    what: 'a transaction that ends while a partition has no leader gets no marker there',
    isIn: isBetween('4.3.1', '4.4.1'),
    anomalies: [
      'aborted-read',
      'lost-write',
      'torn-transaction',
      'processed-twice',
      'never-processed',
      'stuck-consumer',
    ],
    needs: {
      functions: ['txn', PUT_ATOMICALLY],
      faults: [...faultsOf('crash', 'partition'), 'power', 'disk', 'full-disk', 'graceful-stop', 'upgrade'],
      setup: ({ nodes, settings }) => nodes > 1 && settings['transactions'] !== 'off',
    },
  },
]
