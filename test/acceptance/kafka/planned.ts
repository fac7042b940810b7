/** Cases for an operator's planned changes on Kafka: a rolling upgrade, and reassignments under kills. */
import { join } from 'node:path'
import { anomalyNames, bySeed, faultsIn, readJsonLines, recorded, resultOf } from '../support/records.ts'

function figuresOf(args, out) {
  const { record, seconds } = recorded(`run --system kafka ${args}`, out)
  const inForce = Object.entries(Object.groupBy(faultsIn(record, 'verified'), ({ type }) => type))
  const faults = Object.fromEntries(inForce.map(([type, each]) => [type, each.length]))
  const { verdict, reasons } = record
  const { acknowledged } = resultOf(record, 'log').stats
  return { shows: 'planned', verdict, reasons, anomalies: anomalyNames(record), faults, acknowledged, seconds }
}

/** All three nodes must have been upgraded, and the features raised. */
const upgrade = (seed) => (out) => {
  const args = '--version 3.9.1 --upgrade-to 4.4.0 --workload log --nemesis upgrade --time 60s'
  const figures = figuresOf(`${args} --seed ${seed}`, out)
  const ops = readJsonLines(join(out, 'runs/latest/history.jsonl')).filter(({ f }) => f === 'upgrade')
  const [, finalized] = /"finalized":"(.+?)"/.exec(JSON.stringify(ops)) ?? []
  return { figures: { ...figures, finalized }, met: figures.verdict === 'valid' && finalized !== undefined }
}

const reassignment = (seed) => (out) => {
  const args = '--version 4.4.0 --workload log --nemesis members,transfer,kill --time 90s'
  const figures = figuresOf(`${args} --seed ${seed}`, out)
  return { figures, met: figures.verdict === 'valid' && Object.keys(figures.faults).length === 3 }
}

export const PLANNED_CASES = { ...bySeed('kafka-upgrade', upgrade), ...bySeed('kafka-reassignment', reassignment) }
