/** The pages that the case `report-pages` opens. Each is a function that receives an empty folder and returns the HTML. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { htmlReport } from '../../../reports/html/page.ts'
import { lostMessageRun, lostRecordRun } from '../../support/sample-lives.ts'
import { planRun } from '../../support/sample-plans.ts'
import { invalidRun, unknownRun } from '../../support/sample-run.ts'
import { STALE_EVENTS, sampleLog, untimedRun } from '../../support/sample-timelines.ts'
import { ordeal } from '../support/ordeal.ts'

/** The page that the command writes, at this path in the folder in which it ran. */
const written =
  (command, path = 'runs/latest/report.html') =>
  (folder) => {
    ordeal(command, folder)
    return readFileSync(join(folder, path), 'utf8')
  }

/** The page of a sample run, which stands in for a system that needs containers. */
const sample = (make, runLog) => () => {
  const { record, history } = make()
  return htmlReport(record, history, [], undefined, false, runLog)
}

/** The page of another tool's history, whose events are given as rows. */
const checked = (options, rows) => (folder) => {
  const events = rows.map(([process, type, f, value = null]) => JSON.stringify({ process, type, f, value }))
  writeFileSync(join(folder, 'history.json'), `[${events.join(',\n')}]`)
  return written(`check history.json ${options} --report report.html`, 'report.html')(folder)
}

const skew = (read, changed) => [
  ['r', read, null],
  ['w', changed, 1],
]

const RAFT = 'run --system raft-kv --time 12s --rate 100 --seed 2'

const WITH_BUG = '--system raft-kv --set bug=commit-old-term-by-count --seed 1'

export const DEAF = `${RAFT} --set check-quorum=off --nemesis [{"at":"1s","partition":"leader","direction":"inbound","for":"9s"}]`

export const PAGES = {
  'long outage': written(DEAF),
  'outage beyond its limit': written(`${DEAF} --max-outage 5s`),
  guarantees: written(`guarantees ${WITH_BUG}`, 'runs/guarantees.html'),
  attempt: written(`guarantees old-term-entry-overwritten ${WITH_BUG}`),
  'lost write': written(`${RAFT} --set bug=ack-on-leader-write --nemesis partition:leader`),
  'valid run': written(`${RAFT} --nodes 5 --nemesis all`),
  'missed watch event': written(
    'run --system raft-kv --workload watch --nemesis partition --rate 50 --set snapshots=30 --set bug=watch-skips-snapshot --seed 1',
  ),
  'write skew': written('run --system txn-kv --workload append --set bug=write-skew --nemesis none --time 2s --seed 1'),
  'two leaders': written(
    'run --system raft-election --nodes 5 --set bug=small-quorum --nemesis partition --time 30s --seed 1',
  ),
  'run with logs': sample(invalidRun, sampleLog(66)),
  'unknown run': sample(unknownRun),
  'run of a plan': sample(planRun),
  'lost message': sample(lostMessageRun),
  'lost record': sample(lostRecordRun),
  'history without times': sample(() => untimedRun(STALE_EVENTS)),
  'file of a register': checked('--model register', [
    ...STALE_EVENTS.slice(0, 4),
    ['nemesis', 'info', 'start-partition', 'majority'],
    ...STALE_EVENTS.slice(4),
    ['nemesis', 'info', 'stop-partition'],
  ]),
  'file of transactions': checked('--isolation serializable', [
    [0, 'invoke', 'txn', skew('x', 'y')],
    [1, 'invoke', 'txn', skew('y', 'x')],
    [0, 'ok', 'txn', skew('x', 'y')],
    [1, 'ok', 'txn', skew('y', 'x')],
  ]),
}
