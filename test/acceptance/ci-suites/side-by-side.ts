/** Cases for the dealing of runs to shards, and for `--jobs`. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { globSync, readFileSync, statSync, writeFileSync } from 'node:fs'
import { loadavg } from 'node:os'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { Scheduler } from '../../../harness/suite/scheduler.ts'
import { planSuite } from '../../../harness/suite/suite-plan.ts'
import { rounded } from '../../bench/numbers.ts'
import { withListings } from '../support/left-behind.ts'
import { SHIM } from '../support/ordeal.ts'
import { buildImages, recorded } from '../support/records.ts'

export const SIDE_BY_SIDE_CASES = {
  'fair-shards': fairShards,
  'jobs-etcd': etcd,
  'jobs-mishaps': mishaps,
}

/** The assumed seconds of one run. The dealing does not know them. */
const SECONDS = { 'raft-kv': 1, etcd: 35, rabbitmq: 60, kafka: 180 }
const upTo = (length) => Array.from({ length }, (_, i) => i + 1)

/** Plays the scheduler of each shard. Returns the seconds of each shard, and each cell's number of runs, by system. */
async function dealt(out, suite, total) {
  writeFileSync(join(out, 'suite.json'), JSON.stringify(suite))
  const { cells, budgetMs } = await planSuite(join(out, 'suite.json'), {})
  const runs = cells.map(() => 0)
  const seconds = upTo(total).map((index) => {
    const scheduler = new Scheduler(cells, { shard: { index, total }, budgetMs, retries: 0, firstSeed: 1 })
    let nowMs = 0
    for (let turn = scheduler.next(0); turn !== undefined; turn = scheduler.next(nowMs)) {
      nowMs += 1000 * SECONDS[cells[turn.cell].system.name]
      if (nowMs > budgetMs) break
      scheduler.finish(turn, 'verdict', nowMs)
      runs[turn.cell] += 1
    }
    return nowMs / 1000
  })
  return { seconds, runs: [...Map.groupBy(runs, (_, i) => cells[i].system.name).values()] }
}

async function fairShards(out) {
  const runsOf45Cells = async (system) => {
    const { runs } = await dealt(out, { budget: '20m', matrix: { rate: upTo(45 / system.length), system } }, 100)
    return runs.map((counts) => [Math.min(...counts), Math.max(...counts)])
  }
  const [equal, mixed] = [await runsOf45Cells(['rabbitmq']), await runsOf45Cells(['etcd', 'rabbitmq', 'kafka'])]
  // In the file's order, this matrix would put all runs of one system on two of the eight shards.
  const nemesis = ['none', 'kill', 'pause', 'partition', 'packet', 'kill,pause']
  const { seconds } = await dealt(out, { seeds: [1, 2], matrix: { nemesis, system: Object.keys(SECONDS) } }, 8)
  const overIdeal = rounded((8 * Math.max(...seconds)) / seconds.reduce((a, b) => a + b), 2)
  return {
    figures: { equal, mixed, secondsOfShards: seconds, overIdeal },
    met: [...equal, ...mixed].every(([least, most]) => least > 0 && 2 * least >= most) && overIdeal <= 1.5,
  }
}

/** Runs the command with three jobs and then with one, so that cold caches count against the jobs. */
function bothWays(args, out, verdictsOf) {
  const [three, one] = [3, 1].map((jobs) => {
    const { status, seconds, record } = recorded(`${args} --jobs ${jobs} --out jobs-${jobs}`, out)
    return { verdicts: new Set(verdictsOf(record)), figures: { exit: status, seconds, load: rounded(loadavg()[0], 1) } }
  })
  const ratio = three.figures.seconds / one.figures.seconds
  const differences = [...one.verdicts.symmetricDifference(three.verdicts)]
  return {
    figures: {
      one: one.figures,
      three: three.figures,
      ratio: rounded(ratio, 2),
      verdicts: one.verdicts.size,
      differences,
    },
    met: ratio <= 0.6 && differences.length === 0 && one.figures.exit === 0 && three.figures.exit === 0,
  }
}

function writeEtcdSuite(out, runs) {
  buildImages(['etcd'], out)
  writeFileSync(
    join(out, 'suite.yaml'),
    `{ system: etcd, nodes: 3, time: 15s, rate: 50, nemesis: partition, seeds: 1..${runs} }`,
  )
}

function etcd(out) {
  writeEtcdSuite(out, 6)
  return bothWays('suite suite.yaml', out, ({ cells }) =>
    cells[0].runs.map(({ seed, verdict }) => `${seed} ${verdict}`),
  )
}

const firstChildOf = (pid) => Number.parseInt(readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8'), 10)

/** Each mishap has the way in which the command must end, and the action that causes it. */
const MISHAPS = {
  interrupted: [130, (pid) => process.kill(-pid, 'SIGINT')],
  killed: ['SIGKILL', (pid) => process.kill(pid, 'SIGKILL')],
  'job-killed': [5, (pid) => process.kill(firstChildOf(pid), 'SIGKILL')],
}

/** Each mishap strikes while both runs of a suite are recording, so no later run can clean up after them. */
async function mishaps(out) {
  writeEtcdSuite(out, 2)
  const figures = {}
  for (const [name, [, strike]] of Object.entries(MISHAPS)) {
    const { answer, left } = await withListings(async (mark) => {
      const args = [SHIM, 'suite', 'suite.yaml', '--jobs', '2', '--out', name]
      const options = {
        cwd: out,
        env: { ...process.env, ...mark },
        detached: true,
        stdio: ['ignore', 'ignore', 'pipe'],
      }
      const child = spawn(process.execPath, args, options)
      const ended = Promise.all([once(child, 'exit'), text(child.stderr)])
      const recording = () => globSync(join(out, name, '*/*/2*/history.*')).filter((path) => statSync(path).size > 0)
      while (child.exitCode === null && recording().length < 2) await sleep(200)
      strike(child.pid)
      const [[code, signal], stderr] = await ended
      writeFileSync(join(out, `${name}.log`), stderr)
      return code ?? signal
    })
    figures[name] = { exit: answer, left }
  }
  const isMet = ([name, { exit, left }]) => exit === MISHAPS[name][0] && Object.keys(left).length === 0
  return { figures, met: Object.entries(figures).every(isMet) }
}
