/**
 * Cases for SQL systems. They reproduce three violations of serializability in PostgreSQL's SERIALIZABLE level, each
 * with a control of the same length, and the anomalies that weaker levels allow. Versions 18.4 and 18.6 need
 * micromamba. Cases that need many commits use local processes, because on a busy host a whole container gets only as
 * much CPU time as one process.
 */

import { loadavg } from 'node:os'
import { ordeal } from './support/ordeal.ts'
import { recorded, resultOf, systemArgs } from './support/records.ts'

const UPSERT = '--set pattern=write-skew --set access=upsert --time 5s'
const EMPTY_INDEX =
  '--set pattern=write-skew --set access=whole-table --set hold=pg-locks --set batch=on --set fsync=off ' +
  '--concurrency 16 --rate 100000 --deadline 20s --time 15s'
const MANY_COMMITS =
  '--set pattern=long-write-skew --set hold=5s --set backends=few --set batch=on --set fsync=off --concurrency 16 --deadline 20s --time 14s'
const LOST_UPDATE = '--set pattern=lost-update --time 5s'

function runOnce(command, seed, out) {
  const { record, status, seconds } = ordeal(`${command} --seed ${seed} --json`, out)
  const { anomalies = [], allowed = [] } = (record && resultOf(record, 'isolation')) ?? {}
  const outcome = [record?.verdict ?? `exit ${status}`, ...[...anomalies, ...allowed].map(({ name }) => name)]
  return { outcome, seconds, committed: record?.counts.all.ok ?? 0, server: record?.versions.server }
}

/**
 * `expected` lists a verdict and names of anomalies. With the verdict `valid`, they are anomalies that the isolation
 * level allows.
 */
function runs(image, args, expected, { times = 10, least = times, withinSeconds = Infinity } = {}) {
  return (out) => {
    const command = `run ${systemArgs(image, out)} ${args}`
    const all = Array.from({ length: times }, (_, at) => runOnce(command, at + 1, out))
    const isExpected = ({ outcome, seconds }) =>
      seconds <= withinSeconds && expected.every((word) => outcome.includes(word))
    const asExpected = all.filter(isExpected).length
    const figures = {
      command,
      server: all[0].server,
      expected: expected.join(' '),
      asExpected,
      outcomes: all.map(({ outcome }) => outcome.join(' ')),
      seconds: all.map(({ seconds }) => seconds),
      committed: all.map(({ committed }) => committed),
      load: Math.round(loadavg()[1]),
    }
    return { figures, met: asExpected >= least }
  }
}

const found = (image, args) => runs(image, args, ['invalid', 'write-skew'], { least: 9, withinSeconds: 120 })
const valid = (image, args) => runs(image, args, ['valid'])
const allows = (image, args, anomaly) => runs(image, args, ['valid', anomaly], { times: 1, withinSeconds: 60 })

function directed(image, form, expected, times) {
  return (out) => {
    const command = `guarantees write-skew-after-many-commits:${form} ${systemArgs(image, out)} --repeat ${times}`
    const { record, seconds } = recorded(command, out)
    const asExpected = record.filter((tries) => tries.at(-1).outcome === expected).length
    return { figures: { command, expected, asExpected, seconds }, met: asExpected === times }
  }
}

export const CASES = {
  'postgres-upsert': found('postgres:18.6', UPSERT),
  'postgres-upsert-control': valid('postgres:18.7', UPSERT),
  'postgres-empty-index': found('postgres-local:18.4', EMPTY_INDEX),
  'postgres-empty-index-control': valid('postgres-local:18.6', EMPTY_INDEX),
  'postgres-many-commits': found('postgres-local:18.7', MANY_COMMITS),
  'postgres-many-commits-control': valid('postgres-local:18.7', `${MANY_COMMITS} --rate 20`),
  'postgres-directed': directed('postgres:18.7', 'many', 'violated', 10),
  'postgres-directed-control': directed('postgres:18.7', 'few', 'held', 10),
  'postgres-directed-19': directed('postgres:19.0', 'many', 'violated', 3),
  'postgres-directed-19-control': directed('postgres:19.0', 'few', 'held', 3),
  'postgres-serializable': valid('postgres:18.7', '--set access=mixed --concurrency 10 --time 5s'),
  'postgres-repeatable-read': allows(
    'postgres:18.7',
    '--set isolation=repeatable-read --set pattern=write-skew --time 5s',
    'write-skew',
  ),
  'postgres-read-committed': allows('postgres:18.7', `--set isolation=read-committed ${LOST_UPDATE}`, 'lost-update'),
  'postgres-replica': runs('postgres:18.7', '--nodes 2 --nemesis partition --time 20s', ['valid', 'stale-read'], {
    times: 1,
  }),
  'mariadb-repeatable-read': allows('mariadb:10.11', `--set isolation=repeatable-read ${LOST_UPDATE}`, 'lost-update'),
  'mariadb-repeatable-read-control': runs(
    'mariadb:10.11',
    `--set isolation=repeatable-read --set snapshot-isolation=on ${LOST_UPDATE}`,
    ['valid'],
    { times: 1 },
  ),
}
