/** Lists the instrumented points in raft-kv's code that can trigger a fault, grouped by what leads to them, such as an election. */
import type { Settings } from '../../harness/contracts/options.ts'
import type { Moment, Moments, Provocation } from '../../harness/core/plan/aimed.ts'
import { featuresOf } from './options.ts'
import type { Mark } from './raft/marks.ts'

export function raftKvMoments(settings: Settings): Moments {
  const { electionTimeoutUs, snapshotEvery } = featuresOf(settings)
  const ifCompacting = (...marks: readonly Mark[]) => (Number.isFinite(snapshotEvery) ? marks : [])
  return {
    paceMs: (3 * electionTimeoutUs) / 2 / 1000,
    moments: [
      ...after('election', ['election begun', 'vote granted', 'leader elected']),
      ...after('election', ['entry of an earlier term committed indirectly']),
      ...after('return', ['append refused', 'conflicting suffix truncated', 'many entries appended at once']),
      ...after('return', ifCompacting('log compacted', 'snapshot installed')),
      ...after('members', ['configuration appended', 'configuration received', 'joint configuration entered']),
      ...after('members', ['membership changed']),
      ...after('transfer', ['transfer begun', 'leadership transferred']),
      ...after('load', ifCompacting('log compacted')),
    ],
  }
}

function after(cause: Provocation, marks: readonly Mark[]): readonly Moment[] {
  return marks.map((name) => ({ name, cause, trigger: { on: 'mark', name } }))
}
