/**
 * Runs with `--nemesis all` on etcd and on the simulator must be valid and must leave nothing behind on the machine.
 * One further run grows a set to thousands of elements under the same faults.
 */

import { withListings } from '../support/left-behind.ts'
import { bySeed, faultsIn, operationCount, recorded, resultOf } from '../support/records.ts'
import { scriptCase } from '../support/script-case.ts'

const ADDS = 5_000

function allFaults(system, seed) {
  return async (out) => {
    const args = `run --system ${system} --nodes 5 --nemesis all --time 180s --seed ${seed}`
    const { answer, listed, left, gone } = await withListings((environment) => recorded(args, out, environment))
    const { status, record } = answer
    const traces = { listed, left, gone }
    const coverage = coverageOf(record)
    const figures = { ...outcome(answer), ...coverage, ...traces }
    const isCovered = coverage.neverInForce.length === 0 && coverage.leftOut.length === 0
    return { figures, met: status === 0 && record.verdict === 'valid' && isCovered && Object.keys(left).length === 0 }
  }
}

/**
 * Counts, for each fault family, how many of its faults were measured to be in force and how many were not confirmed.
 */
function coverageOf(record) {
  const { scenario, leftOut } = record
  const requested = [...new Set(scenario.nemeses.map(({ family }) => family))].sort()
  const having = (phase, family) => faultsIn(record, phase).filter(({ type }) => type === family)
  return {
    families: requested.length,
    inForce: Object.fromEntries(requested.map((family) => [family, having('verified', family).length])),
    impugned: Object.fromEntries(
      requested.flatMap((family) => {
        const { length } = having('impugned', family)
        return length === 0 ? [] : [[family, length]]
      }),
    ),
    neverInForce: requested.filter((family) => having('verified', family).length === 0),
    leftOut,
  }
}

function outcome({ status, record, stderr, seconds }) {
  const { verdict, reasons, counts, leaderChanges } = record
  const { ok, fail, info } = counts.all
  const figures = {
    exit: status,
    verdict,
    reasons,
    operations: operationCount(record),
    ok,
    fail,
    info,
    leaderChanges,
    seconds,
  }
  return status === 0 ? figures : { ...figures, error: stderr.slice(-400) }
}

/**
 * Each add is a compare-and-set of the whole list, so concurrent adds make each other fail. The run therefore uses few
 * clients. The counts are those of the set-full checker.
 */
function largeSet(out) {
  const faults = '--nemesis all --time 180s'
  const args = `run --system etcd --nodes 3 --concurrency 1n --workload set ${faults} --seed 1`
  const run = recorded(args, out)
  const { stats } = resultOf(run.record, 'set-full')
  const { adds, acknowledged, reads, stable, stale, lost, neverRead, unseen, duplicated, garbage } = stats
  const { families, neverInForce } = coverageOf(run.record)
  const figures = {
    ...outcome(run),
    adds,
    acknowledged,
    known: stable + stale + lost + neverRead,
    stable,
    stale,
    lost,
    neverRead,
    unseen,
    duplicated,
    garbage,
    reads,
    families,
    neverInForce,
  }
  return {
    figures,
    met: run.status === 0 && figures.verdict === 'valid' && acknowledged >= ADDS && lost === 0 && neverRead === 0,
  }
}

export const CASES = {
  ...bySeed('all-faults-etcd', (seed) => allFaults('etcd', seed)),
  ...bySeed('all-faults-raft-kv', (seed) => allFaults('raft-kv', seed)),
  'faults-by-node': scriptCase('all-faults/measure-faults.ts', [], ({ held, of }) => of === 36 && held === of),
  'set-5000': largeSet,
}
