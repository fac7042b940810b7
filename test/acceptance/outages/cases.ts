/** Checks the measure of outages against known lengths and independent counts, and the limit on healthy and unhealthy clusters. */
import { rmSync } from 'node:fs'
import { run } from '../../../harness/run-from-code.ts'
import { verdictsAround } from '../../support/known-outage.ts'
import { anomalyNames, bySeed, resultOf } from '../support/records.ts'
import { recount } from './recount.ts'

const SEEDS = Array.from({ length: 200 }, (_, i) => i + 1)

async function simulated(options) {
  const { record, directory } = await run({ system: 'raft-kv', rate: 50, ...options })
  rmSync(directory, { recursive: true })
  return record
}

/** None of these faults causes an election, so the service is away exactly as long as the fault lasts. */
const EXACT = [
  ['client-cut', 3],
  ['client-stall', 3],
  ['pause', 1],
]

async function knownLengths(out) {
  const [outside, widthsMs] = [[], {}]
  for (const seed of SEEDS) {
    const [fault, nodes] = EXACT[seed % 3]
    const [lengthMs, deadline] = [1000 + ((seed * 7919) % 9000), ['300ms', '1s', '2s', '12s'][seed % 4]]
    const nemesis = [{ at: '1s', [fault]: 'all', for: `${lengthMs}ms` }]
    const { service } = await simulated({ out, seed, nodes, nemesis, deadline, time: '15s' })
    const { leastNs, mostNs } = service.outages.find(({ node }) => node === undefined) ?? {}
    if (!(leastNs <= lengthMs * 1e6 && lengthMs * 1e6 <= mostNs)) outside.push({ seed, lengthMs, leastNs, mostNs })
    widthsMs[deadline] = Math.max(widthsMs[deadline] ?? 0, Math.ceil((mostNs - leastNs) / 1e6))
  }
  return { figures: { runs: SEEDS.length, outside, widestMsByDeadline: widthsMs }, met: outside.length === 0 }
}

async function decidedLimits(out) {
  const wrong = []
  for (const seed of SEEDS) {
    const verdicts = await verdictsAround(seed, out)
    if (verdicts.join() !== 'invalid,valid') wrong.push({ seed, verdicts })
  }
  return { figures: { outages: SEEDS.length, wrong }, met: wrong.length === 0 }
}

async function healthy(out) {
  const exceptions = []
  let longestMs = 0
  for (const seed of SEEDS) {
    const record = await simulated({ out, seed, nemesis: 'kill,partition', time: '30s', maxOutage: '5s' })
    longestMs = Math.max(longestMs, resultOf(record, 'availability').stats.longestMs)
    if (record.verdict !== 'valid') exceptions.push({ seed, found: anomalyNames(record), reasons: record.reasons })
  }
  return { figures: { runs: SEEDS.length, longestMs, exceptions }, met: exceptions.length === 0 }
}

async function real(options) {
  const { record, directory } = await run({ rate: 100, seed: 1, ...options })
  const countedMs = resultOf(record, 'availability')?.stats.longestMs
  return { verdict: record.verdict, anomalies: anomalyNames(record), countedMs, ...recount(directory, record) }
}

const recounted = (options) => async (out) => {
  const figures = await real({ out, ...options })
  return { figures, met: figures.outages > 0 && figures.problems.length === 0 }
}

const rollingRestarts = (seed) => async (out) => {
  const options = { out, seed, system: 'kafka', workload: 'log', maxOutage: '5s' }
  const hasty = await real({ ...options, nemesis: 'hasty-restarts' })
  const safe = await real({ ...options, nemesis: 'careful-restarts' })
  const isToldApart = hasty.anomalies.join() === 'long-outage' && safe.verdict === 'valid'
  return { figures: { hasty, safe }, met: isToldApart && [...hasty.problems, ...safe.problems].length === 0 }
}

const OVERLAPPING = { nemesis: 'kill,partition,wall-jump', time: '20s', seed: 8 }

export const CASES = {
  'outage-known-lengths': knownLengths,
  'outage-decided-limits': decidedLimits,
  'outage-healthy': healthy,
  'outage-etcd-kills': recounted({ system: 'etcd', ...OVERLAPPING }),
  'outage-etcd-link': recounted({
    system: 'etcd',
    nemesis: [{ at: '3s', cut: ['leader', 'follower'], for: '15s' }],
    time: '33s',
  }),
  'outage-rabbitmq': recounted({ system: 'rabbitmq', workload: 'queue', ...OVERLAPPING }),
  ...bySeed('outage-kafka-restarts', rollingRestarts),
}
