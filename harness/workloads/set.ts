/**
 * The set workload: clients add unique integers to a set, and periodically read the whole set. When a set is full, they
 * start the next one. At the end, every client reads every set. It follows Jepsen's set workload and set-full checker.
 */

import type { Workload } from '../contracts/workload.ts'
import type { Random } from '../core/random.ts'
import { source } from '../generator/source.ts'
import { byEachClient, finalReads } from './final-reads.ts'
import { keyName } from './numbered-keys.ts'
import { SET_SCHEMA } from './set-schema.ts'

/**
 * The number of adds to one set before the next set begins. Each read returns the whole set, so the size of a history
 * grows with the square of this number.
 */
export const ADDS_PER_SET = 5_000
/** One in this many operations is a read. */
const OPERATIONS_PER_READ = 6

export const set: Workload = {
  name: 'set',
  summary: 'adds integers to a set, reads the whole set periodically, and once by every client at the end',
  schema: SET_SCHEMA,
  plainValues: false,
  generator: ({ random }) => source({ random, state: 1, draw }),
  finalGenerator: (context) => byEachClient(context, finalReads('read-list')),
  probes: (number) => [
    { f: 'append', value: number, key: keyName(0) },
    { f: 'read-list', value: null, key: keyName(0) },
  ],
  cost: { bytesPerOperation: 3_000, finalShare: 0.003, checkFactor: 3, simulatorFactor: 14, retiresKeys: true },
  closing: { compares: { f: 'read-list' }, writeTo: (key, value) => ({ f: 'append', value, key }), repeatsReads: true },
  checkers: ['set-full', 'stats'],
}

/** Draws a random add or read. `next` is the next unused element to add. */
function draw(next: number, random: Random) {
  const key = keyName(Math.floor((next - 1) / ADDS_PER_SET))
  return random.integer(1, OPERATIONS_PER_READ) === 1
    ? { request: { f: 'read-list', value: null, key }, state: next }
    : { request: { f: 'append', value: next, key }, state: next + 1 }
}
