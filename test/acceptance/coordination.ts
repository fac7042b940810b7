/**
 * Cases for ZooKeeper's reads, for the bug ZOOKEEPER-4925, and for stale writes by a paused leader in ZooKeeper and in
 * the Kinesis Client Library.
 */

import { loadavg } from 'node:os'
import { ordeal } from './support/ordeal.ts'
import { anomalyNames, recorded, resultOf, systemArgs } from './support/records.ts'

const REGISTER = '--workload register --rate 100'
const PAUSED_LEADER = '--workload leadership --nemesis pause:leader --rate 40'

/**
 * Returns a case of `times` runs, at least `least` of which must have the outcome `expected`: `valid` or the name of an
 * anomaly. In every run, the resource that checks fencing tokens must reject all stale writes.
 */
function runs(image, args, expected, times, least = times) {
  return (out) => {
    const command = `run ${systemArgs(image, out)} ${args}`
    const all = Array.from({ length: times }, (_, at) => ordeal(`${command} --seed ${at + 1} --json`, out))
    const outcomes = all.map(({ record, status }) => [
      record?.verdict ?? `exit ${status}`,
      ...(record === undefined ? [] : anomalyNames(record)),
    ])
    const stats = all.flatMap(({ record }) => (record && resultOf(record, 'leadership')?.stats) ?? [])
    const [unfenced, fenced] = ['staleEffectsUnfenced', 'staleEffectsFenced'].map((name) =>
      stats.map((each) => each[name]),
    )
    const asExpected = outcomes.filter((outcome) => outcome.includes(expected)).length
    const figures = {
      command,
      expected,
      asExpected,
      outcomes: outcomes.map((outcome) => outcome.join(' ')),
      ...(stats.length > 0 && { staleEffectsUnfenced: unfenced, staleEffectsFenced: fenced }),
      seconds: all.map(({ seconds }) => seconds),
      load: Math.round(loadavg()[1]),
    }
    // If runs are expected to be valid, require a stale write in each run with a paused leader, because otherwise the
    // run shows nothing about fencing.
    const isShown = expected !== 'valid' || unfenced.every((count) => count > 0)
    return { figures, met: asExpected >= least && isShown && fenced.every((count) => count === 0) }
  }
}

function laggingNodeLeads(image, expected, least) {
  return (out) => {
    const command = `guarantees lagging-node-leads ${systemArgs(image, out)} --repeat 10`
    const { record, seconds } = recorded(command, out)
    const outcomes = record.map((attempts) => attempts.at(-1).outcome)
    const asExpected = outcomes.filter((outcome) => outcome === expected).length
    return {
      figures: { command, expected, asExpected, outcomes, attempts: record.flat().length, seconds },
      met: asExpected >= least,
    }
  }
}

const ZOOKEEPER = 'zookeeper:3.9.5'

export const CASES = {
  'zookeeper-4925': laggingNodeLeads('zookeeper:3.9.3', 'violated', 8),
  'zookeeper-4925-control': laggingNodeLeads('zookeeper:3.9.4', 'held', 10),
  // This case uses packet faults, which make a follower lag while it still answers reads. Under a partition, all of the
  // follower's workers would soon be blocked in writes.
  'zookeeper-stale-read': runs(
    ZOOKEEPER,
    '--workload register --set reads=local --nemesis packet:follower --time 40s',
    'stale-read',
    10,
  ),
  'zookeeper-sync': runs(ZOOKEEPER, `${REGISTER} --set reads=sync --nemesis kill --time 30s`, 'valid', 3),
  'zookeeper-stale-holder': runs(ZOOKEEPER, `${PAUSED_LEADER} --set fencing=off --time 20s`, 'stale-effect', 10),
  'zookeeper-fenced-holder': runs(ZOOKEEPER, `${PAUSED_LEADER} --set fencing=on --time 20s`, 'valid', 3),
  'kcl-paused-worker': runs('kcl:3.2.1', `${PAUSED_LEADER} --set fencing=off --time 24s`, 'stale-effect', 10, 8),
}
