/** Cases for Consul's read modes: consistent reads are linearizable under kills and partitions, and stale reads are not. */
import { anomalyNames, faultsIn, operationCount, recorded, systemArgs } from './support/records.ts'

const SEEDS = [1, 2, 3]

/** Returns a case that runs every seed with this read mode, and is met if `isExpected` holds for each run. */
function runs(reads, time, isExpected) {
  return (out) => {
    const command = `run ${systemArgs('consul:1.7.3', out)} --workload register --set reads=${reads} --nemesis kill,partition --time ${time}`
    const all = SEEDS.map((seed) => {
      const { record, seconds } = recorded(`${command} --seed ${seed}`, out)
      const inForce = [...new Set(faultsIn(record, 'verified').map(({ type }) => type))].sort()
      const { verdict } = record
      return { seed, verdict, anomalies: anomalyNames(record), inForce, operations: operationCount(record), seconds }
    })
    const asExpected = all.filter(isExpected).length
    return { figures: { command, asExpected, runs: all }, met: asExpected === SEEDS.length }
  }
}

export const CASES = {
  // A valid run counts only if both kinds of fault were measured to be in force.
  'consul-consistent': runs(
    'consistent',
    '30s',
    ({ verdict, inForce }) => verdict === 'valid' && inForce.join() === 'kill,partition',
  ),
  'consul-stale': runs(
    'stale',
    '10s',
    ({ verdict, anomalies }) => verdict === 'invalid' && anomalies.includes('stale-read'),
  ),
}
