/**
 * etcd's multi-key transactions must be strictly serializable under all faults. Each case uses a different workload.
 */
import { faultsIn, recorded, resultOf } from './support/records.ts'

function underAllFaults(workload, seed) {
  return (out) => {
    const args = `run --system etcd --workload ${workload} --nemesis all --time 180s --seed ${seed}`
    const { status: exit, record, seconds } = recorded(args, out)
    const { verdict, results, counts, faults } = record
    const { level } = resultOf(record, 'isolation').stats
    const checkers = Object.fromEntries(results.map((result) => [result.checker, result.verdict]))
    const verified = faultsIn(record, 'verified').length
    return {
      figures: { workload, exit, verdict, level, checkers, ...counts.all, faults: faults.length, verified, seconds },
      met: verdict === 'valid' && level === 'strict-serializable',
    }
  }
}

export const CASES = {
  'etcd-transactions-1': underAllFaults('append', 1),
  'etcd-transactions-2': underAllFaults('rw-register', 2),
  'etcd-transactions-3': underAllFaults('bank', 3),
}
