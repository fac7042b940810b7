/**
 * Checks the acknowledged writes of versioned registers by their revisions alone, without a search. An operation that
 * begins after a write was acknowledged must see that revision or a later one (in etcd: the key's mod_revision), or
 * create a later one. No operation may see a value that nobody can have written.
 * This is weaker than linearizability, but it takes one pass, O(ops), so it finds lost writes even in the longest
 * history. The checker set-full does the same for sets.
 */

import type { Checker } from '../../harness/contracts/checker.ts'
import { because } from '../../harness/core/doubts/doubt.ts'
import { type CheckResult, concluded } from '../../harness/core/verdict.ts'
import { namedDamage } from '../figures.ts'
import { conclusiveReadsFrom, LOSS_UNDECIDED, ONLY_LOSS_CHECKED } from '../proof-of-loss.ts'
import { finalPhaseStart } from '../stats.ts'
import { lossAcrossKeys } from './across-keys.ts'
import { WRITE_ANOMALIES } from './declared.ts'
import { findings } from './findings.ts'
import { sweepOf } from './sweep.ts'

const NAME = 'acknowledged-writes'

export const acknowledgedWrites: Checker = {
  name: NAME,
  summary:
    'an operation that begins after an acknowledged write sees it or a later one, and only values that were written',
  anomalies: WRITE_ANOMALIES,
  applies: ({ model }) => model === 'versioned-register' || 'the workload has no registers with revisions',
  check(history, run): CheckResult {
    const sweep = sweepOf(history)
    const final = sweep.misses.length > 0 ? conclusiveReadsFrom(history, run) : Infinity
    const judged = findings(history, sweep, final, run.readsMayBeOld, run.hasOneLog)
    const { anomalies: found, figures, lostWrites, staleReads } = judged
    // If no key shows anything wrong by itself, the revisions of different keys may still prove a loss.
    const across = run.hasOneLog && found.length === 0 ? lossAcrossKeys(history) : []
    const anomalies = [...found.filter(({ name }) => !run.readsMayBeOld || name !== 'stale-read'), ...across]
    const { acknowledged, observed, due } = sweep
    const lost = figures.lost + Number(across[0]?.name === 'lost-write')
    const common = {
      checker: NAME,
      anomalies,
      ...namedDamage(history, { lost: lostWrites, stale: staleReads }),
      // A lost write that is overwritten in time looks like a stale read, or leaves no trace.
      totals: { acknowledged, lost, stale: figures.stale, isLowerBound: lost + figures.stale > 0 },
      stats: { acknowledged, observed, observedAfterwards: due, ...figures, lost },
    }
    const mayHaveLoss =
      figures.lost === 0 && findings(history, sweep, finalPhaseStart(history) ?? Infinity).figures.lost > 0
    const doubt = mayHaveLoss ? LOSS_UNDECIDED : undefined
    if (anomalies.length > 0 || doubt) return { ...common, ...concluded(anomalies, doubt) }
    if (run.readsMayBeOld) return { ...common, ...ONLY_LOSS_CHECKED }
    if (due > 0) return { ...common, verdict: 'valid' }
    return {
      ...common,
      ...concluded([], because('too-few-operations', 'nothing was read after a write had been acknowledged')),
    }
  },
}
