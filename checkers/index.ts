/** The registry of checkers, and of the models that histories are checked against. */

import type { Checker } from '../harness/contracts/checker.ts'
import { unknownName } from '../harness/core/nearest.ts'
import { acknowledgedWrites } from './acknowledged-writes/acknowledged-writes.ts'
import { availability } from './availability/availability.ts'
import { delivery } from './delivery/delivery.ts'
import { eventually } from './eventually/eventually.ts'
import { durableCommits } from './isolation/durable-commits.ts'
import { isolation } from './isolation/isolation.ts'
import { leadership } from './leadership/leadership.ts'
import { leaseExpiry } from './lease/lease-expiry.ts'
import { durableWrites } from './linearizability/durable-writes.ts'
import { linearizability } from './linearizability/linearizability.ts'
import { writtenValues } from './linearizability/written-values.ts'
import { logChecker } from './log/log.ts'
import { producer } from './producer/producer.ts'
import { pubsub } from './pubsub/pubsub.ts'
import { brokerLogs } from './raft/brokers/broker-logs.ts'
import { raftLog } from './raft/raft-log.ts'
import { settledLinearizability } from './raft/settled-linearizability.ts'
import { stateHash } from './raft/state-hash.ts'
import { setFull } from './set-full/set-full.ts'
import { stats } from './stats.ts'
import { tables } from './tables/tables.ts'
import { termChecker } from './terms/terms.ts'
import { topologyChecker } from './topology/topology.ts'
import { queueOrder } from './total-queue/queue-order.ts'
import { totalQueue } from './total-queue/total-queue.ts'
import { watchChecker } from './watch/watch.ts'

export { MODELS, modelNamed } from './linearizability/models/index.ts'
export { OWN_MODELS } from './linearizability/models/own.ts'

export const BUILT_IN_CHECKERS: readonly Checker[] = [
  linearizability,
  acknowledgedWrites,
  durableWrites,
  writtenValues,
  setFull,
  totalQueue,
  queueOrder,
  pubsub,
  eventually,
  delivery,
  leadership,
  leaseExpiry,
  logChecker,
  watchChecker,
  isolation,
  durableCommits,
  stats,
  settledLinearizability,
  raftLog,
  stateHash,
  brokerLogs,
  availability,
  producer,
  termChecker,
  tables,
  topologyChecker,
]

/** All checkers: the built-in ones, and those that plugins add when they are loaded. */
export const CHECKERS: readonly Checker[] = [...BUILT_IN_CHECKERS]

/** Looks up a checker by name. Throws UsageError UNKNOWN_CHECKER. */
export function checkerNamed(name: string): Checker {
  const found = CHECKERS.find((checker) => checker.name === name)
  if (found !== undefined) return found
  const names = CHECKERS.map((checker) => checker.name)
  throw unknownName('UNKNOWN_CHECKER', 'checker', name, names)
}
