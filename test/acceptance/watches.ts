/**
 * etcd's watches must be valid under all faults, and checking them must be quick. One case reproduces a race in the
 * creation of a watch.
 */

import { loadavg } from 'node:os'
import { ordeal } from './support/ordeal.ts'
import { buildImages, bySeed, faultsIn, recorded, resultOf } from './support/records.ts'

const PRINT_USAGE = "process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))"

/** Measures the whole of `ordeal check`: the start of Node, reading the files, and checking. */
function checkAgain(out, options = '') {
  const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(PRINT_USAGE)}`
  const { status, stderr, seconds } = ordeal(`check runs/latest${options}`, out, { NODE_OPTIONS })
  const { maxRSS, userCPUTime, systemCPUTime } = JSON.parse(stderr.trim().split('\n').at(-1))
  const cpuSeconds = Math.round((userCPUTime + systemCPUTime) / 1e5) / 10
  return { exit: status, seconds, cpuSeconds, megabytes: Math.round((maxRSS * 1024) / 1e6) }
}

function underAllFaults(seed) {
  return (out) => {
    const args = `run --system etcd --version 3.7.3 --workload watch --nemesis all --time 180s --seed ${seed}`
    buildImages(['etcd:3.7.3'], out)
    const { record } = recorded(args, out)
    const { verdict, counts, faults } = record
    const { stats } = resultOf(record, 'watch')
    const verified = faultsIn(record, 'verified').length
    const check = checkAgain(out, ' --checker watch')
    const allCheckers = checkAgain(out)
    return {
      figures: {
        verdict,
        ...stats,
        ...counts.all,
        faults: faults.length,
        verified,
        check,
        allCheckers,
        load: Math.round(loadavg()[0]),
      },
      met:
        verdict === 'valid' &&
        stats.events >= 100_000 &&
        check.exit === 0 &&
        allCheckers.cpuSeconds <= 5 &&
        allCheckers.megabytes <= 500,
    }
  }
}

function creationRace(out) {
  buildImages(['etcd:3.7.5'], out)
  const { record, seconds } = recorded('guarantees watch-creation-race --version 3.7.5 --repeat 3', out)
  const found = record
    .flat()
    .filter((attempt) => resultOf(attempt, 'watch').anomalies[0]?.name === 'wrong-previous-value').length
  return { figures: { attempts: 3, found, seconds, load: Math.round(loadavg()[0]) }, met: found > 0 }
}

export const CASES = {
  ...bySeed('watches', underAllFaults),
  'watches-creation-race': creationRace,
}
