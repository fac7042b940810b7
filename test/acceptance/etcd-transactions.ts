/** etcd's transactions over several keys are strictly serializable under all faults. Each seed has another workload. */
import { ordeal } from './support/ordeal.ts'

function underAllFaults(workload, seed) {
  return (out) => {
    const args = `run --system etcd --workload ${workload} --nemesis all --time 180s --seed ${seed} --json`
    const { status: exit, record, stderr, seconds } = ordeal(args, out)
    if (record === undefined) return { figures: { workload, exit, error: stderr.slice(-400) }, met: false }
    const { verdict, results, counts, faults } = record
    const { level } = results.find(({ checker }) => checker === 'isolation').stats
    const checkers = Object.fromEntries(results.map((result) => [result.checker, result.verdict]))
    const verified = faults.filter(({ phases }) => phases.verified !== undefined).length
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
