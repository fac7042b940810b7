/** The registry of systems. A new system needs one entry here. */

import type { System } from '../harness/contracts/system.ts'
import { cockroachdb } from './cockroachdb/system.ts'
import { consul } from './consul/system.ts'
import { dynamodb } from './dynamodb/system.ts'
import { ALGORITHMS } from './elections/index.ts'
import { electionSystem } from './elections/system.ts'
import { etcd } from './etcd/system.ts'
import { kafka } from './kafka/system.ts'
import { kcl } from './kcl/system.ts'
import { register } from './lookup.ts'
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
export const SYSTEMS: readonly System[] = register(SHIPPED_SYSTEMS)
