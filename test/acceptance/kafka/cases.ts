/**
 * Cases for Kafka. Safe settings must hold under faults and skewed clocks, unsafe settings must be caught, and an
 * acknowledged record must survive the crash of its leader. Two cases time the start of a cluster and the recovery
 * after a kill.
 */

import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { repeated, start, survives } from '../brokers/directed.ts'
import { caught, family, harmless, recovery, safe } from '../brokers/runs.ts'
import { wallClock } from '../brokers/wall-clocks.ts'
import { bySeed, resultOf } from '../support/records.ts'
import { FILE_CASES } from './files.ts'
import { largeFile, largeHistory } from './large-history.ts'
import { PLANNED_CASES } from './planned.ts'
import { TRANSACTION_CASES } from './transactions.ts'

const ACKNOWLEDGED = 15_000
const LOG = '--system kafka --workload log'

/** Returns a case that runs safe settings for two minutes under kills, pauses and partitions. */
function faults(seed) {
  return safe({
    args: `${LOG} --nemesis kill,pause,partition --time 120s --seed ${seed}`,
    settings: 'acks=all',
    workload: 'log',
    acknowledgedLeast: ACKNOWLEDGED,
    figures: logFigures,
  })
}

/** Returns the counts of the log checker. */
function logFigures(record) {
  const { stats } = resultOf(record, 'log')
  const { acknowledged, anomalies, unread, recovered, polls, recordsPolled } = stats
  return { acknowledged, found: anomalies, unread, recovered, polls, recordsPolled }
}

const CONTROLS = {
  'acks-1': caught({
    args: `${LOG} --set acks=1 --nemesis ${family('cut-then-kill')} --time 30s`,
    settings: 'acks=1',
    what: 'the leader is cut off from its peers and killed',
    anomalies: ['lost-write'],
  }),
  'unclean-election': caught({
    args: `${LOG} --set replication=2 --set min-insync-replicas=1 --set unclean-election=on --nemesis ${family('unclean-election')} --time 50s`,
    settings: 'unclean-election=on, min-insync-replicas=1',
    what: 'the replicas in sync shrink to the leader, which acknowledges alone and is killed; the others start',
    anomalies: ['lost-write'],
  }),
  'not-idempotent': caught({
    args: `${LOG} --set retries=on --set idempotent=off --nemesis ${family('replies-lost')}:leader --time 20s`,
    settings: 'retries=on, idempotent=off',
    what: 'answers are lost on the way, and the client sends again',
    anomalies: ['duplicate'],
  }),
}

/** An idempotent producer must write no duplicate under the fault that makes a non-idempotent one write duplicates. */
const IDEMPOTENT = harmless({
  args: `${LOG} --set retries=on --set idempotent=on --nemesis ${family('replies-lost')}:leader --time 20s`,
  settings: 'retries=on, idempotent=on',
  figures: logFigures,
})

function skewed(seed) {
  return wallClock({
    args: `${LOG} --time 40s --seed ${seed}`,
    f: 'send',
    figures: (record, out) => ({ loggedOffsetsMs: loggedOffsets(out), ...logFigures(record) }),
  })
}

/**
 * Returns the smallest and the largest clock offset that the nodes' own logs show, or an empty list if no node logged
 * during a fault. Each log line has the engine's timestamp and the milliseconds since the node's start according to the
 * node's wall clock.
 */
function loggedOffsets(out) {
  const offMs = globSync('runs/latest/nodes/*/server.log', { cwd: out }).flatMap((file) => {
    const lines = readFileSync(join(out, file), 'utf8').matchAll(/^(\S+Z) (-?\d+) \[/gm)
    const differences = [...lines].map(([, engine, own]) => Number(own) - Date.parse(engine))
    return differences.map((each) => Math.round(each - differences[0])).filter((each) => Math.abs(each) > 10_000)
  })
  return offMs.length === 0 ? [] : [...new Set([Math.min(...offMs), Math.max(...offMs)])]
}

const SURVIVAL = repeated('acknowledged-record-survives:packets', 'kafka')

export const CASES = {
  ...bySeed('kafka-log', faults),
  ...Object.fromEntries(Object.entries(CONTROLS).map(([name, run]) => [`kafka-control-${name}`, run])),
  'kafka-idempotent': IDEMPOTENT,
  'kafka-acknowledged-record-survives': survives(SURVIVAL),
  ...FILE_CASES,
  ...TRANSACTION_CASES,
  ...PLANNED_CASES,
  ...bySeed('kafka-wall', skewed),
  'kafka-recovery': recovery({
    args: `${LOG} --nemesis kill:leader --time 110s --seed 1`,
    f: 'send',
    kills: 10,
    until: 'all logs are served',
  }),
  'kafka-large-history': largeHistory,
  'kafka-large-file': largeFile,
  'kafka-start': start(SURVIVAL, { nodes: 3, medianMost: 12 }),
}
