/** etcd's watches are valid under all faults and are checked quickly; the planted watch defects of raft-kv are found. */
import { readdirSync } from 'node:fs'
import { loadavg } from 'node:os'
import { dirname } from 'node:path'
import { PLANTED_IN_WATCHES } from '../support/planted-watches.ts'
import { ordeal } from './support/ordeal.ts'

const PRINT_USAGE = "process.on('exit', () => console.error(JSON.stringify(process.resourceUsage())))"
const SEEDS = [1, 2, 3]

const watchResult = ({ results }) => results.find(({ checker }) => checker === 'watch')

/** Measures the whole of `ordeal check`: the start of Node, reading the files, and checking. */
function checkAgain(out, options = '') {
  const history = readdirSync(out, { recursive: true }).find((path) => path.endsWith('history.jsonl'))
  const NODE_OPTIONS = `--import=data:text/javascript,${encodeURIComponent(PRINT_USAGE)}`
  const { status, stderr, seconds } = ordeal(`check ${dirname(history)}${options}`, out, { NODE_OPTIONS })
  const { maxRSS, userCPUTime, systemCPUTime } = JSON.parse(stderr.trim().split('\n').at(-1))
  const cpuSeconds = Math.round((userCPUTime + systemCPUTime) / 1e5) / 10
  return { exit: status, seconds, cpuSeconds, megabytes: Math.round((maxRSS * 1024) / 1e6) }
}

function underAllFaults(seed) {
  return (out) => {
    const args = `run --system etcd --version 3.7.3 --workload watch --nemesis all --time 180s --seed ${seed} --json`
    const { status: exit, record, stderr } = ordeal(args, out)
    if (record === undefined) return { figures: { exit, error: stderr.slice(-400) }, met: false }
    const { verdict, counts, faults } = record
    const { stats } = watchResult(record)
    const verified = faults.filter(({ phases }) => phases.verified !== undefined).length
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

function planted(out) {
  const args =
    'run --system raft-kv --workload watch --nemesis partition --rate 50 --time 60s --set snapshots=30 --json'
  const runs = (bug) => SEEDS.map((seed) => ordeal(`${args} --set bug=${bug} --seed ${seed}`, out).record)
  const found = Object.entries(PLANTED_IN_WATCHES).map(([bug, anomaly]) => [
    bug,
    runs(bug).filter((record) => watchResult(record).anomalies.some(({ name }) => name === anomaly)).length,
  ])
  const validWithout = runs('none').filter(({ verdict }) => verdict === 'valid').length
  return {
    figures: { seeds: SEEDS.length, found: Object.fromEntries(found), validWithout },
    met: found.every(([, count]) => count > 0) && validWithout === SEEDS.length,
  }
}

function creationRace(out) {
  const { record, seconds } = ordeal('guarantees watch-creation-race --version 3.7.5 --repeat 3 --json', out)
  const found = record
    .flat()
    .filter((attempt) => watchResult(attempt).anomalies[0]?.name === 'wrong-previous-value').length
  return { figures: { attempts: 3, found, seconds, load: Math.round(loadavg()[0]) }, met: found > 0 }
}

export const CASES = {
  ...Object.fromEntries(SEEDS.map((seed) => [`watches-${seed}`, underAllFaults(seed)])),
  'watches-creation-race': creationRace,
  'watches-planted': planted,
}
