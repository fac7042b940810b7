/** Cases for Kafka's transactions and consumer groups: exactly-once processing, late requests, and aborted reads. */
import { join } from 'node:path'
import { realBug, repeated, survives } from '../brokers/directed.ts'
import { anomalyNames, bySeed, faultsIn, readJsonLines, recorded, resultOf } from '../support/records.ts'

const NEWEST = '--system kafka --version 4.4.0'
const PROCESSING = `${NEWEST} --workload exactly-once --set client=java --nemesis all --time 180s`
const LEAST = { committed: 1_000, rebalances: 5 }

function figuresOf(args, out) {
  const { record, seconds } = recorded(`run ${args}`, out)
  const { verdict, reasons } = record
  const ops = readJsonLines(join(out, 'runs/latest/history.jsonl'))
  // Each rebalance gives the first log to one member at most, so this count is never too high.
  const gaveFirstLog = (step) => Array.isArray(step) && step[0] === 'assigned' && step[1].includes('k0')
  const rebalances = ops.filter(({ value }) => Array.isArray(value) && value.some(gaveFirstLog)).length
  const { committed } = resultOf(record, 'log').stats
  const inForce = faultsIn(record, 'verified').length
  return {
    shows: 'transactions',
    verdict,
    reasons,
    anomalies: anomalyNames(record),
    committed,
    rebalances,
    inForce,
    seconds,
  }
}

const exactlyOnce = (protocol) => (seed) => (out) => {
  const figures = figuresOf(`${PROCESSING} --set group-protocol=${protocol} --seed ${seed}`, out)
  const { verdict, committed, rebalances } = figures
  return { figures, met: verdict === 'valid' && committed >= LEAST.committed && rebalances >= LEAST.rebalances }
}

const atLeastOnce = (seed) => (out) => {
  const figures = figuresOf(`${PROCESSING} --set transactions=off --seed ${seed}`, out)
  return { figures, met: figures.anomalies.join() === 'processed-twice' }
}

/** Counts the runs in which random stalls tear a transaction. No rate is demanded, but every run must reach a verdict. */
function randomStalls(out) {
  const args = `${NEWEST} --workload log-transactions --nemesis client-stall --time 30s`
  const runs = [1, 2, 3, 4, 5].map((seed) => figuresOf(`${args} --seed ${seed}`, out))
  const invalid = runs.filter(({ verdict }) => verdict === 'invalid').length
  const figures = { shows: 'transactions', invalid, of: runs.length, anomalies: runs.map(({ anomalies }) => anomalies) }
  return { figures, met: runs.every(({ verdict }) => verdict !== 'unknown') }
}

/** `shows` keeps these cases out of the table that compares the brokers. */
function directed(kind, form, version, client, times = 10) {
  const repeats = repeated(form, 'kafka', ` --version ${version} --set client=${client}`, times)
  const run = kind === 'holds' ? survives(repeats) : realBug(repeats, { least: times })
  return (out) => {
    const { figures, met } = run(out)
    return { figures: { ...figures, shows: 'transactions' }, met }
  }
}

const [LATE, FAILED, ABORTED] = ['late-transaction-end', 'write-after-failed-send', 'aborted-records-stay-hidden']

export const TRANSACTION_CASES = {
  ...bySeed('kafka-exactly-once', exactlyOnce('classic')),
  ...bySeed('kafka-exactly-once-kip-848', exactlyOnce('consumer')),
  ...bySeed('kafka-at-least-once', atLeastOnce),
  'kafka-late-end-platformatic': directed('fails', `${LATE}:abort`, '4.4.0', 'platformatic'),
  'kafka-late-end-control': directed('holds', `${LATE}:control`, '4.4.0', 'platformatic'),
  'kafka-late-end-java-3.9': directed('fails', `${LATE}:abort`, '3.9.1', 'java'),
  'kafka-late-end-java-4.4': directed('holds', `${LATE}:abort`, '4.4.0', 'java'),
  'kafka-failed-send-kafkajs': directed('fails', `${FAILED}:same-producer`, '4.4.0', 'kafkajs', 5),
  'kafka-failed-send-control': directed('holds', `${FAILED}:control`, '4.4.0', 'kafkajs', 5),
  'kafka-random-stalls': randomStalls,
  'kafka-aborted-reads-nested': directed('fails', `${ABORTED}:nested`, '4.4.0', 'kafkajs'),
  'kafka-aborted-reads-zero-key': directed('fails', `${ABORTED}:zero-key`, '4.4.0', 'kafkajs'),
  'kafka-aborted-reads-control': directed('holds', `${ABORTED}:control`, '4.4.0', 'kafkajs'),
}
