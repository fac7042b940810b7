/**
 * One version of each minor branch of etcd and RabbitMQ must start with each value of each setting, or refuse it before
 * anything starts. The values come from the systems' declared options, and each start tries as many as fit together.
 */
import { existsSync, mkdtempSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { EXIT } from '../../harness/cli/exit-codes.ts'
import { scenarioFromOptions } from '../../harness/scenario/scenario-options.ts'
import { etcd } from '../../systems/etcd/system.ts'
import { rabbitmq } from '../../systems/rabbitmq/system.ts'
import { isBefore } from '../../systems/version-order.ts'
import { ordeal } from './support/ordeal.ts'
import { buildImages } from './support/records.ts'

/**
 * `workloads` are tried in order, until one accepts the settings. `signs` returns what a server logs if a setting is in
 * force. For the other settings, the evidence is that the cluster starts and serves clients.
 */
const ETCD = {
  system: etcd,
  nodes: 3,
  workloads: ['register'],
  signs: (version) => ({
    'snapshots=often': snapshotSign(version, 100, 10),
    'snapshots=constantly': snapshotSign(version, 10, 5),
    'backend-commits=rare': /"batch interval":"1m0s"/,
    'elections=default': /"heartbeat-interval":"100ms","election-timeout":"1s"/,
    'elections=slow': /"heartbeat-interval":"100ms","election-timeout":"3s"/,
    'elections=fast': /"heartbeat-interval":"30ms","election-timeout":"300ms"/,
  }),
}
const RABBITMQ = {
  system: rabbitmq,
  nodes: 1,
  workloads: ['queue', 'log'],
  signs: () => ({ 'metadata=khepri': /`khepri_db` enabled/ }),
}

/** The summary of the setting says that releases before 3.5.14 always keep 5000 entries. */
function snapshotSign(version, count, kept) {
  return new RegExp(
    `"snapshot-count":${count},.*"snapshot-catchup-entries":${isBefore(version, '3.5.14') ? 5000 : kept},`,
  )
}

const nameOf = (pair) => pair.split('=')[0]

/** Returns the first workload that accepts the settings, or undefined. */
function workloadFor({ system, nodes, workloads }, version, set) {
  return workloads.find((workload) => {
    try {
      return scenarioFromOptions(
        { system: system.name, version, nodes: String(nodes), workload, nemesis: 'none', set },
        1,
      )
    } catch (error) {
      if (error.code === 'NOT_TOGETHER') return false
      throw error
    }
  })
}

/** Packs the values into starts. A value that is refused even with the defaults of all other settings is in none. */
function planStarts(subject, version) {
  const pairs = Object.entries(subject.system.options).flatMap(([name, { values }]) =>
    values.map((value) => `${name}=${value}`),
  )
  const fits = (set) => workloadFor(subject, version, set) !== undefined
  const starts = []
  for (const pair of pairs.filter((each) => fits([each]))) {
    const start = starts.find((set) => !set.map(nameOf).includes(nameOf(pair)) && fits([...set, pair]))
    if (start === undefined) starts.push([pair])
    else start.push(pair)
  }
  return { values: pairs.length, starts, refused: pairs.filter((pair) => !fits([pair])) }
}

function runWith(subject, version, set, out) {
  const folder = mkdtempSync(join(out, 'start-'))
  const workload = workloadFor(subject, version, set) ?? subject.workloads[0]
  const args = [
    `run --system ${subject.system.name} --version ${version} --nodes ${subject.nodes} --workload ${workload}`,
    '--nemesis none --time 2s --deadline 10s --json',
    ...set.map((pair) => `--set ${pair}`),
  ]
  return { ...ordeal(args.join(' '), folder, { ORDEAL_GET_IMAGES: 'build' }), runs: join(folder, 'runs') }
}

/** Returns what went wrong in a start with these settings. */
function problemsOfStart(subject, version, set, out) {
  const { record, status, stderr, runs } = runWith(subject, version, set, out)
  if (!(record?.counts?.all.ok > 0))
    return [`${set.join(' ')}: no operation succeeded; exit ${status}: ${stderr.slice(-300)}`]
  const log = readFileSync(join(runs, 'latest/nodes/n1/server.log'), 'utf8')
  return set
    .filter((pair) => subject.signs(version)[pair]?.test(log) === false)
    .map((pair) => `${pair}: the log does not confirm it`)
}

function problemsOfRefusal(subject, version, pair, out) {
  const { status, stderr, runs } = runWith(subject, version, [pair], out)
  const isRefused = status === EXIT.usage && stderr.includes(pair) && !existsSync(runs)
  return isRefused ? [] : [`${pair}: not refused before the start; exit ${status}: ${stderr.slice(-300)}`]
}

function everySetting(subject, version) {
  return (out) => {
    buildImages([`${subject.system.name}:${version}`], out)
    const { values, starts, refused } = planStarts(subject, version)
    const problems = [
      ...starts.flatMap((set) => problemsOfStart(subject, version, set, out)),
      ...refused.flatMap((pair) => problemsOfRefusal(subject, version, pair, out)),
    ]
    const confirmedByLog = starts.flat().filter((pair) => pair in subject.signs(version)).length
    const figures = { values, starts: starts.map((set) => set.join(' ')), confirmedByLog, refused, problems }
    return { figures, met: problems.length === 0 }
  }
}

/** Returns a case for the first listed version of each minor branch, and for `more`. */
function casesOf(subject, more = []) {
  const { name, versions } = subject.system
  const branches = Map.groupBy(versions, (version) => version.split('.', 2).join('.'))
  const chosen = [...branches.values().map(([first]) => first), ...more]
  return Object.fromEntries(chosen.map((version) => [`settings-${name}-${version}`, everySetting(subject, version)]))
}

// etcd 3.5.2 is the oldest listed release, and lacks a flag that 3.5.16 has.
export const CASES = { ...casesOf(ETCD, ['3.5.2']), ...casesOf(RABBITMQ) }
