/** Lists the kinds of object that the workload `topology` makes on RabbitMQ. */
import type { ObjectKind } from '../../../harness/core/topology.ts'

export const EXCLUSIVE = 'exclusive queue'

export const objectKinds: readonly ObjectKind[] = [
  { kind: 'queue' },
  { kind: 'exchange', keeps: 'binding' },
  { kind: 'binding' },
  { kind: EXCLUSIVE, isOwned: true },
  { kind: 'auto-delete queue', isOwned: true },
]
