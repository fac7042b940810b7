/** Faults wait for writes, and the load keeps reads flowing. So what counts as a write steers a run, and shapes its history. */
import type { OutageRules } from './outage.ts'
import { hasSucceeded, type OpCall, outageKindOf, TAKES } from './requests.ts'

export type Steering = Pick<OutageRules, 'functions'> & { readonly hasSucceeded: typeof hasSucceeded }

const SEEDED_WRITES = [
  ...['consume', 'drain', 'dequeue', 'pop', 'peek', 'get', 'holder', 'txn'],
  ...['declare', 'subscribe', 'assign', 'assign-from-beginning', 'crash', 'compact', 'defragment', 'watch-stream'],
]

/** The simulator steers by these declarations instead of the workload's, so that a seed keeps its history. No verdict uses them. */
export const SEEDED: Steering = {
  functions: Object.fromEntries(SEEDED_WRITES.map((f) => [f, { service: 'write' }])),
  hasSucceeded: ({ type }) => type === 'ok',
}

export function steeringOf(functions: Steering['functions'], isReal: boolean): Steering {
  return isReal ? { functions, hasSucceeded } : SEEDED
}

/** Returns true for a read that takes no message. A node that is cut off may answer it from its own state. */
export function isPlainRead(call: OpCall, steering: Steering): boolean {
  return outageKindOf(call, steering) === 'read' && !TAKES.test(call.f)
}
