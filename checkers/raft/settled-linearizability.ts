/**
 * Checks linearizability again, using the Raft logs to settle writes of unknown outcome: a write that definitely did
 * not happen must not be seen. It is a white-box checker, which finds what clients alone could not have known. Its
 * statistics count the settled writes by fate.
 */

import type { Checker } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import { undecided } from '../../harness/core/verdict.ts'
import { unknownIfRecheckDisagrees } from '../checker-recheck.ts'
import { linearizability } from '../linearizability/linearizability.ts'
import { SETTLED_ANOMALIES } from './declared.ts'
import { countFates } from './oracle/fate-counts.ts'
import { settle } from './oracle/settle.ts'

const NAME = 'settled-linearizability'
const NO_LOGS = 'there are no Raft logs of this run'

export const settledLinearizability: Checker = {
  name: NAME,
  summary: 'white-box: linearizability, with the logs showing which writes of unknown outcome never happened',
  anomalies: SETTLED_ANOMALIES,
  applies: (run) => {
    if (run.inside === undefined) return NO_LOGS
    return linearizability.applies(run)
  },
  check(history, run, budget) {
    if (run.inside === undefined) return undecided(NAME, because('missing-evidence', NO_LOGS))
    const settled = settle(history, run.inside.raft, run.inside.logged)
    const found = linearizability.check(settled.history, run, budget)
    // The totals and the damage describe what the clients saw, and not the settled history.
    const {
      totals: _,
      damaged: _damaged,
      ...result
    } = unknownIfRecheckDisagrees(linearizability, found, settled.history, run)
    return {
      ...result,
      checker: NAME,
      anomalies: result.anomalies.map((anomaly) => ({ ...anomaly, whiteBox: true })),
      stats: { ...countFates(settled.fates), ...result.stats },
    }
  },
}
