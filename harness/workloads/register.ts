/**
 * The register workload: clients read, write and compare-and-set a few versioned registers, each of which is replaced
 * by a fresh one after a while. Every value is written at most once in a run, so a read identifies the write that it
 * saw. It follows jepsen.tests.linearizable-register, with versions as in the register of jepsen-io/etcd.
 */

import type { Workload } from '../contracts/workload.ts'
import { EMPTY_KEY, probeKey } from '../core/probes.ts'
import { sourceAcrossFaults } from './across-faults.ts'
import { byEachClient, finalReads } from './final-reads.ts'
import { REGISTER_SCHEMA, refusedCas } from './register-schema.ts'
import { drawOperation, observeCompletion, registerState } from './register-state.ts'

export const register: Workload = {
  name: 'register',
  summary: 'reads, writes and compare-and-sets of versioned registers, two clients to a key',
  schema: REGISTER_SCHEMA,
  plainValues: false,
  generator(context) {
    const { random, concurrency } = context
    const state = registerState(keysInUse(concurrency))
    return sourceAcrossFaults({ random, state, draw: drawOperation, observe: observeCompletion }, context)
  },
  finalGenerator: (context) => byEachClient(context, finalReads('read')),
  probes: (number) => [
    { f: 'write', value: number, key: probeKey(number) },
    { f: 'read', value: null, key: EMPTY_KEY },
  ],
  cost: { bytesPerOperation: 270, finalShare: 0.007, checkFactor: 2.5, retiresKeys: true },
  closing: {
    compares: { f: 'read' },
    writeTo: (key, value) => ({ f: 'write', value, key }),
    refusedWriteTo: refusedCas,
    repeatsReads: true,
  },
  checkers: ['linearizability', 'acknowledged-writes', 'stats'],
  model: 'versioned-register',
}

/** Two workers per key give enough contention to expose races, while a compare-and-set can still succeed. */
function keysInUse(concurrency: number): number {
  return Math.max(1, Math.ceil(concurrency / 2))
}
