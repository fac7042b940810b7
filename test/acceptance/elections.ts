/** Cases for leader election: six simulated algorithms, five real tools, and the locks and leases of etcd. */

import { copyFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { recorded, resultOf } from './support/records.ts'
import { RESULTS } from './support/results.ts'

const TOOLS = ['etcd', 'zookeeper', 'dynamodb', 'kcl', 'patroni']
const EARLY = 'lease-ended-early'
const WITHOUT_QUORUM = ['bully', 'ring', 'store-lease']

/** Runs `ordeal elections`, and copies the Markdown table that it writes into the folder of results. */
function tableOf(args, name, out) {
  const { status: exit, record, seconds } = recorded(`elections ${args}`, out)
  copyFileSync(join(out, 'runs', 'elections.md'), join(RESULTS, `elections-${name}.md`))
  const rows = record.rows.map(({ system, faults, runs, figures }) => ({ system, faults, ...runs, ...figures }))
  return { record, figures: { exit, seconds, load: Math.round(loadavg()[0]), rows } }
}

function simulated(out) {
  const { record, figures } = tableOf('--faults mixed --seeds 1000', 'simulated', out)
  const found = record.defects.filter(({ found }) => found !== undefined)
  const overlaps = record.rows.filter(({ allowed }) => allowed.some(({ name }) => name === 'overlap'))
  const isShown = WITHOUT_QUORUM.every((name) => overlaps.some(({ system }) => system === name))
  const isValid = figures.rows.filter(({ valid }) => valid === 1000).length === 6
  return {
    figures: { ...figures, defectsFound: found.length, mostSeedsToFind: Math.max(...found.map(({ seeds }) => seeds)) },
    met: isValid && isShown && found.length === 19 && figures.seconds < 180,
  }
}

function real(tools, name, out) {
  const { record, figures } = tableOf(`${tools.join(' ')} --time 60s`, name, out)
  const measured = figures.rows.filter(({ unknown, elections }) => unknown === 0 && elections > 0)
  const violations = record.rows.flatMap((row) => row.violations.map(({ name }) => `${row.system} ${name}`))
  // Tolerate etcd's leases that end early. They are a known bug, which the case etcd-leases-paused-leader measures.
  const areKnown = violations.every((violation) => violation === `etcd ${EARLY}`)
  return { figures: { ...figures, violations }, met: measured.length === 3 * tools.length && areKnown }
}

/**
 * Returns a case of ten runs that each pause the leader once. Five use etcd's Lock and five its Campaign. In every run,
 * a stale write must reach the resource.
 */
function staleHolder(fencing) {
  return (out) => {
    const runs = Array.from({ length: 10 }, (_, i) => {
      const settings = `--set fencing=${fencing} --set recipe=${i % 2 === 0 ? 'lock' : 'election'}`
      const args = `run --system etcd --workload leadership ${settings} --nemesis pause:leader --time 15s --seed ${i + 1}`
      const { record } = recorded(args, out)
      return { ...resultOf(record, 'leadership'), verdict: record.verdict }
    })
    const arrived = runs.filter(({ stats }) => stats.staleEffectsUnfenced > 0).length
    const accepted = runs.filter(({ anomalies }) => anomalies.some(({ name }) => name === 'stale-effect')).length
    // Count separately the runs whose only anomaly is a lease that ended early. That is a known bug of etcd, which the
    // case etcd-leases-paused-leader measures.
    const endedEarly = runs.filter(({ anomalies }) => anomalies.map(({ name }) => name).join() === EARLY).length
    const valid = runs.filter(({ verdict }) => verdict === 'valid').length
    return {
      figures: { runs: 10, arrived, accepted, valid, endedEarly },
      met: arrived === 10 && (fencing === 'on' ? valid + endedEarly : accepted) === 10,
    }
  }
}

/** This run leaves out the pause fault, because etcd ends leases early when its leader is paused. */
function leases(out) {
  const { record } = recorded('run --system etcd --workload lease --nemesis kill,partition --time 120s --seed 1', out)
  const { stats } = resultOf(record, 'lease-expiry')
  return { figures: { verdict: record.verdict, ...stats }, met: record.verdict === 'valid' }
}

/**
 * This case must reproduce a bug of etcd: a Raft leader that resumes after a pause may revoke leases that its successor
 * has renewed.
 */
function pausedLeader(out) {
  const { record } = recorded('run --system etcd --workload lease --nemesis pause:leader --time 180s --seed 1', out)
  const { stats, anomalies } = resultOf(record, 'lease-expiry')
  const figures = {
    version: record.scenario.version,
    pauses: record.faults.length,
    ...stats,
    first: anomalies[0]?.sentence,
  }
  return { figures, met: stats.early > 0 }
}

export const CASES = {
  'elections-simulated': simulated,
  'elections-real': (out) => real(TOOLS, 'real', out),
  'etcd-stale-holder': staleHolder('off'),
  'etcd-fenced-holder': staleHolder('on'),
  'etcd-leases': leases,
  'etcd-leases-paused-leader': pausedLeader,
}
