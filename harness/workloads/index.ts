/** The registry of workloads. */

import type { System } from '../contracts/system.ts'
import type { Workload } from '../contracts/workload.ts'
import { unknownName } from '../core/nearest.ts'
import { compactedLog } from './compacted-log/compacted-log.ts'
import { eventually } from './eventually/eventually.ts'
import { fencedLock } from './fenced-lock.ts'
import { leadership } from './leadership/leadership.ts'
import { lease } from './lease.ts'
import { log } from './log.ts'
import { exactlyOnce } from './log-steps/exactly-once.ts'
import { logTransactions } from './log-steps/log-transactions.ts'
import { OWN_WORKLOADS } from './own-code.ts'
import { ownService } from './own-service.ts'
import { atLeastOnceQueue } from './plain/at-least-once-queue.ts'
import { PLAIN_WORKLOADS } from './plain/objects.ts'
import { PRODUCER_WORKLOADS } from './producer.ts'
import { pubsub } from './pubsub/pubsub.ts'
import { failingConsumers, queue } from './queue/queue.ts'
import { register } from './register.ts'
import { set } from './set.ts'
import { topology } from './topology/topology.ts'
import { bank, longFork } from './transactions/key-groups.ts'
import { append, rwRegister } from './transactions/random-statements.ts'
import { watch } from './watch/watch.ts'

export const WORKLOADS: readonly Workload[] = [
  register,
  set,
  queue,
  pubsub,
  log,
  logTransactions,
  exactlyOnce,
  watch,
  append,
  rwRegister,
  bank,
  longFork,
  leadership,
  lease,
  fencedLock,
  ...PLAIN_WORKLOADS,
  eventually,
  atLeastOnceQueue,
  ...PRODUCER_WORKLOADS,
  failingConsumers,
  compactedLog,
  topology,
]

/** Plugins join `WORKLOADS` later. */
const SHIPPED = new Set([...WORKLOADS, ownService].map(({ name }) => name))

export function isShippedWorkload(name: string): boolean {
  return SHIPPED.has(name)
}

/** A stored test of the user's own code names one of these. They can be checked again, but do not run without that code. */
const RECORDED = [...OWN_WORKLOADS, ownService]

export function isKnownWorkload(name: string): boolean {
  return [...WORKLOADS, ...RECORDED].some((workload) => workload.name === name)
}

/** Throws UsageError UNKNOWN_WORKLOAD, which lists the valid names, if no workload has this name. */
export function workloadNamed(name: string): Workload {
  const workload = [...WORKLOADS, ...RECORDED].find((candidate) => candidate.name === name)
  if (workload !== undefined) return workload
  const names = WORKLOADS.map((candidate) => candidate.name)
  throw unknownName('UNKNOWN_WORKLOAD', 'workload', name, names)
}

/**
 * Resolves a workload's name for a system. If the system's client uses plain values, `register` means `plain-register`,
 * for example.
 */
export function workloadOn({ plainValues }: Pick<System, 'plainValues'>, name: string): Workload {
  const plain = plainValues === true ? WORKLOADS.find((candidate) => candidate.name === `plain-${name}`) : undefined
  return plain ?? workloadNamed(name)
}

/** Resolves the option `--workload`. A client program usually calls a broker, so its `queue` allows redelivery. */
export function workloadOfOption(system: System, name: string): Workload {
  return system.hasClientProgram && name === queue.name ? atLeastOnceQueue : workloadOn(system, name)
}
