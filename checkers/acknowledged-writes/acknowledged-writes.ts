/**
 * Checks the acknowledged writes of versioned registers by their revisions alone, without a search. An operation that
 * begins after a write was acknowledged must see that revision or a later one (in etcd: the key's mod_revision), or
 * create a later one. No operation may see a value that nobody can have written.
 * This is weaker than linearizability, but it takes one pass, O(ops), so it finds lost writes even in the longest
 * history. The checker set-full does the same for sets.
 */

import type { Checker } from '../../harness/contracts/checker.ts'
import type { CheckResult } from '../../harness/core/verdict.ts'
import { WRITE_ANOMALIES } from './declared.ts'
import { findings } from './findings.ts'
import { sweepOf } from './sweep.ts'

const NAME = 'acknowledged-writes'

export const acknowledgedWrites: Checker = {
  name: NAME,
  summary:
    'an operation that begins after an acknowledged write sees it or a later one, and only values that were written',
  anomalies: WRITE_ANOMALIES,
  applies: ({ model, readsMayBeOld }) => {
    if (model !== 'versioned-register') return 'the workload has no registers with revisions'
    return readsMayBeOld === true ? 'its reads may be old, so that one misses a write proves nothing' : true
  },
  check(history, _, budget): CheckResult {
    const nothing = { checker: NAME, anomalies: [], stats: {} }
    if (history.length > budget.steps)
      return { ...nothing, verdict: 'unknown', reason: `${history.length} ops are more than ${budget.steps} steps` }
    const sweep = sweepOf(history)
    const { anomalies, figures } = findings(history, sweep)
    const { acknowledged, observed, due } = sweep
    const common = {
      checker: NAME,
      anomalies,
      stats: { acknowledged, observed, observedAfterwards: due, ...figures },
    }
    if (anomalies.length > 0) return { ...common, verdict: 'invalid' }
    if (due > 0) return { ...common, verdict: 'valid' }
    return { ...common, verdict: 'unknown', reason: 'nothing was read after a write had been acknowledged' }
  },
}
