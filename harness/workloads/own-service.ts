/** Describes the history of a run with `--app`. Its operations follow the running service, so harness/app/load.ts supplies them. */
import * as v from 'valibot'
import type { Workload } from '../contracts/workload.ts'
import { EVENTUALLY } from '../core/eventually.ts'
import { leftoversSchema, READ_LEFTOVERS, USUAL_OUTAGE } from '../core/service.ts'
import { sequence } from '../generator/sequence.ts'

export const ownService: Workload = {
  name: 'own-service',
  summary: 'sends inputs to your service (--app), and reads its results',
  schema: {
    add: { invoke: v.number(), ok: v.number(), keyed: false },
    read: { invoke: v.null(), ok: v.array(v.number()), keyed: false, service: 'none' },
    [READ_LEFTOVERS]: { invoke: v.null(), ok: leftoversSchema, keyed: false, service: 'none' },
  },
  options: {
    duplicates: {
      summary: 'forbidden: an input must not have a second result',
      values: ['allowed', 'forbidden'],
      default: 'allowed',
    },
    quiet: {
      summary:
        'how long nothing may move before a result counts as missing; auto is 10s, or twice the longest delay without faults',
      values: ['auto'],
      default: 'auto',
      takesDuration: true,
    },
    outage: {
      summary: 'how long the outputs keep failing in the step refuse-outputs',
      values: [USUAL_OUTAGE],
      default: USUAL_OUTAGE,
      takesDuration: true,
    },
  },
  pace: { workersPerNode: 4, rate: 10 },
  pacesItself: true,
  generator: () => sequence(),
  finalGenerator: () => sequence(),
  awaited: () => 'the service to become idle',
  // These clients have no connections. They only pass on what the driver of the service has sent and read.
  closing: { keepsClients: true },
  checkers: [EVENTUALLY, 'stats'],
}
