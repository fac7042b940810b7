/** Plain runs of the register workload on etcd and on the simulator: correct settings are valid, and stale reads are found. */
import { bySeed, faultsIn, operationCount, recorded, resultOf } from './support/records.ts'

const TEN_SEEDS = Array.from({ length: 10 }, (_, i) => i + 1)
/** A reader must be able to check the witness by hand, so it may have at most this many lines of the history. */
const WITNESS_OPS_MAX = 10
/**
 * These arguments make raft-kv's leader answer reads locally. They turn check-quorum off, because otherwise a leader
 * that is cut off steps down before it can serve a stale read.
 */
const LOCAL_READS = '--system raft-kv --set bug=leader-local-read --set check-quorum=off --time 60s'
const SERIALIZABLE_READS = '--system etcd --set reads=serializable --time 20s'

function killAndPartition(system) {
  return (out) => {
    const args = '--nodes 5 --workload register --nemesis kill,partition --time 60s --seed 7'
    const { status: exit, record, seconds } = recorded(`run --system ${system} ${args}`, out)
    const { verdict, counts, leaderChanges } = record
    const [operations, faultsInForce] = [operationCount(record), faultsIn(record, 'verified').length]
    return {
      figures: { exit, verdict, operations, ...counts.all, faultsInForce, leaderChanges, seconds },
      met: verdict === 'valid' && operations >= 15_000 && faultsInForce >= 6 && leaderChanges >= 1,
    }
  }
}

/** The run must be invalid, with an anomaly that is named `stale-read` and has a short witness. */
function staleRead(args, seed) {
  return (out) => {
    const { status: exit, record, seconds } = recorded(`run ${args} --nodes 5 --nemesis partition --seed ${seed}`, out)
    const found = resultOf(record, 'linearizability').anomalies.find(({ name }) => name === 'stale-read')
    const figures = { exit, witnessOps: found?.ops.length, sentence: found?.sentence, seconds }
    return { figures, met: exit === 1 && found !== undefined && found.ops.length <= WITNESS_OPS_MAX }
  }
}

export const CASES = {
  'raft-kv-kill-partition': killAndPartition('raft-kv'),
  'etcd-kill-partition': killAndPartition('etcd'),
  ...bySeed('raft-kv-stale', (seed) => staleRead(LOCAL_READS, seed), TEN_SEEDS),
  ...bySeed('etcd-stale', (seed) => staleRead(SERIALIZABLE_READS, seed), TEN_SEEDS),
}
