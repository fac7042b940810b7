/** The leadership workload: clients ask each node whether it leads, and a leader writes to an outside resource and commits. */
import type { Workload } from '../../contracts/workload.ts'
import { USUAL_ELECTION } from '../../core/election.ts'
import { timeLimit } from '../../generator/time-limit.ts'
import { checkAndAct } from './check-and-act.ts'
import { LEADERSHIP_SCHEMA } from './schema.ts'
import { untilOneLeader } from './until-one-leader.ts'

/**
 * The final phase lasts this much longer than the time limit for an election, because the checker needs answers from
 * after that limit.
 */
const BEYOND_BOUND_MS = 1_000

export const leadership: Workload = {
  name: 'leadership',
  summary: 'asks each node whether it leads, and lets a leader commit and write to an outside resource',
  schema: LEADERSHIP_SCHEMA,
  options: {
    fencing: {
      summary:
        'on: the outside resource refuses a token below the highest that it has seen; off: it accepts every write',
      values: ['on', 'off'],
      default: 'on',
    },
    overlap: {
      summary:
        'forbidden: two nodes must never believe at once that they lead; as-promised: only if the system promises that',
      values: ['as-promised', 'forbidden'],
      default: 'as-promised',
      omitsDefault: true,
    },
  },
  pace: { workersPerNode: 2, rate: 100 },
  // Every node needs a worker, or a leader could go unnoticed. Commits need a second worker.
  minWorkersPerNode: (functions) => (functions.includes('commit') ? 2 : 1),
  generator: ({ concurrency, nodes = concurrency, functions }) =>
    checkAndAct(nodes, functions?.includes('commit') ?? true),
  finalGenerator: ({ concurrency, nodes = concurrency, election = USUAL_ELECTION }) =>
    timeLimit((election.electsWithinMs + BEYOND_BOUND_MS) * 1e6, untilOneLeader(Math.min(nodes, concurrency))),
  judgesEachNode: true,
  closing: {
    comesLast: true,
    isServed: { act: (token) => token !== null, commit: (done) => done !== null },
  },
  checkers: ['leadership', 'stats'],
}
