/** The registry of systems. A new system needs one entry here. */

import type { System } from '../harness/contracts/system.ts'
import { PluginError } from '../harness/core/errors.ts'
import { unknownName } from '../harness/core/nearest.ts'
import { cockroachdb } from './cockroachdb/system.ts'
import { consul } from './consul/system.ts'
import { dynamodb } from './dynamodb/system.ts'
import { ALGORITHMS } from './elections/index.ts'
import { electionSystem } from './elections/system.ts'
import { etcd } from './etcd/system.ts'
import { kafka } from './kafka/system.ts'
import { kcl } from './kcl/system.ts'
import { mariadb } from './mariadb/system.ts'
import { patroni } from './patroni/system.ts'
import { postgres, postgresLocal } from './postgres/system.ts'
import { rabbitmq } from './rabbitmq/system.ts'
import { raftKv } from './raft-kv/system.ts'
import { txnKv } from './txn-kv/system.ts'
import { zookeeper } from './zookeeper/system.ts'

export const SHIPPED_SYSTEMS: readonly System[] = [
  raftKv,
  txnKv,
  ...ALGORITHMS.map(electionSystem),
  etcd,
  rabbitmq,
  kafka,
  postgres,
  postgresLocal,
  mariadb,
  cockroachdb,
  zookeeper,
  consul,
  dynamodb,
  kcl,
  patroni,
]

/** The shipped systems, to which plugins add the user's own. */
export const SYSTEMS: readonly System[] = [...SHIPPED_SYSTEMS]

export function isShipped(name: string): boolean {
  return SHIPPED_SYSTEMS.some((system) => system.name === name)
}

/** Finds the system that stored data names. Returns undefined if its plugin is not loaded, or if several systems have the name. */
export function knownSystem(name: string): System | undefined {
  const [system, other] = SYSTEMS.filter((candidate) => candidate.name === name)
  return other === undefined ? system : undefined
}

/** Finds a system by name. Throws UsageError UNKNOWN_SYSTEM, which lists the valid names, or PluginError PLUGIN_TWICE. */
export function systemNamed(name: string, systems: readonly System[] = SYSTEMS): System {
  const [system, other] = systems.filter((candidate) => candidate.name === name)
  if (other !== undefined)
    throw new PluginError(
      'PLUGIN_TWICE',
      `several systems named '${name}' are loaded, so the name does not say which is meant`,
      {
        hint: 'Give the file or the object of the system in place of its name, or rename one.',
      },
    )
  if (system !== undefined) return system
  const valid = [...new Set(systems.map((candidate) => candidate.name))]
  throw unknownName('UNKNOWN_SYSTEM', 'system', name, valid)
}
