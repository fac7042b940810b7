/**
 * Checks and reports a generated history of eight hours, in which a write of the first minutes is lost at the very end. To measure a
 * single length: node --conditions=ordeal-source test/acceptance/large-runs/overnight.ts WORKLOAD OPERATIONS FOLDER
 */
import { appendFileSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { encodeOp } from '../../../harness/core/history/history-file.ts'
import { longHistory } from '../../support/long-histories.ts'
import { measuredCommand } from './measured-command.ts'

const SYSTEMS = { register: 'etcd', queue: 'rabbitmq', log: 'kafka' }
export const WORKLOADS = Object.keys(SYSTEMS)

const NIGHT = 8 * 3_600 * 1_000
const ordeal = (...args) => measuredCommand(args)

export function overnight(workload, folder) {
  const [tenth, whole] = [NIGHT / 10, NIGHT].map((operations) => {
    const figures = measure(workload, operations, join(folder, 'run'))
    rmSync(join(folder, 'run'), { recursive: true })
    return figures
  })
  const fits = (command) =>
    whole[command].peakMb <= 2_000 && whole[command].cpuSeconds <= 12 * tenth[command].cpuSeconds
  return { figures: { tenth, whole }, met: tenth.isFound && whole.isFound && fits('check') && fits('report') }
}

/** The folder has no record, so `report` judges the history and writes the page in one process, as `run` does. */
function measure(workload, operations, folder) {
  writeRun(workload, operations, folder)
  const [check, report] = [ordeal('check', folder, '--json'), ordeal('report', folder)]
  const anomalies = [check.stdout, readFileSync(join(folder, 'record.json'), 'utf8')].map((text) =>
    JSON.parse(text).results.flatMap((result) => result.anomalies),
  )
  const megabytes = (file) => Math.round(statSync(join(folder, file)).size / 1e5) / 10
  return {
    operations,
    historyMb: megabytes('history.jsonl'),
    pageMb: megabytes('report.html'),
    anomaly: anomalies[0][0]?.name,
    isFound: anomalies.every((found) => found.length > 0 && found.every(({ key }) => key === 'k0')),
    check: check.usage,
    report: report.usage,
  }
}

function writeRun(workload, operations, folder) {
  const options = `--system ${SYSTEMS[workload]} --workload ${workload} --rate 1000 --concurrency 12 --nemesis kill --seed 1`
  const { scenario } = JSON.parse(ordeal('run', ...options.split(' '), '--dry-run', '--json').stdout)
  mkdirSync(folder)
  writeFileSync(join(folder, 'scenario.json'), JSON.stringify({ ...scenario, timeMs: operations }))
  const lines = []
  const flush = () => appendFileSync(join(folder, 'history.jsonl'), lines.splice(0).join(''))
  for (const op of longHistory(workload, { operations, lostAt: 0 })) if (lines.push(encodeOp(op)) === 1_000) flush()
  flush()
}

if (import.meta.main) {
  const [workload, operations, folder] = process.argv.slice(2)
  console.log(JSON.stringify(measure(workload, Number(operations), folder)))
}
